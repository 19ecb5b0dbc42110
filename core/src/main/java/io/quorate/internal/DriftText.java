// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import java.util.List;

/** The wording that the reports on topics and on access share. */
public final class DriftText {
    /** What adding partitions does to consumers. */
    public static final String SKIPPED = "consumers with auto.offset.reset=latest (the default) skip the records"
            + " that reach a new partition before they do";

    private DriftText() {}

    /** {@code 2 violations and 1 remark}, omitting a count of zero. */
    public static String counts(int violations, int remarks) {
        if (remarks == 0) {
            return Text.count(violations, "violation");
        }
        return (violations == 0 ? "" : Text.count(violations, "violation") + " and ") + Text.count(remarks, "remark");
    }

    /** The lines of a violation. The risks are those of the fix, under the names that a consent needs. */
    public static String violation(String text, List<? extends Enum<?>> risks, String remedy) {
        String label = risks.get(0).name().equals("IMPOSSIBLE")
                ? "no automatic fix"
                : Text.plural(risks.size(), "risk", "risks") + " of the fix: " + Text.and(risks);
        return "\n  " + text + " (" + label + ")\n    -> " + remedy;
    }

    /** The lines of a remark. */
    public static String remark(String text, String remedy) {
        return "\n  remark: " + text + "\n    -> " + remedy;
    }

    /** Why a difference stays in a mode that allows too little. */
    public static String needsMode(String needed, String actual) {
        return Reasons.notAllowed("mode " + needed + " is required, but the mode is " + actual);
    }

    /** Whether the reason is one of {@link #needsMode}. */
    public static boolean isAboutMode(String reason) {
        return reason.matches(needsMode(".+", ".+"));
    }
}
