// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.DisplayNames;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Formats a plan for the operator who reviews it: the path, the preflight findings, the rolls with their waves, the finalization, the point
 * of no return and the rollbacks. {@link UpgradePlan#describe()} returns this text.
 */
final class PlanText {
    private PlanText() {}

    static String describe(UpgradePlan plan, Function<PreflightFinding, String> findingText) {
        List<String> lines = new ArrayList<>();
        String title = plan.request().target().map(to -> "Upgrade to " + to).orElse("Rolling restart");
        lines.add(title + " of cluster " + plan.clusterId() + " (" + DisplayNames.of(plan.era()) + "), "
                + Text.count(plan.nodeIds().size(), "node"));
        lines.add("Path: " + plan.path().describe());
        lines.add("Policy: " + plan.request().policy().describe());
        lines.add("Preflight: " + (plan.preflight().isPassed() ? "passed" : "BLOCKED"));
        plan.preflight().findings().forEach(finding -> lines.add("  " + findingText.apply(finding)));
        lines.addAll(Changes.describeScopes(plan.request()));
        for (Roll roll : plan.rolls()) {
            lines.add("Next: " + Changes.describe(plan, roll));
            int waveNumber = 0;
            for (Wave wave : Changes.withoutSkippedNodes(plan, roll).waves()) {
                waveNumber++;
                lines.add("  " + waveNumber + ". " + wave.describe());
            }
        }
        if (!Changes.skipsNodes(plan)) {
            lines.add("Broker restarts: " + plan.rounds().describe());
        }
        lines.add(
                plan.finalization().isEmpty()
                        ? "Finalize: nothing"
                        : "Finalize (a separate call, once every node runs the target release):");
        plan.finalization().forEach(step -> lines.add("  " + step.describe()));
        lines.add("Point of no return: " + plan.pointOfNoReturn().description());
        String rollbackBeforeFinalization = Changes.describe(plan, plan.rollbackBeforeFinalization());
        String rollbackAfterFinalization = Changes.describe(plan, plan.rollbackAfterFinalization());
        lines.add(
                rollbackBeforeFinalization.equals(rollbackAfterFinalization)
                        ? "Rollback:"
                        : "Rollback before finalization:");
        lines.add(rollbackBeforeFinalization.indent(2).stripTrailing());
        if (!rollbackBeforeFinalization.equals(rollbackAfterFinalization)) {
            lines.add("Rollback after finalization:");
            lines.add(rollbackAfterFinalization.indent(2).stripTrailing());
        }
        return Lines.joinBlocks(lines);
    }
}
