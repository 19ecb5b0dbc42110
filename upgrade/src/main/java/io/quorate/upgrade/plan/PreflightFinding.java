// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.problem.Finding;
import io.quorate.problem.Finding.Level;
import io.quorate.upgrade.plan.internal.FindingText;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The result of one preflight check. These checks decide whether a plan, such as an upgrade plan, may be executed.
 *
 * @param check the check that produced this finding
 * @param severity the severity of the finding
 * @param saw one sentence for each observation that the check made, including the observed values
 * @param remedy how to fix the problem. For a check that passed, this text is either advice or empty
 * @param override the caller's reason for overriding the check, if any; recorded when the plan is executed
 */
public record PreflightFinding(
        PreflightCheck check, Severity severity, List<String> saw, String remedy, Optional<String> override)
        implements Finding {
    /** The severity of a finding. */
    public enum Severity {
        /**
         * The check found no problem. The finding may carry notes, for example about data that the cluster's Kafka release does not report.
         */
        PASSED,
        /** Should be reviewed, but does not block the plan. */
        WARNING,
        /** Blocks the plan unless overridden. Also used when the required data could not be read. */
        FAILED,
        /** Blocks the plan and cannot be overridden, because the upgrade could not succeed. */
        IMPOSSIBLE
    }

    /** Copies the list. */
    public PreflightFinding {
        saw = List.copyOf(saw);
    }

    /** {@return whether this finding blocks the plan} A failed check blocks the plan if it was not overridden, or cannot be overridden. */
    public boolean blocks() {
        return severity == Severity.IMPOSSIBLE || (severity == Severity.FAILED && override.isEmpty());
    }

    /** {@return the finding as one or more lines of human-readable text} */
    public String describe() {
        return FindingText.forReader(this);
    }

    /** {@return {@code ERROR} if it blocks the plan, {@code INFO} if the check passed, otherwise {@code WARNING}} */
    @Override
    public Level level() {
        return blocks() ? Level.ERROR : severity == Severity.PASSED ? Level.INFO : Level.WARNING;
    }

    @Override
    public String message() {
        return check.id() + ": " + (saw.isEmpty() ? severity.name().toLowerCase(Locale.ROOT) : String.join("; ", saw));
    }
}
