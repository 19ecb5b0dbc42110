// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A value among the settings of an application, and the keys that lead to it. */
record SettingValue(@Nullable Object value, List<String> path, Function<List<String>, String> places)
        implements Declared {
    @Override
    public Optional<String> text() {
        return value instanceof Map || value instanceof Collection
                ? Optional.empty()
                : Optional.of(value == null ? "" : value.toString());
    }

    @Override
    public Optional<List<Member>> members() {
        if (!(value instanceof Map<?, ?> map)) {
            return Optional.empty();
        }
        List<Member> members = new ArrayList<>();
        map.forEach((key, part) -> {
            List<String> longer = below(String.valueOf(key));
            members.add(new Member(new SettingValue(key, longer, places), new SettingValue(part, longer, places)));
        });
        return Optional.of(members);
    }

    @Override
    public Optional<List<Declared>> items() {
        if (!(value instanceof Collection<?> collection)) {
            return Optional.empty();
        }
        List<Declared> items = new ArrayList<>();
        collection.forEach(item -> items.add(new SettingValue(item, below(String.valueOf(items.size())), places)));
        return Optional.of(items);
    }

    /** Frameworks pass a missing value, an empty variable and {@code ''} alike. */
    @Override
    public boolean isBlank() {
        return text().filter(String::isBlank).isPresent();
    }

    @Override
    public String place() {
        return places.apply(path);
    }

    private List<String> below(String key) {
        List<String> longer = new ArrayList<>(path);
        longer.add(key);
        return List.copyOf(longer);
    }
}
