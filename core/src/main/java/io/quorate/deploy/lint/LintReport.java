// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.text.Text;
import io.quorate.result.Finding;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of a lint: all problems, and what could not be read.
 *
 * @param findings by file and line
 * @param unreadable files, and parts of them, that could not be read or were not understood, and why: nothing is known of them
 * @param nodes the Kafka nodes that were recovered, in words
 * @param unknown what could not be told from the files, such as values of secrets: neither right nor wrong
 */
public record LintReport(
        List<LintFinding> findings, List<Unreadable> unreadable, List<String> nodes, List<String> unknown) {

    /**
     * A file, or a part of one, that could not be read or was not understood.
     *
     * @param place where it begins
     * @param reason why, and what to do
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

        /** {@return it on one line} */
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

    /**
     * Tells whether all was understood, and nothing is wrong with it.
     *
     * @return whether there is no finding, and nothing that was not read
     */
    public boolean isClean() {
        return unreadable.isEmpty() && findings.isEmpty();
    }

    /**
     * Tells whether somebody must act.
     *
     * @return whether there is an error, or something that was not read
     */
    public boolean hasErrors() {
        return !unreadable.isEmpty()
                || findings.stream().anyMatch(finding -> finding.severity() == LintFinding.Severity.ERROR);
    }

    /**
     * Returns the report as text: a line for each finding, and a count. Of a file with very many findings, each rule has its first
     * ones in full and the lines of the others, so that all fits on a screen.
     *
     * @return the text, which ends with a line break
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
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /** On one line: a file may use more variables than a screen has lines. */
    private Stream<String> unknownInShort() {
        return unknown.isEmpty() ? Stream.of() : Stream.of("unknown: " + Text.list(unknown));
    }

    /**
     * Returns the report as JSON: {@code findings}, {@code unreadable}, {@code nodes}, {@code unknown}.
     *
     * @return one document
     */
    public String toJson() {
        return LintJson.write(this);
    }
}
