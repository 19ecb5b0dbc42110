// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.waves;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import java.util.List;

/**
 * The decision on whether nodes may be stopped now.
 *
 * @param reasons all reasons that block the stop; empty if it is safe
 */
public record GateVerdict(List<GateReason> reasons) {

    /** Copies the reasons. */
    public GateVerdict {
        reasons = List.copyOf(reasons);
    }

    /** {@return whether the nodes can be stopped safely} This requires that all relevant state was observed and nothing blocks the stop. */
    public boolean isSafe() {
        return reasons.isEmpty();
    }

    /**
     * {@return the verdict as human-readable text} The text is a single line, or has a line for each reason. If there are many reasons,
     * similar ones are grouped.
     */
    public String describe() {
        if (isSafe()) {
            return "Safe.";
        }
        return "Not safe to stop:\n"
                + Lines.join(Repeats.similar(
                        reasons, reason -> reason.subject().text(), reason -> "- " + reason.describe()));
    }
}
