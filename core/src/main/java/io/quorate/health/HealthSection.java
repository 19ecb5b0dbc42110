// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import java.util.Optional;

/**
 * The sections of the cluster state that a health check uses. A section is one kind of data, such as the topic configs. If a section is
 * intentionally hidden from the principal, the check's settings ({@link HealthPolicy}) can exclude that section.
 */
public enum HealthSection {
    /** The registered brokers. */
    BROKERS,
    /** The state of the metadata quorum. */
    QUORUM,
    /** The finalized feature levels. */
    FEATURES,
    /** Topics, their partitions, leaders and in-sync replicas. */
    TOPICS,
    /**
     * {@code min.insync.replicas} and the other topic configs. Some managed Kafka services do not report the replicas of a partition. The
     * health check then cannot compare the ISR with {@code min.insync.replicas}, so it treats this section as incomplete.
     */
    TOPIC_CONFIGS,
    /** The per-broker configs. */
    BROKER_CONFIGS,
    /** The cluster-wide broker defaults. */
    CLUSTER_DEFAULTS,
    /** The ongoing partition reassignments. */
    REASSIGNMENTS,
    /** The log dirs. */
    LOG_DIRS,
    /** The open transactions. */
    TRANSACTIONS,
    /** The upload progress of tiered topics. */
    TIERED_STORAGE;

    /**
     * Returns this section of a cluster state.
     *
     * @param state the observed state
     * @return the section; empty for transactions and tiered storage, which are read separately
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
}
