// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.report;

import io.quorate.upgrade.plan.UpgradePlan;

/** Renders an upgrade plan for review, as text or HTML. Immutable. */
public final class UpgradePlanReport {
    private final UpgradePlan plan;

    private UpgradePlanReport(UpgradePlan plan) {
        this.plan = plan;
    }

    /**
     * Returns the report of a plan.
     *
     * @param plan the plan
     * @return the report
     */
    public static UpgradePlanReport of(UpgradePlan plan) {
        return new UpgradePlanReport(plan);
    }

    /** {@return the report as human-readable text} */
    public String describe() {
        return plan.describe();
    }

    /**
     * {@return the report as a self-contained HTML page} The page shows the preflight results, a timeline of the node restarts by rack, the
     * finalization steps, the point of no return (the step after which no rollback is possible), and the rollbacks.
     */
    public String html() {
        return new PlanPage(plan).write();
    }
}
