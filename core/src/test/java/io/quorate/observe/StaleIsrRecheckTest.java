// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.availability.RestartSafety;
import io.quorate.availability.UnsafeReason;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.StoredSubjects;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class StaleIsrRecheckTest {
    private static final Gap TIMED_OUT = new Gap(Gap.topicSubject("orders"), Gap.Category.UNREACHABLE, "timed out");
    private static final ClusterState FIRST = ClusterState.builder("cluster", Instant.EPOCH)
            .brokers(Observed.present(List.of(broker(1, false), broker(2, false), broker(3, false), broker(4, true))))
            .topics(Observed.present(orders(1, 2)))
            .build();

    @Test
    void onlyATimeoutOrALateAnswerCostsRequests() {
        assertThat(StaleIsrRecheck.isNeeded(FIRST, Duration.ofSeconds(1))).isFalse();
        assertThat(StaleIsrRecheck.isNeeded(withConfigsGap(Gap.Category.DENIED), Duration.ZERO))
                .isFalse();
        assertThat(StaleIsrRecheck.isNeeded(withConfigsGap(Gap.Category.UNREACHABLE), Duration.ZERO))
                .isTrue();
        assertThat(StaleIsrRecheck.isNeeded(FIRST, Duration.ofSeconds(9))).isTrue();
    }

    @Test
    void brokersThatLeftAreDownAndOneThatCameStaysDown() {
        ClusterState state = StaleIsrRecheck.withoutDepartedBrokers(
                FIRST, List.of(broker(1, false), broker(2, true), broker(4, false), broker(5, false)));

        assertThat(state.brokers().orElseThrow()).containsExactly(broker(1, false), broker(2, true), broker(4, true));
    }

    @Test
    void theLaterIsrCountsAndADeletedTopicIsGone() {
        assertThat(StaleIsrRecheck.withLaterTopics(FIRST, Observed.present(orders(1)))
                        .topics())
                .isEqualTo(Observed.present(orders(1)));
        assertThat(StaleIsrRecheck.withLaterTopics(FIRST, Observed.present(Map.of()))
                        .topic("orders"))
                .isEmpty();
    }

    @Test
    void anIsrThatCannotBeReadAgainAllowsNoStopButFailsNoOtherUse() {
        ClusterState askedForQuorum = FIRST.toBuilder()
                .quorum(Observed.unavailable(new Gap("quorum", Gap.Category.UNSUPPORTED, "ZooKeeper")))
                .build();
        for (Observed<Map<String, Topic>> later : List.<Observed<Map<String, Topic>>>of(
                Observed.unavailable(TIMED_OUT), Observed.of(Map.of(), List.of(TIMED_OUT)))) {
            ClusterState state = StaleIsrRecheck.withLaterTopics(askedForQuorum, later);

            assertThat(state.topic("orders")).isPresent();
            assertThat(RestartSafety.check(state, Set.of(1)).reasons())
                    .contains(new UnsafeReason.NotObserved(TIMED_OUT));
            assertThat(StaleIsrRecheck.withLaterTopics(FIRST, later).topics()).isEqualTo(FIRST.topics());
        }
    }

    @Test
    void theReassignmentsAreReadAgainOnlyIfOneWasUnderWayOrAReplicaIsOutOfSync() {
        ClusterState outOfSync = StaleIsrRecheck.withLaterTopics(FIRST, Observed.present(orders(1)));
        ClusterState moving = FIRST.toBuilder()
                .reassignments(Observed.present(List.of(new OngoingReassignment(
                        new TopicPartition("orders", 0), List.of(1, 2), List.of(2), List.of(1)))))
                .build();

        assertThat(StaleIsrRecheck.mayHaveReassignments(FIRST)).isFalse();
        assertThat(StaleIsrRecheck.mayHaveReassignments(moving)).isTrue();
        assertThat(StaleIsrRecheck.mayHaveReassignments(outOfSync)).isTrue();
    }

    private static ClusterState withConfigsGap(Gap.Category kind) {
        return FIRST.toBuilder()
                .brokerConfigs(Observed.of(
                        Map.of(), List.of(new Gap(StoredSubjects.parse("configs of broker 2"), kind, "no answer"))))
                .build();
    }

    private static Broker broker(int id, boolean fenced) {
        return new Broker(id, new Endpoint("kafka", 9092), null, fenced);
    }

    private static Map<String, Topic> orders(Integer... isr) {
        Partition partition = Partition.builder(0)
                .replicas(List.of(1, 2))
                .leader(1)
                .isr(List.of(isr))
                .build();
        return Map.of("orders", Topic.builder("orders").partition(partition).build());
    }
}
