// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The name of a setting, with Spring Boot's relaxed binding: {@code batch-size}, {@code batchSize} and {@code BATCH_SIZE} are the same
 * name. {@link ApplicationSettings} therefore compares names by their {@link #plain()} form.
 *
 * <p>If a setting is an entry of a map, the end of its name is the entry's key. There, capitals, dashes and underscores matter: in the map
 * {@code a.properties}, the name {@code a.properties.myKey} has the key {@code myKey}, not {@code mykey} (see {@link #keyAfter}). An
 * element in brackets is taken literally, including its dots.
 *
 * @param elements the levels of the name, as they are written
 */
public record SettingName(List<Element> elements) {
    private static final Pattern NOT_PLAIN = Pattern.compile("[^a-z0-9]");
    private static final Pattern NOT_IN_KEY = Pattern.compile("^-|[^A-Za-z0-9_-]");

    /**
     * A level.
     *
     * @param text as written, without brackets
     * @param bracketed whether it stands in brackets, and means exactly what it says
     */
    public record Element(String text, boolean bracketed) {
        /** Returns the letters and digits in lower case, or a bracketed element unchanged. */
        String plain() {
            return bracketed
                    ? "[" + text + "]"
                    : NOT_PLAIN.matcher(text.toLowerCase(Locale.ROOT)).replaceAll("");
        }
    }

    /** Copies the elements. */
    public SettingName {
        elements = List.copyOf(elements);
    }

    /**
     * Reads a name.
     *
     * @param text levels with dots between them, or in brackets
     * @return the name
     */
    public static SettingName of(String text) {
        List<Element> elements = new ArrayList<>();
        StringBuilder level = new StringBuilder();
        int lastBracket = text.lastIndexOf(']');
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            // The index of the bracket that closes an element starting here, or -1. An unclosed [ is ordinary text.
            int closingBracket = next == '[' && i < lastBracket ? text.indexOf(']', i) : -1;
            if (next == '.' || closingBracket > 0) {
                endLevel(elements, level);
            }
            if (closingBracket > 0) {
                elements.add(new Element(text.substring(i + 1, closingBracket), true));
                i = closingBracket;
            } else if (next != '.') {
                level.append(next);
            }
        }
        endLevel(elements, level);
        return new SettingName(elements);
    }

    private static void endLevel(List<Element> elements, StringBuilder level) {
        if (!level.isEmpty()) {
            elements.add(new Element(level.toString(), false));
            level.setLength(0);
        }
    }

    /**
     * Returns the canonical form, which is the same for all spellings of the name.
     *
     * @return the levels, reduced to lower-case letters and digits unless they are in brackets, and joined by dots
     */
    public String plain() {
        return elements.stream().map(Element::plain).collect(Collectors.joining("."));
    }

    /**
     * Returns the key of the map entry that this name sets: {@code linger.ms} for {@code a.properties.linger.ms} and 2 levels.
     *
     * @param levels how many levels lead to the map
     * @return the remaining levels, joined by dots and without their brackets. A level that was not in brackets loses a leading dash, and
     *     all characters but ASCII letters, digits, dashes and underscores
     */
    public String keyAfter(int levels) {
        return elements.stream()
                .skip(levels)
                .map(one -> one.bracketed()
                        ? one.text()
                        : NOT_IN_KEY.matcher(one.text()).replaceAll(""))
                .collect(Collectors.joining("."));
    }
}
