// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static io.quorate.architecture.Golden.assertGolden;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.problem.Finding;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.report.ReassignmentReport;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class GoldenPlansTest {
    private static final long GIB = 1L << 30;

    private final ReplicaMap cluster = new ReplicaMapBuilder(IntStream.rangeClosed(1, 4)
                    .mapToObj(id -> PlacementBroker.available(id, null))
                    .toList())
            .topic("audit", Uuid.ZERO_UUID, 1)
            .partition(GIB, 1)
            .topic("orders", Uuid.ZERO_UUID, 2)
            .partition(10 * GIB, 1, 2, 3)
            .partition(10 * GIB, 2, 3, 1)
            .partition(10 * GIB, 3, 1, 2)
            .partition(10 * GIB, 1, 2, 3)
            .build();

    @Test
    void plansReadAsRecorded() {
        assertGolden(
                "plans",
                describe(
                        ReassignmentGoal.addBrokers(4),
                        ReassignmentGoal.decommission(1),
                        ReassignmentGoal.changeReplicationFactor(2),
                        ReassignmentGoal.repairRacks()));
    }

    @Test
    void refusalsReadAsRecorded() {
        assertGolden(
                "plan-refusals",
                describe(
                        ReassignmentGoal.addBrokers(9),
                        ReassignmentGoal.decommission(9),
                        ReassignmentGoal.decommission(1, 2),
                        ReassignmentGoal.changeReplicationFactor(1),
                        ReassignmentGoal.relieveDisks(0.8),
                        ReassignmentGoal.moveTopics(Set.of("ordres"), 1, 2, 3),
                        ReassignmentGoal.explicitTarget(
                                TargetReplicas.of("audit", 1, List.of(2)),
                                TargetReplicas.of("orders", 0, List.of(1, 2, 9)))));
    }

    @Test
    void theReportReadsAsRecorded() {
        assertGolden(
                "plan-report",
                ReassignmentReport.of(plan(ReassignmentGoal.addBrokers(4))).describe());
    }

    @Test
    void onlyFindingsThatBlockAPlanAreErrors() {
        ReassignmentPlan refused = plan(ReassignmentGoal.addBrokers(9));
        ReassignmentPlan valid = plan(ReassignmentGoal.decommission(1));

        assertThat(refused.moves()).isEmpty();
        assertThat(refused.problems()).isNotEmpty().allSatisfy(problem -> {
            assertThat(problem.level()).isEqualTo(Finding.Level.ERROR);
            assertThat(problem.message()).isEqualTo(problem.describe());
            assertThat(problem.remedy()).isEmpty();
        });
        assertThat(valid.moves()).isNotEmpty();
        assertThat(valid.warnings()).isNotEmpty().allSatisfy(warning -> {
            assertThat(warning.level()).isEqualTo(Finding.Level.WARNING);
            assertThat(warning.message()).isEqualTo(warning.text());
            assertThat(warning.remedy()).isEmpty();
        });
    }

    private ReassignmentPlan plan(ReassignmentGoal goal) {
        return ReassignmentPlanner.plan("cluster", cluster, ReassignmentRequest.of(goal));
    }

    private String describe(ReassignmentGoal... goals) {
        return List.of(goals).stream()
                .map(goal -> "== " + goal.getClass().getSimpleName() + "\n"
                        + plan(goal).describe())
                .collect(Collectors.joining("\n\n"));
    }
}
