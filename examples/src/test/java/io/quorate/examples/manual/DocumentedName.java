// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.manual;

import java.util.List;

/**
 * One line of {@code names.txt}, which {@link DocumentedNames} looks up. Its four columns are separated by tabs.
 *
 * @param mark how the manual shows the name. A type is {@code import}ed or {@code named}, and then keeps its full name, or its values
 *     only {@code flow} through calls, and then it may be renamed or moved. A member is used by a {@code sample}, named in {@code prose},
 *     or the {@code link} without which a documented name is unusable; it stays source compatible
 * @param type the binary name of the type
 * @param member a field, {@code method(PARAMETERS)} or {@code new(PARAMETERS)}; empty in the line of a type
 * @param detail for a type {@code is SUPERTYPES}, {@code via TYPE#METHOD} or a hyphen; for a member
 *     {@code [static] RESULT [throws EXCEPTIONS]}
 * @param page a page that shows the name
 */
record DocumentedName(String mark, String type, String member, String detail, String page) {
    static DocumentedName parse(String line) {
        String[] columns = line.split("\t", -1);
        String[] name = columns[1].split("#", -1);
        return new DocumentedName(columns[0], name[0], name.length > 1 ? name[1] : "", columns[2], columns[3]);
    }

    boolean isType() {
        return member.isEmpty();
    }

    boolean isField() {
        return !member.endsWith(")");
    }

    boolean isStatic() {
        return detail.startsWith("static ");
    }

    boolean mayBeRenamed() {
        return mark.equals("flow");
    }

    List<String> supertypes() {
        return detail.startsWith("is ")
                ? wordsOfDetail().subList(1, wordsOfDetail().size())
                : List.of();
    }

    String memberName() {
        return isField() ? member : member.substring(0, member.indexOf('('));
    }

    List<String> parameters() {
        String list = member.substring(member.indexOf('(') + 1, member.length() - 1);
        return list.isEmpty() ? List.of() : List.of(list.split(",", -1));
    }

    String result() {
        return wordsOfDetail().get(isStatic() ? 1 : 0);
    }

    List<String> exceptions() {
        return wordsOfDetail().stream()
                .dropWhile(word -> !word.equals("throws"))
                .skip(1)
                .toList();
    }

    private List<String> wordsOfDetail() {
        return List.of(detail.split(" ", -1));
    }
}
