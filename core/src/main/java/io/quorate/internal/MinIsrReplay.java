// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import java.util.Optional;

/**
 * Describes KAFKA-19497. With eligible leader replicas, a write of the cluster's {@code min.insync.replicas} adds a record that a node
 * cannot replay together with the creation and deletion of a topic. Admin cannot see that history, so plans only warn.
 */
public final class MinIsrReplay {
    public static final String BUG = "KAFKA-19497, fixed in Kafka 4.2.0";

    /** For a plan that writes the default. */
    public static final String NOTE =
            "after the cluster's min.insync.replicas is written, a node cannot start if a topic was"
                    + " created and deleted since its last metadata snapshot (" + BUG
                    + "). Unless you can rule that out, restart"
                    + " a node only after it has written a new .checkpoint file in __cluster_metadata-0, which it does hourly by default";

    /** For a node that fails in {@code TopicsDelta.maybeReplayClearElrRecord}. */
    public static final String REPAIR =
            "stop the node, copy a later .checkpoint file from __cluster_metadata-0 of a running"
                    + " node into its own, and start it (" + BUG + ")";

    /** The level of {@code metadata.version} 4.2-IV0. */
    private static final int FIRST_FIXED_LEVEL = 28;

    private MinIsrReplay() {}

    /** Whether a release has the bug, once eligible leader replicas are enabled. */
    public static boolean affects(int major, int minor) {
        return major == 4 && minor < 2;
    }

    /** The {@link #NOTE}, if eligible leader replicas are enabled and the cluster may run such a release. */
    public static Optional<String> note(ClusterState state) {
        return state.features().value().filter(MinIsrReplay::mayAffect).map(features -> NOTE);
    }

    /** Only the finalized level speaks for all nodes. */
    private static boolean mayAffect(ClusterFeatures features) {
        return features.level("eligible.leader.replicas.version").orElse(0) > 0
                && features.level("metadata.version").orElse(0) < FIRST_FIXED_LEVEL;
    }
}
