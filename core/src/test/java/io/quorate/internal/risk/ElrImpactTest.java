// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import static io.quorate.cluster.Clusters.gap;
import static io.quorate.cluster.Clusters.healthy;
import static io.quorate.cluster.Clusters.partition;
import static io.quorate.cluster.Clusters.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

class ElrImpactTest {
    private static final Topic WHOLE = topic("whole", partition(0, List.of(1, 2), List.of(2, 1)));
    private static final Topic SHRUNKEN =
            topic("shrunken", partition(0, List.of(1, 2), List.of(1, 2)), partition(1, List.of(1, 2), List.of(1)));
    private static final Topic LEADERLESS = topic("leaderless", partition(0, List.of(1, 2), List.of()));

    private static ClusterState state(int elr) {
        return healthy(3, 2, WHOLE, SHRUNKEN, LEADERLESS).toBuilder()
                .features(Observed.present(new ClusterFeatures(Map.of(ElrImpact.FEATURE, elr))))
                .build();
    }

    @Test
    void aWriteToATopicConcernsItsPartitionsOnly() {
        assertThat(ElrImpact.ofTopics(state(1), Set.of("whole")).isHarmless()).isTrue();
        assertThat(ElrImpact.ofTopics(state(1), Set.of()).isHarmless()).isTrue();
        assertThat(ElrImpact.ofTopics(state(1), Set.of("whole", "shrunken", "leaderless"))
                        .partitions())
                .containsExactly(new TopicPartition("leaderless", 0), new TopicPartition("shrunken", 1));
    }

    @Test
    void aWriteToTheBrokersConcernsEveryTopic() {
        assertThat(ElrImpact.ofBrokers(state(1)).describe())
                .isEqualTo("the controller would clear eligible leader replicas, and 2 partitions have no leader or a"
                        + " shrunken ISR (leaderless-0, shrunken-1); a partition that has no leader, or loses it, may"
                        + " then need an unclean election");
    }

    @Test
    void whereTheClusterKeepsNoElrThereIsNoneToLose() {
        Gap old = new Gap("features", Gap.Category.UNSUPPORTED, "too old");

        assertThat(ElrImpact.ofBrokers(state(0)).isHarmless()).isTrue();
        assertThat(ElrImpact.ofTopics(state(0), Set.of("leaderless")).isHarmless())
                .isTrue();
        assertThat(ElrImpact.ofBrokers(state(1).toBuilder()
                                .features(Observed.unavailable(old))
                                .build())
                        .isHarmless())
                .isTrue();
    }

    @Test
    void whatIsNotSeenMayHaveAnElr() {
        ClusterState.Builder blind = state(0).toBuilder().features(Observed.unavailable(gap("features")));
        ClusterState.Builder partial =
                state(1).toBuilder().topics(Observed.of(Map.of("whole", WHOLE), List.of(gap("topic x"))));

        assertThat(ElrImpact.ofBrokers(blind.build()).partitions()).hasSize(2);
        assertThat(ElrImpact.ofBrokers(partial.build()).isHarmless()).isFalse();
        assertThat(ElrImpact.ofTopics(partial.build(), Set.of("x")).describe())
                .contains("could not read topic x: not found (not observed)");
    }

    @Test
    void onlyAWriteOfMinIsrIsObjectedTo() {
        ConfigResource brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
        Set<String> minIsr = Set.of("min.insync.replicas");

        assertThat(ElrImpact.objection(state(1), brokers, minIsr))
                .hasValueSatisfying(reason -> assertThat(reason).contains("configs().apply"));
        assertThat(ElrImpact.objection(state(1), brokers, Set.of("log.retention.ms")))
                .isEmpty();
        assertThat(ElrImpact.objection(state(1), new ConfigResource(ConfigResource.Type.TOPIC, "whole"), minIsr))
                .isEmpty();
        assertThat(ElrImpact.objection(state(1), new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1"), minIsr))
                .isEmpty();
        assertThat(ElrImpact.ofBrokers(state(0)).describe()).isEqualTo("no eligible leader replicas would be cleared");
    }
}
