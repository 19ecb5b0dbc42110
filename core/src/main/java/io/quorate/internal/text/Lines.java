// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import java.util.Collection;
import java.util.stream.Collector;
import java.util.stream.Collectors;

/**
 * Puts together the lines of a text for people. Each line is made {@linkplain Text#printable printable} as a whole, so that no name in it
 * can add a line or control a terminal, whoever chose the name. Escaping twice changes nothing.
 *
 * <p>A <i>block</i> is a text that already has its line breaks, such as the description of a step. Its own line breaks cannot be told from
 * those of a name any more, so a block must have been made by this class or by {@link Text#printable}.
 */
public final class Lines {
    private Lines() {}

    /** A line break, and then the line. */
    public static String next(String line) {
        return "\n" + Text.printable(line);
    }

    /** The line, and then a line break. */
    public static String terminated(String line) {
        return Text.printable(line) + "\n";
    }

    /** The lines, with a line break between them. */
    public static String join(Collection<String> lines) {
        return lines.stream().collect(joining());
    }

    /** The lines, with a line break between them. All but the first are indented by two spaces. */
    public static String joinIndented(Collection<String> lines) {
        return lines.stream().map(Text::printable).collect(Collectors.joining("\n  "));
    }

    /** The heading, and below it each line after the prefix. */
    public static String under(String heading, String prefix, Collection<String> lines) {
        return Text.printable(heading)
                + lines.stream().map(line -> next(prefix + line)).collect(Collectors.joining());
    }

    /**
     * A text that may have several lines of any origin, such as the output of a command. All lines but the first are indented, so that none
     * can pass for a line of the text around it.
     */
    public static String hanging(String text) {
        return text.lines().collect(joining()).replaceAll("\n(?! )", "\n  ");
    }

    public static Collector<String, ?, String> joining() {
        return Collectors.mapping(Text::printable, joiningBlocks());
    }

    /** The blocks as they are, with a line break between them. */
    public static String joinBlocks(Collection<String> blocks) {
        return String.join("\n", blocks);
    }

    public static Collector<CharSequence, ?, String> joiningBlocks() {
        return Collectors.joining("\n");
    }
}
