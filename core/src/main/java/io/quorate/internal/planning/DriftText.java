// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * The wording that the reports and plans for topics and for access share. A drift is a difference between a policy and the cluster, and is
 * either a violation or a mere remark.
 */
public final class DriftText {
    /** The warning of what adding partitions does to consumers. */
    public static final String CONSUMERS_SKIP_RECORDS =
            "consumers with auto.offset.reset=latest (the default) skip the records"
                    + " that reach a new partition before they do";

    private DriftText() {}

    /** {@code 2 violations and 1 remark}, omitting a count of zero. */
    public static String describeCounts(int violations, int remarks) {
        if (remarks == 0) {
            return Text.count(violations, "violation");
        }
        return (violations == 0 ? "" : Text.count(violations, "violation") + " and ") + Text.count(remarks, "remark");
    }

    /**
     * Returns the two lines of a violation in a report, each after a line break. The risks are those of the fix, under the names that a
     * consent needs; there must be at least one.
     */
    public static String violationLines(String text, List<? extends Enum<?>> risks, String remedy) {
        String label = risks.getFirst().name().equals("IMPOSSIBLE")
                ? "no automatic fix"
                : Text.plural(risks.size(), "risk", "risks") + " of the fix: " + Text.and(risks);
        return Lines.next("  " + text + " (" + label + ")") + Lines.next("    -> " + remedy);
    }

    /** Returns the two lines of a remark in a report, each after a line break. */
    public static String remarkLines(String text, String remedy) {
        return Lines.next("  remark: " + text) + Lines.next("    -> " + remedy);
    }

    /** Returns the problem of a drift that stays unfixed because the mode allows too little. */
    public static Reason modeRequired(Subject subject, String needed, String actual) {
        return Reason.of(
                        PolicyViolationException.class,
                        subject,
                        "mode " + needed + " is required, but the mode is " + actual)
                .withKind(Problem.Kind.UNSAFE);
    }

    /** Returns whether the problem is one of {@link #modeRequired}. A violation of the brokers' own policy is invalid instead. */
    public static boolean isModeRequired(Problem problem) {
        return problem.kind() == Problem.Kind.UNSAFE
                && problem.errorType()
                        .filter(PolicyViolationException.class::equals)
                        .isPresent();
    }
}
