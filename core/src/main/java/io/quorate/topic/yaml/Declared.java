// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.List;
import java.util.Optional;

/**
 * A node of a policy document (a single value, a list or a mapping) with its place in the source. It comes from a YAML file
 * ({@link YamlValue}), from an application's settings ({@link SettingValue}) or from another format ({@link Translated}).
 */
interface Declared {
    /** A key and its value. */
    record Member(Declared key, Declared value) {}

    /** The text, if it is one value. */
    Optional<String> text();

    /** The entries, if the node is a mapping. */
    Optional<List<Member>> members();

    /** The items, if the node is a list. */
    Optional<List<Declared>> items();

    /** The location with which messages about this node begin, such as {@code topics.yaml:12}. */
    String place();

    /** Whether the value was left out, as by a template. An empty value that is known to be written on purpose is not blank. */
    default boolean isBlank() {
        return false;
    }

    /** The value below these keys, if there is one. */
    default Optional<Declared> at(String... keys) {
        Optional<Declared> found = Optional.of(this);
        for (String key : keys) {
            found = found.flatMap(Declared::members).orElse(List.of()).stream()
                    .filter(member -> member.key().text().filter(key::equals).isPresent())
                    .map(Member::value)
                    .findFirst();
        }
        return found;
    }

    /** The text below these keys; empty if there is none. */
    default String textAt(String... keys) {
        return at(keys).flatMap(Declared::text).orElse("");
    }
}
