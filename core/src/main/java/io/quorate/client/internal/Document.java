// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import io.quorate.internal.file.PropertiesEntry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One document of a settings file, such as the part between two {@code ---} lines of YAML. It may be active only for some profiles. */
final class Document {
    private static final String ON_PROFILE = "spring.config.activate.on-profile";

    private final Map<String, String> entries;
    private final Map<String, WrittenSetting> settings = new LinkedHashMap<>();
    private final @Nullable String repeatedKey;
    private final SavedProperties saved;

    Document(Map<String, String> entries) {
        this(entries, Set.of(), null, SavedProperties.NONE);
    }

    /** Only YAML has {@code floats}, the names whose values are floats, and {@code repeatedKey}, the first key that a mapping repeats. */
    Document(Map<String, String> entries, Set<String> floats, @Nullable String repeatedKey, SavedProperties saved) {
        this.entries = entries;
        this.repeatedKey = repeatedKey;
        this.saved = saved;
        entries.forEach((name, value) -> {
            WrittenSetting setting = new WrittenSetting(name, SettingName.of(name), value, floats.contains(name));
            // If a setting is written in two spellings, the one in lower case without underscores wins.
            settings.merge(
                    setting.parsed().plain(),
                    setting,
                    (one, two) -> one.hasCanonicalSpelling() || !two.hasCanonicalSpelling() ? one : two);
        });
    }

    SavedProperties saved() {
        return saved;
    }

    Document withPropertiesInUtf8() {
        List<PropertiesEntry> inUtf8 =
                saved.entries().stream().map(PropertiesEntry::inUtf8).toList();
        return inUtf8.equals(saved.entries())
                ? this
                : new Document(PropertiesEntry.parse(inUtf8), Set.of(), null, saved);
    }

    Map<String, String> asWritten() {
        return entries;
    }

    Map<String, WrittenSetting> settings() {
        return settings;
    }

    Optional<String> repeatedKey() {
        return Optional.ofNullable(repeatedKey);
    }

    Optional<WrittenSetting> get(String name) {
        return Optional.ofNullable(settings.get(SettingName.of(name).plain()));
    }

    /** Returns a list, which is written either as one comma-separated value or as {@code name[0]}, {@code name[1]} and so on. */
    Optional<List<String>> list(String name) {
        return list(name, UnaryOperator.identity());
    }

    /** Returns a list whose placeholders are filled in before it is split, because one placeholder may stand for several items. */
    Optional<List<String>> list(String name, UnaryOperator<String> fill) {
        Optional<WrittenSetting> text = get(name).or(() -> get(name + "[]"));
        if (text.isPresent()) {
            return Optional.of(split(fill.apply(text.get().value())));
        }
        List<String> items = new ArrayList<>();
        for (Optional<WrittenSetting> item = get(name + "[0]");
                item.isPresent();
                item = get(name + "[" + items.size() + "]")) {
            items.add(fill.apply(item.get().value()));
        }
        return items.isEmpty() ? Optional.empty() : Optional.of(items);
    }

    static List<String> split(String text) {
        List<String> items = new ArrayList<>();
        for (String item : text.split(",", -1)) {
            if (!item.isBlank()) {
                items.add(item.strip());
            }
        }
        return items;
    }

    /** Returns the profile expressions that activate this document; empty if it is always active. */
    List<String> profiles() {
        return profiles(UnaryOperator.identity());
    }

    List<String> profiles(UnaryOperator<String> fill) {
        return list(ON_PROFILE, fill).orElse(List.of());
    }
}
