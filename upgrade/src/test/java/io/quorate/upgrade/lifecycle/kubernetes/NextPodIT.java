// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import io.quorate.Quorate;
import io.quorate.deploy.lint.ManifestLint;
import io.quorate.internal.file.DataFile;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.version.KafkaVersion;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the lifecycle reports of a pod's next start, and what a plan makes of it. On the client's mock server, a namespace per test. */
class NextPodIT {
    private static final String HOURS = "log.retention.hours";
    private static final Set<String> KEYS = Set.of(HOURS, "log.dirs");
    private static final Fence FENCE = new Fence("run-1", 1);
    private static final String APACHE = "image: 'apache/kafka:4.2.0'";
    private static final String ROLES = "{name: KAFKA_PROCESS_ROLES, value: broker}";
    private static final String VOLUMES =
            "[{name: files, configMap: {name: files}}, {name: secret, secret: {secretName: a}},"
                    + " {name: items, configMap: {name: files, items: [{key: set-0.properties, path: renamed}]}}, {name: scratch, emptyDir: {}},"
                    + " {name: generic, ephemeral: {}}, {name: other, persistentVolumeClaim: {claimName: other}},"
                    + " {name: inline, csi: {driver: lvm.example.com}}, {name: share, csi: {driver: nfs.csi.k8s.io}},"
                    + " {name: clone, gitRepo: {repository: a}}, {name: nfs, nfs: {server: a, path: /a}},"
                    + " {name: bound, persistentVolumeClaim: {claimName: data-set-0}}]";

    /** Referenced, or its level is forgotten. */
    private static final Logger REQUESTS = Logger.getLogger(MockWebServer.class.getName());

    private static final KubernetesMockServer SERVER = new KubernetesMockServer(
            new Context(), new MockWebServer(), new HashMap<>(), new KubernetesCrudDispatcher(), false);
    private static final KubernetesClient CLIENT = connect();
    private static final AtomicInteger NAMESPACES = new AtomicInteger();

    private final String namespace = "test-" + NAMESPACES.incrementAndGet();
    private final KubernetesLifecycle lifecycle =
            KubernetesLifecycle.builder(CLIENT, namespace).statefulSet("set", 1).build();

    private static KubernetesClient connect() {
        REQUESTS.setLevel(Level.WARNING);
        SERVER.init(InetAddress.getLoopbackAddress(), 0);
        return SERVER.createClient();
    }

