// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.topic.Risk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The topic has replicas on brokers 1 and 2. Its configs were described by broker 1, whose default retention is a day. */
class ReplicaDefaultsTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final String RETENTION = "retention.ms";
    private static final String DAY = "86400000";
    private static final String WEEK = "604800000";
    private static final String MONTH = "2592000000";
    private static final Topic ORDERS = Topic.builder("orders")
            .partition(Partition.builder(0)
                    .leader(2)
                    .replicas(List.of(2, 1))
                    .isr(List.of(2, 1))
                    .build())
            .build();
    private static final ReplicaDefaults TO_A_WEEK =
            ReplicaDefaults.ofValues(state(Map.of()), ORDERS, Map.of(RETENTION, WEEK));

    @Test
    void aLongerRetentionDeletesRecordsOnABrokerWhoseDefaultIsLongerStill() {
        ClusterState state = state(Map.of(1, defaults(DAY), 2, defaults(MONTH)));

        List<ConfigRisk> risks = TO_A_WEEK.furtherRisks(state, RETENTION, List.of());

        assertThat(risks).extracting(ConfigRisk::risk).containsExactly(Risk.DATA_LOSS);
        assertThat(risks.getFirst().reason()).endsWith("on broker 2, where the topic inherits retention.ms=" + MONTH);
        assertThat(TO_A_WEEK.furtherRisks(state, RETENTION, risks))
                .as("a risk that is known already")
                .isEmpty();
    }

    @Test
    void aBrokerWithAShorterDefaultAddsNoRisk() {
        ClusterState state = state(Map.of(1, defaults(DAY), 2, defaults("3600000")));

        assertThat(TO_A_WEEK.furtherRisks(state, RETENTION, List.of())).isEmpty();
    }

    @Test
    void theDefaultsAreKnownOnlyIfEveryBrokerOfTheTopicHasDescribedThem() {
        ClusterState answered = state(Map.of(1, defaults(DAY), 2, defaults(DAY)));
        ClusterState notAsked = state(Map.of(1, defaults(DAY)));
        ClusterState unanswered = state(Map.of(1, defaults(DAY), 2, new ConfigSet(Map.of())));

        assertThat(TO_A_WEEK.areKnown(answered, RETENTION)).isTrue();
        assertThat(TO_A_WEEK.areKnown(notAsked, RETENTION)).isFalse();
        assertThat(TO_A_WEEK.areKnown(unanswered, RETENTION)).isFalse();
        assertThat(List.of(answered, notAsked, unanswered))
                .filteredOn(TO_A_WEEK::hasUnansweredBroker)
                .containsExactly(unanswered);
    }

    @Test
    void theDefaultBehindARemovedOverrideIsNeverKnown() {
        ReplicaDefaults removal = new ReplicaDefaults(
                ORDERS,
                Map.of(RETENTION, new ConfigValue(WEEK, ConfigValue.Source.DYNAMIC_TOPIC)),
                Map.of(RETENTION, Optional.empty()));

        assertThat(removal.areKnown(state(Map.of(1, defaults(DAY), 2, defaults(DAY))), RETENTION))
                .isFalse();
    }

    @Test
    void brokersAreAskedOnlyAboutValuesThatCouldDeleteRecords() {
        ClusterState state = state(Map.of());

        assertThat(ReplicaDefaults.ofTopicsAtRisk(state, Map.of("orders", Map.of(RETENTION, WEEK))))
                .extracting(ReplicaDefaults::topic)
                .containsExactly(ORDERS);
        assertThat(ReplicaDefaults.ofTopicsAtRisk(state, Map.of("orders", Map.of(RETENTION, "-1"))))
                .isEmpty();
        assertThat(ReplicaDefaults.ofTopicsAtRisk(state, Map.of("orders", Map.of("compression.type", "lz4"))))
                .isEmpty();
    }

    /** The age is that of the oldest record in days. */
    @ParameterizedTest
    @CsvSource({
        "retention.ms, 604800000, 8, true",
        "retention.ms, 604800000, 6, false",
        "retention.ms, 604800000, empty, false",
        "retention.ms, 604800000, unknown, true",
        "retention.bytes, 1000, 1, true",
        "retention.bytes, 1000, empty, false",
        "cleanup.policy, delete, 2, true",
        "cleanup.policy, delete, 0, false",
        "cleanup.policy, compact, 0, true",
        "cleanup.policy, compact, empty, false"
    })
    void anUnreadLeaderNeedsConsentOnlyIfItsLogMayHoldRecordsThatTheValueDeletes(
            String key, String value, String age, boolean loses) {
        ClusterState state = state(Map.of(1, defaults(DAY), 2, new ConfigSet(Map.of())));
        ReplicaDefaults edit = ReplicaDefaults.ofValues(state, ORDERS, Map.of(key, value));
        OldestRecord oldest = switch (age) {
            case "empty" -> new OldestRecord.Empty();
            case "unknown" -> new OldestRecord.Unknown();
            default -> new OldestRecord.At(NOW.minus(Duration.ofDays(Long.parseLong(age))));
        };
        ClusterState read = state.toBuilder()
                .partitionsAtRiskByKey(UnreadLeaders.findPartitionsAtRisk(
                        state, List.of(edit), _ -> Map.of(ORDERS.topicPartition(0), oldest)))
                .build();

        List<ConfigRisk> risks = edit.furtherRisks(read, key, List.of());

        assertThat(risks)
                .hasSize(loses ? 1 : 0)
                .allMatch(risk -> risk.risk() == Risk.DATA_LOSS && risk.reason().contains("broker 2"));
        assertThat(edit.furtherRisks(read, key, risks))
                .as("a risk that is known already")
                .isEmpty();
        assertThat(ReplicaDefaults.ofValues(state, ORDERS, Map.of(RETENTION, "-1"))
                        .furtherRisks(read, RETENTION, List.of()))
                .as("another value, which deletes nothing")
                .isEmpty();
    }

    @Test
    void noLogIsReadIfTheLeadersDefaultsAreKnownOrNoLogCanShowTheLoss() {
        Function<List<TopicPartition>, Map<TopicPartition, OldestRecord>> forbidden = partitions -> {
            throw new AssertionError("read " + partitions);
        };
        ClusterState unread = state(Map.of());
        ClusterState onlyLeaderRuns = unread.toBuilder()
                .brokers(Observed.present(List.of(Clusters.broker(2))))
                .build();
        ClusterState withConfigs = unread.toBuilder()
                .brokerConfigs(Observed.present(Map.of(2, new ConfigSet(Map.of()))))
                .build();
        for (ClusterState known : List.of(state(Map.of(2, defaults(DAY))), onlyLeaderRuns, withConfigs)) {
            assertThat(UnreadLeaders.findPartitionsAtRisk(known, List.of(TO_A_WEEK), forbidden))
                    .isEmpty();
        }
        ReplicaDefaults tombstones = ReplicaDefaults.ofValues(unread, ORDERS, Map.of("delete.retention.ms", WEEK));
        assertThat(UnreadLeaders.findPartitionsAtRisk(unread, List.of(tombstones), forbidden))
                .isEmpty();
    }

    private static ClusterState state(Map<Integer, ConfigSet> describedDefaults) {
        return ClusterState.builder("cluster", NOW)
                .topics(Observed.present(Map.of("orders", ORDERS)))
                .topicConfigs(Observed.present(Map.of("orders", defaults(DAY))))
                .describedTopicDefaults(describedDefaults)
                .build();
    }

    private static ConfigSet defaults(String retention) {
        return new ConfigSet(Map.of(
                RETENTION,
                new ConfigValue(retention, ConfigValue.Source.STATIC_BROKER),
                "cleanup.policy",
                new ConfigValue("delete", ConfigValue.Source.DEFAULT)));
    }
}
