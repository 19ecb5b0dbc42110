// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.bugs;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import java.util.Optional;

/**
 * Recognizes clusters that may have KAFKA-19497. With eligible leader replicas enabled, a write of the cluster's
 * {@code min.insync.replicas} adds a metadata record that a node cannot replay together with the creation and deletion of a topic. The node
 * then fails at its next start.
 *
 * <p>Admin cannot see that history. Config plans and restores that write this default ask for consent to {@code AVAILABILITY}. A durability
 * plan has no such consent, and its topics need the default, so it lists the history as unverified. A roll adds the repair to its report if
 * a node's log shows the failure.
 */
public final class MinIsrReplay {
    public static final String BUG = "KAFKA-19497, fixed in Kafka 4.2.0";

    /** The warning for a plan that writes the cluster's default, as text that continues a sentence. */
    public static final String WARNING =
            "after the cluster's min.insync.replicas is written, a node cannot start if a topic was"
                    + " created and deleted since its last metadata snapshot (" + BUG
                    + "). Unless you can rule that out, restart"
                    + " a node only after it has written a new .checkpoint file in __cluster_metadata-0, which it does hourly by default";

    /** The remedy for a node that fails in {@code TopicsDelta.maybeReplayClearElrRecord}. */
    public static final String REPAIR =
            "stop the node, copy a later .checkpoint file from __cluster_metadata-0 of a running"
                    + " node into its own, and start it (" + BUG + ")";

    /** The level of {@code metadata.version} 4.2-IV0. */
    private static final int FIRST_FIXED_LEVEL = 28;

    private MinIsrReplay() {}

    /** Returns the {@link #WARNING} if the cluster may have the bug; empty if it cannot, or if its features were not read. */
    public static Optional<String> warningIfAffected(ClusterState state) {
        return state.features().value().filter(MinIsrReplay::mayAffect).map(features -> WARNING);
    }

    /**
     * Returns whether eligible leader replicas are enabled and a node may be older than 4.2. Only the finalized {@code metadata.version}
     * proves that all nodes have the fix.
     */
    private static boolean mayAffect(ClusterFeatures features) {
        return features.level("eligible.leader.replicas.version").orElse(0) > 0
                && features.level("metadata.version").orElse(FIRST_FIXED_LEVEL) < FIRST_FIXED_LEVEL;
    }
}
