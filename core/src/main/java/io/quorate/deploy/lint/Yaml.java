// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A value in a YAML document, with its place. An absent value is {@link #MISSING}, so that a path can be followed without a check at each
 * step.
 */
final class Yaml {
    static final Yaml MISSING = new Yaml(new Place("", 0), Optional.empty(), Map.of(), List.of());

    private final Place place;
    private final Optional<String> scalar;
    private final Map<String, Yaml> entries;
    private final List<Yaml> items;

    private Yaml(Place place, Optional<String> scalar, Map<String, Yaml> entries, List<Yaml> items) {
        this.place = place;
        this.scalar = scalar;
        this.entries = entries;
        this.items = items;
    }

    static Yaml scalar(Place place, String text) {
        return new Yaml(place, Optional.of(text), Map.of(), List.of());
    }

    static Yaml mapping(Place place, Map<String, Yaml> entries) {
        return new Yaml(place, Optional.empty(), new LinkedHashMap<>(entries), List.of());
    }

    static Yaml sequence(Place place, List<Yaml> items) {
        return new Yaml(place, Optional.empty(), Map.of(), List.copyOf(items));
    }

    Place place() {
        return place;
    }

    boolean isMissing() {
        return place.line() == 0;
    }

    Yaml at(String... path) {
        Yaml found = this;
        for (String key : path) {
            found = found.entries.getOrDefault(key, MISSING);
        }
        return found;
    }

    Map<String, Yaml> entries() {
        return entries;
    }

    List<Yaml> items() {
        return items;
    }

    Optional<String> text() {
        return scalar;
    }

    String textOr(String other) {
        return scalar.orElse(other);
    }

    boolean is(String text) {
        return scalar.filter(text::equals).isPresent();
    }

    /** As YAML spells it, and Kubernetes reads it. */
    boolean isTrue() {
        return scalar.filter(Set.of("true", "True", "TRUE")::contains).isPresent();
    }

    boolean isFalse() {
        return scalar.filter(Set.of("false", "False", "FALSE")::contains).isPresent();
    }

    OptionalInt number() {
        return scalar.filter(text -> text.matches("-?\\d{1,9}"))
                .map(text -> OptionalInt.of(Integer.parseInt(text)))
                .orElse(OptionalInt.empty());
    }

    /** Returns the scalar, or the items of a list joined with spaces, because a command can be written in either form. */
    String words() {
        if (scalar.isPresent()) {
            return scalar.get();
        }
        StringBuilder all = new StringBuilder();
        items.forEach(item -> all.append(item.words()).append(' '));
        return all.toString();
    }
}
