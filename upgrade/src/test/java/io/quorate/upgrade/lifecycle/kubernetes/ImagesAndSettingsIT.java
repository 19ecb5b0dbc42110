// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import io.quorate.architecture.ReleasedFile;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.deploy.RenderedFile;
import io.quorate.internal.file.DataFile;
import io.quorate.topology.ClusterTopology;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.ConfigProblem;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the lifecycle writes into StatefulSets and ConfigMaps, and what it refuses. On the client's mock server, a namespace per test. */
class ImagesAndSettingsIT {
    private static final Fence FENCE = new Fence("run-1", 2);
    private static final KafkaVersion OLD = KafkaVersion.of("4.0.2");
    private static final KafkaVersion NEW = KafkaVersion.of("4.3.1");

    /** Referenced, or its level is forgotten. */
    private static final Logger REQUESTS = Logger.getLogger(MockWebServer.class.getName());

    private static final KubernetesMockServer SERVER = new KubernetesMockServer(
            new Context(), new MockWebServer(), new HashMap<>(), new KubernetesCrudDispatcher(), false);
    private static final KubernetesClient CLIENT = connect();
    private static final AtomicInteger NAMESPACES = new AtomicInteger();

    private final String namespace = "test-" + NAMESPACES.incrementAndGet();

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

