// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nine brokers got their racks after the topic was created, and a tenth is empty. */
class RequiredMovesTest {
    @ParameterizedTest
    @EnumSource(names = {"SPREAD_TOPICS", "TOTALS_ONLY"})
    void onlyTheReplicasOfALeavingBrokerMove(PlacementStrategy strategy) {
        for (ReassignmentGoal goal : List.of(ReassignmentGoal.replaceBroker(0, 9), ReassignmentGoal.decommission(0))) {
            for (BalanceWeight weight : BalanceWeight.values()) {
                ReassignmentPlan plan = plan(
                        lateRacks(),
                        ReassignmentRequest.builder(goal).strategy(strategy).weight(weight));

                assertThat(plan.moves())
                        .hasSize(12)
                        .allMatch(move -> move.removing().equals(List.of(0)));
                assertThat(plan.describe()).contains("RepairRacks");
                assertThat(Clusters.plan(plan.after(), goal).isEmpty()).isTrue();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SPREAD_TOPICS", "TOTALS_ONLY"})
    void onlyTheReplicaInAFailedLogDirMoves(PlacementStrategy strategy) {
        ReassignmentPlan plan = plan(
                lateRacks().failedLogDir(0),
                ReassignmentRequest.builder(ReassignmentGoal.repairLogDirs()).strategy(strategy));

        assertThat(plan.bound().moves()).isOne();
        assertThat(plan.describe()).contains("36 partitions have two replicas in one rack", "RepairRacks");
    }

    @ParameterizedTest
    @EnumSource(names = {"SPREAD_TOPICS", "TOTALS_ONLY"})
    void aNewFactorAndAReliefLeaveRacksToRepairRacks(PlacementStrategy strategy) {
        for (ReassignmentGoal goal :
                List.of(ReassignmentGoal.changeReplicationFactor(4), ReassignmentGoal.relieveBrokers(2))) {
            ReassignmentPlan plan =
                    plan(lateRacks(), ReassignmentRequest.builder(goal).strategy(strategy));

            assertThat(plan.moves()).allMatch(move -> move.removing().isEmpty());
            assertThat(plan.describe()).contains("RepairRacks");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SPREAD_TOPICS", "TOTALS_ONLY"})
    void racksAreRepairedOnRequest(PlacementStrategy strategy) {
        for (ReassignmentRequest.Builder request : List.of(
                ReassignmentRequest.builder(ReassignmentGoal.repairRacks()),
                ReassignmentRequest.builder(ReassignmentGoal.decommission(0)).racks(RackRule.STRICT),
                ReassignmentRequest.builder(ReassignmentGoal.decommission(0)).movement(MovementPolicy.FULL_BALANCE))) {
            ReassignmentPlan plan = plan(lateRacks(), request.strategy(strategy));

            assertThat(Clusters.replicas(plan))
                    .allSatisfy(replicas ->
                            assertThat(replicas).map(id -> id / 3 % 3).doesNotHaveDuplicates());
            assertThat(plan.describe()).doesNotContain("in one rack");
        }
    }

    @Test
    void aStoredDecommissionThatAlsoRepairsRacksRemainsValid() {
        ClusterState state = States.withTopic(States.cluster(1, 2, 3, 4), "t", List.of(1, 2), List.of(1, 4));
        for (int node = 1; node <= 4; node++) {
            state = States.withRack(state, node, node < 3 ? "a" : "b");
        }
        ReassignmentPlan repairing = ReassignmentPlanner.plan(
                state,
                ReassignmentRequest.builder(ReassignmentGoal.decommission(4))
                        .racks(RackRule.STRICT)
                        .build());

        // A ticket without terms or checksums can have this plan for BEST_EFFORT.
        String earlier = repairing.toJson().replaceAll("(?s),\\s*\"pending\".*", "}");
        ReassignmentPlan restored = Tickets.restore(earlier.replace("STRICT", "BEST_EFFORT"), state);

        assertThat(restored.request().racks()).isEqualTo(RackRule.BEST_EFFORT);
        assertThat(restored.moves()).hasSize(2);
        assertThat(PlanVerifier.verify(restored, restored.before()).findings()).isEmpty();
    }

    @Test
    void tooFewRacksAreNamedOnlyIfThePlanCausesThatOrShouldRepairIt() {
        ReplicaMap two = Clusters.of("0,1,2 / 1,2,3", 0, 3, id -> "r" + id % 2);
        ReplicaMap three = Clusters.of("0,1,2 / 1,2,3", 0, 3, id -> "r" + id % 3);

        assertThat(Clusters.plan(two, ReassignmentGoal.decommission(0)).warnings())
                .isEmpty();
        assertThat(Clusters.plan(two, ReassignmentGoal.repairRacks()).describe())
                .contains("Add brokers in other racks");
        assertThat(Clusters.plan(three, ReassignmentGoal.decommission(1)).describe())
                .contains("3 replicas, 2 racks. Add brokers in other racks");
    }

    private static ReplicaMapBuilder lateRacks() {
        ReplicaMapBuilder map = new ReplicaMapBuilder(IntStream.range(0, 10)
                        .mapToObj(id -> PlacementBroker.available(id, "r" + id / 3 % 3))
                        .toList())
                .topic("t", Uuid.ZERO_UUID, 2);
        IntStream.range(0, 36).forEach(i -> map.partition(1L << 30, i % 9, (i + 1) % 9, (i + 2) % 9));
        return map;
    }

    private static ReassignmentPlan plan(ReplicaMapBuilder map, ReassignmentRequest.Builder request) {
        ReassignmentPlan plan = Clusters.plan(map.build(), request.build());
        assertThat(plan.problems()).isEmpty();
        assertThat(PlanVerifier.verify(plan, plan.before()).findings()).isEmpty();
        return plan;
    }
}
