// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.StopMode;
import io.quorate.upgrade.lifecycle.StopRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Shows that a real control plane does not recreate a pod of an {@code OrderedReady} StatefulSet while a lower one is not ready, that the
 * lifecycle therefore leaves such a pod running, and that both of its remedies work. No pod runs: the proof writes their status. The
 * argument is that of {@link KubernetesProof}.
 */
final class PodOrderProof {
    private static final Fence FENCE = new Fence("proof", 1);

    private final KubernetesClient admin;
    private final KubernetesLifecycle lifecycle;

    private PodOrderProof(KubernetesClient admin, KubernetesClient restricted) {
        this.admin = admin;
        this.lifecycle = KubernetesLifecycle.builder(restricted, "kafka")
                .statefulSet("set", 0)
                .startTimeout(Duration.ofSeconds(5))
                .build();
    }

    public static void main(String[] arguments) throws Exception {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        Path directory = Files.createTempDirectory("quorate-pod-order");
        System.out.println("Logs are in " + directory);
        try (ControlPlane plane = new ControlPlane(Path.of(arguments[0]).toAbsolutePath(), directory)) {
            plane.start("statefulset,garbagecollector");
            plane.apply("""
                    apiVersion: v1
                    kind: Namespace
                    metadata: {name: kafka}
                    ---
                    apiVersion: apps/v1
                    kind: StatefulSet
                    metadata: {name: set, namespace: kafka}
                    spec:
                      replicas: 2
                      updateStrategy: {type: OnDelete}
                      selector: {matchLabels: {app: kafka}}
                      template:
                        metadata: {labels: {app: kafka}}
                        spec: {containers: [{name: kafka, image: 'apache/kafka:4.2.0'}]}
                    ---
                    """ + Files.readString(Path.of("docs/upgrades/kubernetes-role.yaml")));
            try (KubernetesClient admin = plane.client("admin");
                    KubernetesClient restricted = plane.client("quorate")) {
                new PodOrderProof(admin, restricted).run(plane);
            }
        }
    }

    private void run(ControlPlane plane) throws Exception {
        reportRunning(0, "True");
        reportRunning(1, "True");
        stopSecondPod();
        reportRunning(1, "True");
        System.out.println("A pod of a healthy set was replaced.");

        reportRunning(0, "False");
        String uid = pod(1).getMetadata().getUid();
        assertThatThrownBy(this::stopSecondPod).hasMessageContainingAll("left running", "set-0 is not ready");
        assertThat(pod(1).getMetadata().getUid()).isEqualTo(uid);
        System.out.println("The lifecycle left a pod running while a lower one was not ready.");

        admin.resource(pod(1)).delete();
        assertThatThrownBy(() -> lifecycle.start(FENCE, 1)).hasMessageContaining("set-0 is not ready");
        assertThat(pod(1)).isNull();
        reportRunning(0, "True");
        reportRunning(1, "True");
        System.out.println("Deleted by hand, it was recreated only once the lower one was ready.");

        reportRunning(0, "False");
        uid = pod(1).getMetadata().getUid();
        StatefulSet parallel =
                admin.apps().statefulSets().inNamespace("kafka").withName("set").require();
        plane.kubectl("delete statefulset set --namespace=kafka --cascade=orphan");
        parallel.getMetadata().setResourceVersion(null);
        parallel.getSpec().setPodManagementPolicy("Parallel");
        admin.resource(parallel).create();
        ControlPlane.await(
                "the pod's adoption",
                () -> !pod(1).getMetadata().getOwnerReferences().isEmpty());
        assertThat(pod(1).getMetadata().getUid()).isEqualTo(uid);
        stopSecondPod();
        reportRunning(1, "True");
        assertThat(pod(1).getMetadata().getUid()).isNotEqualTo(uid);
        System.out.println("After the change to Parallel, it was replaced although the lower one was not ready.");
    }

    private void stopSecondPod() {
        lifecycle.stop(
                FENCE, 1, new StopRequest(pod(1).getMetadata().getUid(), StopMode.CONTROLLED, Duration.ofSeconds(30)));
    }

    private void reportRunning(int ordinal, String ready) throws InterruptedException {
        // The scheduler writes the status too, once, to say that there is no machine.
        ControlPlane.await(
                "pod " + ordinal,
                () -> pod(ordinal) != null
                        && !pod(ordinal).getStatus().getConditions().isEmpty());
        PodStatus status = admin.getKubernetesSerialization().unmarshal("""
                phase: Running
                conditions: [{type: Ready, status: '%s', lastTransitionTime: '2020-01-01T00:00:00Z'}]
                containerStatuses: [{name: kafka, state: {running: {}}}]
                """.formatted(ready), PodStatus.class);
        admin.resource(pod(ordinal).edit().withStatus(status).build()).unlock().updateStatus();
    }

    private Pod pod(int ordinal) {
        return admin.pods().inNamespace("kafka").withName("set-" + ordinal).get();
    }
}
