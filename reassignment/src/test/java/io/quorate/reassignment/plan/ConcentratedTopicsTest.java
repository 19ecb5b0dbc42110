// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Six brokers, on which every topic but {@code clicks} is even. */
class ConcentratedTopicsTest {
    private static final long LARGE = 5_000_000_000L;

    @Test
    void aTopicOnTheOldBrokersIsSpread() {
        ReplicaMap cluster = cluster(6, 3, LARGE, 30);

        for (ReassignmentGoal goal : List.of(ReassignmentGoal.rebalance(), ReassignmentGoal.addBrokers(3, 4, 5))) {
            ReassignmentPlan plan = Clusters.plan(cluster, goal);

            assertThat(clicks(plan)).containsOnly(3);
            assertThat(plan.bound().moves()).isEqualTo(9);
            assertThat(plan.warnings()).isEmpty();
            assertThat(Clusters.plan(plan.after(), goal).moves()).isEmpty();
        }
    }

    @Test
    void oneSuchTopicJustifiesAPlanInALargeCluster() {
        assertThat(clicks(Clusters.plan(cluster(6, 3, LARGE, 4500), ReassignmentGoal.rebalance())))
                .containsOnly(3);
    }

    @Test
    void aTopicOnConsecutiveBrokersIsSpreadIfThatIsCheap() {
        ReassignmentPlan plan = Clusters.plan(cluster(4, 6, LARGE / 10, 30), ReassignmentGoal.rebalance());

        assertThat(clicks(plan)).containsOnly(2);
    }

    @Test
    void aTopicThatStaysConcentratedIsNamedIfItIsInScope() {
        ReplicaMap cluster = cluster(6, 3, LARGE, 30);
        var pinned = ReassignmentRequest.builder(ReassignmentGoal.rebalance())
                .pin((topic, partition) -> topic.equals("clicks"));
        var others = ReassignmentRequest.builder(ReassignmentGoal.rebalance()).topics(topic -> !topic.equals("clicks"));

        assertThat(Clusters.plan(cluster, pinned.build()).describe())
                .contains("Still concentrated on some brokers after this plan: topic clicks.");
        assertThat(Clusters.plan(cluster, others.build()).describe()).doesNotContain("concentrated");
    }

    private static int[] clicks(ReassignmentPlan plan) {
        return TopicSpreadTest.count(plan.after(), 0, Integer.MAX_VALUE);
    }

    private static ReplicaMap cluster(int partitions, int hosts, long size, int largeTopics) {
        ReplicaMapBuilder map = new ReplicaMapBuilder(IntStream.range(0, 6)
                .mapToObj(id -> PlacementBroker.available(id, null))
                .toList());
        map.topic("clicks", Uuid.ZERO_UUID, 2);
        for (int i = 0; i < partitions; i++) {
            map.partition(size, i % hosts, (i + 1) % hosts, (i + 2) % hosts);
        }
        for (int topic = 0; topic < largeTopics + 30; topic++) {
            map.topic("topic" + (10_000 + topic), Uuid.ZERO_UUID, 2);
            for (int i = topic; i < topic + (topic < largeTopics ? 12 : 1); i++) {
                map.partition(topic < largeTopics ? LARGE : 1_000_000, i % 6, (i + 1) % 6, (i + 2) % 6);
            }
        }
        return map.build();
    }
}
