// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import static io.quorate.cluster.Clusters.healthy;
import static io.quorate.cluster.Clusters.partition;
import static io.quorate.cluster.Clusters.topic;
import static io.quorate.health.TopicReadiness.Status.DOWN;
import static io.quorate.health.TopicReadiness.Status.UNKNOWN;
import static io.quorate.health.TopicReadiness.Status.UP;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TopicReadinessTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final Set<String> ORDERS = Set.of("orders");

    @Test
    void theIsrIsComparedWithMinIsr() {
        expect(withIsr(1, 2, 3), UP, "1 topic exists, every partition has a leader, and all replicas are in sync");
        expect(withIsr(1, 2), UP, "min.insync.replicas is met; partitions with a replica out of sync: 2");
        expect(withIsr(1), DOWN, "orders-0 has 1 of 3 replicas in sync, below min.insync.replicas=2 (2 partitions");
        expect(withIsr(), DOWN, "orders-0 has no leader");
    }

    @Test
    void minIsrIsNeededOnlyWhileAReplicaIsOutOfSync() {
        Gap denied = new Gap(Gap.topicConfigsSubject("orders"), Gap.Category.DENIED, "Missing ACL: DESCRIBE_CONFIGS");

        expect(
                configs(withIsr(1, 2, 3), Observed.of(Map.of(), List.of(denied))),
                UP,
                "all replicas are in sync; min.insync.replicas of 1 topic is unknown");
        expect(configs(withIsr(1, 2), Observed.of(Map.of(), List.of(denied))), UNKNOWN, "DESCRIBE_CONFIGS");
        expect(configs(withIsr(1, 2), Observed.present(Map.of())), UNKNOWN, "configs were not read");
        expect(
                configs(withIsr(1, 2), Observed.present(Map.of("orders", new ConfigSet(Map.of())))),
                UNKNOWN,
                "does not report it");
    }

    @Test
    void aMissingOrDeniedTopicIsDownAndATransientGapIsUnknown() {
        expect(healthy(3, 2), DOWN, "topic orders was not found");
        expect(healthy(3, 2).toBuilder().topicVisibility(Clusters.hidden()).build(), DOWN, "DESCRIBE on it is denied");
        expect(withGap("orders", Gap.Category.DENIED), DOWN, "could not be described");
        expect(withGap("orders", Gap.Category.UNREACHABLE), UNKNOWN, "could not be described");
        expect(withGap("other", Gap.Category.UNREACHABLE), DOWN, "was not found");
        expect(ClusterState.builder("c", Clusters.NOW).build(), UNKNOWN, "not requested");
    }

    @Test
    void otherTopicsDoNotCount() {
        ClusterState state = healthy(
                3,
                2,
                topic("orders", partition(0, ALL, ALL)),
                topic("payments", partition(0, ALL, ALL)),
                topic("other", partition(0, ALL, List.of())));

        assertThat(TopicReadiness.of(Set.of("orders", "payments"), state).reason())
                .startsWith("2 topics exist");
        assertThat(TopicReadiness.of(Set.of("a", "b", "c", "d", "e", "f", "g"), state)
                        .reason())
                .endsWith("topic e was not found; and 2 more");
    }

    @Test
    void onlyWhatWasCheckedIsClaimed() {
        expect(healthy(3, 2, Clusters.withoutReplicas("orders")), UP, "the ISR was not checked");
        assertThat(TopicReadiness.of(Set.of(), withIsr()))
                .isEqualTo(new TopicReadiness(UP, "the brokers respond; no topics were checked"));
        assertThat(TopicReadiness.of(
                                Set.of(),
                                ClusterState.builder("c", Clusters.NOW).build())
                        .status())
                .isEqualTo(UNKNOWN);
    }

    private static ClusterState withIsr(Integer... isr) {
        return healthy(3, 2, topic("orders", partition(0, ALL, List.of(isr)), partition(1, ALL, List.of(isr))));
    }

    private static ClusterState withGap(String topic, Gap.Category kind) {
        return healthy(3, 2).toBuilder()
                .topics(Observed.of(Map.of(), List.of(new Gap(Gap.topicSubject(topic), kind, "no"))))
                .build();
    }

    private static ClusterState configs(ClusterState state, Observed<Map<String, ConfigSet>> configs) {
        return state.toBuilder().topicConfigs(configs).build();
    }

    private static void expect(ClusterState state, TopicReadiness.Status status, String reason) {
        TopicReadiness readiness = TopicReadiness.of(ORDERS, state);
        assertThat(readiness.reason()).contains(reason);
        assertThat(readiness.status()).as(readiness.reason()).isEqualTo(status);
    }
}
