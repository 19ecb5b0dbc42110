// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.report;

import io.quorate.reassignment.execute.ReassignmentResult;
import io.quorate.reassignment.plan.ReassignmentPlan;
import org.jspecify.annotations.Nullable;

/**
 * A report for the reviewers of a reassignment plan, as text or HTML. It shows the moves, their reasons, and the load of each broker before
 * and after. The report of a run (an execution of the plan) adds the copied bytes and the copy rate over time, and the remaining work.
 *
 * <p>Immutable. A report depends on neither the current time nor the live cluster, so the same plan always gives the same report.
 */
public final class ReassignmentReport {
    private final PlanFigures figures;
    private final @Nullable RunFigures run;

    private ReassignmentReport(PlanFigures figures, @Nullable RunFigures run) {
        this.figures = figures;
        this.run = run;
    }

    /**
     * Returns the report of a plan.
     *
     * @param plan the plan, which may have problems
     * @return the report
     */
    public static ReassignmentReport of(ReassignmentPlan plan) {
        return new ReassignmentReport(new PlanFigures(plan), null);
    }

    /**
     * Returns the report of a run that has ended, successfully or not.
     *
     * @param plan the executed plan
     * @param result the run's result
     * @return the report
     */
    public static ReassignmentReport of(ReassignmentPlan plan, ReassignmentResult result) {
        return new ReassignmentReport(new PlanFigures(plan), new RunFigures(result));
    }

    /**
     * Returns the report as text for a terminal: a summary first, then brokers, reasons and warnings.
     *
     * @return lines of up to about 100 characters; with more than 40 brokers, only the brokers that change most are listed
     */
    public String describe() {
        String text = new PlanText(figures).write();
        return run == null ? text : run.describe() + System.lineSeparator() + text;
    }

    /** {@return the report as a self-contained HTML page with charts} It needs no network, and follows the reader's light or dark theme. */
    public String html() {
        return new PlanPage(figures, run).write();
    }
}
