// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.Names;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.ArrayList;
import java.util.List;

/** A plan as text for people. */
final class PlanText {
    private PlanText() {}

    static String of(UpgradePlan plan) {
        List<String> lines = new ArrayList<>();
        String what = plan.request().target().map(to -> "Upgrade to " + to).orElse("Rolling restart");
        lines.add(what + " of cluster " + plan.clusterId() + " (" + Names.of(plan.era()) + "), "
                + Text.count(plan.nodeIds().size(), "node"));
        lines.add("Path: " + plan.path().describe());
        lines.add("Policy: " + plan.request().policy().describe());
        lines.add("Preflight: " + (plan.preflight().isPassed() ? "passed" : "BLOCKED"));
        plan.preflight().findings().forEach(found -> lines.add("  " + found.describe()));
        lines.addAll(Changes.describeScopes(plan.request()));
        for (Roll roll : plan.rolls()) {
            lines.add("Next: " + Changes.describe(plan, roll));
            int number = 0;
            for (Wave wave : Changes.remaining(plan, roll).waves()) {
                number++;
                lines.add("  " + number + ". " + wave.describe());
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
        String before = Changes.describe(plan, plan.rollbackBeforeFinalization());
        String after = Changes.describe(plan, plan.rollbackAfterFinalization());
        lines.add(before.equals(after) ? "Rollback:" : "Rollback before finalization:");
        lines.add(before.indent(2).stripTrailing());
        if (!before.equals(after)) {
            lines.add("Rollback after finalization:");
            lines.add(after.indent(2).stripTrailing());
        }
        return String.join("\n", lines);
    }
}
