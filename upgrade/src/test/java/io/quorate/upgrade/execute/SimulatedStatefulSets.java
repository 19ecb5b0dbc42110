// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.StopRequest;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.lifecycle.kubernetes.KubernetesLifecycle;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.ByteArrayInputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Runs the nodes of a simulated cluster as pods: nodes 1 and 2 in one StatefulSet, and node 3 in another. A real {@link
 * KubernetesLifecycle} chooses the images and reports the releases, and a replaced pod runs the release that its image really has.
 */
final class SimulatedStatefulSets implements BrokerLifecycle {
    static final Map<String, List<Integer>> SETS = Map.of("pair", List.of(1, 2), "single", List.of(3));

    /** The release that each image really has. */
    final Map<String, KafkaVersion> contents = new HashMap<>();

    final Map<Integer, String> imagesOfPods = new TreeMap<>();

    /** What {@code image(...)} returns for every release. */
    String newImage = "";

    /** The call fails at this stop, counted from 1, when the template is changed already. */
    int failingStop;

    /** Whether the lifecycle is told of releases. If not, its history has no found releases. */
    boolean isTold = true;

    /** Whether the call fails before it has recorded or changed anything. */
    boolean failsAtOnce;

    int stops;

    private final Simulation simulation;
    private final KubernetesClient client;
    private final String namespace;
    private final KubernetesLifecycle kubernetes;

    SimulatedStatefulSets(Simulation simulation, KubernetesClient client, String namespace, String image) {
        this.simulation = simulation;
        this.client = client;
        this.namespace = namespace;
        var builder = KubernetesLifecycle.builder(client, namespace).image(release -> newImage);
        SETS.forEach(builder::statefulSet);
        this.kubernetes = builder.build();
        contents.put(image, simulation.cluster().node(1).runs);
        SETS.forEach((name, nodes) -> {
            create("{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: " + name + "}, spec: {replicas: "
                    + nodes.size() + ", updateStrategy: {type: OnDelete}, template: {spec: " + spec(image) + "}}}");
            nodes.forEach(this::replacePod);
        });
    }

    StatefulSet statefulSet(String name) {
        return client.apps()
                .statefulSets()
                .inNamespace(namespace)
                .withName(name)
                .get();
    }

    String imageOfTemplate(String name) {
        return statefulSet(name)
                .getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .getFirst()
                .getImage();
    }

    private void replacePod(int nodeId) {
        String set = nodeId == 3 ? "single" : "pair";
        String name = set + "-" + Objects.requireNonNull(SETS.get(set)).indexOf(nodeId);
        String image = imageOfTemplate(set);
        client.pods().inNamespace(namespace).withName(name).delete();
        create("{apiVersion: v1, kind: Pod, metadata: {name: " + name + "}, spec: " + spec(image)
                + ", status: {phase: Running, containerStatuses: [{name: kafka, state: {running: {}}}]}}");
        imagesOfPods.put(nodeId, image);
        simulation.cluster().node(nodeId).installed = Objects.requireNonNull(contents.get(image));
    }

    private static String spec(String image) {
        return "{containers: [{name: kafka, image: '" + image + "'}]}";
    }

    private void create(String yaml) {
        client.load(new ByteArrayInputStream(("---\n" + yaml).getBytes(UTF_8)))
                .inNamespace(namespace)
                .create();
    }

    @Override
    public SwapOrder swapOrder() {
        return SwapOrder.INSTALL_STOP_START;
    }

    @Override
    public NodeStatus status(int nodeId) {
        NodeStatus process = simulation.lifecycle().status(nodeId);
        return new NodeStatus(
                nodeId,
                process.state(),
                process.startId(),
                kubernetes.status(nodeId).version(),
                process.exitCode(),
                process.lastError());
    }

    @Override
    public void stop(Fence fence, int nodeId, StopRequest request) {
        if (++stops == failingStop) {
            throw new IllegalStateException("The coordinator has crashed.");
        }
        replacePod(nodeId);
        simulation.lifecycle().stop(fence, nodeId, request);
    }

    @Override
    public void install(Fence fence, int nodeId, KafkaVersion version) {
        kubernetes.install(fence, nodeId, version);
    }

    @Override
    public void recordRelease(Fence fence, DetectedVersion found) {
        if (failsAtOnce) {
            throw new IllegalStateException("The coordinator has crashed.");
        }
        if (isTold) {
            kubernetes.recordRelease(fence, found);
        }
    }

    @Override
    public void recordPreviousRelease(Fence fence, int nodeId, KafkaVersion previous) {
        kubernetes.recordPreviousRelease(fence, nodeId, previous);
    }

    @Override
    public void applyConfig(Fence fence, int nodeId, ConfigChange change) {
        simulation.lifecycle().applyConfig(fence, nodeId, change);
    }

    @Override
    public void start(Fence fence, int nodeId) {
        simulation.lifecycle().start(fence, nodeId);
    }
}
