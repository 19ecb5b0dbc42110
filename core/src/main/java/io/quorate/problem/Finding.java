// SPDX-License-Identifier: Apache-2.0
package io.quorate.problem;

import java.util.ArrayList;
import java.util.List;

/**
 * Something that a check or a plan found. The findings of all features implement this interface, so one piece of code can log, count or
 * display them. Each type has further details, and its own severity, from which {@link #level()} is derived.
 */
public interface Finding {
    /** How serious a finding is. */
    enum Level {
        /** The finding needs no action. */
        INFO,
        /** The finding deserves attention, but does not fail the check or block the operation. */
        WARNING,
        /** The finding fails the check, or blocks the operation. */
        ERROR
    }

    /** {@return how serious the finding is} */
    Level level();

    /** {@return what was found, with its subject and without the remedy; human-readable, so the wording may change} */
    String message();

    /** {@return what to do about the finding; empty if there is nothing to do, or if the message already includes the remedy} */
    String remedy();

    /**
     * Creates findings from messages that already include their remedy.
     *
     * @param errors the messages of level {@code ERROR}
     * @param warnings the messages of level {@code WARNING}
     * @return the errors, then the warnings
     */
    static List<Finding> of(List<String> errors, List<String> warnings) {
        List<Finding> findings = new ArrayList<>();
        errors.forEach(text -> findings.add(new TextFinding(Level.ERROR, text, "")));
        warnings.forEach(text -> findings.add(new TextFinding(Level.WARNING, text, "")));
        return List.copyOf(findings);
    }
}
