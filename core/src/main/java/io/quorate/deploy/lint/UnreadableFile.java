// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.function.Supplier;

/** Ends the reading of one file; caught by {@link ManifestLint}. */
final class UnreadableFile extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int line;

    UnreadableFile(int line, String reason) {
        super(reason);
        this.line = line;
    }

    /** Runs a step that the lint shares with other readers, and turns its refusal into this exception. */
    static <T> T ifRefused(int line, Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException e) {
            throw new UnreadableFile(line, String.valueOf(e.getMessage()));
        }
    }

    int line() {
        return line;
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
