// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.report;

import io.quorate.internal.text.Lines;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import java.util.List;

/** Renders the results of an upgrade as text or HTML. Immutable. */
public final class UpgradeRunReport {
    private final UpgradePlan plan;
    private final List<UpgradeResult> results;

    private UpgradeRunReport(UpgradePlan plan, List<UpgradeResult> results) {
        this.plan = plan;
        this.results = List.copyOf(results);
    }

    /**
     * Returns the report of one upgrade.
     *
     * @param plan the plan that was executed
     * @param results the result of each part of the upgrade, in this order: the rolling restarts, the finalization of the new version, the
     *     rollback. At least one result is required
     * @return the report
     * @throws IllegalArgumentException if there is no result
     */
    public static UpgradeRunReport of(UpgradePlan plan, List<UpgradeResult> results) {
        if (results.isEmpty()) {
            throw new IllegalArgumentException("Cannot create a report without a result");
        }
        return new UpgradeRunReport(plan, results);
    }

    /** {@return the report as human-readable text} */
    public String describe() {
        return results.stream().map(UpgradeResult::describe).collect(Lines.joiningBlocks());
    }

    /**
     * {@return the report as a self-contained HTML page} The page shows the outcome with its reasons, the warnings, and the plan. It also
     * shows when each node stopped, caught up and completed its restart.
     */
    public String html() {
        return new RunPage(plan, results).write();
    }
}
