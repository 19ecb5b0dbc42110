// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.settings;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One document of a settings file, such as the part between two {@code ---} lines of YAML. It may be active only for some profiles. */
final class Document {
    private static final String ON_PROFILE = "spring.config.activate.on-profile";

    private final Map<String, String> entries;
    private final Map<String, WrittenSetting> settings = new LinkedHashMap<>();

    Document(Map<String, String> entries) {
        this.entries = entries;
        entries.forEach((name, value) -> {
            WrittenSetting setting = new WrittenSetting(name, SettingName.of(name), value);
            // If a setting is written in two spellings, the one in lower case without underscores wins.
            settings.merge(
                    setting.parsed().plain(),
                    setting,
                    (one, two) -> one.hasCanonicalSpelling() || !two.hasCanonicalSpelling() ? one : two);
        });
    }

    Map<String, String> asWritten() {
        return entries;
    }

    Map<String, WrittenSetting> settings() {
        return settings;
    }

    Optional<WrittenSetting> get(String name) {
        return Optional.ofNullable(settings.get(SettingName.of(name).plain()));
    }

    /** Returns a list, which is written either as one comma-separated value or as {@code name[0]}, {@code name[1]} and so on. */
    Optional<List<String>> list(String name) {
        Optional<WrittenSetting> text = get(name);
        if (text.isPresent()) {
            return Optional.of(split(text.get().value()));
        }
        List<String> items = new ArrayList<>();
        for (Optional<WrittenSetting> item = get(name + "[0]");
                item.isPresent();
                item = get(name + "[" + items.size() + "]")) {
            items.add(item.get().value());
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
        return list(ON_PROFILE).orElse(List.of());
    }

    boolean isActiveFor(Set<String> active) {
        return profiles().isEmpty() || profiles().stream().anyMatch(one -> ProfileExpression.matches(one, active));
    }
}
