// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.WriteMode;
import io.quorate.internal.claim.CompactedTopic;
import io.quorate.reassignment.durability.DurabilityPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;

/**
 * Creates the topics that opening a {@link TopicJournal} would create, but as durable as a policy asks. It leaves a topic alone if the
 * defaults meet the policy, or too few brokers are online. {@link JournalTopic} calls it. Failures are {@code KafkaException}s.
 */
record DurableTopics(AdminCalls calls, DurabilityPolicy policy, List<Integer> onlineBrokers) {
    static final String TRANSACTION_STATE = "__transaction_state";

    private record Replication(int factor, int minInSync) {}

    void createJournal(CompactedTopic journal) {
        int factor = Math.min(3, onlineBrokers.size());
        replacementFor(new Replication(factor, Math.max(1, factor - 1))).ifPresent(wanted -> {
            var _ = journal.createAndAwait(wanted.factor(), wanted.minInSync());
        });
    }

    /** Apart from its replication, the topic is the one that a broker would create. */
    void createTransactionState() {
        List<Config> brokers = onlineBrokers.stream()
                .map(id ->
                        calls.configs().describe(ConfigCalls.brokerResource(id)).get())
                .toList();
        // Any broker may be the one that creates the topic, so each one's defaults must meet the policy.
        Optional<Replication> replacement = brokers.stream()
                .map(broker -> new Replication(number(broker, "replication.factor"), number(broker, "min.isr")))
                .flatMap(defaults -> replacementFor(defaults).stream())
                .findFirst();
        if (replacement.isEmpty()) {
            return;
        }
        // A broker that started before the topic existed finds a transaction's coordinator by its own setting.
        Set<Integer> partitionCounts =
                brokers.stream().map(broker -> number(broker, "num.partitions")).collect(Collectors.toSet());
        if (partitionCounts.size() > 1) {
            throw new KafkaException("the brokers differ in transaction.state.log.num.partitions: " + partitionCounts);
        }
        NewTopic topic = new NewTopic(
                        TRANSACTION_STATE, partitionCounts.iterator().next(), (short)
                                replacement.get().factor())
                .configs(Map.of(
                        "cleanup.policy",
                        CompactedTopic.COMPACT,
                        "compression.type",
                        "uncompressed",
                        "unclean.leader.election.enable",
                        "false",
                        "min.insync.replicas",
                        String.valueOf(replacement.get().minInSync()),
                        "segment.bytes",
                        String.valueOf(number(brokers.getFirst(), "segment.bytes"))));
        for (KafkaException error :
                calls.topics().create(List.of(topic), WriteMode.APPLY).values()) {
            if (AdminErrors.classify(error) != AdminErrors.Kind.ALREADY_DONE) {
                throw error;
            }
        }
    }

    private Optional<Replication> replacementFor(Replication defaults) {
        Replication wanted = policy.isExact()
                ? new Replication(policy.replicationFactor(), policy.minInSyncReplicas())
                : new Replication(
                        Math.max(policy.replicationFactor(), defaults.factor()),
                        Math.max(policy.minInSyncReplicas(), defaults.minInSync()));
        return wanted.equals(defaults) || wanted.factor() > onlineBrokers.size()
                ? Optional.empty()
                : Optional.of(wanted);
    }

    private static int number(Config broker, String keySuffix) {
        String key = "transaction.state.log." + keySuffix;
        ConfigEntry entry = broker.get(key);
        if (entry == null || entry.value() == null) {
            throw new KafkaException("a broker does not report " + key);
        }
        return Integer.parseInt(entry.value().trim());
    }
}
