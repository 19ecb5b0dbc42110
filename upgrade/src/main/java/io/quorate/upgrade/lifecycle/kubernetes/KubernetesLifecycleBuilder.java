// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.quorate.time.Time;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link KubernetesLifecycle}, which updates and restarts Kafka nodes that run in StatefulSets.
 *
 * <p>Not thread-safe.
 */
public final class KubernetesLifecycleBuilder {
    final KubernetesClient client;
    final NavigableMap<Integer, NodeSet> sets = new TreeMap<>();
    final Map<Integer, NodeSet> named = new TreeMap<>();
    String container = "kafka";

    @Nullable
    Function<KafkaVersion, String> image;

    Duration startTimeout = Duration.ofMinutes(5);
    Time time = Time.system();
    private final String namespace;

    KubernetesLifecycleBuilder(KubernetesClient client, String namespace) {
        this.client = client;
        this.namespace = namespace;
    }

    /**
     * Adds a StatefulSet, which must use {@code updateStrategy: OnDelete}. If no StatefulSet is added, {@link #build()} fails.
     *
     * @param name its name
     * @param firstNodeId the {@code node.id} of the first pod. Each later pod has the next higher id. The first pod has the ordinal
     *     {@code spec.ordinals.start}, which is 0 by default
     * @return this builder
     * @throws IllegalArgumentException if another StatefulSet starts at that id
     */
    public KubernetesLifecycleBuilder statefulSet(String name, int firstNodeId) {
        @Nullable NodeSet before = sets.putIfAbsent(firstNodeId, new NodeSet(namespace, name, firstNodeId, List.of()));
        if (before != null && !before.name().equals(name)) {
            throw new IllegalArgumentException("StatefulSet " + name + " cannot start at node " + firstNodeId + ": "
                    + before.name() + " already does.");
        }
        return this;
    }

    /**
     * Adds a StatefulSet whose node ids are not consecutive, such as a StatefulSet that contains the brokers of one rack. For generated
     * manifests, {@code KubernetesManifests.statefulSets()} returns the ids.
     *
     * @param name its name
     * @param nodeIds the {@code node.id} of each pod, ordered by pod ordinal
     * @return this builder
     * @throws IllegalArgumentException if the list is empty, or another StatefulSet has one of the ids
     */
    public KubernetesLifecycleBuilder statefulSet(String name, List<Integer> nodeIds) {
        if (nodeIds.isEmpty()) {
            throw new IllegalArgumentException("StatefulSet " + name + " has no nodes: list the node id of each pod.");
        }
        NodeSet set = new NodeSet(namespace, name, nodeIds.getFirst(), List.copyOf(nodeIds));
        for (int nodeId : nodeIds) {
            @Nullable NodeSet before = named.putIfAbsent(nodeId, set);
            if (before != null && !before.equals(set)) {
                throw new IllegalArgumentException(
                        "Node " + nodeId + " cannot be in both " + name + " and " + before.name() + ".");
            }
        }
        return this;
    }

    /**
     * Sets the name of the container that runs Kafka. The default is {@code kafka}.
     *
     * @param name its name in the pod
     * @return this builder
     */
    public KubernetesLifecycleBuilder container(String name) {
        container = name;
        return this;
    }

    /**
     * Sets the mapping from release to image. By default, only the release in the current image's tag is replaced. The registry, the image
     * name and any tag suffix, such as {@code -jammy}, are kept. If a run has installed a wrong image, correct the function and repeat the call.
     * The function is needed if a digest pins the image, or if its tag is no Kafka release.
     *
     * @param newImage a function that returns the image for a release. A rollback restores an image that a run has replaced
     *     without calling the function. Otherwise it calls the function for the previous release
     * @return this builder
     */
    public KubernetesLifecycleBuilder image(Function<KafkaVersion, String> newImage) {
        image = newImage;
        return this;
    }

    /**
     * Sets how long to wait for a new pod's container to start, including scheduling and the image pull. The default is 5 minutes.
     *
     * @param timeout the timeout
     * @return this builder
     */
    public KubernetesLifecycleBuilder startTimeout(Duration timeout) {
        startTimeout = timeout;
        return this;
    }

    /** Replaces the clock that the lifecycle waits by. */
    KubernetesLifecycleBuilder time(Time other) {
        time = other;
        return this;
    }

    /**
     * {@return a new {@link KubernetesLifecycle}} This method does not contact the API server.
     *
     * @throws IllegalStateException if no StatefulSet was added
     */
    public KubernetesLifecycle build() {
        if (sets.isEmpty() && named.isEmpty()) {
            throw new IllegalStateException("KubernetesLifecycle requires at least one statefulSet(...).");
        }
        return new KubernetesLifecycle(copy());
    }

    private KubernetesLifecycleBuilder copy() {
        KubernetesLifecycleBuilder copy = new KubernetesLifecycleBuilder(client, namespace);
        copy.sets.putAll(sets);
        copy.named.putAll(named);
        copy.container = container;
        copy.image = image;
        copy.startTimeout = startTimeout;
        copy.time = time;
        return copy;
    }
}