    @Test
    void replacesOnlyTheTag() {
        KubernetesLifecycle lifecycle =
                set("image: 'registry.example:5000/apache/kafka:4.0.2-jammy'").build();

        lifecycle.install(FENCE, 0, NEW);

        assertThat(kafka().getImage()).isEqualTo("registry.example:5000/apache/kafka:4.3.1-jammy");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a/kafka:4.0.2-jammy",
                "a/kafka:4.0.2@sha256:12ab",
                "a/kafka:latest",
                "confluentinc/cp-kafka:8.0.0"
            })
    void goesBackToExactlyWhatWasThere(String image) {
        KubernetesLifecycle lifecycle = set("image: '" + image + "'")
                .image(release -> "other:kafka-" + release)
                .build();

        List.of(0, 1).forEach(node -> lifecycle.install(FENCE, node, NEW));
        assertThat(kafka().getImage()).isEqualTo("other:kafka-4.3.1");
        assertThat(lifecycle.status(0).version()).contains(NEW);

        List.of(0, 1).forEach(node -> lifecycle.install(FENCE, node, OLD));
        assertThat(kafka().getImage()).isEqualTo(image);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "image: confluentinc/cp-kafka:7.9.0 | image(...)",
                "image: a/kafka:4.0.2-jammy@sha256:12ab | digest",
                "image: bitnamilegacy/kafka:4.0.0-debian-12-r10 | Bitnami",
                "image: mirror/kafka:4.0.0, env: [{name: KAFKA_CFG_NODE_ID}] | Bitnami"
            })
    void refusesAnImageThatItCannotUpgrade(String container, String why) {
        KubernetesLifecycle lifecycle = set(container).build();
        Container before = kafka();

        assertRefused(lifecycle, why);
        assertThat(kafka()).isEqualTo(before);
    }

    @Test
    void rollsBackAndFencesByTheAnnotationsThatAReleaseWrote() throws IOException {
        create(ReleasedFile.of("2319528/statefulset.yaml").text());
        KubernetesLifecycle lifecycle = builder().statefulSet("set", 0).build();

        assertThat(lifecycle.status(0).version()).contains(NEW);
        assertThatExceptionOfType(FencedException.class)
                .isThrownBy(() -> lifecycle.install(new Fence("older", 1), 0, OLD));
        lifecycle.install(FENCE, 0, OLD);

        String former = "a/kafka:4.0.2@sha256:12ab";
        assertThat(template("set").getInitContainers())
                .extracting(Container::getImage)
                .containsExactly(former);
        assertThat(template("set").getContainers())
                .extracting(Container::getImage)
                .as("the sidecar was not part of the upgrade")
                .containsExactly(former, "a/kafka:next");
    }

    @Test
    void leavesAClusterToItsOperator() {
        String owner = "ownerReferences: [{apiVersion: strimzi.io/v1, kind: %s, name: mine, uid: a}]";
        create("{apiVersion: v1, kind: Pod, metadata: {name: pool-0, " + owner.replace("%s", "StrimziPodSet") + "}}");
        create("{apiVersion: apps/v1, kind: StatefulSet, spec: {replicas: 1}, metadata: {name: owned, "
                + owner.replace("%s", "Kafka") + "}}");

        assertRefused(builder().statefulSet("pool", 0).build(), "belongs to StrimziPodSet mine");
        assertRefused(builder().statefulSet("owned", 0).build(), "belongs to Kafka mine");
    }

    private static void assertRefused(KubernetesLifecycle lifecycle, String why) {
        assertThat(lifecycle.validateConfig(0, NEW).orElse(List.of()))
                .as("in the plan")
                .singleElement()
                .asString()
                .contains(why);
        assertThatExceptionOfType(LifecycleException.class)
                .isThrownBy(() -> lifecycle.install(FENCE, 0, NEW))
                .withMessageContaining(why);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "image: bitnami/kafka",
                "image: a, command: [kafka-server-start.sh, /my.properties]",
                "image: a, args: [kafka-server-start.sh, /my.properties]",
                "image: a, envFrom: [{prefix: KAFKA_, configMapRef: {name: set}}]",
                "image: a, volumeMounts: [{name: a, mountPath: /mnt/shared/config}]"
            })
    void refusesAChangeThatWouldHaveNoEffect(String container) {
        create(
                "{apiVersion: v1, kind: ConfigMap, metadata: {name: set}, data: {NUM_IO_THREADS: '9', set-0.properties: ''}}");
        KubernetesLifecycle lifecycle = set(container).build();

        assertThatExceptionOfType(LifecycleException.class)
                .isThrownBy(() -> lifecycle.applyConfig(FENCE, 0, ConfigChange.unsetting("num.io.threads")))
                .withMessageContaining("Change the settings manually");
    }

    @Test
    void writesValuesSoThatKafkaReadsThemUnchanged() {
        String rule = "RULE:^(\\w+)$(é)\n";
        ConfigChange change = ConfigChange.of(Map.of("a", rule), Set.of("b"));

        set("image: a, env: [{name: KAFKA_B}], envFrom: [{secretRef: {name: other}}]")
                .build()
                .applyConfig(FENCE, 0, change);

        assertThat(kafka().getEnv()).extracting(EnvVar::getValue).containsExactly("RULE:^(\\w+)$$(é)\n");
        assertThat(DataFile.parse(PropertiesLines.apply(change, "a=1,\\\n  2\nb=\\\n 3\nc=4\n")))
                .isEqualTo(Map.of("a", rule, "c", "4"));
    }

    @Test
    void upgradesTheRenderedRackLayout() {
        KubernetesLifecycleBuilder builder = builder();
        render().statefulSets().forEach(builder::statefulSet);
        KubernetesLifecycle lifecycle = builder.build();
        PodSpec before = template("shop-broker-b");
        assertThat(lifecycle.validateConfig(1, NEW).orElse(List.of()))
                .extracting(ConfigProblem::key)
                .containsExactly("metadata.log.segment.bytes");

        lifecycle.applyConfig(FENCE, 14, ConfigChange.of(Map.of("num.io.threads", "9"), Set.of("min.insync.replicas")));
        lifecycle.install(FENCE, 14, NEW);

        Map<String, String> files = CLIENT.configMaps()
                .inNamespace(namespace)
                .withName("shop-broker-b")
                .get()
                .getData();
        assertThat(files.get("shop-broker-b-1.properties"))
                .contains("node.id=14\n", "num.io.threads=9\n")
                .doesNotContain("\nmin.insync.replicas=");
        assertThat(files.get("shop-broker-b-0.properties")).contains("\nmin.insync.replicas=");
        PodSpec after = template("shop-broker-b");
        assertThat(List.of(
                        after.getInitContainers().getFirst(),
                        after.getContainers().getFirst()))
                .extracting(Container::getImage)
                .containsOnly("apache/kafka:4.3.1");

        lifecycle.install(FENCE, 14, OLD);
        assertThat(template("shop-broker-b")).isEqualTo(before);
    }

    @Test
    void restoresTheVariablesThatTheSetHadBeforeItsFirstNode() {
        KubernetesLifecycle lifecycle =
                set("image: a, env: [{name: KAFKA_A, value: '1'}, {name: KAFKA_B, valueFrom: {secretKeyRef: {name: s, key: k}}}]")
                        .build();
        List<EnvVar> before = kafka().getEnv();
        assertThat(lifecycle.restoreSettings(FENCE, 0, "roll")).isFalse();

        for (int node : List.of(0, 1)) {
            lifecycle.keepSettings(FENCE, node, "roll");
            lifecycle.applyConfig(FENCE, node, ConfigChange.of(Map.of("a", "2", "c", "3"), Set.of("b")));
        }

        assertThat(lifecycle.restoreSettings(FENCE, 1, "roll")).isTrue();
        assertThat(kafka().getEnv()).isEqualTo(before);
        List.of("a", "b", "c", "d", "e").forEach(name -> lifecycle.keepSettings(FENCE, 0, name));
        assertThat(lifecycle.restoreSettings(FENCE, 0, "roll"))
                .as("the oldest of six")
                .isFalse();
        assertThatExceptionOfType(FencedException.class)
                .isThrownBy(() -> lifecycle.restoreSettings(new Fence("older", 1), 0, "a"));
    }

    @Test
    void restoresSingleVariablesBehindThoseThatTheyReferTo() {
        KubernetesLifecycle lifecycle = set("image: a, env: [{name: POD, value: p}, {name: KAFKA_A, value: '$(POD)'},"
                        + " {name: KAFKA_B, valueFrom: {secretKeyRef: {name: s, key: k}}}, {name: KAFKA_D, value: '1'}]")
                .build();
        List<EnvVar> expected = new ArrayList<>(kafka().getEnv());
        expected.set(3, new EnvVar("KAFKA_D", "edited", null));
        Set<String> keys = Set.of("a", "b", "c");
        assertThat(lifecycle.restoreKeys(FENCE, 0, "roll", keys)).isFalse();
        lifecycle.keepSettings(FENCE, 0, "roll");
        lifecycle.applyConfig(FENCE, 0, ConfigChange.of(Map.of("c", "3", "d", "edited"), Set.of("a", "b")));
        List.of("a", "b", "c", "d", "e").forEach(run -> lifecycle.keepSettings(FENCE, 0, "revert-" + run));

        assertThat(lifecycle.restoreKeys(FENCE, 0, "roll", keys)).isTrue();

        assertThat(kafka().getEnv()).isEqualTo(expected);
    }

    @Test
    void restoresSingleKeysOfAFile() {
        KubernetesLifecycleBuilder builder = builder();
        render().statefulSets().forEach(builder::statefulSet);
        KubernetesLifecycle lifecycle = builder.build();
        String before = file("shop-broker-b-1.properties");
        lifecycle.keepSettings(FENCE, 14, "roll");
        lifecycle.applyConfig(FENCE, 14, ConfigChange.of(Map.of("log.dirs", "/new", "a", "1", "b", "2"), Set.of()));

        assertThat(lifecycle.restoreKeys(FENCE, 14, "roll", Set.of("log.dirs", "a")))
                .isTrue();

        assertThat(file("shop-broker-b-1.properties")).isEqualTo(before + "b=2\n");
    }

    @Test
    void restoresTheFileOfOneNode() {
        KubernetesLifecycleBuilder builder = builder();
        render().statefulSets().forEach(builder::statefulSet);
        KubernetesLifecycle lifecycle = builder.build();
        String before = file("shop-broker-b-1.properties");

        for (int node : List.of(12, 14, 14)) {
            lifecycle.keepSettings(FENCE, node, "roll");
            lifecycle.applyConfig(FENCE, node, ConfigChange.setting("num.io.threads", "many"));
        }

        assertThat(lifecycle.restoreSettings(FENCE, 14, "roll")).isTrue();
        assertThat(file("shop-broker-b-1.properties")).isEqualTo(before);
        assertThat(file("shop-broker-b-0.properties")).contains("num.io.threads=many");
        assertThat(KafkaContainerSpec.of(template("shop-broker-b"), "kafka").flatMap(KafkaContainerSpec::clusterId))
                .contains("q1Sh-9_ISia_zwGINzRvyQ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{name: KAFKA_SSL_KEY_PASSWORD, valueFrom: {secretKeyRef: {name: tls, key: k}}} | Change the value in that Secret",
                "{name: KAFKA_A, value: a} | Put the value into a Secret"
            })
    void neverWritesAPasswordIntoTheSet(String variable, String remedy) {
        KubernetesLifecycle lifecycle = set("image: a, env: [" + variable + "]").build();
        Container before = kafka();
        ConfigChange change = ConfigChange.setting("ssl.key.password", "hunter2");

        assertThat(lifecycle.changeObstacles(Map.of(0, change)))
                .singleElement()
                .asString()
                .contains(remedy);
        assertThatExceptionOfType(LifecycleException.class)
                .isThrownBy(() -> lifecycle.applyConfig(FENCE, 0, change))
                .withMessageContaining(remedy)
                .withMessageNotContaining("hunter2");
        assertThat(kafka()).isEqualTo(before);
    }

    @Test
    void keepsALiteralPasswordOutOfTheSavedCopy() {
        KubernetesLifecycle lifecycle = set("image: a, env: [{name: KAFKA_SSL_KEY_PASSWORD, value: hunter2}]")
                .build();
        Container before = kafka();

        lifecycle.keepSettings(FENCE, 0, "roll");
        lifecycle.applyConfig(FENCE, 0, ConfigChange.setting("a", "1"));

        var set = CLIENT.apps()
                .statefulSets()
                .inNamespace(namespace)
                .withName("set")
                .get();
        assertThat(set.getMetadata().getAnnotations().toString())
                .contains("PASSWORD")
                .doesNotContain("hunter2");
        assertThat(lifecycle.restoreSettings(FENCE, 0, "roll")).isTrue();
        assertThat(kafka()).isEqualTo(before);
    }

    @Test
    void changesOneNodeOnlyIfItHasItsOwnFile() {
        ConfigChange change = ConfigChange.setting("num.io.threads", "9");
        KubernetesLifecycle shared = set("image: a").build();
        KubernetesLifecycleBuilder rendered = builder();
        render().statefulSets().forEach(rendered::statefulSet);

        assertThat(shared.changeObstacles(Map.of(0, change, 1, change))).isEmpty();
        assertThat(shared.changeObstacles(Map.of(0, change, 1, ConfigChange.NONE)))
                .singleElement()
                .asString()
                .contains("shares the variables", "give each pod its own file");
        assertThat(rendered.build().changeObstacles(Map.of(12, change, 14, ConfigChange.NONE)))
                .isEmpty();
    }

    @Test
    void countsPodsFromTheFirstOrdinal() {
        create(
                "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: set}, spec: {replicas: 2, ordinals: {start: 100},"
                        + " updateStrategy: {type: OnDelete}, template: {spec: {containers: [{name: kafka, image: a}]}}}}");
        create("{apiVersion: v1, kind: Pod, metadata: {name: set-101}, spec: {containers: [{name: kafka, image: a}]},"
                + " status: {containerStatuses: [{name: kafka, state: {running: {}}}]}}");

        assertThat(builder().statefulSet("set", 100).build().status(101).isRunning())
                .isTrue();
        KubernetesLifecycle listed = builder().statefulSet("set", List.of(5, 7)).build();
        assertThat(listed.status(7).isRunning()).isTrue();
        assertThat(listed.status(5).isRunning()).isFalse();
    }

    @Test
    void upgradesRenderedPodsFromAMirrorWhoseOrdinalsStartLater() {
        KubernetesManifests.builder(ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
                        .name("shop")
                        .release(OLD.toString())
                        .controllers(1)
                        .brokers(12, 14)
                        .spreadOver("b")
                        .build())
                .namespace(namespace)
                .image("registry.example.com:5000/platform/kafka")
                .build()
                .files()
                .forEach(file -> create(file.content()
                        .replace("  replicas: 2\n", "  replicas: 2\n  ordinals: {start: 5}\n")
                        .replace("broker-b-0", "broker-b-5")
                        .replace("broker-b-1", "broker-b-6")));
        KubernetesLifecycle lifecycle =
                builder().statefulSet("shop-broker-b", List.of(12, 14)).build();

        lifecycle.applyConfig(FENCE, 14, ConfigChange.setting("num.io.threads", "9"));
        lifecycle.install(FENCE, 14, NEW);

        assertThat(file("shop-broker-b-6.properties")).contains("node.id=14\n", "num.io.threads=9\n");
        assertThat(file("shop-broker-b-5.properties")).contains("node.id=12\n").doesNotContain("num.io.threads");
        PodSpec after = template("shop-broker-b");
        assertThat(List.of(
                        after.getInitContainers().getFirst(),
                        after.getContainers().getFirst()))
                .extracting(Container::getImage)
                .containsOnly("registry.example.com:5000/platform/kafka:4.3.1");
    }

    /** The API server refuses an update of these fields; {@link AdmissionProof} asks a real one. */
    @ParameterizedTest
    @ValueSource(strings = {"76c3d39", "2319528", "c83581d"})
    void rendersTheImmutableFieldsThatAReleaseRendered(String release) throws IOException {
        String now = KubernetesManifests.builder(ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
                        .release("4.3.1")
                        .combined(1)
                        .brokers(11, 12)
                        .build())
                .build()
                .files()
                .stream()
                .map(RenderedFile::content)
                .collect(Collectors.joining("---\n"));

        assertThat(withoutTemplates(now))
                .hasSize(2)
                .isEqualTo(withoutTemplates(
                        ReleasedFile.of(release + "/manifests.yaml").text()));
    }

    private static Map<String, StatefulSetSpec> withoutTemplates(String yaml) {
        return CLIENT.load(new ByteArrayInputStream(yaml.getBytes(UTF_8))).items().stream()
                .filter(StatefulSet.class::isInstance)
                .map(StatefulSet.class::cast)
                .collect(Collectors.toMap(
                        set -> set.getMetadata().getName(),
                        set -> set.getSpec().edit().withTemplate(null).build()));
    }

    private String file(String name) {
        return CLIENT.configMaps()
                .inNamespace(namespace)
                .withName("shop-broker-b")
                .get()
                .getData()
                .getOrDefault(name, "");
    }

    @ParameterizedTest
    @CsvSource({"apache/kafka:4.0.2, CLUSTER_ID, true", "apache/kafka:4.0.2, OTHER, false", "a:3.6.2, CLUSTER_ID, false"
    })
    void knowsTheClusterIdOnlyWhereKafkaVerifiesIt(String image, String variable, boolean known) {
        String container = "image: '" + image + "', env: [{name: " + variable + ", value: q1Sh-9_ISia_zwGINzRvyQ}]";
        KubernetesLifecycle lifecycle = set(container).build();
        create("{apiVersion: v1, kind: Pod, metadata: {name: set-0}, spec: {containers: [{name: kafka, " + container
                + "}]}, status: {containerStatuses: [{name: kafka, state: {running: {}}}]}}");

        assertThat(lifecycle.clusterId(0).orElse("")).isEqualTo(known ? "q1Sh-9_ISia_zwGINzRvyQ" : "");
        assertThat(lifecycle.clusterId(1).value()).as("no pod").isEmpty();
    }

    @Test
    void neverTakesThePodOfOneNodeForAnother() {
        render();
        KubernetesLifecycle overlapping = builder()
                .statefulSet("shop-broker-a", 11)
                .statefulSet("shop-broker-b", 12)
                .build();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> overlapping.status(13))
                .withMessageContaining("statefulSet(name, nodeIds)");
        assertThat(builder()
                        .statefulSet("shop-broker-b", 12)
                        .build()
                        .validateConfig(13, NEW)
                        .orElse(List.of()))
                .singleElement()
                .asString()
                .contains("pod shop-broker-b-1 has node.id=14");
    }

    private KubernetesManifests render() {
        KubernetesManifests manifests = KubernetesManifests.builder(ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
                        .name("shop")
                        .release(OLD.toString())
                        .controllers(1, 2, 3)
                        .brokers(11, 12, 13, 14)
                        .spreadOver("a", "b")
                        .property("metadata.log.segment.bytes", "1048576")
                        .build())
                .namespace(namespace)
                .build();
        manifests.files().forEach(file -> create(file.content()));
        return manifests;
    }

    private KubernetesLifecycleBuilder set(String container) {
        create(
                "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: set}, spec: {replicas: 2, updateStrategy: {type: OnDelete},"
                        + " template: {spec: {containers: [{name: kafka, " + container + "}]}}}}");
        return builder().statefulSet("set", 0);
    }

    private KubernetesLifecycleBuilder builder() {
        return KubernetesLifecycle.builder(CLIENT, namespace);
    }

    private void create(String yaml) {
        CLIENT.load(new ByteArrayInputStream(("---\n" + yaml).getBytes(UTF_8)))
                .inNamespace(namespace)
                .create();
    }

    private Container kafka() {
        return template("set").getContainers().getFirst();
    }

    private PodSpec template(String name) {
        return CLIENT.apps()
                .statefulSets()
                .inNamespace(namespace)
                .withName(name)
                .get()
                .getSpec()
                .getTemplate()
                .getSpec();
    }
}
