// SPDX-License-Identifier: Apache-2.0
package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.client.ClientConfigFile;
import io.quorate.client.ClientRole;
import io.quorate.deploy.lint.LintReport;
import io.quorate.deploy.lint.ManifestFile;
import io.quorate.deploy.lint.ManifestLint;
import io.quorate.topic.yaml.TopicPolicyFile;
import io.quorate.topic.yaml.TopicPolicyFileException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("sweep")
class ReaderLimitsTest {
    private static final String DEEP = "{\"topics\": " + "[".repeat(20_000) + "]".repeat(20_000) + "}";
    private static final String PODS = """
            kind: StatefulSet
            metadata: {name: kafka}
            spec:
              replicas: 3
              template:
                spec:
                  volumes: [{configMap: {name: files}}]
                  containers:
                  - image: apache/kafka:4.1.0
                    env:
                    - {name: V0, value: text}
            """;

    @TempDir
    Path directory;

    @Test
    void deepFilesAreRefusedWithTheirName() throws IOException {
        assertThatExceptionOfType(TopicPolicyFileException.class)
                .isThrownBy(() -> TopicPolicyFile.parse(DEEP, "topics.yaml"))
                .withMessageContaining("topics.yaml:1: values are nested more than 100 levels deep");
        refused("application.yml", DEEP, "100 levels");
        refused("connector.json", DEEP, "100 levels");
        refused("a.properties", "spring.config.activate.on-profile=" + "!".repeat(50_000) + "a", "100 levels");
        refused("a.properties", "a=" + "${a:".repeat(5_000) + "}".repeat(5_000), "placeholders");
    }

    @Test
    void anyNumberOfTopicsMayMergeOneAnchor() {
        String text =
                "x-usual: &usual {partitions: 6}\ntopics:\n" + each(1_001, i -> "- {<<: *usual, name: t" + i + "}\n");

        assertThat(TopicPolicyFile.parse(text, "topics.yaml").policies()).hasSize(1_001);
    }

    @Test
    void aPolicyThatIsWrongEverywhereListsItsFirstThousandProblems() {
        assertThatExceptionOfType(TopicPolicyFileException.class)
                .isThrownBy(() -> TopicPolicyFile.parse("topics:\n" + "- {a: b}\n".repeat(2_000), "f"))
                .satisfies(e -> assertThat(e.problems())
                        .hasSize(1_001)
                        .last()
                        .asString()
                        .contains("more problems"));
    }

    @Test
    void aHugeFileIsNotReadToItsEnd() throws IOException {
        Path file = directory.resolve("client.properties");
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(33 << 20);
        }

        assertThatExceptionOfType(UncheckedIOException.class)
                .isThrownBy(() -> ClientConfigFile.read(file))
                .withMessageEndingWith("client.properties: the file has more than 33554432 bytes");
    }

    @Test
    void settingsThatMultiplyAreRefused() throws IOException {
        refused(
                "a.properties",
                each(15, i -> "v" + i + "=" + ("${v" + (i + 1) + "}").repeat(9) + "\n"),
                "placeholders");
        refused("a.properties", "\n".repeat(400_001), "400000 lines");
        refused("a.properties", "a=b\n#---\n".repeat(1_001), "1000 documents");
        refused("a.yml", "a: [" + "x,".repeat(100_001) + "]", "100000 settings");
        refused("a.yml", "a.".repeat(400) + "a: [" + "x,".repeat(3_000) + "]", "levels in total");
        refused("a.json", "{\"" + "a".repeat(1_001) + "\": 1}", "1000 characters");
        refused(
                "a.properties",
                "spring.profiles.active=p0\n" + each(5_000, i -> "spring.profiles.group.p" + i + "=p" + (i + 1) + "\n"),
                "200 profiles");
    }

    @Test
    void longValuesOfSettingsAreRead() throws IOException {
        String time = "1" + ":1".repeat(20_000);
        Path file = Files.writeString(
                directory.resolve("a.yml"),
                "a: b\nspring.kafka.producer.properties:\n  many: " + "${a}".repeat(20_000) + "\n  time: " + time);

        assertThat(ClientConfigFile.read(file).config(ClientRole.PRODUCER))
                .containsEntry("many", "b".repeat(20_000))
                .containsEntry("time", time);
    }

    @Test
    void manifestsThatMultiplyAreNotClean() {
        String doubling = each(40, i -> "        - {name: V%d, value: $(V%d)$(V%d)}\n".formatted(i + 1, i, i));
        String chain = each(150, i -> "  s%d: {extends: s%d}\n".formatted(i, i + 1));

        assertThat(unreadable(new ManifestFile("a.yaml", PODS + doubling))).contains("a.yaml:", "more than 64 MiB");
        assertThat(unreadable(new ManifestFile("a.yaml", "services:\n" + chain)))
                .contains("100 services extend");
    }

    @Test
    void aNodeWithEndlessSettingsIsNotClean() {
        String text = "node.id=1\n" + each(10_000, i -> "k" + i + "=v\n");

        assertThat(unreadable(new ManifestFile("a.properties", text))).contains("more than 10000 settings");
    }

    @Test
    void aBadEscapeInAConfigMapIsReportedOnlyInPropertiesOfABroker() {
        String map = "---\nkind: ConfigMap\nmetadata: {name: files}\ndata:\n  file: |\n    ";

        assertThat(unreadable(new ManifestFile("a.yaml", PODS + map + "cd C:\\users")))
                .isEmpty();
        assertThat(unreadable(new ManifestFile("a.yaml", PODS + map + "log.dirs=C:\\users")))
                .contains("a.yaml:17", "four hexadecimal digits");
    }

    @Test
    void includesAreFollowedToTheirEndAndNotInCircles() {
        ManifestFile first = new ManifestFile("a.yaml", "include: [b.yaml]");
        ManifestFile second = new ManifestFile("b.yaml", "include: [a.yaml, c.yaml]");
        ManifestFile third = new ManifestFile("c.yaml", "services: {kafka: {image: 'apache/kafka:4.1.0'}}");

        assertThat(unreadable(first, second, third)).isEmpty();
        assertThat(unreadable(first, second)).contains("it includes c.yaml").doesNotContain("includes a.yaml");
    }

    private static String unreadable(ManifestFile... files) {
        return ManifestLint.lint(List.of(files)).unreadable().stream()
                .map(LintReport.Unreadable::describe)
                .collect(Collectors.joining("\n"));
    }

    private static String each(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining());
    }

    private void refused(String name, String text, String reason) throws IOException {
        Path file = Files.writeString(directory.resolve(name), text);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientConfigFile.read(file))
                .withMessageContainingAll(name, reason);
    }
}
