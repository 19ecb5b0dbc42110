// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.topic.TopicStep;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;

class CreatedTopicTest {
    private static final CreatedTopic SAME = new CreatedTopic(List.of(), List.of());
    private static final ClusterState STATE = ClusterState.builder("here", Instant.EPOCH)
            .topics(Observed.present(Map.of(
                    "orders",
                    Topic.builder("orders")
                            .partition(Partition.builder(0)
                                    .replicas(List.of(1, 2))
                                    .isr(List.of(1, 2))
                                    .leader(1)
                                    .build())
                            .build())))
            .topicConfigs(Observed.present(Map.of(
                    "orders",
                    new ConfigSet(Map.of(
                            "retention.ms", new ConfigValue("1000", ConfigValue.Source.DYNAMIC_TOPIC),
                            "cleanup.policy", new ConfigValue("delete", ConfigValue.Source.DEFAULT))))))
            .build();

    @Test
    void whatWasLeftToTheBrokersOrIsOnlySpelledDifferentlyIsNoDifference() {
        for (NewTopic wanted : List.of(
                new NewTopic("orders", Optional.empty(), Optional.empty()),
                new NewTopic("orders", Map.of(0, List.of(1, 2))),
                orders(1, 2).configs(Map.of("retention.ms", "01000")))) {
            assertThat(CreatedTopic.compare(wanted, STATE)).isEqualTo(SAME);
        }
    }

    @Test
    void countsAssignmentAndConfigsAreCompared() {
        assertThat(differences(orders(3, 2))).containsExactly("expected 3 partitions, found 1");
        assertThat(differences(orders(1, 3))).containsExactly("expected replication factor 3, found 2");
        assertThat(differences(new NewTopic("orders", Map.of(0, List.of(2, 1)))))
                .containsExactly("expected replicas [2, 1] for partition 0, found [1, 2]");
        assertThat(differences(orders(1, 2).configs(Map.of("retention.ms", "5", "cleanup.policy", "delete"))))
                .containsExactly(
                        "expected cleanup.policy to be set on the topic, but it is not",
                        "expected retention.ms=5, found 1000");
    }

    @Test
    void unreadableConfigsMatterOnlyIfSomeWereGiven() {
        ClusterState denied = STATE.toBuilder()
                .topicConfigs(Observed.unavailable(
                        new Gap(StoredSubjects.parse("configs of topic orders"), Gap.Category.DENIED, "no ACL")))
                .build();

        assertThat(CreatedTopic.compare(orders(1, 2), denied)).isEqualTo(SAME);
        assertThat(CreatedTopic.compare(orders(1, 2).configs(Map.of("retention.ms", "1000")), denied))
                .isEqualTo(new CreatedTopic(
                        List.of(), List.of("could not read configs of topic orders: DENIED (no ACL)")));
    }

    @Test
    void aRivalsTopicIsJudgedByTheEffectOfTheValuesThatCanBeRead() {
        ClusterState denied = STATE.toBuilder()
                .topicConfigs(Observed.unavailable(
                        new Gap(StoredSubjects.parse("configs of topic orders"), Gap.Category.DENIED, "no ACL")))
                .build();
        var same = new TopicStep.Create("orders", 1, 2, Map.of("retention.ms", "01000", "cleanup.policy", "delete"), 0);
        var shorter = new TopicStep.Create("orders", 1, 2, Map.of("retention.ms", "5"), 0);

        assertThat(CreatedTopic.describeMismatchWithPlan(same, STATE)).isEmpty();
        assertThat(CreatedTopic.describeMismatchWithPlan(same, denied)).isEmpty();
        assertThat(CreatedTopic.describeMismatchWithPlan(shorter, STATE))
                .get()
                .asString()
                .containsSubsequence("retention.ms=5", "found", "retention.ms=1000");
        assertThat(CreatedTopic.describeMismatchWithPlan(new TopicStep.Create("orders", 2, 2, Map.of(), 0), denied))
                .contains("expected partitions=2 replicationFactor=2, found partitions=1 replicationFactor=2");
    }

    private static NewTopic orders(int partitions, int replicationFactor) {
        return new NewTopic("orders", partitions, (short) replicationFactor);
    }

    private static List<String> differences(NewTopic wanted) {
        return CreatedTopic.compare(wanted, STATE).differences();
    }
}
