// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Lines;
import io.quorate.problem.HasProblems;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.List;
import java.util.Optional;

/**
 * Ends the current call of a run early, with an outcome such as {@code BLOCKED} or {@code ABORTED}. Any step may throw it, and
 * {@code UpgradeRun} turns it into the result for the operator. All that was done is in the journal, so a repeated call can continue.
 */
public class RunStoppedException extends RuntimeException implements HasProblems {
    private static final long serialVersionUID = 1L;

    private final Outcome outcome;
    private final transient List<RunProblem> problems;
    private boolean isFailedRead;

    public RunStoppedException(Outcome outcome, List<RunProblem> problems) {
        super(outcome + ": " + Lines.hanging(String.join(" ", RunProblem.sentencesOf(problems))));
        this.outcome = outcome;
        this.problems = List.copyOf(problems);
    }

    /** Ends the run because it was aborted, or this process has detached. */
    public static RunStoppedException bySignal(Outcome outcome, String reason) {
        return new RunStoppedException(
                outcome, List.of(RunProblems.of(Problem.Kind.FAILED, new Subject.Cluster(), List.of(reason))));
    }

    /** Blocks the run with one problem about the cluster. */
    public static RunStoppedException blocked(Problem.Kind kind, List<String> reasons) {
        return blockedBy(RunProblems.of(kind, new Subject.Cluster(), reasons));
    }

    public static RunStoppedException blocked(Problem.Kind kind, String reason) {
        return blocked(kind, List.of(reason));
    }

    public static RunStoppedException blocked(Problem.Kind kind, Subject subject, String reason) {
        return blockedBy(RunProblems.of(kind, subject, List.of(reason)));
    }

    /** Blocks the run with one problem about a node. */
    public static RunStoppedException blockedAt(int nodeId, Problem.Kind kind, List<String> reasons) {
        return blockedBy(RunProblems.of(kind, RunProblems.node(nodeId), reasons));
    }

    public static RunStoppedException blockedAt(int nodeId, Problem.Kind kind, String reason) {
        return blockedAt(nodeId, kind, List.of(reason));
    }

    /** Blocks the run with one problem that is the cause in other words. */
    public static RunStoppedException blockedBy(Problem cause, List<String> reasons) {
        return blockedBy(RunProblems.of(cause, reasons));
    }

    public static RunStoppedException blockedBy(Problem cause, String reason) {
        return blockedBy(cause, List.of(reason));
    }

    private static RunStoppedException blockedBy(RunProblem problem) {
        return new RunStoppedException(Outcome.BLOCKED, List.of(problem));
    }

    /** The same stop in other words. Its decisive problem stands for all. */
    public RunStoppedException reworded(List<String> reasons) {
        return with(List.of(RunProblems.of(RunProblems.decisive(problems), reasons)));
    }

    /** The same stop with further sentences at the end. */
    public RunStoppedException followedBy(String sentences) {
        return with(RunProblems.followedBy(problems, List.of(sentences)));
    }

    /** The same stop with these problems. */
    public RunStoppedException with(List<RunProblem> otherProblems) {
        RunStoppedException other = new RunStoppedException(outcome, otherProblems);
        other.isFailedRead = isFailedRead;
        return other;
    }

    /**
     * Marks this stop as the direct result of a failed read. Only then may the step be repeated once a login works again. A verdict on a
     * node must stand, even if its problem is a failed login.
     */
    public RunStoppedException asFailedRead() {
        isFailedRead = true;
        return this;
    }

    boolean isFailedRead() {
        return isFailedRead;
    }

    @Override
    public List<RunProblem> problems() {
        return problems;
    }

    public Outcome outcome() {
        return outcome;
    }

    /** Whole sentences for the operator: usually the cause first, and the remedy last. */
    public List<String> reasons() {
        return RunProblem.sentencesOf(problems);
    }

    /** Runs a step, and returns the reasons for which it blocks the run; none if it passes. Any other outcome still ends the run. */
    public static List<String> reasonsIfBlocked(Runnable step) {
        try {
            step.run();
            return List.of();
        } catch (RunStoppedException stopped) {
            if (stopped.outcome() != Outcome.BLOCKED) {
                throw stopped;
            }
            return stopped.reasons();
        }
    }

    /**
     * Ends the run if a gap is a missing ACL, or a failed login that was not waited out, because further polls would not help. Never call
     * it between the stop and the start of a node, which would stay down.
     */
    public static void throwIfDenied(List<Gap> gaps) {
        Optional<Gap> denied = firstDenial(gaps);
        if (denied.isPresent()) {
            throw blockedBy(denied.get(), List.of(denied.get().describe() + ".", remedyForDenial(denied.get())))
                    .asFailedRead();
        }
    }

    public static Optional<Gap> firstDenial(List<Gap> gaps) {
        return gaps.stream()
                .filter(gap -> gap.category() == Gap.Category.DENIED)
                .findFirst();
    }

    /** The sentence that tells the operator what to do about a denial or a failed login. */
    public static String remedyForDenial(Problem denial) {
        return (denial.kind() == Problem.Kind.LOGIN_FAILED
                        ? "This client's login failed. Check its credentials and its identity provider"
                        : "Fix the principal's ACLs or credentials")
                + ", then repeat the call to continue.";
    }
}
