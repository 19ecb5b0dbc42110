// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.List;
import java.util.Optional;

/** A value that declares something, and where it stands: a node of a YAML file, or a setting of an application. */
interface Declared {
    /** A key and its value. */
    record Member(Declared key, Declared value) {}

    /** The text, if it is one value. */
    Optional<String> text();

    /** What it consists of, if it is a mapping. */
    Optional<List<Member>> members();

    /** What it consists of, if it is a list. */
    Optional<List<Declared>> items();

    /** Where it stands, as messages begin. */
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
