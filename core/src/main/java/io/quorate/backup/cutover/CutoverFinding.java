// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;

/**
 * A violation of a cutover rule, or data that could not be read. A cutover switches clients from a cluster to its mirror, and each rule is
 * a precondition for that switch. A {@link CutoverItem} holds the findings of one rule. In the result of a cutover check, each finding has
 * the same severity level as the item that holds it.
 *
 * @param subject the affected resource, for example {@code group billing in orders-3}
 * @param seen what was observed, including the actual values
 * @param remedy what to do about the finding. If the caller {@linkplain CutoverItem.Accepted accepted} that the rule cannot be verified,
 *     the text starts with {@code Optional:}
 * @param level {@code WARNING} if the caller accepted that the rule cannot be verified, otherwise {@code ERROR}
 */
public record CutoverFinding(String subject, String seen, String remedy, Level level) implements Finding {
    CutoverFinding(String subject, String seen, String remedy) {
        this(subject, seen, remedy, Level.ERROR);
    }

    /** Returns a copy with an optional remedy, for a rule that the caller has accepted as unknown. */
    CutoverFinding accepted() {
        return new CutoverFinding(subject, seen, "Optional: " + remedy, Level.WARNING);
    }

    @Override
    public String message() {
        return Text.printable(subject + ": " + seen);
    }

    /** {@return human-readable text: the message and the remedy} */
    public String describe() {
        return Text.printable(message() + ". " + remedy);
    }
}
