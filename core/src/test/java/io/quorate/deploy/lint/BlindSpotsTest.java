// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What was not understood is named, and the report is not clean. */
class BlindSpotsTest {
    private static LintReport lint(String name, String text) {
        return ManifestLint.lint(List.of(new ManifestFile(name, text)));
    }

    @Test
    void anImageThatIsBuiltIsANodeIfItsVariablesSaySo() {
        EditedFile built = EditedFile.found("built-image.yml");

        assertThat(built.report().nodes()).hasSize(1);
        assertThat(built.report().hasErrors()).isTrue();
        assertThat(built.notRead()).singleElement().asString().startsWith("kafka uses a locally built image");
    }

    @Test
    void anImageFromAVariableIsReadOnceTheVariableHasAValue() {
        EditedFile variable = EditedFile.found("image-from-a-variable.yml");
        ManifestFile file = new ManifestFile("compose.yaml", variable.text());
        ManifestFile env = new ManifestFile(".env", "KAFKA_IMAGE=confluentinc/cp-kafka:7.6.1\n");

        assertThat(variable.report().nodes()).hasSize(1);
        assertThat(variable.notRead()).singleElement().asString().contains("${KAFKA_IMAGE}");
        assertThat(ManifestLint.lint(List.of(file, env)).unreadable()).isEmpty();
        assertThat(variable.with("${KAFKA_IMAGE}", "${KAFKA_IMAGE:-apache/kafka:4.1.0}")
                        .notRead())
                .isEmpty();
        assertThat(variable.with("${KAFKA_IMAGE}", "apache/kafka:${VERSION}").notRead())
                .as("the image is known, whatever its release")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "example.com/team/kafka-consumer:1, orders, 0",
        "example.com/team/kafka:1, orders, 1",
        "spotify/kafka, orders, 1",
        "provectuslabs/kafka-ui, kafka-ui, 0",
        "confluentinc/cp-kafka-connect:7.6.1, connect, 0",
        "confluentinc/cp-zookeeper:7.6.1, zookeeper, 0",
        "${IMAGE}, kafka, 1",
        "${IMAGE}, orders, 0"
    })
    void anImageThatMayBeKafkaIsNamedAndAnApplicationIsNot(String image, String service, int named) {
        String compose = EditedFile.compose().text() + "---\nservices:\n  " + service + ":\n    image: " + image + "\n";

        assertThat(lint("compose.yaml", compose).nodes()).hasSize(3);
        assertThat(lint("compose.yaml", compose).unreadable()).hasSize(named);
    }

    @Test
    void aStartScriptThatManyImagesHaveMakesNoNode() {
        String others = """
                services:
                  zookeeper:
                    image: confluentinc/cp-zookeeper:7.6.1
                    command: [sh, -c, "exec /etc/confluent/docker/run"]
                  mongo:
                    image: mongo:8
                    command: [bash, -c, "docker-entrypoint.sh mongod"]
                """;

        assertThat(lint("compose.yaml", others).nodes()).isEmpty();
        assertThat(lint("compose.yaml", others.replace("cp-zookeeper", "cp-kafka"))
                        .nodes())
                .hasSize(1);
    }

    @Test
    void whoStartsToolsIsNoNode() {
        String init = """
                services:
                  init:
                    image: confluentinc/cp-kafka:7.6.1
                    command: [bash, -c, "kafka-topics --create --topic a --bootstrap-server kafka:9092"]
                """;

        assertThat(lint("compose.yaml", init).nodes()).isEmpty();
        assertThat(lint("compose.yaml", init.replaceFirst("command: .*", "command: [tail, -f, /dev/null]"))
                        .nodes())
                .isEmpty();
        assertThat(lint("compose.yaml", init.replaceFirst("command: .*", "command: /own/start.sh"))
                        .nodes())
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "services:\n  web:\n    image: nginx\n",
                "apiVersion: v1\nkind: Namespace\nmetadata: {name: data}\n",
                "kafka:\n  replicas: 3\n",
                "",
            })
    void aFileWithoutANodeIsNeverGreen(String text) {
        LintReport report = lint("file.yaml", text);

        assertThat(report.hasErrors()).isTrue();
        assertThat(report.isClean()).isFalse();
        assertThat(report.describe())
                .contains("file.yaml:1: not read: it contains no Kafka node, so nothing was checked");
    }

    @Test
    void aKindThatNobodyKnowsIsNamedIfItHoldsKafka() {
        String pod = """
                apiVersion: v1
                kind: Pod
                metadata: {name: broker}
                spec:
                  containers:
                    - {name: broker, image: apache/kafka:4.1.0}
                """;
        String operator = "apiVersion: kafka.banzaicloud.io/v1beta1\nkind: KafkaCluster\nmetadata: {name: main}\n";
        String job = """
                apiVersion: batch/v1
                kind: Job
                metadata: {name: topics}
                spec:
                  template:
                    spec:
                      containers:
                        - {name: topics, image: apache/kafka:4.1.0}
                """;

        assertThat(EditedFile.kubernetes().and("---\n" + pod).notRead())
                .singleElement()
                .asString()
                .startsWith("kind Pod is not supported, so broker was not checked");
        assertThat(EditedFile.kubernetes().and("---\n" + operator).notRead()).hasSize(1);
        assertThat(EditedFile.kubernetes().and("---\n" + job).notRead()).isEmpty();
    }

    @Test
    @Tag("sweep")
    void moreNodesThanAnyClusterHasAreNotAllLookedAt() {
        EditedFile many = EditedFile.kubernetes().with("  replicas: 3\n", "  replicas: 3000000\n");

        assertThat(many.report().nodes()).hasSize(1_000);
        assertThat(many.notRead()).containsExactly("there are more than 1000 nodes, and the rest were not checked");
    }

    @Test
    void aTemplateIsToBeRenderedFirst() {
        String chart = """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata:
                  name: {{ .Release.Name }}-kafka
                spec:
                {{- if .Values.persistence }}
                  replicas: {{ .Values.replicas }}
                {{- end }}
                """;
        String task = EditedFile.compose()
                .with("KAFKA_HEAP_OPTS: -Xmx512m", "KAFKA_CLIENT_ID: \"{{.Task.Slot}}\"")
                .text();

        assertThat(lint("templates/kafka.yaml", chart).unreadable())
                .singleElement()
                .satisfies(template -> {
                    assertThat(template.reason()).contains("template", "helm template");
                    assertThat(template.place().line()).isEqualTo(4);
                });
        assertThat(lint("compose.yaml", task).unreadable()).isEmpty();
    }

    @Test
    void ofAFolderOnlyFilesForBrokersAreNodes() {
        List<ManifestFile> folder = Stream.of("server", "producer", "application", "log4j")
                .map(name -> "project/config/" + name + ".properties")
                .map(name -> new ManifestFile(name, LintCase.file("cases/" + name)))
                .toList();

        LintReport report = ManifestLint.lint(folder);

        assertThat(report.nodes()).hasSize(1);
        assertThat(report.isClean()).as(report.describe()).isTrue();
        assertThat(ManifestLint.lint(folder.subList(1, 4)).hasErrors()).isTrue();
    }
}
