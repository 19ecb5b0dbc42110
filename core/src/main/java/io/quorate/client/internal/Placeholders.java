// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import io.quorate.client.internal.ApplicationSettings.Filled;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Fills in {@code ${name:default}} from variables and documents. Names, defaults and values may have placeholders themselves. */
final class Placeholders {
    /** Names are not looked up beyond this depth, so that a placeholder that refers to itself stays unresolved. */
    private static final int DEEPEST_LOOKUP = 20;

    private static final int DEEPEST = 100;
    private static final int MOST_CHARACTERS = 16_000_000;
    private static final int MOST_LOOKUPS = 200_000;

    private final Map<String, String> variables;
    private final List<Document> strongestFirst;
    private boolean hasUnresolved;
    private long characters;
    private int lookups;

    /** The limits hold for all texts that one instance fills in. */
    Placeholders(Map<String, String> variables, List<Document> strongestFirst) {
        this.variables = variables;
        this.strongestFirst = strongestFirst;
    }

    Filled fill(String text) {
        hasUnresolved = false;
        String filled = fill(text, 0);
        return new Filled(filled, hasUnresolved);
    }

    private String fill(String text, int depth) {
        characters += text.length();
        if (characters > MOST_CHARACTERS || lookups > MOST_LOOKUPS || depth > DEEPEST) {
            throw new IllegalArgumentException("its placeholders are circular, or exceed " + MOST_LOOKUPS
                    + " references, " + MOST_CHARACTERS + " characters or " + DEEPEST + " levels");
        }
        StringBuilder filled = new StringBuilder();
        int from = 0;
        for (int begin = text.indexOf("${"); begin >= 0; begin = text.indexOf("${", from)) {
            // A backslash escapes the placeholder: drop the backslash, and keep the rest as text.
            if (begin > from && text.charAt(begin - 1) == '\\') {
                filled.append(text, from, begin - 1).append("${");
                from = begin + 2;
                continue;
            }
            int end = end(text, begin + 2);
            if (end < 0) {
                break;
            }
            filled.append(text, from, begin).append(value(text.substring(begin + 2, end), depth));
            from = end + 1;
        }
        return filled.append(text, from, text.length()).toString();
    }

    /** Returns the index of the brace that closes the placeholder whose content starts at {@code from}; -1 if there is none. */
    private static int end(String text, int from) {
        int depth = 0;
        for (int i = from; i < text.length(); i++) {
            if (text.startsWith("${", i)) {
                depth++;
            } else if (text.charAt(i) == '}') {
                if (depth == 0) {
                    return i;
                }
                depth--;
            }
        }
        return -1;
    }

    private String value(String inside, int depth) {
        int colon = inside.indexOf(':');
        String name = fill(colon < 0 ? inside : inside.substring(0, colon), depth + 1);
        lookups++;
        Optional<String> value = depth > DEEPEST_LOOKUP ? Optional.empty() : lookUp(name);
        if (value.isPresent()) {
            return fill(value.get(), depth + 1);
        }
        if (colon >= 0) {
            return fill(inside.substring(colon + 1), depth + 1);
        }
        hasUnresolved = true;
        return "${" + name + "}";
    }

    private Optional<String> lookUp(String name) {
        String variable = name.toUpperCase(Locale.ROOT).replace('.', '_');
        for (String spelling : List.of(name, variable.replace("-", ""), variable.replace('-', '_'))) {
            if (variables.containsKey(spelling)) {
                return Optional.ofNullable(variables.get(spelling));
            }
        }
        String plain = SettingName.of(name).plain();
        return strongestFirst.stream()
                .map(document -> document.settings().get(plain))
                .filter(Objects::nonNull)
                .findFirst()
                .map(WrittenSetting::value);
    }
}
