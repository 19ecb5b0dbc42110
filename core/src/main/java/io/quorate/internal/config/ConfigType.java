// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.internal.file.DataFile;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * How Kafka reads the value of a topic config. Brokers echo numbers and booleans normalised and lists as they came (seen
 * on 4.3.1: {@code 0604800000} comes back as {@code 604800000}, {@code delete,compact} is kept), so text cannot be
 * compared with text.
 */
public enum ConfigType {
    INTEGER,
    DECIMAL,
    BOOLEAN,
    SET,
    TEXT;

    private static final Map<String, ConfigType> BY_KEY =
            DataFile.read(ConfigType.class, "topic-keys.properties").entrySet().stream()
                    .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> valueOf(entry.getValue())));

    /** Returns the value in the one form that equal values share. */
    @CanIgnoreReturnValue
    String normalised(String value) {
        return switch (this) {
            case INTEGER -> String.valueOf(Long.parseLong(value.trim()));
            case DECIMAL -> String.valueOf(Double.parseDouble(value.trim()));
            case BOOLEAN ->
                Optional.of(value.trim().toLowerCase(Locale.ROOT))
                        .filter(Set.of("true", "false")::contains)
                        .orElseThrow(() -> new IllegalArgumentException(value));
            case SET -> new TreeSet<>(listEntries(value)).toString();
            case TEXT -> value.trim();
        };
    }

    /** Returns the entries of a comma-separated list in their order, trimmed, and without the empty ones. */
    public static List<String> listEntries(String list) {
        return Arrays.stream(list.split(","))
                .map(String::trim)
                .filter(entry -> !entry.isEmpty())
                .toList();
    }

    /** The configs that topics have in any supported release. */
    public static Set<String> knownKeys() {
        return BY_KEY.keySet();
    }

    /** The type of a config; one that we do not know is text. */
    public static ConfigType of(String key) {
        return BY_KEY.getOrDefault(key, TEXT);
    }

    /** Tells whether two values mean the same to Kafka. */
    public static boolean same(String key, String one, String other) {
        ConfigType type = of(key);
        try {
            return type.normalised(one).equals(type.normalised(other));
        } catch (IllegalArgumentException _) {
            // What Kafka itself could not read is the same only if it is written the same.
            return one.equals(other);
        }
    }

    /** Says what is wrong with a declared value; empty if Kafka can read it. */
    public static Optional<String> problem(String key, String value) {
        try {
            of(key).normalised(value);
            return Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.of(key + " must be " + describeExpectedValue(of(key)) + ", not '" + value + "'");
        }
    }

    private static String describeExpectedValue(ConfigType type) {
        return switch (type) {
            case INTEGER -> "an integer";
            case DECIMAL -> "a number";
            case BOOLEAN -> "true or false";
            case SET, TEXT -> "text";
        };
    }
}
