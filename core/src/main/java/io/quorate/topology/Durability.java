// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The default replication and durability settings of topics, including Kafka's internal topics.
 *
 * @param replicationFactor the value of {@code default.replication.factor}
 * @param minInSyncReplicas the value of {@code min.insync.replicas}
 * @param internalReplicationFactor the replication factor of the offsets, transaction state and share group state topics
 * @param internalMinIsr the min ISR of the transaction state and share group state topics
 * @param uncleanElection the setting for {@code unclean.leader.election.enable}
 * @param topicCreation the setting for {@code auto.create.topics.enable}
 * @param retention the value of {@code log.retention.ms}; empty for Kafka's default of seven days
 */
public record Durability(
        int replicationFactor,
        int minInSyncReplicas,
        int internalReplicationFactor,
        int internalMinIsr,
        UncleanElection uncleanElection,
        TopicCreation topicCreation,
        Optional<Duration> retention) {
    /** Whether an out-of-sync replica may become leader. If it does, the records that it has not replicated are lost. */
    public enum UncleanElection {
        /** Unclean leader election is disabled. */
        REFUSED,
        /** Unclean leader election is enabled: availability is preferred over durability. */
        ALLOWED
    }

    /** Whether brokers create a topic when a client asks for one that does not exist. */
    public enum TopicCreation {
        /** Topics must be created explicitly. */
        EXPLICIT,
        /** Topics are created on first use, even if the name is mistyped. */
        AUTOMATIC
    }

    /** Validates the values. */
    public Durability {
        atLeastOne("default.replication.factor", replicationFactor);
        atLeastOne("min.insync.replicas", minInSyncReplicas);
        atLeastOne("offsets.topic.replication.factor", internalReplicationFactor);
        atLeastOne("transaction.state.log.min.isr", internalMinIsr);
    }

    /**
     * Returns typical settings. Internal topics are replicated like other topics. Unclean leader election and automatic topic creation are
     * disabled.
     *
     * @param replicationFactor how many replicas a partition has
     * @param minInSyncReplicas how many replicas must have a record before it is acknowledged
     * @return the settings
     */
    public static Durability of(int replicationFactor, int minInSyncReplicas) {
        return new Durability(
                replicationFactor,
                minInSyncReplicas,
                replicationFactor,
                minInSyncReplicas,
                UncleanElection.REFUSED,
                TopicCreation.EXPLICIT,
                Optional.empty());
    }

    /**
     * Returns a copy with the given retention.
     *
     * @param duration how long records are kept
     * @return the copy
     */
    public Durability withRetention(Duration duration) {
        return new Durability(
                replicationFactor,
                minInSyncReplicas,
                internalReplicationFactor,
                internalMinIsr,
                uncleanElection,
                topicCreation,
                Optional.of(duration));
    }

    /**
     * Returns a copy with the given topic creation mode.
     *
     * @param creation whether a client's first use of a topic creates it
     * @return the copy
     */
    public Durability withTopicCreation(TopicCreation creation) {
        return new Durability(
                replicationFactor,
                minInSyncReplicas,
                internalReplicationFactor,
                internalMinIsr,
                uncleanElection,
                creation,
                retention);
    }

    /**
     * Returns these settings as broker configs.
     *
     * @param release the brokers' Kafka release; share group configs are included for Kafka 4.0 or later
     * @return the configs by key, ordered for readability
     */
    public Map<String, String> brokerConfigs(Release release) {
        Map<String, String> all = new LinkedHashMap<>();
        String replicas = String.valueOf(internalReplicationFactor);
        String minIsr = String.valueOf(internalMinIsr);
        all.put("default.replication.factor", String.valueOf(replicationFactor));
        all.put("min.insync.replicas", String.valueOf(minInSyncReplicas));
        all.put("offsets.topic.replication.factor", replicas);
        all.put("transaction.state.log.replication.factor", replicas);
        all.put("transaction.state.log.min.isr", minIsr);
        if (release.isAtLeast(4, 0)) {
            all.put("share.coordinator.state.topic.replication.factor", replicas);
            all.put("share.coordinator.state.topic.min.isr", minIsr);
        }
        all.put("unclean.leader.election.enable", String.valueOf(uncleanElection == UncleanElection.ALLOWED));
        all.put("auto.create.topics.enable", String.valueOf(topicCreation == TopicCreation.AUTOMATIC));
        retention.ifPresent(kept -> all.put("log.retention.ms", String.valueOf(kept.toMillis())));
        return Collections.unmodifiableMap(all);
    }

    private static void atLeastOne(String key, int value) {
        if (value < 1 || value > Short.MAX_VALUE) {
            throw new IllegalArgumentException(key + "=" + value + " is not between 1 and " + Short.MAX_VALUE);
        }
    }
}
