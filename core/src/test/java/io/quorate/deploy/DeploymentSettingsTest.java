// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.deploy.lint.LintReport;
import io.quorate.deploy.lint.ManifestFile;
import io.quorate.deploy.lint.ManifestLint;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.Listener;
import io.quorate.topology.TopologyNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** What the place of deployment asks of the files: admission, images, storage classes and published ports. */
class DeploymentSettingsTest {
    private static final String ID = "q1Sh-9_ISia_zwGINzRvyQ";
    private static final String DIGEST = "@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    private static final String POD = "spec.template.spec.";
    private static final List<String> CONTAINERS = List.of(POD + "initContainers.0.", POD + "containers.0.");
    private static final String CLEAN = "3 Kafka nodes, 0 errors, 0 warnings\n";
    private static final ClusterTopology TOPOLOGY =
            ClusterTopology.builder(ID).release("4.4.0").combined(1, 2, 3).build();

    private final KubernetesManifests.Builder manifests = KubernetesManifests.builder(TOPOLOGY);

    @Test
    void bothContainersAreRestrictedAndHaveTheSameResources() {
        Object set = set(manifests.memoryMebibytes(2048).milliCpus(500), "kafka-node");

        assertThat(at(set, POD + "securityContext.seccompProfile.type")).isEqualTo("RuntimeDefault");
        for (String container : CONTAINERS) {
            assertThat(at(set, container + "securityContext"))
                    .isEqualTo(
                            Map.of("allowPrivilegeEscalation", false, "capabilities", Map.of("drop", List.of("ALL"))));
            assertThat(at(set, container + "resources"))
                    .isEqualTo(Map.of(
                            "requests",
                            Map.of("cpu", "500m", "memory", "2048Mi"),
                            "limits",
                            Map.of("memory", "2048Mi")));
        }
    }

    @Test
    void aCpuLimitAppliesToBothContainersAndCoversTheRequest() {
        Object set = set(manifests.milliCpuLimit(500).milliCpus(500), "kafka-node");

        CONTAINERS.forEach(container ->
                assertThat(at(set, container + "resources.limits.cpu")).isEqualTo("500m"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> manifests.milliCpus(501).build())
                .withMessageContaining("500m is below the request of 501m");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> manifests.milliCpuLimit(0))
                .withMessageContaining("must be positive");
    }

    @ParameterizedTest
    @CsvSource({
        "registry.example.com/apache/kafka, :4.4.0",
        "registry.example.com:5000/platform/kafka, :4.4.0",
        "registry.example.com/event_log--base:4.4.0-r1, ''",
        "apache/kafka:4.4.0" + DIGEST + ", ''",
        "registry.example.com/kafka" + DIGEST + ", ''"
    })
    void anotherImageIsUsedEverywhereAndLintsClean(String image, String addedTag) {
        Object set = set(manifests.image(image).storageClass("fast").milliCpuLimit(2000), "kafka-node");
        List<RenderedFile> compose = ComposeFile.of(TOPOLOGY, image);

        CONTAINERS.forEach(container -> assertThat(at(set, container + "image")).isEqualTo(image + addedTag));
        assertThat(at(last(compose.getFirst()), "services.kafka-3.image")).isEqualTo(image + addedTag);
        assertThat(lint(manifests.build().files(), text -> text).describe()).isEqualTo(CLEAN);
        assertThat(lint(compose, text -> text).describe()).isEqualTo(CLEAN);
    }

