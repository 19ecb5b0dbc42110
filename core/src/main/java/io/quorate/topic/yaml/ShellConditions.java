// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/** Follows the commands of a script, and tells whether the current one depends on a test that only a shell can evaluate. */
final class ShellConditions {
    private static final Set<String> KEYWORDS = Set.of("if", "elif", "then", "else", "do", "while", "until", "!", "{");
    private static final Set<String> TESTS = Set.of("[", "[[", "test");

    /** For each open {@code if} and {@code case}, how many of them up to it have such a test. */
    private final Deque<Integer> open = new ArrayDeque<>();

    private boolean isInCondition;
    private boolean followsTest;
    private boolean isChainedToTest;

    /** Takes the next command, and returns its words from the program on. */
    List<ShellText.Word> enter(ShellText.Command command) {
        List<ShellText.Word> words = command.words();
        int start = 0;
        for (; start < words.size() && KEYWORDS.contains(words.get(start).text()); start++) {
            String keyword = words.get(start).text();
            if (keyword.equals("if")) {
                open.push(tests());
            }
            isInCondition = keyword.endsWith("if") || (isInCondition && !keyword.equals("then"));
        }
        String program = start < words.size() ? words.get(start).text() : "";
        // Whether a topic exists already makes no difference to its declaration.
        boolean isTest = TESTS.contains(program)
                && words.stream().noneMatch(word -> word.text().contains("kafka-topics"));
        isChainedToTest = command.isChained() && (followsTest || isChainedToTest);
        followsTest = isTest;
        if (program.equals("case")) {
            open.push(tests() + 1);
        } else if (program.equals("fi") || program.equals("esac")) {
            open.poll();
        } else if (isTest && isInCondition && !open.isEmpty()) {
            open.push(open.pop() + 1);
        }
        return words.subList(start, words.size());
    }

    boolean isConditional() {
        return isChainedToTest || tests() > 0;
    }

    private int tests() {
        return open.isEmpty() ? 0 : open.element();
    }
}
