// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.error.RefusedException;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.progress.RunProblem;
import java.util.List;

/** Words the refusal of an upgrade, a migration, a finalization or a rollback. */
final class RunRefusals {
    private RunRefusals() {}

    /** A refusal with one problem, whose remedy may be among the reasons. */
    static RefusedException of(String operation, Problem.Kind kind, List<String> reasons) {
        return of(operation, List.of(problem(kind, reasons)));
    }

    static RefusedException of(String operation, List<RunProblem> problems) {
        return afterChange(operation, "nothing", problems);
    }

    /** A refusal that says what was not changed, such as {@code no setting}, because something else may have been. */
    static RefusedException afterChange(String operation, String unchanged, List<RunProblem> problems) {
        return new RefusedException(
                "Cannot " + operation + " (" + unchanged + " was changed): "
                        + Lines.hanging(String.join(" ", Repeats.similar(RunProblem.sentencesOf(problems)))),
                problems);
    }

    static RunProblem problem(Problem.Kind kind, List<String> reasons) {
        return RunProblems.of(kind, new Subject.Cluster(), reasons);
    }

    static RunProblem problem(PreflightFinding finding) {
        return RunProblems.of(finding, List.of(finding.describe()));
    }
}
