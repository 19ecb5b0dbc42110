// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import java.util.Locale;
import java.util.Optional;

/**
 * The parts of a cluster that may be hidden from the monitor on purpose.
 *
 * <p>Later releases may add constants.
 */
public enum HealthSection {
    /** Which brokers are registered. */
    BROKERS,
    /** How the controllers are. */
    QUORUM,
    /** The finalized feature levels. */
    FEATURES,
    /** Topics, their partitions, leaders and in-sync replicas. */
    TOPICS,
    /** {@code min.insync.replicas} and the other topic configs; also replica lists, on a service that does not report them. */
    TOPIC_CONFIGS,
    /** What is set on brokers. */
    BROKER_CONFIGS,
    /** What is set for all brokers. */
    CLUSTER_DEFAULTS,
    /** Which partitions are being reassigned. */
    REASSIGNMENTS,
    /** The disks. */
    LOG_DIRS,
    /** Which transactions are open. */
    TRANSACTIONS,
    /** How far tiered topics have been uploaded. */
    TIERED_STORAGE;

    /**
     * Finds this part in the state of a cluster.
     *
     * @param state what was read
     * @return the part; empty for transactions and tiered storage, which are read separately
     */
    public Optional<Observed<?>> in(ClusterState state) {
        return switch (this) {
            case BROKERS -> Optional.of(state.brokers());
            case QUORUM -> Optional.of(state.quorum());
            case FEATURES -> Optional.of(state.features());
            case TOPICS -> Optional.of(state.topics());
            case TOPIC_CONFIGS -> Optional.of(state.topicConfigs());
            case BROKER_CONFIGS -> Optional.of(state.brokerConfigs());
            case CLUSTER_DEFAULTS -> Optional.of(state.clusterDefaults());
            case REASSIGNMENTS -> Optional.of(state.reassignments());
            case LOG_DIRS -> Optional.of(state.logDirs());
            case TRANSACTIONS, TIERED_STORAGE -> Optional.empty();
        };
    }

    /** The section as words for people. */
    String words() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
