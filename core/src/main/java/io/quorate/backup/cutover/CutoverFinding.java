// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.result.Finding;

/**
 * A violation of a cutover rule, or data that could not be read. In a report, a finding has the level of its {@link CutoverItem}.
 *
 * @param subject the affected resource, for example {@code group billing in orders-3}
 * @param seen what was observed, including the actual values
 * @param remedy what to do about it; starts with {@code Optional:} if the item is {@linkplain CutoverItem.Accepted accepted}
 */
public record CutoverFinding(String subject, String seen, String remedy) implements Finding {
    // The record is released and cannot get a component for the level, so the remedy carries it.
    private static final String OPTIONAL = "Optional: ";

    /** This finding as part of a rule that is accepted as unknown. */
    CutoverFinding accepted() {
        return new CutoverFinding(subject, seen, OPTIONAL + remedy);
    }

    /**
     * {@return {@code WARNING} if the remedy is optional, otherwise {@code ERROR}} The remedy is optional if the caller accepted that the
     * rule cannot be verified.
     */
    @Override
    public Level level() {
        return remedy.startsWith(OPTIONAL) ? Level.WARNING : Level.ERROR;
    }

    @Override
    public String message() {
        return subject + ": " + seen;
    }

    /** {@return human-readable text: the message and the remedy} */
    public String describe() {
        return message() + ". " + remedy;
    }
}
