// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.error.ConsentRequiredException;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import java.util.List;
import java.util.Map;

/**
 * Formats a preflight finding. Its lines are stored in plans, tickets and journals, and are compared with those of earlier releases, so
 * their words cannot change. Where those words are unclear, the text for a reader replaces them.
 */
public final class FindingText {
    /** The stored labels of the lines of the check {@code CONFIGS}. */
    public static final String MUST_CHANGE = "change before: ";

    public static final String SHOULD_CHECK = "check before: ";
    public static final String AFTER_ROLL = "after: ";

    /**
     * Precedes the full list of topics at the end of each sentence that needs consent. This is a stored format: a saved plan has the
     * topics only there, and the facts of its ticket are parsed from it.
     */
    public static final String TOPICS = ". Topics: ";

    /** The stored beginning of a line that says what a check could not read. */
    public static final String UNREAD = "could not read ";

    private static final int SHOWN = 10;

    private static final Map<String, String> LABELS_FOR_READER = Map.of(
            MUST_CHANGE, "fix before you start: ",
            SHOULD_CHECK, "check before you start: ",
            AFTER_ROLL, "after the run: ");

    private FindingText() {}

    /** Returns the text of {@link PreflightFinding#describe()}. */
    public static String forReader(PreflightFinding finding) {
        return format(finding, linesForReader(finding));
    }

    /** Returns the text that a plan's JSON contains. */
    public static String asStored(PreflightFinding finding) {
        return format(finding, finding.saw());
    }

    /** Returns what the check saw, with labels that say what to do and when. */
    public static List<String> linesForReader(PreflightFinding finding) {
        return finding.check() == PreflightCheck.CONFIGS
                ? finding.saw().stream().map(FindingText::withLabelForReader).toList()
                : finding.saw();
    }

    private static String withLabelForReader(String line) {
        String label = line.substring(0, line.indexOf(": ") + 1) + " ";
        String clearLabel = LABELS_FOR_READER.get(label);
        return clearLabel == null
                ? line
                : Reasons.from(
                        clearLabel
                                + line.substring(label.length())
                                        .replaceFirst("^each of (nodes|brokers) ", "each of the $1 "),
                        line);
    }

    private static String format(PreflightFinding finding, List<String> saw) {
        PreflightCheck check = finding.check();
        String remedy = finding.remedy();
        String verdict = check.id() + " " + finding.severity()
                + finding.override().map(why -> " (overridden: " + why + ")").orElse("");
        if (check == PreflightCheck.CONFIGS && saw.size() > 1) {
            // A list of things to do, so none is left out.
            return verdict + ":\n    - " + String.join("\n    - ", saw) + (remedy.isEmpty() ? "" : "\n    " + remedy);
        }
        List<String> lines = saw.stream().map(FindingText::shortened).toList();
        String found = TopicRiskFindings.namesTopicsAtRisk(check) && saw.size() > SHOWN
                ? String.join(";\n    ", TopicRiskFindings.mergeSimilarLines(lines))
                : Text.clauses(lines, SHOWN);
        String text = verdict
                + (found.isEmpty() ? "" : ": " + found)
                + (remedy.isEmpty() ? "" : (found.isEmpty() || found.endsWith(".") ? " " : ". ") + remedy);
        return check == PreflightCheck.DATA_LOSS
                ? Reasons.typed(text, ConsentRequiredException::new)
                : Reasons.from(text, saw.stream());
    }

    /** Returns the topics that a line lists at its end. */
    public static List<String> topicsIn(String line) {
        int at = line.lastIndexOf(TOPICS);
        return at < 0 ? List.of() : List.of(line.substring(at + TOPICS.length()).split(", ", -1));
    }

    private static String shortened(String line) {
        List<String> topics = topicsIn(line);
        return topics.size() <= TopicRiskFindings.MAX_NAMED_TOPICS
                ? line
                : line.substring(0, line.lastIndexOf(TOPICS))
                        + TOPICS
                        + Text.list(topics, TopicRiskFindings.MAX_NAMED_TOPICS);
    }
}
