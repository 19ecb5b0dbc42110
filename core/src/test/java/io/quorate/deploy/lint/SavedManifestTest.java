// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as editors save them give the same result as clean ones, or a message that names the cause. */
class SavedManifestTest {
    private static final String BROKER = "process.roles=broker\nnode.id=1\nlog.dirs=/data\n";

    @Test
    void propertiesMayBeInLatin1() throws Exception {
        URL latin =
                Objects.requireNonNull(SavedManifestTest.class.getResource("/lint/cases/latin-1-server.properties"));
        String text = Files.readString(Path.of(latin.toURI()), ISO_8859_1);

        assertThat(text).startsWith("# Broker f\u00fcr Z\u00e4hler");
        assertThat(new EditedFile("server.properties", text).report().nodes()).hasSize(1);
    }

    @Test
    void aMarkThatWasLeftInYamlChangesNothing() {
        assertThat(new EditedFile(
                                "compose.yaml", "\uFEFF" + EditedFile.compose().text())
                        .report()
                        .isClean())
                .isTrue();
    }

    @Test
    void aReplacementCharacterIsValidUtf8() {
        assertThat(lint("compose.yaml", "# K\uFFFDln\n" + EditedFile.compose().text(), UTF_8)
                        .isClean())
                .isTrue();
    }

    @Test
    void aKeyBehindAMarkIsLostAndACommentIsHarmless() {
        for (LintReport report : List.of(
                lint("server.properties", "\uFEFF" + BROKER, UTF_8),
                new EditedFile("server.properties", "\uFEFF" + BROKER).report())) {
            assertThat(report.describe()).contains("server.properties:1: ERROR K34: a byte order mark");
        }
        for (String start : List.of("\uFEFF# node.id=2\n", "\uFEFF#node.id=2\n", "\uFEFF\n")) {
            assertThat(lint("server.properties", start + BROKER, UTF_8))
                    .isEqualTo(lint("server.properties", "\n" + BROKER, UTF_8));
        }
        assertThat(lint("server.properties", "\uFEFF# in C:\\\n" + BROKER, UTF_8)
                        .describe())
                .contains("ERROR K34");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE", "x-UTF-16LE-BOM"})
    void propertiesAndVariablesInUtf16AreNotRead(String charset) {
        for (String start : List.of("", "# Kafka\n")) {
            assertThat(lint("server.properties", start + BROKER, Charset.forName(charset))
                            .describe())
                    .contains("not read", "Save the file as UTF-8");
            assertThat(lint("kafka.env", start + "KAFKA_NODE_ID=1\n", Charset.forName(charset))
                            .describe())
                    .contains("not read", "Save the file as UTF-8");
        }
    }

    @Test
    void aValueThatKafkaReadsDifferentlyIsReportedAndACommentIsNot() {
        String rack = BROKER + "broker.rack=Zürich\n";
        String comment = BROKER + "# Å … unclean.leader.election.enable=true\n";

        assertThat(lint("server.properties", rack, UTF_8).describe()).contains(":4: WARNING K34");
        assertThat(new EditedFile("server.properties", rack).verdicts()).contains("WARNING K34");
        assertThat(lint("server.properties", rack, ISO_8859_1).describe()).doesNotContain("K34");
        assertThat(lint("server.properties", rack.replace("ü", "\\u00fc"), UTF_8)
                        .describe())
                .doesNotContain("K34");
        for (Charset charset : List.of(UTF_8, Charset.forName("windows-1252"))) {
            assertThat(lint("server.properties", comment, charset)).isEqualTo(lint("server.properties", BROKER, UTF_8));
        }
    }

    @Test
    void aValueInAConfigMapReachesKafkaInUtf8() {
        String manifests = """
                kind: ConfigMap
                metadata: {name: kafka}
                data:
                  server.properties: |
                    node.id=1
                    broker.rack=Zürich
                ---
                kind: StatefulSet
                metadata: {name: kafka}
                spec:
                  template:
                    spec:
                      containers: [{name: kafka, image: "apache/kafka:4.1.0"}]
                      volumes: [{name: config, configMap: {name: kafka}}]
                """;

        assertThat(lint("kafka.yaml", manifests, UTF_8).describe()).contains("kafka.yaml:6: WARNING K34");
    }

    @ParameterizedTest
    @ValueSource(strings = {"BROKER", "broker.", "broker;controller"})
    void aRoleThatKafkaDoesNotKnowIsAnError(String roles) {
        assertThat(EditedFile.properties("process.roles=" + roles, "node.id=1").verdicts())
                .contains("ERROR K34");
    }

    @Test
    void extensionsMayBeInUpperCase() {
        assertThat(lint("server.PROPERTIES", BROKER, UTF_8).nodes()).hasSize(1);
        assertThat(lint("kafka.ENV", "KAFKA_NODE_ID=1\n", UTF_8).nodes()).hasSize(1);
        assertThat(lint("compose.YML", EditedFile.compose().text(), UTF_8).isClean())
                .isTrue();
    }

    @Test
    void aLineOfVariablesThatIsNotUnderstoodIsNotSkipped() {
        assertThat(lint("kafka.env", "KAFKA_NODE_ID=1\nKAFKA_LOG_DIRS /tmp\n", UTF_8)
                        .describe())
                .contains("not read: line 2 is not of the form NAME=value");
    }

    private static LintReport lint(String name, String text, Charset charset) {
        return ManifestLint.lintBytes(Map.of(name, text.getBytes(charset)));
    }

    @Test
    void propertiesAreReadAsJavaReadsThem() {
        EditedFile file = EditedFile.properties(
                "process.roles : broker",
                "node.id 4",
                "auto.create.topics.enable=FALSE ",
                "default.replication.factor = 3",
                "min.insync.replicas = 2",
                "listeners = \\",
                "   PLAINTEXT://:9092",
                "log.dirs = /data/a");

        assertThat(file.findings()).isEmpty();
        assertThat(file.report().nodes()).singleElement().asString().contains("(id 4, broker)");
    }

    @Test
    void quotesAreAPartOfAPropertyAndNoneOfAVariable() {
        String[] properties = {"process.roles=broker", "node.id=4", "log.dirs=\"/data/a\"", "num.partitions=3..6"};

        assertThat(EditedFile.properties(properties).saidBy(LintRule.K34))
                .containsExactly(
                        "log.dirs is \"/data/a\", but must be unquoted, because Kafka treats the quotes as part of"
                                + " the value: Kafka does not start",
                        "num.partitions is 3..6, but must be an integer: Kafka does not start");
        assertThat(new EditedFile(
                                "kafka.env",
                                "export KAFKA_PROCESS_ROLES='broker'\nKAFKA_NODE_ID=\"4\" # one\nKAFKA_LOG_DIRS=\"/data/a\"\n")
                        .saidBy(LintRule.K34))
                .isEmpty();
    }
}
