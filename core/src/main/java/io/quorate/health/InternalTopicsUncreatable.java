// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.internal.text.Text;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The topic of consumer groups or of transactions does not exist, and needs more brokers than the cluster has. This is only information,
 * because every cluster is in that state while its first brokers start.
 *
 * @param replicationFactors the configured replication factor of each such topic
 * @param brokerCount the number of known brokers, whether online or not
 */
record InternalTopicsUncreatable(Map<InternalTopic, Integer> replicationFactors, int brokerCount)
        implements SettingFinding {

    enum InternalTopic {
        OFFSETS("__consumer_offsets", "offsets.topic.replication.factor"),
        TRANSACTIONS("__transaction_state", "transaction.state.log.replication.factor");

        private final String topicName;
        private final String factorKey;

        InternalTopic(String topicName, String factorKey) {
            this.topicName = topicName;
            this.factorKey = factorKey;
        }
    }

    /** Brokers that hold replicas count even if they are not listed, because a broker that is down has a finding of its own. */
    static Optional<InternalTopicsUncreatable> find(ClusterState state, Set<Integer> replicaHolders) {
        // A topic that is not in the state may only be unread or hidden.
        if (state.brokers().value().isEmpty()
                || !state.topics().isComplete()
                || state.topicVisibility().gap().isPresent()) {
            return Optional.empty();
        }
        Set<Integer> brokers = new HashSet<>(replicaHolders);
        state.brokers().orElse(List.of()).stream().map(Broker::nodeId).forEach(brokers::add);
        Map<InternalTopic, Integer> factors = new EnumMap<>(InternalTopic.class);
        for (InternalTopic topic : InternalTopic.values()) {
            // The broker that a client asks creates the topic, so the lowest factor of any broker decides.
            int lowest = state.brokerConfigs().orElse(Map.of()).values().stream()
                    .mapToInt(configs -> configs.intValue(topic.factorKey).orElse(0))
                    .min()
                    .orElse(0);
            if (lowest > brokers.size() && state.topic(topic.topicName).isEmpty()) {
                factors.put(topic, lowest);
            }
        }
        return factors.isEmpty()
                ? Optional.empty()
                : Optional.of(new InternalTopicsUncreatable(factors, brokers.size()));
    }

    @Override
    public String id() {
        return "internal-topics-uncreatable";
    }

    @Override
    public HealthSeverity severity() {
        return HealthSeverity.INFO;
    }

    @Override
    public String message() {
        return "With " + Text.count(brokerCount, "broker") + ", Kafka cannot create "
                + replicationFactors.entrySet().stream()
                        .map(entry -> "%s (%s=%s)"
                                .formatted(entry.getKey().topicName, entry.getKey().factorKey, entry.getValue()))
                        .collect(Collectors.joining(" or "))
                + ".";
    }

    @Override
    public String producerImpact() {
        return replicationFactors.containsKey(InternalTopic.TRANSACTIONS)
                ? "Transactions cannot start; other producers are unaffected."
                : "Transactions cannot commit offsets; other producers are unaffected.";
    }

    @Override
    public String consumerImpact() {
        return replicationFactors.containsKey(InternalTopic.OFFSETS)
                ? "No consumer group can form, so consumers that subscribe receive nothing."
                : "Unaffected.";
    }

    @Override
    public String remedy() {
        return "Start the remaining brokers. Only if the cluster is meant to stay this small, lower "
                + replicationFactors.keySet().stream()
                        .map(topic -> topic.factorKey)
                        .collect(Collectors.joining(" and "))
                + " to " + brokerCount + " in each broker's file"
                + (replicationFactors.containsKey(InternalTopic.TRANSACTIONS)
                        ? ", keep transaction.state.log.min.isr at or below that,"
                        : "")
                + " and restart the brokers. A topic keeps its replication factor when brokers are added later.";
    }
}
