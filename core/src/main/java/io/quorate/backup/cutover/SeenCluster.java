// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.backup.cutover.internal.ClusterEvidence;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.group.ConsumerGroup;
import java.util.Map;

/**
 * A snapshot of the source or target cluster of a cutover, in which clients switch from a cluster to its mirror. It holds the topics, samples
 * of their logs, the groups, the ACLs and the quotas. Data that was not read is never treated as matching the other cluster.
 *
 * <p>Immutable. Get it from {@code CutoverObserver}, and pass it to {@link CutoverCheck}.
 */
public final class SeenCluster {
    private final ClusterEvidence evidence;

    /**
     * For Quorate's own use. Call {@code CutoverObserver.observe()} instead.
     *
     * @param evidence what the observer has read
     */
    public SeenCluster(ClusterEvidence evidence) {
        this.evidence = evidence;
    }

    /** {@return brokers, topics and their configs} */
    public ClusterState state() {
        return evidence.state();
    }

    /** {@return the consumer groups with their committed offsets, by group id} */
    public Observed<Map<String, ConsumerGroup>> groups() {
        return evidence.groups();
    }

    ClusterEvidence evidence() {
        return evidence;
    }

    @Override
    public String toString() {
        return "SeenCluster " + state().clusterId() + " at " + state().observedAt();
    }
}
