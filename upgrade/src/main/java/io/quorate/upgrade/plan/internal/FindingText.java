// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import java.util.List;
import java.util.function.Function;

/**
 * Formats a preflight finding. Its lines are stored in plans, tickets and journals, and are compared with the stored ones, so
 * their words cannot change. Where those words are unclear, the text for a reader replaces them.
 */
public final class FindingText {
    private static final int SHOWN = 10;

    private FindingText() {}

    /** Returns the text of {@link PreflightFinding#describe()}. */
    public static String forReader(PreflightFinding finding) {
        return format(finding, FindingText::lineForReader);
    }

    /** Returns the text that a plan's JSON contains. */
    public static String asStored(PreflightFinding finding) {
        return format(finding, Observation::line);
    }

    /** Returns what the check saw, with labels that say what to do and when. */
    public static List<String> linesForReader(PreflightFinding finding) {
        return finding.observations().stream().map(FindingText::lineForReader).toList();
    }

    private static String lineForReader(Observation observation) {
        return switch (observation.type()) {
            case MUST_CHANGE -> "fix before you start: " + textForReader(observation);
            case SHOULD_CHECK -> "check before you start: " + textForReader(observation);
            case AFTER_RUN -> "after the run: " + textForReader(observation);
            case PLAIN, UNREAD, OF_TOPIC, RISK -> observation.line();
        };
    }

    private static String textForReader(Observation observation) {
        return observation.text().replaceFirst("^each of (nodes|brokers) ", "each of the $1 ");
    }

    private static String format(PreflightFinding finding, Function<Observation, String> toLine) {
        List<Observation> saw = finding.observations();
        PreflightCheck check = finding.check();
        String remedy = finding.remedy();
        String verdict = check.id() + " " + finding.severity()
                + finding.override().map(why -> " (overridden: " + why + ")").orElse("");
        if ((check == PreflightCheck.CONFIGS || check == PreflightCheck.CIDR_ACLS) && saw.size() > 1) {
            // A list of things to do, so none is left out.
            return Lines.under(verdict + ":", "    - ", saw.stream().map(toLine).toList())
                    + (remedy.isEmpty() ? "" : Lines.next("    " + remedy));
        }
        List<Observation> shown = saw.stream().map(FindingText::shortened).toList();
        String found = TopicRiskFindings.namesTopicsAtRisk(check) && saw.size() > SHOWN
                ? String.join(
                        ";\n    ",
                        TopicRiskFindings.mergeSimilarLines(shown).stream()
                                .map(Text::printable)
                                .toList())
                : Text.printable(Text.clauses(shown.stream().map(toLine).toList(), SHOWN));
        return verdict
                + (found.isEmpty() ? "" : ": " + found)
                + (remedy.isEmpty()
                        ? ""
                        : (found.isEmpty() || found.endsWith(".") ? " " : ". ") + Text.printable(remedy));
    }

    private static Observation shortened(Observation observation) {
        return observation.topics().size() <= TopicRiskFindings.MAX_NAMED_TOPICS
                ? observation
                : observation.affecting(List.of(Text.list(observation.topics(), TopicRiskFindings.MAX_NAMED_TOPICS)));
    }
}
