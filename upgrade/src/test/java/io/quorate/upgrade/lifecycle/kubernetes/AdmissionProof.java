// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuotaStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.deploy.RenderedFile;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.TopologyNode;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.StopMode;
import io.quorate.upgrade.lifecycle.StopRequest;
import io.quorate.upgrade.version.KafkaVersion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Shows what a real control plane does with rendered manifests: admission, updates of what releases rendered, and ordinals. No pod runs, so it
 * needs no broker. The argument is that of {@link KubernetesProof}.
 *
 * <p>It checks that the pods are admitted under a ResourceQuota and the Pod Security Standard {@code restricted}, that the manifests
 * apply over those of each release, and that a change keeps the remaining pods.
 */
final class AdmissionProof {
    /** That of the released {@code manifests.yaml}. */
    private static final ClusterTopology TOPOLOGY = ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
            .release("4.3.1")
            .combined(1)
            .brokers(11, 12)
            .build();

    /** Exactly what three pods request, so that nothing is left for a larger init container. */
    private static final String QUOTA = "requests.cpu: 3, requests.memory: 12Gi, limits.memory: 12Gi";

    private static final String BROKERS = "kafka-broker";

    private final ControlPlane plane;
    private final KubernetesClient client;

    private AdmissionProof(ControlPlane plane, KubernetesClient client) {
        this.plane = plane;
        this.client = client;
    }

    public static void main(String[] arguments) throws Exception {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        Path directory = Files.createTempDirectory("quorate-admission");
        System.out.println("Logs are in " + directory);
        try (ControlPlane plane = new ControlPlane(Path.of(arguments[0]).toAbsolutePath(), directory)) {
            plane.start();
            try (KubernetesClient client = plane.client("admin")) {
                AdmissionProof proof = new AdmissionProof(plane, client);
                proof.defaultPodsAreAdmitted();
                proof.aQuotaOnCpuLimitsNeedsTheSetting();
                for (String release : List.of("76c3d39", "2319528", "c83581d")) {
                    proof.manifestsApplyOverThoseOf(release);
                }
                proof.theLifecycleCountsFromTheFirstOrdinal();
                proof.aChangeKeepsThePodsOfRemainingNodes();
            }
        }
    }

    private void defaultPodsAreAdmitted() throws Exception {
        restrict("strict", QUOTA);

        plane.apply(yaml(manifests("strict")));

        awaitPods("strict");
        assertRefused("strict", pod -> {}, "exceeded quota");
        assertRefused(
                "strict",
                pod -> pod.getInitContainers().getFirst().setResources(null),
                "must specify limits.memory for: format");
        assertRefused(
                "strict", pod -> pod.getInitContainers().getFirst().setSecurityContext(null), "violates PodSecurity");
        assertRefused("strict", pod -> pod.getContainers().getFirst().setSecurityContext(null), "violates PodSecurity");
        assertRefused("strict", pod -> pod.getSecurityContext().setSeccompProfile(null), "violates PodSecurity");
        System.out.println(
                "All pods were admitted under a quota and the restricted standard, and none without the fields for them.");
    }

    private void aQuotaOnCpuLimitsNeedsTheSetting() throws Exception {
        restrict("limited", QUOTA + ", limits.cpu: 6");
        plane.apply(yaml(manifests("limited").storageClass("fast")));
        assertRefused("limited", pod -> {}, "must specify limits.cpu");
        assertThat(pods("limited")).isEmpty();

        plane.apply(yaml(manifests("limited").storageClass("fast").milliCpuLimit(2000)));

        awaitPods("limited");
        assertThat(quota("limited").orElseThrow().getUsed()).containsEntry("limits.cpu", new Quantity("6"));
        assertThat(client.persistentVolumeClaims().inNamespace("limited").list().getItems())
                .map(claim -> claim.getSpec().getStorageClassName())
                .containsExactly("fast", "fast", "fast");
        System.out.println(
                "Under a quota on limits.cpu, pods were admitted only with a CPU limit. Their claims have the storage class.");
    }

    private void manifestsApplyOverThoseOf(String release) throws Exception {
        String namespace = "of-" + release;
        plane.apply("{apiVersion: v1, kind: Namespace, metadata: {name: " + namespace + "}}");
        plane.apply(Files.readString(Path.of("upgrade/src/test/resources/released", release, "manifests.yaml"))
                .replace("released", namespace));
        awaitPods(namespace);
        List<String> before = identities(namespace);

        plane.apply(yaml(manifests(namespace)));

        ControlPlane.await(
                "the new templates",
                () -> client.apps().statefulSets().inNamespace(namespace).list().getItems().stream()
                        .allMatch(set -> Long.valueOf(2).equals(set.getStatus().getObservedGeneration())));
        assertThat(identities(namespace)).isEqualTo(before);
        assertThatThrownBy(() -> plane.apply(yaml(manifests(namespace).storageClass("fast"))))
                .hasMessageContaining("updates to statefulset spec for fields other than");
        System.out.println(
                "The manifests applied over those of " + release + ", and kept every pod, claim and node id.");
    }

