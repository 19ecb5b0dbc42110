// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

/** Counts the settings of one file against the limits that {@code docs/input-limits.md} states. */
final class SettingsLimits {
    static final int DOCUMENTS = 1_000;
    private static final int SETTINGS = 100_000;
    private static final int NAME_LENGTH = 1_000;
    private static final int CHARACTERS_OF_NAMES = 8_000_000;
    private static final int LEVELS_OF_NAMES = 800_000;

    private int settings;
    private long characters;
    private long levels;

    /** Returns the name, or throws if it is too long. Prefixes are checked too, because nesting repeats a prefix in every name below it. */
    static String requireNameWithinLimit(String name) {
        if (name.length() > NAME_LENGTH) {
            throw new IllegalArgumentException("the name of a setting has more than " + NAME_LENGTH + " characters");
        }
        return name;
    }

    void count(String name) {
        settings++;
        characters += requireNameWithinLimit(name).length();
        levels += 1 + name.chars().filter(next -> next == '.' || next == '[').count();
        if (settings > SETTINGS) {
            throw new IllegalArgumentException("it has more than " + SETTINGS + " settings");
        }
        if (characters > CHARACTERS_OF_NAMES || levels > LEVELS_OF_NAMES) {
            throw new IllegalArgumentException("the names of its settings have more than " + CHARACTERS_OF_NAMES
                    + " characters or " + LEVELS_OF_NAMES + " levels in total");
        }
    }

    static void requireDocumentsWithinLimit(int count) {
        if (count > DOCUMENTS) {
            throw new IllegalArgumentException("it has more than " + DOCUMENTS + " documents");
        }
    }
}
