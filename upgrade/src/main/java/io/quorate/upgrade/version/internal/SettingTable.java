// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version.internal;

import io.quorate.upgrade.internal.CsvResource;
import io.quorate.upgrade.version.ReleaseLine;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The settings of brokers, topics and clients in each minor release, as read from Kafka's released jars. */
public final class SettingTable {
    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");
    private static final SettingTable BUILT_IN = read();

    private final Map<Setting, NavigableMap<ReleaseLine, Definition>> definitions = new HashMap<>();
    private final Map<Setting, String> notes = new HashMap<>();

    private SettingTable() {}

    /** The kind of thing that a setting configures. */
    public enum Of {
        /** A broker. */
        BROKER,
        /** A topic. */
        TOPIC,
        /** A Java producer. */
        PRODUCER,
        /** A Java consumer. */
        CONSUMER,
        /** A Java admin client. */
        ADMIN
    }

    private record Setting(Of of, String key) {}

    private record Definition(
            boolean removed,
            Optional<BigDecimal> min,
            Optional<BigDecimal> max,
            boolean notEmpty,
            String defaultValue) {
        Optional<String> unmetBy(String value) {
            if (notEmpty && value.isBlank()) {
                return Optional.of("at least one entry");
            }
            return number(value)
                    .flatMap(given -> min.filter(limit -> given.compareTo(limit) < 0)
                            .map(limit -> limit + " or more")
                            .or(() -> max.filter(limit -> given.compareTo(limit) > 0)
                                    .map(limit -> limit + " or less")));
        }
    }

    /** Returns the table in the jar. */
    public static SettingTable builtIn() {
        return BUILT_IN;
    }

    /** Returns what a release demands, such as "1048576 or more", if a value does not meet it. */
    public Optional<String> unmetLimit(Of of, String key, String value, ReleaseLine line) {
        return definition(of, key, line).flatMap(definition -> definition.unmetBy(value));
    }

    /** Tells whether any release has a setting. */
    public boolean has(Of of, String key) {
        return definitions.containsKey(new Setting(of, key));
    }

    /** Tells whether an earlier release had a setting and this one does not. */
    public boolean isRemoved(Of of, String key, ReleaseLine line) {
        return definition(of, key, line).filter(Definition::removed).isPresent();
    }

    /**
     * Returns the defaults that differ between two releases, by key, each as "old -> new". A release that did not have a setting yet counts as
     * having its first default, which Kafka chooses to keep the behaviour as it was.
     */
    public SortedMap<String, String> changedDefaults(Of of, ReleaseLine from, ReleaseLine to) {
        SortedMap<String, String> changed = new TreeMap<>();
        definitions.forEach((setting, history) -> {
            Definition before = Objects.requireNonNullElse(history.floorEntry(from), history.firstEntry())
                    .getValue();
            Definition after = Objects.requireNonNullElse(history.floorEntry(to), history.firstEntry())
                    .getValue();
            if (setting.of() == of
                    && !before.removed()
                    && !after.removed()
                    && !before.defaultValue().equals(after.defaultValue())) {
                changed.put(setting.key(), describeDefault(before) + " -> " + describeDefault(after));
            }
        });
        return changed;
    }

    /** Without the packages of Kafka's classes. */
    private static String describeDefault(Definition definition) {
        return definition.defaultValue().isEmpty()
                ? "none"
                : definition.defaultValue().replaceAll("org\\.apache\\.kafka[a-z.]+", "");
    }

    private static Optional<BigDecimal> number(String text) {
        return Optional.of(text.strip()).filter(NUMBER.asMatchPredicate()).map(BigDecimal::new);
    }

    /** Returns what a change of a setting means for those who use the cluster, if there is something to say. */
    public Optional<String> note(Of of, String key) {
        return Optional.ofNullable(notes.get(new Setting(of, key)));
    }

    private Optional<Definition> definition(Of of, String key, ReleaseLine line) {
        return Optional.ofNullable(definitions.get(new Setting(of, key)))
                .map(lines -> lines.floorEntry(line))
                .map(Map.Entry::getValue);
    }

    private static SettingTable read() {
        SettingTable table = new SettingTable();
        for (Map<String, String> row : CsvResource.readRows(SettingTable.class, "settings.csv")) {

            table.definitions
                    .computeIfAbsent(setting(row), _ -> new TreeMap<>())
                    .put(
                            ReleaseLine.of(row.getOrDefault("line", "")),
                            new Definition(
                                    "true".equals(row.get("removed")),
                                    number(row.getOrDefault("least", "")),
                                    number(row.getOrDefault("most", "")),
                                    "true".equals(row.get("notEmpty")),
                                    row.getOrDefault("default", "")));
        }
        for (Map<String, String> row : CsvResource.readRows(SettingTable.class, "setting-notes.csv")) {
            table.notes.put(setting(row), row.getOrDefault("what", ""));
        }
        return table;
    }

    private static Setting setting(Map<String, String> row) {
        return new Setting(Of.valueOf(row.getOrDefault("of", "")), row.getOrDefault("key", ""));
    }
}
