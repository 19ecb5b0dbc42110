// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.yaml;

import org.jspecify.annotations.Nullable;

/** A text is not YAML, or exceeds a limit. The message names neither file nor line; each reader adds them in its own form. */
public final class YamlException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final int line;

    YamlException(int line, String reason) {
        this(line, reason, null);
    }

    YamlException(int line, String reason, @Nullable Throwable cause) {
        super(reason, cause);
        this.line = line;
    }

    /** {@return the line of the problem, from 1} */
    public int line() {
        return line;
    }

    /** {@return what is wrong} */
    public String reason() {
        return String.valueOf(getMessage());
    }

    /** {@return whether the syntax is wrong, as opposed to a limit being exceeded} */
    public boolean isSyntaxError() {
        return getCause() != null;
    }
}
