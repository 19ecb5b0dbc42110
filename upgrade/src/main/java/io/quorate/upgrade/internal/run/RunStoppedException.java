// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Reasons;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Ends the current call of a run early, with an outcome such as {@code BLOCKED} or {@code ABORTED}. Any step may throw it, and
 * {@code UpgradeRun} turns it into the result for the operator. All that was done is in the journal, so a repeated call can continue.
 */
public class RunStoppedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final Outcome outcome;

    /** Whole sentences for the operator: usually the cause first, and the remedy last. */
    private final ArrayList<String> reasons;

    public RunStoppedException(Outcome outcome, List<String> reasons) {
        // Reasons.from gives the message the exception type that is attached to the first reason, if there is one.
        super(Reasons.from(
                outcome + ": " + String.join(" ", reasons), reasons.stream().limit(1)));
        this.outcome = outcome;
        this.reasons = new ArrayList<>(reasons);
    }

    public RunStoppedException(Outcome outcome, String reason) {
        this(outcome, List.of(reason));
    }

    public Outcome outcome() {
        return outcome;
    }

    public List<String> reasons() {
        return List.copyOf(reasons);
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
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    List.of(
                            Reasons.concat(denied.get().describe(), "."),
                            remedyForDenial(denied.get().cause())));
        }
    }

    public static Optional<Gap> firstDenial(List<Gap> gaps) {
        return gaps.stream()
                .filter(gap -> gap.category() == Gap.Category.DENIED)
                .findFirst();
    }

    /** The sentence that tells the operator what to do about a denial with this reason. */
    public static String remedyForDenial(String reason) {
        return (Reasons.isOfFailedLogin(reason)
                        ? "This client's login failed. Check its credentials and its identity provider"
                        : "Fix the principal's ACLs or credentials")
                + ", then repeat the call to continue.";
    }
}
