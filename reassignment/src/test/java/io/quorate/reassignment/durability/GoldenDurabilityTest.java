// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import static io.quorate.architecture.Golden.assertGolden;
import static io.quorate.reassignment.plan.States.cluster;
import static io.quorate.reassignment.plan.States.fence;
import static io.quorate.reassignment.plan.States.withKraftVersion;
import static io.quorate.reassignment.plan.States.withTopic;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.problem.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

class GoldenDurabilityTest {
    private static final DurabilityPolicy POLICY = DurabilityPolicy.builder().build();

    private final ClusterState fragile = withTopic(cluster(1, 2, 3), "orders", List.of(1), List.of(2));
    private final DurabilityPlan advised = plan(withKraftVersion(fragile, 0));
    private final DurabilityPlan refused = plan(fence(fragile, 2));

    @Test
    void plansAndTheChecklistReadAsRecorded() {
        assertGolden(
                "durability",
                String.join(
                        "\n\n",
                        plan(fragile).describe().strip(),
                        advised.describe().strip(),
                        refused.describe().strip(),
                        DurabilityChecklist.of(POLICY, fragile).describe()));
    }

    @Test
    void onlyFindingsThatBlockAPlanAreErrors() {
        assertThat(refused.problems()).isNotEmpty().allSatisfy(problem -> {
            assertThat(problem.level()).isEqualTo(Finding.Level.ERROR);
            assertThat(problem.message()).isEqualTo(problem.describe());
        });
        assertThat(advised.problems()).isEmpty();
        assertThat(advised.advice()).isNotEmpty().allSatisfy(advice -> {
            assertThat(advice.level()).isEqualTo(Finding.Level.WARNING);
            assertThat(advice.message()).isEqualTo(advice.describe());
            assertThat(advice.remedy()).isEmpty();
        });
    }

    private static DurabilityPlan plan(ClusterState state) {
        return DurabilityPlanner.targeting(POLICY).plan(state);
    }
}
