// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Files are taken as their tools take them. */
class SeveralFilesTest {
    private static final String BASE = LintCase.file("cases/override/compose.yaml");
    private static final String OVERRIDE = LintCase.file("cases/override/compose.override.yaml");

    private static ManifestFile file(String name, String text) {
        return new ManifestFile(name, text);
    }

    private static List<String> internalTopics(LintReport report) {
        return report.findings().stream()
                .filter(finding -> finding.rule() == LintRule.K14)
                .map(finding -> finding.breaks().split(" ", 2)[0])
                .toList();
    }

    /** What one machine of three starts. */
    private static ManifestFile machine(int id) {
        return file("machine-" + id + "/compose.yaml", """
                services:
                  kafka:
                    image: apache/kafka:4.1.0
                    stop_grace_period: 2m
                    environment:
                      CLUSTER_ID: q1Sh-9_ISia_zwGINzRvyQ
                      KAFKA_NODE_ID: ID
                      KAFKA_PROCESS_ROLES: broker,controller
                      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@m1.example.com:9093,2@m2.example.com:9093,3@m3.example.com:9093
                      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
                      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
                      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://mID.example.com:9092
                      KAFKA_LOG_DIRS: /var/lib/kafka/data
                      KAFKA_DEFAULT_REPLICATION_FACTOR: 3
                      KAFKA_MIN_INSYNC_REPLICAS: 2
                      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
                    ports: ["9092:9092", "9093:9093"]
                    volumes: ["data:/var/lib/kafka/data"]
                """.replace("ID: ID", "ID: " + id)
                .replace("mID", "m" + id));
    }

    @Test
    void anOverrideFileChangesTheFileBesideIt() {
        LintReport alone = ManifestLint.lint(List.of(file("a/compose.yaml", BASE)));
        LintReport both =
                ManifestLint.lint(List.of(file("a/compose.override.yaml", OVERRIDE), file("a/compose.yaml", BASE)));
        LintReport elsewhere =
                ManifestLint.lint(List.of(file("a/compose.yaml", BASE), file("b/compose.override.yaml", OVERRIDE)));

        assertThat(internalTopics(alone)).containsExactly("offsets.topic.replication.factor");
        assertThat(internalTopics(both)).containsExactly("transaction.state.log.replication.factor");
        assertThat(both.nodes()).hasSize(1);
        assertThat(internalTopics(elsewhere)).containsExactly("offsets.topic.replication.factor");
        assertThat(elsewhere.unreadable()).hasSize(1);
    }

    @Test
    void ofSeveralChangesOnlyTheUserKnowsWhichIsMeant() {
        LintReport report = ManifestLint.lint(List.of(
                file("compose.yaml", BASE), file("compose.dev.yaml", OVERRIDE), file("compose.prod.yaml", OVERRIDE)));

        assertThat(report.unreadable())
                .singleElement()
                .satisfies(file -> assertThat(file.place().file()).isEqualTo("compose.prod.yaml"));
    }

    @Test
    void aServiceTakesOverWhatItExtends() {
        String common = """
                services:
                  base:
                    image: confluentinc/cp-kafka:7.6.1
                    environment:
                      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
                """;
        String extending = BASE.replace(
                "    image: confluentinc/cp-kafka:7.6.1\n", "    extends: {file: common.yaml, service: base}\n");

        assertThat(internalTopics(
                        ManifestLint.lint(List.of(file("compose.yaml", extending), file("common.yaml", common)))))
                .doesNotContain("offsets.topic.replication.factor");
        assertThat(ManifestLint.lint(List.of(file("compose.yaml", extending))).unreadable())
                .extracting(LintReport.Unreadable::reason)
                .anyMatch(reason -> reason.contains("extends base of common.yaml"));
    }

    @Test
    void whatAFileIncludesIsStartedWithIt() {
        ManifestFile main = file("compose.yaml", "include:\n  - kafka/compose.yaml\n");
        ManifestFile byPath = file("compose.yaml", "include:\n  - path: [kafka/compose.yaml]\n");
        ManifestFile kafka = file("kafka/compose.yaml", BASE);

        assertThat(ManifestLint.lint(List.of(main, kafka)).nodes()).hasSize(1);
        assertThat(ManifestLint.lint(List.of(byPath, kafka)).unreadable()).isEmpty();
        assertThat(ManifestLint.lint(List.of(main)).unreadable())
                .singleElement()
                .satisfies(part -> assertThat(part.describe())
                        .isEqualTo(
                                "compose.yaml:2: not read: it includes kafka/compose.yaml, which is not among the files."
                                        + " Add that file, too"));
    }

