// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.yaml;

/** A text is not YAML, or exceeds a limit. The message names neither file nor line; each reader adds them in its own form. */
public final class YamlException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final int line;
    private final boolean isSyntaxError;

    YamlException(int line, String reason) {
        this(line, reason, false);
    }

    private YamlException(int line, String reason, boolean isSyntaxError) {
        super(reason);
        this.line = line;
        this.isSyntaxError = isSyntaxError;
    }

    /** The parser's exception is not kept as the cause, because it quotes lines of the text, which may hold a password. */
    static YamlException ofSyntax(int line, String problem) {
        return new YamlException(line, "invalid YAML: " + problem, true);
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
        return isSyntaxError;
    }
}
