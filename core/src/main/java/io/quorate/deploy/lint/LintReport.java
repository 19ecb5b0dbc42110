// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of linting deployment files: all problems, and the input that could not be read.
 *
 * @param findings the findings, sorted by file and line
 * @param unreadable the files or parts of files that could not be read or interpreted, with the reasons; they were not checked
 * @param nodes descriptions of the Kafka nodes found in the files
 * @param unknown values that cannot be determined from the files, such as secrets; they are treated as neither valid nor invalid
 */
public record LintReport(
        List<LintFinding> findings, List<Unreadable> unreadable, List<String> nodes, List<String> unknown) {

    /**
     * A file, or a part of one, that could not be read or was not understood.
     *
     * @param place the file and line where it begins
     * @param reason the cause and the remedy
     */
    public record Unreadable(LintFinding.Place place, String reason) implements Finding {
        /** {@return {@code ERROR}, because a report with an unreadable file has errors} */
        @Override
        public Level level() {
            return Level.ERROR;
        }

        /** {@return the same as {@link #describe()}} */
        @Override
        public String message() {
            return describe();
        }

        /** {@return an empty string, because the message says what to do} */
        @Override
        public String remedy() {
            return "";
        }

        /** {@return a one-line description} */
        public String describe() {
            return place + ": not read: " + reason;
        }
    }

    /** Copies the lists. */
    public LintReport {
        findings = List.copyOf(findings);
        unreadable = List.copyOf(unreadable);
        nodes = List.copyOf(nodes);
        unknown = List.copyOf(unknown);
    }

    /** {@return whether all input was readable and there are no findings} */
    public boolean isClean() {
        return unreadable.isEmpty() && findings.isEmpty();
    }

    /** {@return whether any finding is an error, or any input was unreadable} */
    public boolean hasErrors() {
        return !unreadable.isEmpty()
                || findings.stream().anyMatch(finding -> finding.severity() == LintFinding.Severity.ERROR);
    }

    /**
     * {@return the report as text, with a line for each finding, followed by the totals} For a file with many findings, only the first few
     * findings of each rule are shown in full. The rest are shown as line numbers, so that the report fits on a screen. The text ends with
     * a line break.
     */
    public String describe() {
        long errors = findings.stream()
                .filter(finding -> finding.severity() == LintFinding.Severity.ERROR)
                .count();
        String last = Text.count(nodes.size(), "Kafka node") + ", " + Text.count(errors, "error") + ", "
                + Text.count(findings.size() - errors, "warning")
                + (unreadable.isEmpty() ? "" : ", " + unreadable.size() + " not read");
        return Stream.of(
                        ShortList.of(unreadable, Unreadable::place, one -> "not read", Unreadable::describe),
                        ShortList.of(
                                findings,
                                LintFinding::place,
                                one -> one.severity() + " " + one.rule(),
                                LintFinding::describe),
                        unknownInShort(),
                        Stream.of(last))
                .flatMap(lines -> lines)
                .map(Lines::terminated)
                .collect(Collectors.joining());
    }

    /** Lists the unknown values on one shortened line, because there can be more of them than fit on a screen. */
    private Stream<String> unknownInShort() {
        return unknown.isEmpty() ? Stream.of() : Stream.of("unknown: " + Text.list(unknown));
    }

    /** {@return the report as a JSON object with {@code findings}, {@code unreadable}, {@code nodes} and {@code unknown}} */
    public String toJson() {
        return LintJson.write(this);
    }
}
