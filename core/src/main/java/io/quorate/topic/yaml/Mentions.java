// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds the line of the file in which a command of a script stands, for messages. A <em>mention</em> is an occurrence of a tool or an
 * option that changes topics, such as {@code kafka-topics} or {@code --create}.
 *
 * <p>Quoting and YAML's folding change the lines of an embedded script, but not the order of its mentions. So each word of a script records
 * how many mentions precede it in the file, and that number leads back to the line.
 */
final class Mentions {
    private static final Pattern MENTION = Pattern.compile(
            "kafka-topics|kafka-configs|--(create|alter|delete|add-config)|topic (create|alter|add-|update|delete)");

    private final String file;
    private final int[] lines;

    Mentions(String file, String text) {
        this.file = file;
        // The array starts with the offset of each mention, and the loop replaces each offset with its line number.
        this.lines = offsets(text);
        int line = 1;
        int offset = 0;
        for (int index = 0; index < lines.length; index++) {
            for (; offset < lines[index]; offset++) {
                line += text.charAt(offset) == '\n' ? 1 : 0;
            }
            lines[index] = line;
        }
    }

    static boolean areIn(String text) {
        return MENTION.matcher(text).find();
    }

    static int[] offsets(String text) {
        return MENTION.matcher(text).results().mapToInt(MatchResult::start).toArray();
    }

    /** How many of the sorted numbers are below a limit. */
    static int countBelow(int[] sorted, int limit) {
        int low = 0;
        int high = sorted.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sorted[middle] < limit) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** How many mentions precede a line. */
    int before(int line) {
        return countBelow(lines, line);
    }

    /** Returns {@code file:line} of the mention that has {@code before} mentions before it. */
    String place(int before) {
        return file + ":" + (lines.length == 0 ? 1 : lines[Math.min(before, lines.length - 1)]);
    }
}
