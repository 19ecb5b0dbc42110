// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which replicas a lower factor keeps, and who becomes the preferred leader, while replicas are offline or out of sync. */
class DegradedDropsAndLeadersTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @ParameterizedTest
    @EnumSource(names = "TRAFFIC_ONLY", mode = EnumSource.Mode.EXCLUDE)
    void aLaggingFollowerDoesNotReturnForTheSakeOfRacks(PlacementStrategy strategy) {
        ReplicaMap cluster = new ReplicaMapBuilder(List.of(
                        PlacementBroker.available(1, "a"),
                        PlacementBroker.available(2, "a"),
                        PlacementBroker.available(3, "b")))
                .topic("orders", Uuid.ZERO_UUID, 1)
                .partition(100, 1, 2, 3)
                .outOfSync(2)
                .build();

        ReassignmentPlan plan = plan(cluster, lowerTo(2).strategy(strategy).movement(MovementPolicy.FULL_BALANCE));

        assertThat(plan.after().replicas(0)).containsExactly(1, 2);
    }

    @ParameterizedTest
    @EnumSource(names = "TRAFFIC_ONLY", mode = EnumSource.Mode.EXCLUDE)
    void aRackWhoseOnlyBrokerLagsForcesNoMove(PlacementStrategy strategy) {
        for (var status : List.of(PlacementBroker.Status.AVAILABLE, PlacementBroker.Status.NOT_RECEIVING)) {
            ReplicaMap cluster = new ReplicaMapBuilder(List.of(
                            PlacementBroker.available(1, "b"),
                            PlacementBroker.available(2, "a"),
                            new PlacementBroker(3, "b", status, 1, List.of())))
                    .topic("orders", Uuid.ZERO_UUID, 1)
                    .partition(100, 1, 2, 3)
                    .outOfSync(1)
                    .build();

            ReassignmentPlan plan = plan(cluster, lowerTo(2).strategy(strategy).movement(MovementPolicy.FULL_BALANCE));

            assertThat(plan.problems()).isEmpty();
            assertThat(plan.after().replicas(0)).containsExactly(1, 3);
            assertThat(plan.describe()).contains("two replicas in one rack");
            assertThat(PlanVerifier.verify(plan, cluster).findings()).isEmpty();
        }
    }

    @Test
    void aLaggingPreferredLeaderStaysWithAWarningIfAReplicaInSyncGoes() {
        ReassignmentPlan plan = plan(orders().outOfSync(0).build(), lowerTo(3));

        assertThat(plan.after().replicas(0)).startsWith(1);
        assertThat(plan.describe()).contains("The preferred leader of orders-0 is out of sync");
        assertThat(plan(orders().outOfSync(0).outOfSync(1).build(), lowerTo(3)).warnings())
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = "TRAFFIC_ONLY", mode = EnumSource.Mode.EXCLUDE)
    void anOfflinePartitionKeepsItsCompleteReplica(PlacementStrategy strategy) {
        ReplicaMap lastInIsr =
                orders(2, 3).outOfSync(0).outOfSync(1).outOfSync(3).build();
        ReplicaMap emptyIsr = withEmptyIsr(orders(3));

        for (ReplicaMap cluster : List.of(lastInIsr, emptyIsr)) {
            ReassignmentPlan plan = plan(cluster, lowerTo(1).strategy(strategy));
            assertThat(plan.after().replicas(0)).containsExactly(3);
            assertThat(PlanVerifier.verify(plan, cluster).findings()).isEmpty();
            assertThat(plan.describe()).contains("No replica of orders-0 is online and in sync");
            assertThat(plan(cluster, lowerTo(2).strategy(strategy).movement(MovementPolicy.FULL_BALANCE))
                            .after()
                            .replicas(0))
                    .containsExactly(1, 3);
        }
    }

    @Test
    void aPartitionIsNotOfflineWhileAReplicaThatIsBeingRemovedLeadsIt() {
        ClusterState state = States.withTopic(States.cluster(1, 2, 3, 4), "orders", List.of(1, 2, 3));
        state = States.reassigning(state, ORDERS, List.of(4), List.of(1));
        state = States.edit(
                state, ORDERS, partition -> partition.isr(List.of(1)).leader(1));
        ClusterState oneOffline = States.fence(state, 3);

        for (ClusterState degraded : List.of(oneOffline, States.fence(oneOffline, 4))) {
            ReassignmentPlan plan =
                    ReassignmentPlanner.plan(degraded, lowerTo(1).build());

            assertThat(plan.problems()).isEmpty();
            assertThat(plan.after().replicas(0)).containsExactly(2);
            assertThat(plan.describe()).doesNotContain("is online and in sync");
        }
    }

    @Test
    void aLowerFactorDoesNotGuessWhichOfflineReplicaIsComplete() {
        ReplicaMap cluster = withEmptyIsr(orders(2, 3));

        assertThat(plan(cluster, lowerTo(1)).problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.describe()).contains("orders-0", "pin"));
        assertThat(plan(cluster, lowerTo(1).pin((topic, number) -> true)).problems())
                .isEmpty();
        assertThat(plan(cluster, lowerTo(2)).after().replicas(0)).containsExactly(2, 3);
    }

    @ParameterizedTest
    @EnumSource(names = "TRAFFIC_ONLY", mode = EnumSource.Mode.EXCLUDE)
    void theSuccessorOfADroppedLeaderCanLead(PlacementStrategy strategy) {
        assertThat(plan(orders(1).build(), lowerTo(3).strategy(strategy).exclude(Set.of(2, 3)))
                        .after()
                        .replicas(0))
                .startsWith(4);
        assertThat(plan(orders(1).outOfSync(1).outOfSync(2).build(), lowerTo(3).strategy(strategy))
                        .after()
                        .replicas(0))
                .startsWith(4);
    }

    @ParameterizedTest
    @EnumSource(names = "TRAFFIC_ONLY", mode = EnumSource.Mode.EXCLUDE)
    void anEvacuationPrefersAReplicaInSync(PlacementStrategy strategy) {
        for (int inSync = 2; inSync <= 4; inSync++) {
            ReplicaMapBuilder cluster = orders();
            for (int node = 2; node <= 4; node++) {
                if (node != inSync) {
                    cluster.outOfSync(node - 1);
                }
            }
            assertThat(plan(cluster.build(), evacuate(1).strategy(strategy))
                            .after()
                            .replicas(0))
                    .startsWith(inSync);
        }
    }

    @Test
    void anEvacuationCoversWhatTheBrokerLeadsInPlaceOfAnother() {
        ClusterState state = States.edit(
                States.withTopic(States.cluster(1, 2, 3), "orders", List.of(1, 2, 3)),
                ORDERS,
                partition -> partition.isr(List.of(2, 3)).leader(3));

        assertThat(ReassignmentPlanner.plan(state, evacuate(3).build()).elections())
                .isEqualTo(Map.of(ORDERS, 2));
        assertThat(List.of(evacuate(2), evacuate(2, 3), evacuate(3).pin((topic, number) -> true)))
                .allMatch(request ->
                        ReassignmentPlanner.plan(state, request.build()).moves().isEmpty());
    }

    @Test
    void withoutCurrentLeadersTheFirstReplicaInSyncIsTakenToLead() {
        ReplicaMap cluster = orders(1).outOfSync(2).build();

        assertThat(plan(cluster, evacuate(2)).after().replicas(0)).startsWith(4);
        assertThat(plan(cluster, evacuate(4)).moves()).isEmpty();
        assertThat(plan(withEmptyIsr(orders(1)), evacuate(2)).moves()).isEmpty();
    }

    /** One partition on brokers 1 to 4, of which some are offline. */
    private static ReplicaMapBuilder orders(int... offline) {
        return new ReplicaMapBuilder(IntStream.rangeClosed(1, 4)
                        .mapToObj(id -> Arrays.stream(offline).anyMatch(node -> node == id)
                                ? PlacementBroker.offline(id, null)
                                : PlacementBroker.available(id, null))
                        .toList())
                .topic("orders", Uuid.ZERO_UUID, 1)
                .partition(100, 1, 2, 3, 4);
    }

    private static ReplicaMap withEmptyIsr(ReplicaMapBuilder cluster) {
        return cluster.outOfSync(0).outOfSync(1).outOfSync(2).outOfSync(3).build();
    }

    private static ReassignmentRequest.Builder lowerTo(int factor) {
        return ReassignmentRequest.builder(ReassignmentGoal.changeReplicationFactor(factor));
    }

    private static ReassignmentRequest.Builder evacuate(int... brokers) {
        return ReassignmentRequest.builder(ReassignmentGoal.evacuateLeadership(brokers));
    }

    private static ReassignmentPlan plan(ReplicaMap cluster, ReassignmentRequest.Builder request) {
        return ReassignmentPlanner.plan("cluster", cluster, request.build());
    }
}
