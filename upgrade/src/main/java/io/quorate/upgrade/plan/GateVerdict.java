// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.internal.text.Text;
import java.util.List;

/**
 * Internal, public only for another package of Quorate: whether nodes may be stopped now.
 *
 * @param reasons everything that speaks against it; empty if nothing does
 */
public record GateVerdict(List<GateReason> reasons) {
    private static final int SHOWN = 20;

    /** Copies the reasons. */
    public GateVerdict {
        reasons = List.copyOf(reasons);
    }

    /**
     * Tells whether they may.
     *
     * @return {@code true} only if everything that matters was seen and none of it speaks against it
     */
    public boolean isSafe() {
        return reasons.isEmpty();
    }

    /**
     * Returns the verdict as text for people.
     *
     * @return one line, or a line for each of the first twenty reasons and how many more there are
     */
    public String describe() {
        if (isSafe()) {
            return "Safe.";
        }
        return "Not safe to stop:\n"
                + String.join(
                        "\n",
                        Text.lines(reasons.stream().map(GateReason::describe).toList(), SHOWN, "- "));
    }
}