    @AfterAll
    static void close() {
        CLIENT.close();
        SERVER.destroy();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            unset | env: [ROLES]
            ?     | env: []
            6     | env: [ROLES, {name: VAR, value: '5'}, {name: VAR, value: '6'}]
            ?     | env: [ROLES, {name: VAR, value: '$(OTHER)'}]
            ?     | env: [ROLES, {name: VAR, valueFrom: {secretKeyRef: {name: a, key: b}}}]
            4     | env: [ROLES, {name: VAR, valueFrom: {configMapKeyRef: {name: files, key: LOG_RETENTION_HOURS}}}]
            4     | envFrom: [{secretRef: {name: a}}, {prefix: KAFKA_, configMapRef: {name: files}}]
            ?     | envFrom: [{prefix: KAFKA_, configMapRef: {name: files}}, {secretRef: {name: a}}]
            unset | env: [ROLES], envFrom: [{prefix: TLS_, secretRef: {name: a}}]
            ?     | envFrom: [{configMapRef: {name: missing}}]
            2     | volumeMounts: [{name: files, mountPath: /mnt/shared/config}]
            5     | volumeMounts: [{name: files, mountPath: /mnt/shared/config}], env: [{name: VAR, value: '5'}]
            ?     | volumeMounts: [{name: secret, mountPath: /mnt/shared/config}]
            5     | command: [sh, -exc, 'export KAFKA_NODE_ID=${HOSTNAME##*-} && exec RUN'], env: [ROLES, {name: VAR, value: '5'}]
            ?     | command: [sh, -c, 'export VAR=9; RUN'], env: [ROLES, {name: VAR, value: '5'}]
            ?     | command: [sh, -c, '. /env.sh; RUN'], env: [ROLES]
            ?     | command: [sh, -c, 'cp /a /mnt/shared/config/; RUN'], env: [ROLES]
            ?     | command: [/start.sh], FILES
            3     | command: [sh, -c, 'exec START /c/${HOSTNAME}.properties'], FILES, env: [{name: VAR, value: '5'}]
            7     | args: [START, /c/server.properties, --override, log.retention.hours=7], FILES
            2     | command: [sh, -c, 'START /c/server.properties --override node.id=${HOSTNAME##*-}'], FILES
            ?     | command: [sh, -c, 'START /c/server.properties --override log.retention.hours=$H'], FILES
            ?     | command: [sh, -c, 'START /c/server.properties $MORE'], FILES
            ?     | command: [sh, -c, 'sed s/2/9/ /c/server.properties >/tmp/a; START /tmp/a'], FILES
            ?     | args: [START, /c/malformed], FILES
            3     | args: [START, /a], volumeMounts: [{name: items, mountPath: /a, subPath: renamed}]
            """)
    void readsASettingFromTheSourceThatWins(String expected, String container) {
        files(Map.of(
                "server.properties",
                HOURS + "=1\n" + HOURS + ": 2\nssl.key.password=a",
                "set-0.properties",
                HOURS + "=3",
                "LOG_RETENTION_HOURS",
                "4",
                "malformed",
                "a=\\uZ"));
        template(APACHE + ", "
                + container
                        .replace("ROLES", ROLES)
                        .replace("VAR", "KAFKA_LOG_RETENTION_HOURS")
                        .replace("RUN", "/etc/kafka/docker/run")
                        .replace("START", "/opt/kafka/bin/kafka-server-start.sh")
                        .replace("FILES", "volumeMounts: [{name: files, mountPath: /c}]"));

        NextStart next = next();

        assertThat(hours()).isEqualTo(expected);
        assertThat(next.settings().keySet()).isSubsetOf(KEYS);
        assertThat(next.release()).contains(KafkaVersion.of("4.2.0"));
    }

    @ParameterizedTest
    @CsvSource({
        "confluentinc/confluent-local:7.5.0, /tmp/kraft-combined-logs",
        "mirror/cp-enterprise-kafka:6.2.0, /var/lib/kafka/data",
        "quay.io/debezium/kafka:3.0.0,",
        "quay.io/strimzi/kafka:0.45.0-kafka-3.9.0,",
        "bitnami/kafka,"
    })
    void takesNeitherADefaultForARemovalNorAVendorsTagForARelease(String image, @Nullable String logDir) {
        template("image: '" + image + "'");

        assertThat(next().release()).isEmpty();
        assertThat(next().settings().get("log.dirs")).isEqualTo(logDir);
        assertThat(next().unreadable().containsKey("log.dirs")).isEqualTo(logDir == null);
    }

    /** The second column holds the container's managed fields, which are those that the pod got from its template. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            720   | f:name: {}                     | env: [LONG]     | env: [ROLES]
            unset | f:name: {}, f:env: {NAMED: {}} | env: [LONG]     | env: [ROLES]
            unset | f:image: {}                    | env: [LONG]     | env: [ROLES]
            5     | f:name: {}                     | env: [LONG]     | env: [ROLES, SHORT]
            unset | f:name: {}, f:env: {NAMED: {}} | env: [LONG], envFrom: [{secretRef: {name: a}}] | env: [ROLES]
            """)
    void tellsAnInjectedVariableFromARemovedOneAfterTheRunHasChangedTheTemplate(
            String expected, String managed, String now, String then) {
        files(Map.of("LOG_RETENTION_HOURS", "4"));
        pod(
                APACHE + ", " + expand(now),
                "managedFields: [{fieldsV1: {f:spec: {f:containers: {'k:{\"name\":\"kafka\"}': {" + expand(managed)
                        + "}}}}}]");
        template(APACHE + ", " + expand(then));
        lifecycle.applyConfig(FENCE, 1, ConfigChange.setting("num.io.threads", "9"));

        assertThat(hours()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"a, 1, 720", "b, 1, 5", "a, 0, 5"})
    void takesTheVariablesOfAPodOfTheLatestRevision(String revision, long observed, String expected) {
        pod(APACHE + expand(", env: [ROLES, LONG]"), "labels: {controller-revision-hash: a}");
        template(APACHE + expand(", env: [ROLES, SHORT]"));
        CLIENT.apps()
                .statefulSets()
                .inNamespace(namespace)
                .withName("set")
                .editStatus(set -> set.edit()
                        .withNewStatus()
                        .withUpdateRevision(revision)
                        .withObservedGeneration(observed)
                        .endStatus()
                        .build());

        assertThat(hours()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ?     | own/cp-kafka:8.0.0             | env: []       | env: []
            ?     | corp/apache/kafka:4.2.0-3      | env: [ROLES]  | env: [ROLES]
            unset | corp/apache/kafka:4.2.0        | env: [ROLES]  | env: [ROLES]
            unset | own/cp-kafka | env: [LONG]     | env: []
            5     | own/cp-kafka | env: []         | env: [SHORT]
            4     | own/cp-kafka | envFrom: [FILES] | envFrom: [FILES]
            unset | own/cp-kafka | envFrom: [{configMapRef: {name: files}}] | envFrom: [{configMapRef: {name: files}}]
            unset | own/cp-kafka | envFrom: [{secretRef: {name: a}}] | env: []
            unset | own/cp-kafka | command: [/start.sh] | env: []
            """)
    void leavesToACustomBuildOnlyWhatNothingElseCanHaveSet(String expected, String image, String now, String then) {
        files(Map.of("LOG_RETENTION_HOURS", "4"));
        pod("image: '" + image + "', " + expand(now));
        template("image: '" + image + "', " + expand(then));

        assertThat(hours()).isEqualTo(expected);
    }

    @Test
    void describesEachKnownImageAsTheLintDoes() {
        Map<String, String> facts = DataFile.read(ManifestLint.class, "images.properties");
        String data = "/var/lib/kafka/data";
        for (String section : List.of("apache", "confluent", "local")) {
            for (String image : facts.getOrDefault(section + ".images", "").split(" ", -1)) {
                template("image: " + image + ", env: [" + ROLES
                        + "], volumeMounts: [{name: data, mountPath: /var/lib/kafka}]");
                NextStart next =
                        lifecycle.nextStart(1, PendingEdits.COMPARED_KEYS).orElseThrow();

                assertThat(next.isEphemeral(data))
                        .as(image)
                        .isEqualTo(data.equals(facts.get(section + ".volume"))
                                && !image.equals(facts.get(section + ".volume.except")))
                        .isEqualTo(!image.equals("apache/kafka-native"));
                assertThat(PendingEdits.COMPARED_KEYS)
                        .allSatisfy(key -> assertThat(next.settings().get(key))
                                .as("%s of %s", key, image)
                                .isEqualTo(facts.get(section + ".told." + key)));
            }
        }
    }

    @Test
    void reportsOnlyEditedVariablesOfAnUnknownImage() {
        pod("image: own, env: [{name: KAFKA_LOG_RETENTION_HOURS, value: '720'}]");
        template("image: own");

        assertThat(next().settings()).isEmpty();
        assertThat(next().unreadable()).containsOnlyKeys("log.dirs");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | /d/logs | bound, mountPath: /d | data, mountPath: /d/
            false | /d/logs | bound, mountPath: /d | data, mountPath: /d/logs, subPath: logs
            true  | /d2     | bound, mountPath: /d | data, mountPath: /d
            true  | /d/logs | bound, mountPath: /d | data, mountPath: /d, subPath: new
            true  | /d/logs | bound, mountPath: /d | other, mountPath: /d
            true  | /d/logs | bound, mountPath: /e | data, mountPath: /d
            true  | /d/logs | scratch, mountPath: /d | scratch, mountPath: /d
            true  | /d/logs | generic, mountPath: /d | generic, mountPath: /d
            true  | /d/logs | inline, mountPath: /d | inline, mountPath: /d
            true  | /d/logs | clone, mountPath: /d | clone, mountPath: /d
            false | /d/logs | share, mountPath: /d | share, mountPath: /d
            false | /d/logs | nfs, mountPath: /d | nfs, mountPath: /d
            true  | /var/lib/kafka/data | bound, mountPath: /var/lib/kafka | data, mountPath: /var/lib/kafka
            false | /var/lib/kafka/data | bound, mountPath: /var/lib/kafka/data | data, mountPath: /var/lib/kafka/data
            """)
    void keepsADirectoryOnlyIfItsContentReachesTheNextPod(
            boolean ephemeral, String directory, String now, String then) {
        pod(APACHE + ", volumeMounts: [{name: " + now + "}]");
        template(APACHE + ", volumeMounts: [{name: " + then + "}]");

        assertThat(next().isEphemeral(directory)).isEqualTo(ephemeral);
    }

    @ParameterizedTest
    @CsvSource({"metadata.uid, true", "metadata.name, false"})
    void keepsADirectoryOnlyIfTheNextPodHasTheSameSubPath(String field, boolean ephemeral) {
        template(APACHE + ", env: [{name: POD, valueFrom: {fieldRef: {fieldPath: " + field
                + "}}}], volumeMounts: [{name: data, mountPath: /d, subPathExpr: '$(POD)'}]");

        assertThat(next().isEphemeral("/d/logs")).isEqualTo(ephemeral);
    }

    @Test
    void changesAndRestoresVariablesBehindACommandThatEndsInTheImagesScript() {
        template(
                "image: confluentinc/cp-kafka, command: [sh, -c, 'export KAFKA_LOG_DIRS=/d && exec /etc/confluent/docker/run']");

        lifecycle.keepSettings(FENCE, 1, "before");
        lifecycle.applyConfig(FENCE, 1, ConfigChange.setting(HOURS, "5"));
        assertThat(next().settings()).isEqualTo(Map.of(HOURS, "5"));
        assertThat(lifecycle.restoreSettings(FENCE, 1, "before")).isTrue();
        assertThat(next().settings()).isEmpty();
        assertThat(lifecycle.changeObstacles(Map.of(1, ConfigChange.setting("log.dirs", "/e"))))
                .singleElement()
                .asString()
                .contains("may override log.dirs");
    }

    @Test
    void reportsAMissingStatefulSetAsAGap() {
        assertThat(lifecycle.nextStart(1, KEYS).value()).isEmpty();
    }

    @Test
    @Tag("full")
    void aPlanRefusesALostRetentionAnOldImageAndALogDirOutsideTheVolume() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .property(HOURS, "720")
                        .startTimeout(Duration.ofMinutes(3))
                        .start();
                Quorate quorate = Quorate.connect(cluster.bootstrapServers());
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                        new StringSerializer(),
                        new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            long old = Instant.now().minus(Duration.ofDays(10)).toEpochMilli();
            producer.send(new ProducerRecord<>("orders", 0, old, "key", "value"))
                    .get();
            int node = admin.describeCluster().nodes().get().iterator().next().id();
            Upgrades upgrades = Upgrades.of(
                    quorate,
                    KubernetesLifecycle.builder(CLIENT, namespace)
                            .statefulSet("set", node)
                            .build(),
                    new MemoryUpgradeJournal());
            Path directory = cluster.directory();
            String file = Files.readString(cluster.node(node).dataDirectory().resolveSibling("server.properties"));
            String container = "image: 'apache/kafka:" + KafkaDistribution.CURRENT
                    + "', args: [kafka-server-start.sh, /c/a],"
                    + " volumeMounts: [{name: files, mountPath: /c}, {name: bound, mountPath: '" + directory + "'}]";
            files(Map.of("a", file));
            pod(container);
            template(container);
            assertThat(restart(upgrades).preflight().findings())
                    .noneMatch(PreflightFinding::blocks)
                    .noneMatch(found -> found.check() == PreflightCheck.NEXT_START);

            files(Map.of("a", file.replace(HOURS, "#")));
            assertRefused(upgrades, PreflightCheck.DATA_LOSS, "orders");
            files(Map.of("a", file));

            template(container.replace("kafka:" + KafkaDistribution.CURRENT, "kafka:4.2.0"));
            assertRefused(upgrades, PreflightCheck.NEXT_START, "4.2.0");

            String elsewhere = container.replace(directory.toString(), "/var/lib/kafka/data");
            pod(elsewhere);
            template(elsewhere);
            assertRefused(upgrades, PreflightCheck.DATA_LOSS, "only copy");

            String custom = "image: own/cp-kafka, volumeMounts: [{name: bound, mountPath: '" + directory + "'}]";
            pod(custom);
            template(custom);
            assertThat(restart(upgrades).preflight().findings()).noneMatch(PreflightFinding::blocks);
            pod(custom + expand(", env: [LONG]"));
            assertRefused(upgrades, PreflightCheck.DATA_LOSS, "orders");
        }
    }

    private static UpgradePlan restart(Upgrades upgrades) {
        return upgrades.plan(UpgradeRequest.restart()
                .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of()))
                .build());
    }

    private static void assertRefused(Upgrades upgrades, PreflightCheck check, String text) {
        assertThat(restart(upgrades).preflight().findings())
                .filteredOn(PreflightFinding::blocks)
                .singleElement()
                .satisfies(found -> {
                    assertThat(found.check()).isEqualTo(check);
                    assertThat(found.describe()).contains(text);
                });
    }

    private NextStart next() {
        return lifecycle.nextStart(1, KEYS).value().orElseThrow();
    }

    private String hours() {
        NextStart next = next();
        return next.unreadable().containsKey(HOURS) ? "?" : next.settings().getOrDefault(HOURS, "unset");
    }

    private static String expand(String yaml) {
        return yaml.replace("ROLES", ROLES)
                .replace("LONG", "{name: VAR, value: '720'}")
                .replace("SHORT", "{name: VAR, value: '5'}")
                .replace("NAMED", "'k:{\"name\":\"VAR\"}'")
                .replace("VAR", "KAFKA_LOG_RETENTION_HOURS")
                .replace("FILES", "{prefix: KAFKA_, configMapRef: {name: files}}");
    }

    private void files(Map<String, String> data) {
        apply("{apiVersion: v1, kind: ConfigMap, metadata: {name: files}, data: "
                + CLIENT.getKubernetesSerialization().asJson(data) + "}");
    }

    private void pod(String container) {
        pod(container, "labels: {}");
    }

    private void pod(String container, String metadata) {
        apply("{apiVersion: v1, kind: Pod, metadata: {name: set-0, " + metadata
                + "}, status: {containerStatuses: [{name: kafka, state: {running: {}}}]}, " + spec(container) + "}");
    }

    private void template(String container) {
        apply(
                "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: set}, spec: {replicas: 1, updateStrategy: {type: OnDelete},"
                        + " volumeClaimTemplates: [{metadata: {name: data}}], template: {" + spec(container) + "}}}");
    }

    private static String spec(String container) {
        return "spec: {volumes: " + VOLUMES + ", containers: [{name: kafka, " + container + "}]}";
    }

    private void apply(String yaml) {
        CLIENT.resource("---\n" + yaml).inNamespace(namespace).createOr(existing -> existing.update());
    }
}
