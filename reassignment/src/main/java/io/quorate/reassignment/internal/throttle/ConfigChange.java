// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A change to one config. If a config
 * holds a list, Quorate appends and subtracts entries where possible. The controller applies these operations atomically, so entries that
 * other clients add at the same time are kept. This record models the behaviour that was observed on Kafka 3.9.2 and 4.3.1.
 *
 * @param kind the kind of change
 * @param value the value, or the entries of a list; empty to delete
 */
public record ConfigChange(Kind kind, String value) {
    /** The kind of change. */
    public enum Kind {
        /** Sets the config to the value. */
        SET,
        /** Deletes the value that is set for the config on the resource. */
        DELETE,
        /** Adds the entries that the list lacks. Cannot be used if the config's current value is the wildcard {@code *}. */
        APPEND,
        /** Removes one occurrence of each entry. If no entry remains, the config is set to an empty list and is not deleted. */
        SUBTRACT
    }

    /**
     * Returns a change that sets the config.
     *
     * @param value the value
     * @return the change
     */
    public static ConfigChange set(String value) {
        return new ConfigChange(Kind.SET, value);
    }

    /** {@return a change that deletes the config} */
    public static ConfigChange delete() {
        return new ConfigChange(Kind.DELETE, "");
    }

    /**
     * Returns a change that adds to a list.
     *
     * @param entries what to add
     * @return the change
     */
    public static ConfigChange append(Collection<String> entries) {
        return new ConfigChange(Kind.APPEND, String.join(",", entries));
    }

    /**
     * Returns a change that removes entries from a list.
     *
     * @param entries the entries to remove
     * @return the change
     */
    public static ConfigChange subtract(Collection<String> entries) {
        return new ConfigChange(Kind.SUBTRACT, String.join(",", entries));
    }

    /**
     * Returns a change that sets or deletes the config.
     *
     * @param value the value to set, or empty to delete the config
     * @return the change
     */
    public static ConfigChange to(Optional<String> value) {
        return value.map(ConfigChange::set).orElseGet(ConfigChange::delete);
    }

    /**
     * Returns the value that Kafka stores after this change.
     *
     * @param current the current value; empty if unset
     * @return the new value
     */
    public Optional<String> appliedTo(Optional<String> current) {
        Set<String> entries = parts(current.orElse(""));
        Set<String> named = parts(value);
        return switch (kind) {
            case SET -> Optional.of(value);
            case DELETE -> Optional.empty();
            case APPEND -> {
                entries.addAll(named);
                yield Optional.of(String.join(",", entries));
            }
            case SUBTRACT -> {
                entries.removeAll(named);
                yield Optional.of(String.join(",", entries));
            }
        };
    }

    /** Kafka takes no spaces away. */
    private static Set<String> parts(String list) {
        Set<String> parts = new LinkedHashSet<>(List.of(list.split(",", -1)));
        parts.remove("");
        return parts;
    }

    int length() {
        return value.getBytes(StandardCharsets.UTF_8).length;
    }
}
