// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

/**
 * Stands for a config value that is known only at run time, and so cannot be audited.
 *
 * @param text the text to show instead of the value
 * @param isExpected whether files of this kind normally lack the value, so that the audit does not report it as unresolved
 */
record Placeholder(String text, boolean isExpected) {
    /** Creates a placeholder for an unresolved expression in the file, such as an environment variable. */
    Placeholder(String text) {
        this(text, false);
    }

    /** Returns a placeholder for a value that the framework, the application's code or a command line sets. */
    static Placeholder setElsewhere() {
        return new Placeholder("set elsewhere", true);
    }

    @Override
    public String toString() {
        return text;
    }
}
