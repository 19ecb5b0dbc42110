// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

import io.quorate.testkit.distribution.Artifacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Reads Kafka's released jars and rewrites every table that describes releases. The arguments are releases to add, or to read instead of an
 * older patch release; the others are those in {@code releases.csv}. See {@code CONTRIBUTING.md}.
 *
 * <pre>.ci/bench upgrade io.quorate.upgrade.version.ReleaseTables 4.5.0</pre>
 */
final class ReleaseTables {
    private ReleaseTables() {}

    public static void main(String[] added) throws IOException, ReflectiveOperationException {
        for (Map.Entry<Path, List<String>> table :
                read(Path.of(""), List.of(added)).entrySet()) {
            Files.writeString(table.getKey(), String.join("\n", table.getValue()) + "\n");
            System.out.println("Wrote " + table.getKey());
        }
    }

    /** Returns the lines that each file of a checkout should have. */
    static Map<Path, List<String>> read(Path project, List<String> added)
            throws IOException, ReflectiveOperationException {
        Path core = project.resolve("core/src/main/resources/io/quorate");
        Path upgrade = project.resolve("upgrade/src/main/resources/io/quorate/upgrade/version");
        Map<ReleaseLine, KafkaVersion> releases = new TreeMap<>();
        Stream<String> known = Files.readAllLines(upgrade.resolve("releases.csv")).stream()
                .skip(1)
                .map(row -> row.split(",", -1)[1]);
        Stream.concat(known, added.stream())
                .map(KafkaVersion::of)
                .forEach(version -> releases.put(version.line(), version));

        LevelRows levels = new LevelRows();
        SettingRows settings = new SettingRows();
        for (KafkaVersion version : releases.values()) {
            try (ReleasedJars jars = new ReleasedJars(version)) {
                levels.add(version, jars);
                settings.add(version.line(), jars);
            } catch (IllegalStateException e) {
                throw new IllegalStateException("Cannot read Kafka " + version + ": " + e.getMessage(), e);
            }
        }
        Path features = upgrade.resolve("features.csv");
        Map<Path, List<String>> tables = new TreeMap<>();
        tables.put(features, levels.features(Files.readAllLines(features)));
        tables.put(upgrade.resolve("releases.csv"), levels.releases());
        tables.put(upgrade.resolve("metadata-versions.csv"), levels.metadataVersions());
        tables.put(upgrade.resolve("signatures.csv"), levels.signatures());
        tables.put(upgrade.resolve("internal/settings.csv"), settings.settings());
        tables.put(core.resolve("internal/config/broker-keys.txt"), settings.brokerKeys());
        tables.put(core.resolve("client/streams-keys.properties"), streamsKeys(Collections.max(releases.values())));
        tables.put(core.resolve("internal/config/topic-keys.properties"), settings.topicKeys());
        tables.put(core.resolve("topology/release-lines.properties"), releaseLines(levels.releases()));
        return tables;
    }

    /** The part of {@code releases.csv} that core needs. A level that two lines share stands for the older one. */
    private static List<String> releaseLines(List<String> releases) {
        int column = List.of(releases.getFirst().split(",", -1)).indexOf("maxMetadataVersion");
        List<String> rows = new ArrayList<>();
        rows.add("# The release line for each highest supported metadata.version. Written by ReleaseTables.");
        Set<String> levels = new TreeSet<>();
        for (String release : releases.subList(1, releases.size())) {
            String[] cells = release.split(",", -1);
            if (!cells[column].isEmpty() && levels.add(cells[column])) {
                rows.add(cells[column] + "=" + cells[0]);
            }
        }
        return rows;
    }

    private static List<String> streamsKeys(KafkaVersion version) throws IOException {
        Set<String> keys = new TreeSet<>();
        try (ReleasedJars jars = new ReleasedJars(Artifacts.resolve("org.apache.kafka:kafka-streams:" + version))) {
            keys.addAll(keys(jars.type("org.apache.kafka.streams.StreamsConfig")));
            keys.removeAll(keys(jars.type("org.apache.kafka.clients.admin.AdminClientConfig")));
        }
        return Stream.concat(
                        Stream.of(
                                "# The keys that Kafka Streams adds to those of its clients. Written by ReleaseTables."),
                        keys.stream())
                .toList();
    }

    private static List<String> keys(Class<?> config) {
        Set<?> names = (Set<?>) ReleasedJars.get(ReleasedJars.get(config, "configDef"), "names");
        return names.stream().map(String::valueOf).toList();
    }
}