    @Test
    void anUnknownImageIsReportedIfTheNodesFileIsMissing() {
        List<RenderedFile> compose = ComposeFile.of(TOPOLOGY, "registry.example.com/kafka");
        List<RenderedFile> pods =
                manifests.image("registry.example.com/kafka").build().files();

        assertThat(lint(compose.subList(0, 1), text -> text).describe()).contains("is unknown");
        assertThat(lint(pods, text -> text.replace("kind: ConfigMap", "kind: Secret"))
                        .describe())
                .contains("is unknown");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " apache/kafka",
                "apache/Kafka",
                "apache/kafka:",
                "https://registry.example.com/kafka",
                "kafka@sha256:1"
            })
    void whatIsNoImageReferenceIsRefused(String image) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> manifests.image(image))
                .withMessageContaining("not an image reference");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ComposeFile.of(TOPOLOGY, image))
                .withMessageContaining("not an image reference");
    }

    @Test
    void claimsNameAStorageClassOnlyIfOneIsSet() {
        String claim = "spec.volumeClaimTemplates.0.spec";

        assertThat(at(set(manifests, "kafka-node"), claim).toString()).doesNotContain("storageClassName");
        assertThat(at(set(manifests.storageClass("ssd-1.example"), "kafka-node"), claim + ".storageClassName"))
                .isEqualTo("ssd-1.example");
        for (String name : List.of("", "Fast", "fast-", "a..b", "a".repeat(254))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> manifests.storageClass(name))
                    .withMessageContaining("not a valid name");
        }
    }

    @ParameterizedTest
    @CsvSource({"kafka-node, controller", "kafka-controller, controller", "kafka-broker, broker"})
    void zonesAreBalancedOverAllPodsOfARole(String name, String role) {
        ClusterTopology mixed = ClusterTopology.builder(ID)
                .combined(1)
                .controllers(2, 3)
                .brokers(4)
                .build();

        assertThat(at(
                        set(KubernetesManifests.builder(mixed), name),
                        POD + "topologySpreadConstraints.0.labelSelector.matchLabels"))
                .isEqualTo(Map.of(
                        "app.kubernetes.io/name",
                        "kafka",
                        "app.kubernetes.io/instance",
                        "kafka",
                        "quorate.io/" + role,
                        "yes"));
    }

    @Test
    void theLintCountsPodsFromTheFirstOrdinal() {
        List<RenderedFile> files = manifests.build().files();
        UnaryOperator<String> fromFive =
                text -> text.replace("  replicas: 3\n", "  replicas: 3\n  ordinals: {start: 5}\n");
        UnaryOperator<String> renamed = text ->
                text.replace("node-0", "node-5").replace("node-1", "node-6").replace("node-2", "node-7");

        assertThat(lint(files, text -> renamed.apply(fromFive.apply(text))).describe())
                .isEqualTo(CLEAN);
        assertThat(lint(files, text -> renamed.apply(fromFive.apply(text)).replace("node.id=3", "node.id=2"))
                        .describe())
                .as("the file of each pod is read")
                .contains("ERROR K01", "node.id=2")
                .doesNotContain(" 0 errors");
    }

    @Test
    void aComposeFileWithoutPortsSaysHowToPublishThem() {
        List<RenderedFile> published = ComposeFile.of(external(id -> "localhost", id -> 19090 + id));

        assertThat(ComposeFile.of(TOPOLOGY).getFirst().content()).contains("# No port is published.", "inNetwork(");
        assertThat(published.getFirst().content()).doesNotContain("No port is published", "cannot all start");
        assertThat(at(last(published.getFirst()), "services.kafka-2.ports"))
                .isEqualTo(List.of("127.0.0.1:19092:19092"));
        assertThat(lint(published, text -> text).describe()).isEqualTo(CLEAN);
    }

    @Test
    void nodesThatWouldPublishOneAddressGetAWarning() {
        assertThat(ComposeFile.of(external(id -> id == 3 ? "127.0.0.1" : "localhost", id -> 9094))
                        .getFirst()
                        .content())
                .contains("nodes 1 and 2 both publish port 9094", "nodes 1 and 3", "port(listener, port)");
    }

    @Test
    void nodesOfDifferentMachinesMayShareAPortWithAWarning() {
        List<RenderedFile> files = ComposeFile.of(external(id -> "k" + id + ".example.com", id -> 9094));

        assertThat(files.getFirst().content())
                .contains("# These services cannot all start on one machine: nodes 1 and 2 both publish port 9094");
        assertThat(lint(files, text -> text).describe()).contains("both publish port 9094");
    }

    private static ClusterTopology external(IntFunction<String> host, IntUnaryOperator port) {
        ClusterTopologyBuilder builder = ClusterTopology.builder(ID)
                .listener(Listener.clients("CLIENT", 9092, SecurityProtocol.PLAINTEXT))
                .listener(Listener.clients("HOST", 9094, SecurityProtocol.PLAINTEXT)
                        .inNetwork("host"));
        for (int id = 1; id <= 3; id++) {
            builder.node(TopologyNode.combined(id)
                    .host("host", host.apply(id))
                    .port("HOST", port.applyAsInt(id))
                    .build());
        }
        return builder.build();
    }

    private static LintReport lint(List<RenderedFile> files, UnaryOperator<String> edit) {
        return ManifestLint.lint(files.stream()
                .map(file -> new ManifestFile(file.path(), edit.apply(file.content())))
                .toList());
    }

    private static Object set(KubernetesManifests.Builder builder, String name) {
        return last(builder.build().files().stream()
                .filter(file -> file.path().equals(name + ".yaml"))
                .findFirst()
                .orElseThrow());
    }

    private static Object last(RenderedFile file) {
        Object last = "";
        for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(file.content())) {
            last = document;
        }
        return last;
    }

    private static Object at(Object document, String path) {
        Object node = document;
        for (String key : path.split("\\.", -1)) {
            node = Objects.requireNonNull(
                    node instanceof List<?> list ? list.get(Integer.parseInt(key)) : ((Map<?, ?>) node).get(key), path);
        }
        return node;
    }
}
