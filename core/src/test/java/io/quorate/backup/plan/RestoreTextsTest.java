// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static io.quorate.architecture.Golden.assertGolden;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.execute.RestoreResult;
import io.quorate.backup.plan.SimulatedCluster.SimulatedTopic;
import io.quorate.problem.Finding;
import io.quorate.problem.Finding.Level;
import io.quorate.result.OperationResult;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The texts of a restore, as users see them. */
class RestoreTextsTest {
    private final RestorePlan plan = plan();

    @Test
    void describesAPlan() {
        assertGolden("restore-plan", plan.describe());
    }

    @Test
    void exactlyTheFindingsThatFailARestoreAreErrors() {
        List<RestoreStep> findings =
                plan.steps().stream().filter(Finding.class::isInstance).toList();

        assertThat(findings).extracting(step -> ((Finding) step).level()).contains(Level.ERROR, Level.WARNING);
        for (RestoreStep step : findings) {
            RestorePlan one = RestorePlans.of(plan.backup(), plan.targetId(), plan.options(), List.of(step), List.of());
            assertThat(((Finding) step).level() == Level.ERROR)
                    .isEqualTo(!new RestoreResult(one, List.of(), List.of()).isSuccess());
            RestoreResult result = new RestoreResult(one, List.of(), List.of());
            assertThat(result.problems()).hasSize(step instanceof RestoreStep.Refused ? 1 : 0);
            assertThat(result.unverified()).hasSize(step instanceof RestoreStep.NotPossible ? 1 : 0);
            assertThat(result.changed()).isEqualTo(OperationResult.Changed.NOTHING);
        }
    }

    @Test
    void aLargePlanHasALineForEachKindOfStep() {
        SimulatedCluster source = new SimulatedCluster("old", 3);
        SimulatedCluster target = new SimulatedCluster("new", 2);
        for (int number = 0; number < 500; number++) {
            source.topics.put("fits" + number, SimulatedTopic.of(List.of(List.of(1, 2))));
            source.topics.put("wide" + number, SimulatedTopic.of(List.of(List.of(1, 2, 3))));
            target.topics.put("other" + number, SimulatedTopic.of(List.of(List.of(1))));
        }

        RestorePlan large = target.plan(source.backup(), RestoreOptions.defaults());

        assertThat(large.describe().lines())
                .hasSizeLessThan(10)
                .filteredOn(line -> line.contains("499 more"))
                .hasSize(3);
        assertThat(new RestoreResult(large, List.of(), List.of()).describe().lines())
                .hasSizeLessThan(10);
        assertThat(large.toJson()).contains("fits499", "wide499", "other499");
    }

    private static RestorePlan plan() {
        SimulatedCluster source = new SimulatedCluster("old", 3);
        source.topics.put("audit", SimulatedTopic.of(List.of(List.of(1, 2))));
        source.topics.put("orders", SimulatedTopic.of(List.of(List.of(1, 2), List.of(2, 1))));
        source.topics.put("payments", SimulatedTopic.of(List.of(List.of(1, 2, 3))));
        SimulatedCluster target = new SimulatedCluster("new", 2);
        target.topics.put("orders", SimulatedTopic.of(List.of(List.of(1))));
        target.topics.put("other", SimulatedTopic.of(List.of(List.of(1))));
        return target.plan(source.backup(), RestoreOptions.defaults());
    }
}