    private void theLifecycleCountsFromTheFirstOrdinal() throws Exception {
        restrict("later", QUOTA);
        plane.apply(yaml(manifests("later").image("registry.example.com:5000/platform/kafka"))
                .replace("  replicas: 2\n", "  replicas: 2\n  ordinals: {start: 5}\n")
                .replace(BROKERS + "-0", BROKERS + "-5")
                .replace(BROKERS + "-1", BROKERS + "-6"));
        awaitPods("later");
        KubernetesLifecycle lifecycle = KubernetesLifecycle.builder(client, "later")
                .statefulSet(BROKERS, List.of(11, 12))
                .build();
        Fence fence = new Fence("proof", 1);
        String other = pod("later", BROKERS + "-5").getMetadata().getUid();
        String uid = pod("later", BROKERS + "-6").getMetadata().getUid();
        assertThat(lifecycle.status(12).startId()).contains(uid);

        lifecycle.install(fence, 12, KafkaVersion.of("4.4.0"));
        lifecycle.applyConfig(fence, 12, ConfigChange.setting("num.io.threads", "9"));
        lifecycle.stop(fence, 12, new StopRequest(uid, StopMode.CONTROLLED, Duration.ofSeconds(30)));

        awaitPods("later");
        PodSpec replaced = pod("later", BROKERS + "-6").getSpec();
        assertThat(List.of(
                        replaced.getInitContainers().getFirst(),
                        replaced.getContainers().getFirst()))
                .map(Container::getImage)
                .containsOnly("registry.example.com:5000/platform/kafka:4.4.0");
        assertThat(lifecycle.status(11).startId()).contains(other);
        assertThat(client.configMaps()
                        .inNamespace("later")
                        .withName(BROKERS)
                        .require()
                        .getData()
                        .get(BROKERS + "-6.properties"))
                .contains("node.id=12\n", "num.io.threads=9\n");
        System.out.println(
                "With ordinals from 5 and a mirror's image, the lifecycle replaced the pod of the node, and it was admitted.");
    }

    private void aChangeKeepsThePodsOfRemainingNodes() throws Exception {
        restrict("changed", QUOTA);
        plane.apply(yaml(manifests("changed")));
        awaitPods("changed");
        List<String> before = identities("changed");
        ClusterTopology changed = TOPOLOGY.withoutBroker(11)
                .withBrokers(TopologyNode.broker(10).build())
                .changeFrom(TOPOLOGY)
                .topology();

        plane.apply(yaml(KubernetesManifests.builder(changed).namespace("changed")));

        ControlPlane.await(
                "the pods of the change",
                () -> pods("changed").stream()
                        .map(pod -> pod.getMetadata().getName())
                        .toList()
                        .equals(List.of(BROKERS + "-1", BROKERS + "-id10-0", "kafka-node-0")));
        assertThat(identities("changed")).containsAll(before.subList(1, 3));
        System.out.println("A change retired the first pod, added one, and kept the others with their claims and ids.");
    }

    private void restrict(String namespace, String quota) throws Exception {
        plane.apply("""
                apiVersion: v1
                kind: Namespace
                metadata: {name: %1$s, labels: {pod-security.kubernetes.io/enforce: restricted}}
                ---
                apiVersion: v1
                kind: ResourceQuota
                metadata: {name: quota, namespace: %1$s}
                spec: {hard: {%2$s}}
                """.formatted(namespace, quota));
        ControlPlane.await(
                "the quota to be enforced",
                () -> quota(namespace)
                        .filter(status -> !status.getUsed().isEmpty())
                        .isPresent());
    }

    private Optional<ResourceQuotaStatus> quota(String namespace) {
        return Optional.ofNullable(client.resourceQuotas()
                .inNamespace(namespace)
                .withName("quota")
                .require()
                .getStatus());
    }

    /** Tries one more pod from the brokers' template. */
    private void assertRefused(String namespace, Consumer<PodSpec> edit, String reason) {
        StatefulSet set = client.apps()
                .statefulSets()
                .inNamespace(namespace)
                .withName(BROKERS)
                .require();
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withName("extra")
                .withNamespace(namespace)
                .endMetadata()
                .withNewSpecLike(set.getSpec().getTemplate().getSpec())
                .addNewVolume()
                .withName("data-0")
                .withNewEmptyDir()
                .endEmptyDir()
                .endVolume()
                .endSpec()
                .build();
        edit.accept(pod.getSpec());
        assertThatThrownBy(() -> client.resource(pod).create()).hasMessageContaining(reason);
    }

    /** Each pod with its uid, its volumes and the node id in its file. */
    private List<String> identities(String namespace) {
        return pods(namespace).stream()
                .map(pod -> {
                    String name = pod.getMetadata().getName();
                    Map<String, String> files = client.configMaps()
                            .inNamespace(namespace)
                            .withName(name.replaceFirst("-\\d+$", ""))
                            .require()
                            .getData();
                    return name + " " + pod.getMetadata().getUid() + " "
                            + pod.getSpec().getVolumes() + " "
                            + files.getOrDefault(name + ".properties", "")
                                    .lines()
                                    .filter(line -> line.matches("(node.id|log.dirs|advertised.listeners)=.*"))
                                    .toList();
                })
                .toList();
    }

    private void awaitPods(String namespace) throws InterruptedException {
        ControlPlane.await(
                "the pods in " + namespace,
                () -> pods(namespace).size() == TOPOLOGY.nodes().size());
    }

    private List<Pod> pods(String namespace) {
        return client.pods().inNamespace(namespace).list().getItems();
    }

    private Pod pod(String namespace, String name) {
        return client.pods().inNamespace(namespace).withName(name).require();
    }

    private static KubernetesManifests.Builder manifests(String namespace) {
        return KubernetesManifests.builder(TOPOLOGY).namespace(namespace);
    }

    private static String yaml(KubernetesManifests.Builder manifests) {
        return manifests.build().files().stream().map(RenderedFile::content).collect(Collectors.joining("---\n"));
    }
}
