// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Projects with several environments or clusters, and files that are only a part of one. */
class OrdinaryProjectsTest {
    private static final String INSIDE = "/var/lib/kafka/data";
    private static final String OUTSIDE = "/var/lib/kafka/logs";
    private static final String EAST = "q1Sh-9_ISia_zwGINzRvyQ";
    private static final String WEST = "Xn3vT0kLQ7eB5cW8yZa1Dg";
    private static final String SET = """
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: events}
            spec:
              serviceName: events
              replicas: 1
              selector: {matchLabels: {app: events}}
              template:
                metadata: {labels: {app: events}}
                spec:
                  enableServiceLinks: false
                  containers:
                    - name: broker
                      image: confluentinc/cp-kafka:7.9.0
                      envFrom: [{configMapRef: {name: settings}}]
                      volumeMounts: [{name: data, mountPath: /data}]
              volumeClaimTemplates:
                - metadata: {name: data}
                  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
            """;

    private static String withSettings(String entry) {
        return SET + "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {" + entry + "}\n";
    }

    @Test
    void eachFolderGetsItsOwnVariables() {
        for (String prod : List.of("prod/", "./prod/", "C:\\shop\\prod\\", "")) {
            assertThat(lint(folder("dev/", INSIDE), folder(prod, OUTSIDE)).describe())
                    .contains(prod + "kafka.env:8: ERROR K17");
            assertThat(lint(folder("dev/", INSIDE), folder(prod, INSIDE)).hasErrors())
                    .isFalse();
        }
    }

    @Test
    void aSuffixCountsOnlyIfItIsUniqueAndNotAnotherProjects() {
        List<ManifestFile> prod = folder("prod/", INSIDE).subList(0, 1);
        ManifestFile one = folder("a/", INSIDE).get(1);
        String missing = "variables of kafka.env";
        assertThat(lint(prod, List.of(one)).describe()).doesNotContain(missing);
        assertThat(lint(prod, List.of(one, folder("b/", INSIDE).get(1))).describe())
                .contains(missing);
        assertThat(lint(prod, folder("dev/", INSIDE)).describe())
                .contains(missing, "WARNING K17")
                .doesNotContain("ERROR K17");
    }

    @Test
    void anIncludedFileResolvesNamesBesideItself() {
        List<ManifestFile> app = List.of(
                new ManifestFile("app/compose.yaml", "include: [../kafka/compose.yaml]"),
                folder("app/", INSIDE).get(1));
        LintReport report = lint(app, folder("kafka/", OUTSIDE));
        assertThat(report.unreadable()).isEmpty();
        assertThat(report.describe()).contains("ERROR K17");
    }

    @Test
    void environmentsWithTheSameVotersAreSeparateClusters() {
        String text = EditedFile.compose().text();
        assertThat(lint(
                                List.of(new ManifestFile("dev/compose.yaml", text)),
                                List.of(new ManifestFile("prod/compose.yaml", text)))
                        .findings())
                .isEmpty();
    }

    @Test
    void eachFolderGetsItsOwnConfigMap() {
        assertThat(lint(
                                List.of(new ManifestFile("dev/k.yaml", withSettings("KAFKA_LOG_DIRS: /data/kafka"))),
                                List.of(new ManifestFile("prod/k.yaml", withSettings("KAFKA_LOG_DIRS: /other"))))
                        .findings())
                .filteredOn(finding -> finding.rule() == LintRule.K17)
                .extracting(finding -> finding.place().file())
                .containsExactly("prod/k.yaml");
    }

    @Test
    void aLogDirThatUnreadVariablesMaySetIsAWarning() {
        EditedFile unread = new EditedFile("k.yaml", SET);
        assertThat(unread.report().describe())
                .contains("WARNING K17: unless a variable")
                .doesNotContain("ERROR K17");
        assertThat(new EditedFile("k.yaml", withSettings("KAFKA_NODE_ID: '1'")).verdicts())
                .contains("ERROR K17");
        assertThat(new EditedFile("k.yaml", withSettings("KAFKA_LOG_DIRS: /data/kafka")).rules())
                .doesNotContain(LintRule.K17);
    }

    @Test
    void twoDynamicQuorumsAreTwoClusters() {
        EditedFile east = new EditedFile("compose.yaml", "services:\n" + node("east", 1, EAST, dynamic("east")));
        assertThat(east.and(node("west", 1, WEST, dynamic("west"))).verdicts())
                .noneMatch(verdict -> verdict.startsWith("ERROR"));
        assertThat(east.and(node("west", 2, WEST, dynamic("east"))).verdicts()).contains("ERROR K03");
    }

    @Test
    void oneFileThatShowsSeveralBrokersIsWarnedOfInternalTopics() {
        EditedFile file = EditedFile.properties(
                "process.roles=broker,controller", "node.id=1", "offsets.topic.replication.factor=1");
        for (String sign : List.of(
                "controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093",
                "controller.quorum.bootstrap.servers=a:9093,b:9093,c:9093",
                "default.replication.factor=3")) {
            assertThat(file.and(sign).verdicts())
                    .containsOnlyOnce("WARNING K13")
                    .doesNotContain("ERROR K13");
        }
        assertThat(file.and("controller.quorum.voters=1@a:9093").rules()).doesNotContain(LintRule.K13);
        assertThat(file.and("default.replication.factor=2\ntransaction.state.log.min.isr=1")
                        .fixedBy(LintRule.K13))
                .singleElement()
                .asString()
                .contains("factor=2;")
                .doesNotContain("min.isr");
    }

    private static List<ManifestFile> folder(String prefix, String logDir) {
        return List.of(
                new ManifestFile(prefix + "compose.yaml", """
                services:
                  kafka:
                    image: apache/kafka:4.1.0
                    env_file: kafka.env
                    stop_grace_period: 2m
                    volumes:
                      - data:/var/lib/kafka/data
                volumes:
                  data:
                """),
                new ManifestFile(prefix + "kafka.env", """
                CLUSTER_ID=q1Sh-9_ISia_zwGINzRvyQ
                KAFKA_NODE_ID=1
                KAFKA_PROCESS_ROLES=broker,controller
                KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093
                KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092
                KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
                KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka:9093
                KAFKA_LOG_DIRS=%s
                KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1
                KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR=1
                KAFKA_TRANSACTION_STATE_LOG_MIN_ISR=1
                """.formatted(logDir)));
    }

    private static LintReport lint(List<ManifestFile> first, List<ManifestFile> second) {
        List<ManifestFile> all = new ArrayList<>(first);
        all.addAll(second);
        return ManifestLint.lint(all);
    }

    private static String node(String name, int id, String clusterId, String quorum) {
        return """
                  %1$s:
                    image: bitnamilegacy/kafka:4.0.0
                    volumes: ["./%1$s:/bitnami/kafka"]
                    environment:
                      KAFKA_KRAFT_CLUSTER_ID: %3$s
                      KAFKA_CFG_NODE_ID: %2$d
                      KAFKA_CFG_PROCESS_ROLES: broker,controller
                      %4$s
                      KAFKA_CFG_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
                      KAFKA_CFG_ADVERTISED_LISTENERS: PLAINTEXT://%1$s:9092
                      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: CONTROLLER
                      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
                      KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
                      KAFKA_CFG_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
                      KAFKA_CFG_TRANSACTION_STATE_LOG_MIN_ISR: 1
                """.formatted(name, id, clusterId, quorum);
    }

    private static String dynamic(String host) {
        return "KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: " + host + ":9093\n      KAFKA_INITIAL_CONTROLLERS: 1@"
                + host + ":9093:b7Kd2mPqS4uH9xLc0RtVew";
    }
}
