// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import static io.quorate.cluster.Clusters.healthy;
import static io.quorate.cluster.Clusters.partition;
import static io.quorate.cluster.Clusters.reassigning;
import static io.quorate.cluster.Clusters.topic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.health.HealthCheck;
import io.quorate.health.HealthPolicy;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.observe.ClusterConditions;
import io.quorate.topic.Risk;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Partition 0 of orders moves from brokers 1, 2, 3 to 1, 2, 4. */
class ReassignmentTargetsTest {
    private static final List<Integer> OLD = List.of(1, 2, 3);
    private static final List<Integer> TARGET = List.of(1, 2, 4);

    private final Topic other = topic("other", partition(0, OLD, OLD));
    private final ClusterState described =
            healthy(4, 2, other, topic("orders", partition(0, List.of(1, 2, 4, 3), OLD), partition(1, OLD, OLD)));
    private final ClusterState moving = reassigning(described, "orders", 0, TARGET);
    private final Topic orders = orders(moving);

    @Test
    void theReplicationFactorIsThatOfTheTarget() {
        assertThat(orders.isReassigning(0)).isTrue();
        assertThat(orders.targetReplicas(0)).isEqualTo(TARGET);
        assertThat(orders.targetReplicationFactor(0)).isEqualTo(3);
        assertThat(orders.replicationFactor(0)).isEqualTo(4);
        assertThat(orders.isReassigning(1)).isFalse();
        assertThat(orders.targetReplicas(1)).isEqualTo(OLD);
        assertThat(orders.partition(0)).asString().contains("target=[1, 2, 4]");
        assertThatThrownBy(() -> orders.isReassigning(2)).isInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void aMoveIsUnderReplicatedOnlyIfTheIsrIsSmallerThanTheTarget() {
        assertThat(orders.partition(0).isUnderReplicated()).isFalse();
        Partition shrunk = orders.partition(0).toBuilder().isr(List.of(1, 3)).build();
        assertThat(shrunk.targetReplicas()).isEqualTo(TARGET);
        assertThat(shrunk.isUnderReplicated()).isTrue();
        assertThat(moving.describe()).doesNotContain("under-replicated");
    }

    @Test
    void withoutTheSectionTheTargetIsTheReplicaList() {
        ClusterState unlisted = moving.toBuilder()
                .reassignments(Observed.unavailable(Clusters.gap("reassignments")))
                .build();

        assertThat(orders(unlisted)).isEqualTo(orders(described)).isNotEqualTo(orders);
        assertThat(orders(unlisted).targetReplicationFactor(0)).isEqualTo(4);
        assertThat(orders.partition(0).toBuilder().replicas(OLD).build().isReassigning())
                .isFalse();
    }

    @Test
    void otherTopicsAreNotCopiedAndUnseenPartitionsAreIgnored() {
        assertThat(moving.topic("other")).containsSame(other);
        for (TopicPartition unseen : List.of(new TopicPartition("orders", 2), new TopicPartition("filtered", 0))) {
            assertThat(described.toBuilder()
                            .reassignments(
                                    Observed.present(List.of(new OngoingReassignment(unseen, OLD, OLD, List.of()))))
                            .build()
                            .topics())
                    .isSameAs(described.topics());
        }
    }

    @Test
    void safetyDecisionsStillWaitForEveryReplica() {
        assertThat(ClusterConditions.everyIsrFull(name -> true).missing(moving))
                .singleElement()
                .asString()
                .contains("out of sync: [4]");
        assertThat(ConfigRisk.of(orders, "min.insync.replicas", "1", "2").risk())
                .isEqualTo(Risk.AVAILABILITY);
    }

    @Test
    void minIsrIsComparedWithTheTarget() {
        assertThat(ConfigRisk.of(orders, "min.insync.replicas", "2", "3").reason())
                .contains("partition 0 has 3 target replicas");
        assertThat(findings(partition(0, List.of(1, 3, 2), List.of(1, 2)), List.of(1, 3)))
                .contains("min-isr-without-spare");
    }

    @Test
    void aSingleReplicaThatMovesIsStillSingle() {
        assertThat(findings(partition(0, List.of(2, 1), List.of(1)), List.of(2)))
                .anyMatch(id -> id.contains("single-replica"));
    }

    private static List<String> findings(Partition partition, List<Integer> target) {
        ClusterState state = reassigning(healthy(3, 2, topic("orders", partition)), "orders", 0, target);
        return List.copyOf(
                HealthCheck.with(HealthPolicy.defaults()).check(state).findingIds());
    }

    private static Topic orders(ClusterState state) {
        return state.topic("orders").orElseThrow();
    }
}
