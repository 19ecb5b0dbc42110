// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.reassignment.internal.moves.Ongoing;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * What one poll has shown.
 *
 * @param state the cluster
 * @param ongoing all reassignments
 * @param logDirs the log dirs of the brokers, as last reported, which may have been at an earlier poll
 * @param minIsr {@code min.insync.replicas} by topic
 */
public record PolledCluster(
        ClusterState state, Ongoing ongoing, Map<Integer, List<LogDir>> logDirs, ToIntFunction<String> minIsr) {}
