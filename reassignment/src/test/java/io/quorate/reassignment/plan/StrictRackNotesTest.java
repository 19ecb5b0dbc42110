// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StrictRackNotesTest {
    private static final List<PlacementBroker> BROKERS = List.of(
            PlacementBroker.available(0, "a"), PlacementBroker.available(1, "a"), PlacementBroker.available(2, "b"));

    private static final ReplicaMap CROWDED = new ReplicaMapBuilder(BROKERS)
            .topic("t", Uuid.ZERO_UUID, 1)
            .partition(100, 0, 1, 2)
            .build();

    static Stream<ReassignmentGoal> goalsThatLeaveThePartitionOnItsBrokers() {
        return Stream.of(
                ReassignmentGoal.repairLogDirs(),
                ReassignmentGoal.balanceLeaders(),
                new ReassignmentGoal.EvacuateLeadership(Set.of(0)),
                new ReassignmentGoal.EvenLogDirs(Set.of()),
                ReassignmentGoal.relieveBrokers(1.2),
                ReassignmentGoal.changeReplicationFactor(3));
    }

    @ParameterizedTest
    @MethodSource("goalsThatLeaveThePartitionOnItsBrokers")
    void aCrowdedRackThatTheGoalNeitherCausesNorRepairsGetsOneWarning(ReassignmentGoal goal) {
        ReassignmentPlan plan = Clusters.plan(CROWDED, strict(goal).build());

        assertThat(plan.problems()).isEmpty();
        assertThat(plan.warnings())
                .filteredOn(warning -> warning.kind() == PlanWarning.Kind.RACKS)
                .singleElement()
                .extracting(PlanWarning::text)
                .asString()
                .contains("1 partition has two replicas in one rack (t-0)", "RepairRacks");
    }

    @Test
    void pinnedAndOutOfScopePartitionsAreNotChecked() {
        ReassignmentGoal goal = ReassignmentGoal.repairLogDirs();
        for (ReassignmentRequest.Builder request : List.of(
                strict(goal).pin((topic, partition) -> true), strict(goal).topics(topic -> false))) {
            assertThat(Clusters.plan(CROWDED, request.build()).warnings())
                    .noneMatch(warning -> warning.kind() == PlanWarning.Kind.RACKS);
        }
    }

    @Test
    void aReliefThatWouldMoveAReplicaIntoACrowdedRackIsRefused() {
        ReplicaMap map = new ReplicaMapBuilder(
                        List.of(BROKERS.get(0), BROKERS.get(1), BROKERS.get(2), PlacementBroker.available(3, "a")))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(100, 0, 1, 2)
                .partition(100, 0, 1, 2)
                .partition(100, 0, 1, 2)
                .partition(100, 0, 1, 2)
                .build();

        ReassignmentPlan plan =
                Clusters.plan(map, strict(ReassignmentGoal.relieveBrokers(1.05)).build());

        assertThat(plan.problems()).singleElement().isInstanceOf(PlanProblem.RacksNotSpread.class);
    }

    private static ReassignmentRequest.Builder strict(ReassignmentGoal goal) {
        return ReassignmentRequest.builder(goal).racks(RackRule.STRICT);
    }
}
