// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.deploy.RenderedFile;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.TopologyNode;
import java.util.List;
import java.util.stream.Collectors;

/** The part of {@link DrainProof} that needs no broker: which evictions the API server allows in one namespace. */
record BudgetProof(ControlPlane plane, KubernetesClient client, String namespace) {
    void aMissingPodCounts() throws Exception {
        create(base().controllers(1, 2, 3)
                .brokers(11, 12, 13)
                .spreadOver("a", "b", "c")
                .build());
        markReady(6);
        awaitHealthy(3, 3);
        plane.kubectl("-n " + namespace + " create quota no-replacements --hard=pods=0");
        ControlPlane.await(
                "the quota",
                () -> !client.resourceQuotas()
                        .inNamespace(namespace)
                        .withName("no-replacements")
                        .require()
                        .getStatus()
                        .getUsed()
                        .isEmpty());

        assertThat(evicts("kafka-broker-a-0")).isTrue();
        assertThat(evicts("kafka-controller-a-0")).isTrue();
        awaitHealthy(2, 2);
        assertThat(pods()).hasSize(4);
        assertNoEviction();
        System.out.println("While a broker and a controller had no pod, no other was evicted.");
    }

    void combinedPodsCanBeEvictedOnceTheOldBudgetIsDeleted() throws Exception {
        ClusterTopology mixed = base().combined(1, 2).controllers(3).brokers(4).build();
        create(mixed);
        // First, because a change of a pod updates only one of its budgets.
        markReady(4);
        awaitHealthy(4);
        for (String role : List.of("broker", "controller")) {
            plane.apply("""
                    # as earlier releases generated it
                    apiVersion: policy/v1
                    kind: PodDisruptionBudget
                    metadata: {name: kafka-%1$ss, namespace: %2$s}
                    spec:
                      maxUnavailable: 1
                      selector: {matchLabels: {app.kubernetes.io/name: kafka, app.kubernetes.io/instance: kafka, quorate.io/%1$s: "yes"}}
                    """.formatted(role, namespace));
        }
        awaitHealthy(3, 3);
        apply(manifests(mixed), "policies");
        assertThatThrownBy(() -> evicts("kafka-node-0")).hasMessageContaining("more than one PodDisruptionBudget");

        plane.kubectl("-n " + namespace + " delete pdb kafka-controllers");
        awaitHealthy(4);
        assertThat(evicts("kafka-node-0")).isTrue();
        awaitHealthy(3);
        assertNoEviction();
        System.out.println("After the old budget was deleted, one combined pod was evicted, and no other.");
    }

    void noPodIsEvictedWhileANodeRetires() throws Exception {
        ClusterTopology before = base().controllers(1).brokers(11, 12, 13).build();
        ClusterTopology after = before.withBrokers(TopologyNode.broker(14).build())
                .withoutBroker(13)
                .changeFrom(before)
                .topology();
        create(before);
        apply(manifests(after).forbidEvictions(), "policies|services|kafka-broker-id14");
        markReady(5);
        awaitHealthy(4, 1);
        assertNoEviction();

        apply(manifests(after), "kafka-broker");
        awaitHealthy(3, 1);
        assertNoEviction();

        apply(manifests(after), "policies");
        awaitHealthy(3, 1);
        assertThat(evicts("kafka-broker-0")).isTrue();
        awaitHealthy(2, 1);
        assertThat(evicts("kafka-broker-1")).isFalse();
        System.out.println("No pod was evicted while a broker was replaced, and one afterwards.");
    }

    /** Waits for that many pods, and reports what a kubelet does once their ports are open. */
    void markReady(int count) throws InterruptedException {
        ControlPlane.await("the pods in " + namespace, () -> pods().size() == count);
        pods().forEach(pod ->
                client.resource(pod).subresource("status").patch(PatchContext.of(PatchType.STRATEGIC_MERGE), """
                {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}
                """));
    }

    /** Waits until the budgets, in the order of their names, count these pods. A budget with an outdated status refuses everything. */
    void awaitHealthy(Integer... counts) throws InterruptedException {
        ControlPlane.await(
                "budgets with " + List.of(counts) + " healthy pods",
                () -> client.policy().v1().podDisruptionBudget().inNamespace(namespace).list().getItems().stream()
                        .filter(budget -> budget.getMetadata()
                                .getGeneration()
                                .equals(budget.getStatus().getObservedGeneration()))
                        .map(budget -> budget.getStatus().getCurrentHealthy())
                        .toList()
                        .equals(List.of(counts)));
    }

    private void assertNoEviction() {
        assertThat(pods())
                .filteredOn(pod -> pod.getStatus().getPhase().equals("Running"))
                .map(pod -> pod.getMetadata().getName())
                .isNotEmpty()
                .noneMatch(this::evicts);
    }

    private boolean evicts(String pod) {
        return client.pods().inNamespace(namespace).withName(pod).evict();
    }

    private List<Pod> pods() {
        return client.pods().inNamespace(namespace).list().getItems();
    }

    private void create(ClusterTopology topology) throws Exception {
        plane.kubectl("create namespace " + namespace);
        apply(manifests(topology), ".*");
    }

    private void apply(KubernetesManifests.Builder manifests, String names) throws Exception {
        plane.apply(manifests.build().files().stream()
                .filter(file -> file.path().matches("(" + names + ")[.]yaml"))
                .map(RenderedFile::content)
                .collect(Collectors.joining("---\n")));
    }

    /** No volume has this class, so the pods get no machine. */
    private KubernetesManifests.Builder manifests(ClusterTopology topology) {
        return KubernetesManifests.builder(topology).namespace(namespace).storageClass("none");
    }

    private static ClusterTopologyBuilder base() {
        return ClusterTopology.builder(ClusterTopology.randomClusterId());
    }
}
