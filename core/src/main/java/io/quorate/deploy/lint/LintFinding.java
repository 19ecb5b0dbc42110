// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;

/**
 * A problem that {@link ManifestLint} found in a deployment file, such as a Compose file. The problem can break something at run time.
 *
 * @param rule the rule that reported it
 * @param severity the severity
 * @param place the file and line
 * @param breaks the run-time consequence, with the relevant values
 * @param remedy the suggested change
 */
public record LintFinding(LintRule rule, Severity severity, Place place, String breaks, String remedy)
        implements Finding {
    /** The severity of a finding. */
    public enum Severity {
        /** Records or the whole cluster will be lost, or the cluster will not start. */
        ERROR,
        /** A less severe or less certain problem, such as a setting that has no effect or that makes a broker failure more harmful. */
        WARNING
    }

    /**
     * A line of a file.
     *
     * @param file the file's name
     * @param line the line number, starting at 1
     */
    public record Place(String file, int line) {
        @Override
        public String toString() {
            return file + ":" + line;
        }
    }

    /** {@return one line with the place, the severity, the rule, the consequence and the remedy} */
    public String describe() {
        return Text.printable(place + ": " + severity + " " + rule + ": " + breaks + ". " + remedy
                + (remedy.endsWith("?") ? "" : "."));
    }

    /** {@return the level with the same name as the severity} */
    @Override
    public Level level() {
        return Level.valueOf(severity.name());
    }

    /** {@return the file and line, followed by the run-time consequence} */
    @Override
    public String message() {
        return Text.printable(place + ": " + breaks);
    }
}