    @Test
    void aFileForEachMachineIsOneCluster() {
        LintReport one = ManifestLint.lint(List.of(machine(1)));
        LintReport all = ManifestLint.lint(
                IntStream.rangeClosed(1, 3).mapToObj(SeveralFilesTest::machine).toList());
        LintReport twice = ManifestLint.lint(
                List.of(machine(1), file("other/compose.yaml", machine(1).content())));

        assertThat(one.findings()).as(one.describe()).isEmpty();
        assertThat(all.findings()).as(all.describe()).isEmpty();
        assertThat(all.nodes()).hasSize(3);
        assertThat(twice.findings()).extracting(LintFinding::rule).contains(LintRule.K31);
    }

    @Test
    void twoProjectsThatKnowNothingOfEachOtherAreTwoClusters() {
        LintReport both = ManifestLint.lint(List.of(file("a/compose.yaml", BASE), file("b/compose.yaml", BASE)));

        assertThat(both.findings()).extracting(LintFinding::rule).doesNotContain(LintRule.K31, LintRule.K28);
        assertThat(internalTopics(both)).hasSize(2);
    }

    @Test
    void aFileOfPropertiesForEachMachineIsOneCluster() {
        String node =
                "process.roles=broker,controller\nnode.id=1\nlog.dirs=/data/a\ncontroller.quorum.voters=1@a:1,2@b:1\n";

        assertThat(ManifestLint.lint(List.of(file("a.properties", node), file("b.properties", node)))
                        .findings())
                .extracting(LintFinding::rule)
                .contains(LintRule.K31);
    }

    @Test
    void aFileOfPropertiesBesideAComposeFileIsANodeUnlessItIsMounted() {
        ManifestFile server = file("config/server.properties", "process.roles=broker\nnode.id=7\nlog.dirs=/data/a\n");
        String volume = "      - data:/var/lib/kafka/data\n";
        String mounted =
                BASE.replace(volume, volume + "      - ./config/server.properties:/etc/kafka/server.properties\n");

        assertThat(ManifestLint.lint(List.of(file("compose.yaml", BASE), server))
                        .nodes())
                .hasSize(2);
        assertThat(ManifestLint.lint(List.of(file("compose.yaml", mounted), server))
                        .nodes())
                .hasSize(1);
    }

    @Test
    void theSameManifestsForTwoEnvironmentsAreTwoClusters() {
        String manifests = LintCase.file("kubernetes.yaml");

        LintReport both =
                ManifestLint.lint(List.of(file("dev/kafka.yaml", manifests), file("prod/kafka.yaml", manifests)));

        assertThat(both.nodes()).hasSize(6);
        assertThat(both.isClean()).as(both.describe()).isTrue();
    }

    @Test
    void aPatchOfKustomizeIsNamed() {
        String patch = EditedFile.kubernetes()
                .without("          image: apache/kafka:4.3.1\n")
                .text();

        assertThat(ManifestLint.lint(List.of(file("patch.yaml", patch))).unreadable())
                .singleElement()
                .satisfies(file -> assertThat(file.reason()).contains("kubectl kustomize"));
    }

    /** A service of Compose that is a whole cluster, or means to be a part of one. */
    private static String service(String name, int id, String clusterId, int replicas) {
        return """
                  NAME:
                    image: confluentinc/cp-kafka:7.8.0
                    environment:
                      CLUSTER_ID: UUID
                      KAFKA_NODE_ID: ID
                      KAFKA_PROCESS_ROLES: broker,controller
                      KAFKA_CONTROLLER_QUORUM_VOTERS: ID@NAME:29093
                      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
                      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:29093
                      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://NAME:9092
                      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: REPLICAS
                """.replace("NAME", name)
                .replace("UUID", clusterId)
                .replace("REPLICAS", "" + replicas)
                .replace("NODE_ID: ID", "NODE_ID: " + id)
                .replace("VOTERS: ID", "VOTERS: " + id);
    }

