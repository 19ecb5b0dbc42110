// SPDX-License-Identifier: Apache-2.0
package io.quorate.bench;

import io.quorate.backup.ClusterBackup;
import io.quorate.client.ClientConfigFile;
import io.quorate.deploy.lint.LintReport;
import io.quorate.deploy.lint.ManifestFile;
import io.quorate.deploy.lint.ManifestLint;
import io.quorate.topic.yaml.TopicPolicyFile;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.IntFunction;

/** Gives the readers files at and beyond their limits, for {@code docs/input-limits.md}. Arguments select cases by a part of their name. */
public final class LargeInputs {
    private static final String TOPIC = """
              - name: shop.orders.topic-%d
                partitions: 12
                replicationFactor: 3
                configs:
                    retention.ms: '604800000'
                    cleanup.policy: compact
            """;
    private static final String OFFSET = """
            {"topic": "shop.orders", "partition": %d, "offset": 123456789, "leaderEpoch": 200, "metadata": "", \
            "recordTime": "2026-01-01T00:00:00Z", "logStart": 1000, "logEnd": 123456799}""";

    private LargeInputs() {}

    /** A file of a head, numbered parts and a tail. */
    public record Input(String name, String head, int count, IntFunction<String> part, String tail) {
        public Path writeTo(Path directory) throws IOException {
            Path file = directory.resolve(name);
            try (Writer out = Files.newBufferedWriter(file)) {
                out.write(head);
                for (int i = 0; i < count; i++) {
                    out.write(part.apply(i));
                }
                out.write(tail);
            }
            return file;
        }
    }

    public static void main(String[] args) throws IOException {
        Path directory = Files.createTempDirectory("large");
        for (Input input : inputs(directory)) {
            if (args.length == 0 || List.of(args).stream().anyMatch(input.name()::contains)) {
                Path file = input.writeTo(directory);
                long start = processorTime();
                String result;
                try {
                    result = read(file);
                } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
                    result = e.toString().replace(directory + "/", "").replace('\n', ' ');
                }
                System.out.printf(
                        "%s, %.1f MB, %.1f s of processor time: %.200s%n",
                        input.name(), Files.size(file) / 1e6, (processorTime() - start) / 1e9, result);
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }

    private static long processorTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    private static List<Input> inputs(Path directory) throws IOException {
        return List.of(
                new Input("policy-8mb.yaml", "topics:\n", 52_000, TOPIC::formatted, ""),
                new Input("policy-32mb.yaml", "topics:\n", 210_000, TOPIC::formatted, ""),
                new Input("policy-too-long.yaml", "topics:\n", 300_000, TOPIC::formatted, ""),
                new Input(
                        "policy-too-many-values.yaml",
                        "topics: [",
                        4_100_000,
                        i -> Integer.toString(i, 36) + ", ",
                        "]"),
                new Input("policy-all-wrong.yaml", "topics:\n", 500_000, _ -> "- {a: b}\n", ""),
                offsets(directory, 260_000),
                backup(directory, "topics", 6_000, i -> "\"t" + i + "\": " + topic()),
                new Input("backup-that-is-none.json", "[", 5_000_000, _ -> "{\"a\":{}},", "1]"),
                new Input("backup-one-text.json", "\"", 100_000, _ -> "é".repeat(500), "\""),
                new Input(
                        "settings.yml",
                        "spring.kafka.producer.properties:\n",
                        99_000,
                        i -> "  a.b.c" + i + ": some value\n",
                        ""),
                new Input("settings-too-many.properties", "", 399_000, i -> "k" + i + "=v\n", ""),
                new Input("lint-values.yaml", "", 199_000, i -> "k" + i + ": {}\n", ""),
                new Input(
                        "lint-topics.yaml",
                        "",
                        9_999,
                        i -> "---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: t" + i
                                + "}, spec: {replicas: 3}}\n",
                        ""),
                new Input("lint-lines.properties", "node.id=1\n", 399_000, i -> "k" + i + "=v\n", ""));
    }

    /** A backup of one group with so many offsets. */
    public static Input offsets(Path directory, int count) throws IOException {
        Input groups = backup(directory, "groups", count, OFFSET::formatted);
        return new Input(
                groups.name(),
                groups.head()
                        + "\"g\": {\"type\": \"Classic\", \"state\": \"Empty\", \"offsets\": {\"status\": \"OK\", \"gaps\": [], \"content\": [",
                count,
                groups.part(),
                "]}}" + groups.tail());
    }

    private static String topic() {
        StringBuilder topic = new StringBuilder("{\"id\": \"AAAAAAAAAAAAAAAAAAAAAQ\", \"partitions\": {");
        for (int i = 0; i < 200; i++) {
            topic.append(i == 0 ? "" : ",").append("\n          \"").append(i).append("\" : [ 1001, 1002, 1003 ]");
        }
        return topic + "}}";
    }

    /** An empty backup in which one section is replaced. */
    private static Input backup(Path directory, String section, int count, IntFunction<String> part)
            throws IOException {
        Path file = directory.resolve("empty.json");
        ClusterBackup.builder("cluster", Instant.EPOCH).build().writeTo(file);
        String empty = Files.readString(file).replace("\"" + section + "\" :", "\"ignored\" :");
        Files.delete(file);
        return new Input(
                "backup-of-" + section + ".json",
                empty.substring(0, empty.lastIndexOf('}')) + ", \"" + section
                        + "\": {\"status\": \"OK\", \"gaps\": [], \"content\": {",
                count,
                i -> (i == 0 ? "" : ",") + part.apply(i),
                "}}}");
    }

    private static String read(Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        if (name.startsWith("policy")) {
            return TopicPolicyFile.read(file).policies().size() + " topics";
        }
        if (name.startsWith("backup")) {
            return "backup of " + ClusterBackup.readFrom(file).clusterId();
        }
        if (name.startsWith("settings")) {
            return ClientConfigFile.read(file).clients().size() + " clients";
        }
        LintReport report = ManifestLint.lint(List.of(new ManifestFile(name, Files.readString(file))));
        return report.findings().size() + " findings, " + report.unreadable();
    }
}
