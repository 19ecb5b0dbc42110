// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The topic has replicas on brokers 1 and 2. Its configs were described by broker 1, whose default retention is a day. */
class ReplicaDefaultsTest {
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

        assertThat(ReplicaDefaults.topicsAtRisk(state, Map.of("orders", Map.of(RETENTION, WEEK))))
                .containsExactly(ORDERS);
        assertThat(ReplicaDefaults.topicsAtRisk(state, Map.of("orders", Map.of(RETENTION, "-1"))))
                .isEmpty();
        assertThat(ReplicaDefaults.topicsAtRisk(state, Map.of("orders", Map.of("compression.type", "lz4"))))
                .isEmpty();
    }

    private static ClusterState state(Map<Integer, ConfigSet> describedDefaults) {
        return ClusterState.builder("cluster", Instant.EPOCH)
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
