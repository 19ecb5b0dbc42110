// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class BudgetRulesTest {
    private static final EditedFile SETS = EditedFile.threeSets("app: kafka", "app: kafka", List.of("a", "b", "c"));

    @Test
    void aMaximumDoesNotCountAStatefulSetWithoutPods() {
        assertThat(SETS.with("minAvailable: 2", "maxUnavailable: 1").saidBy(LintRule.K22))
                .hasSize(3)
                .contains("PodDisruptionBudget kafka allows another eviction while the only pod of kafka-0 is missing");
        assertThat(SETS.with("minAvailable: 2", "maxUnavailable: 0").saidBy(LintRule.K22))
                .isEmpty();
        assertThat(EditedFile.kubernetes()
                        .with("  replicas: 3", "  replicas: 1")
                        .saidBy(LintRule.K22))
                .isEmpty();
    }

    @Test
    void aMinimumIsComparedWithAllSelectedPods() {
        assertThat(SETS.saidBy(LintRule.K22)).isEmpty();
        assertThat(SETS.with("minAvailable: 2", "minAvailable: 100%").saidBy(LintRule.K22))
                .isEmpty();
        assertThat(SETS.with("minAvailable: 2", "minAvailable: 1").saidBy(LintRule.K22))
                .hasSize(3);
        assertThat(SETS.with("minAvailable: 2", "minAvailable: 0%").saidBy(LintRule.K22))
                .hasSize(3);
    }

    @Test
    void aSecondBudgetIsReportedOnlyIfItSelectsTheSamePods() {
        EditedFile two = EditedFile.kubernetes().and("""
                ---
                apiVersion: policy/v1
                kind: PodDisruptionBudget
                metadata: {name: second, namespace: data}
                spec: {minAvailable: 2, selector: {matchLabels: {app: kafka}}}
                """);

        assertThat(two.saidBy(LintRule.K22))
                .singleElement()
                .asString()
                .startsWith("PodDisruptionBudgets kafka and second select");
        assertThat(two.with("namespace: data}", "namespace: other}").saidBy(LintRule.K22))
                .isEmpty();
        assertThat(two.with("name: second", "name: kafka").saidBy(LintRule.K22)).isEmpty();
        assertThat(two.with("selector: {", "selector: {matchExpressions: [{key: canary, operator: Exists}], ")
                        .saidBy(LintRule.K22))
                .isEmpty();
    }
}
