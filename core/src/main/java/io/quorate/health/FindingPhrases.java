// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.internal.text.Text;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Collection;

/** Phrases and formats that the findings share. */
final class FindingPhrases {
    /** The impact of a lost quorum. */
    static final String QUORUM_LOST_IMPACT =
            "on partitions whose leader fails: no new leader is elected until the quorum is back.";

    /** The impact of something that could not be read. */
    static final String UNKNOWN = "Unknown.";

    /** The impact of reduced redundancy. */
    static final String NOT_YET_AFFECTED = "Unaffected so far.";

    private static final int CAUSE_LENGTH = 1000;

    private FindingPhrases() {}

    /**
     * Returns a count with the first few items in parentheses, for example {@code 2 topics (a, b) have}. {@code one} and {@code many} are a
     * noun, optionally followed by a verb, which goes after the parentheses.
     */
    static String countWithExamples(Collection<?> all, String one, String many) {
        String counted = Text.count(all.size(), one, many);
        int verb = counted.lastIndexOf(' ');
        String shown = " (" + Text.list(all) + ")";
        return verb == counted.indexOf(' ')
                ? counted + shown
                : counted.substring(0, verb) + shown + counted.substring(verb);
    }

    /** Truncates a message that quotes a whole request. Kafka's reasons are shorter. */
    static String truncate(String text) {
        return Text.printable(text.length() <= CAUSE_LENGTH ? text : text.substring(0, CAUSE_LENGTH) + "...");
    }

    static String percent(double ratio) {
        return BigDecimal.valueOf(ratio * 100)
                        .setScale(1, RoundingMode.HALF_UP)
                        .stripTrailingZeros()
                        .toPlainString() + " %";
    }

    /** The two lines of a report that say how clients are affected. */
    static String impact(HealthFinding finding, String indent) {
        return "\n" + indent + "producers: " + phrase(finding.producerImpact()) + "\n" + indent + "consumers: "
                + phrase(finding.consumerImpact());
    }

    private static String phrase(String sentence) {
        return Character.toLowerCase(sentence.charAt(0)) + sentence.substring(1, sentence.length() - 1);
    }
}