    private static List<LintRule> wrong(String... services) {
        return ManifestLint.lint(List.of(file("compose.yaml", "services:\n" + String.join("", services))))
                .findings()
                .stream()
                .map(LintFinding::rule)
                .toList();
    }

    @Test
    void oneFileMayStartSeveralClusters() {
        String own = "q1Sh-9_ISia_zwGINzRvyQ";
        String other = "zlFiTJelTOuhnklFwLWixw";

        assertThat(wrong(service("blue", 1, own, 1), service("green", 1, own, 1)))
                .as("each is complete")
                .doesNotContain(LintRule.K31, LintRule.K03, LintRule.K05);
        assertThat(wrong(service("blue", 1, own, 3), service("green", 2, other, 3)))
                .as("each has an id of its own")
                .doesNotContain(LintRule.K31, LintRule.K03, LintRule.K05);
        assertThat(wrong(service("kafka-1", 1, own, 2), service("kafka-2", 2, own, 2)))
                .as("two replicas need both")
                .contains(LintRule.K05);
    }

    @Test
    void brokersOfTwoZooKeepersAreTwoClusters() {
        String broker = """
                  NAME:
                    image: confluentinc/cp-kafka:7.6.1
                    environment:
                      KAFKA_BROKER_ID: 1
                      KAFKA_ZOOKEEPER_CONNECT: zoo-ROOT
                      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://NAME:9092
                      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
                """;
        String zooKeepers = """
                  zoo-1:
                    image: confluentinc/cp-zookeeper:7.6.1
                  zoo-2:
                    image: confluentinc/cp-zookeeper:7.6.1
                """;
        String first = broker.replace("NAME", "a").replace("ROOT", "1:2181");

        assertThat(wrong(zooKeepers, first, broker.replace("NAME", "b").replace("ROOT", "2:2181")))
                .doesNotContain(LintRule.K31);
        assertThat(wrong(zooKeepers, first, broker.replace("NAME", "b").replace("ROOT", "1:2181/b")))
                .doesNotContain(LintRule.K31);
        assertThat(wrong(zooKeepers, first, broker.replace("NAME", "b").replace("ROOT", "1:2181")))
                .contains(LintRule.K31);
    }

    @Test
    void twoZooKeepersThatDoNotKnowEachOtherAreNoEnsemble() {
        EditedFile one = EditedFile.found("one-broker-zookeeper.yml");
        String second = "services:\n  zoo2:\n    image: confluentinc/cp-zookeeper:7.6.1\n";
        EditedFile two = one.with("services:\n", second).with("CONNECT: zoo:2181", "CONNECT: zoo:2181,zoo2:2181");
        String servers = "    environment:\n      ZOOKEEPER_SERVERS: zoo:2888:3888;zoo2:2888:3888\n";

        assertThat(two.saidBy(LintRule.K33)).hasSize(1);
        assertThat(two.with(second, second + servers)
                        .with("    environment:\n      ZOOKEEPER_CLIENT_PORT", servers + "      ZOOKEEPER_CLIENT_PORT")
                        .saidBy(LintRule.K33))
                .isEmpty();
        assertThat(one.saidBy(LintRule.K33)).isEmpty();
    }

    @Test
    void whoConnectsByNameMustNotBeSentToItself() {
        EditedFile local = EditedFile.found("transactions-one-broker.yml")
                .with("PLAINTEXT://kafka:9092", "PLAINTEXT://localhost:9092");
        String app = "services:\n  orders:\n    image: orders:1\n    environment: {BOOTSTRAP: \"HOST:9092\"}\n";

        assertThat(local.saidBy(LintRule.K09)).isEmpty();
        assertThat(local.with("services:\n", app.replace("HOST", "kafka")).saidBy(LintRule.K09))
                .containsExactly(
                        "PLAINTEXT is advertised as localhost, but orders connects to kafka:9092: it is redirected"
                                + " to its own container, and cannot produce or consume");
        assertThat(local.with("services:\n", app.replace("HOST", "my-kafka")).saidBy(LintRule.K09))
                .isEmpty();
    }
}
