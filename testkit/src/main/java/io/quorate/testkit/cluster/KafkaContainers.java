// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import io.quorate.testkit.cluster.internal.container.AdoptedCluster;
import java.util.List;
import java.util.Map;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;

/**
 * Turns Kafka containers that you started with Testcontainers into a {@link TestCluster}, the testkit's API for a running cluster.
 *
 * <pre>{@code
 * try (TestCluster cluster = KafkaContainers.connect(kafka); Faults faults = Faults.on(cluster)) {
 *     faults.pause(Target.node(1));
 *     ...
 * }
 * }</pre>
 *
 * <p>The returned cluster supports the same operations as a cluster from {@link TestCluster#connect(Map)}. Its nodes can also be
 * {@linkplain TestCluster#pause paused} and resumed. Any other operation on a node, such as stopping or killing it, throws an
 * {@link UnsupportedOperationException} and changes nothing. Those other operations are unsupported because a restarted container would get
 * a different port. {@link TestCluster#close()} undoes any injected faults that are still active, and resumes paused containers. It never
 * stops a container.
 *
 * <p>Requires {@code org.testcontainers:testcontainers-kafka} 2.x or {@code org.testcontainers:kafka} 1.21.
 */
public final class KafkaContainers {
    private KafkaContainers() {}

    /**
     * Connects to a container that runs the image {@code apache/kafka}.
     *
     * @param container a running container whose client listener requires no authentication
     * @return the cluster
     * @throws IllegalStateException if the container is not running, or is paused
     * @throws TestClusterException if its broker does not respond
     */
    public static TestCluster connect(KafkaContainer container) {
        AdoptedCluster.requireRunning(container);
        return connect(Map.of("bootstrap.servers", container.getBootstrapServers()), container);
    }

    /**
     * Connects to a container that runs the image {@code confluentinc/cp-kafka}.
     *
     * @param container a running container whose client listener requires no authentication
     * @return the cluster
     * @throws IllegalStateException if the container is not running, or is paused
     * @throws TestClusterException if its broker does not respond
     */
    public static TestCluster connect(ConfluentKafkaContainer container) {
        AdoptedCluster.requireRunning(container);
        return connect(Map.of("bootstrap.servers", container.getBootstrapServers()), container);
    }

    /**
     * Connects to a cluster that runs in the given containers, which may be instances of any container class. Use this method for a secured
     * listener, for several brokers, and for the deprecated {@code org.testcontainers.containers.KafkaContainer}. A container is matched to
     * its broker by the port that the broker advertises. You can pause a node only if you pass its container.
     *
     * @param clientConfig {@code bootstrap.servers} and any security settings
     * @param containers the running containers of the brokers, at least one
     * @return the cluster, with the nodes that it has now
     * @throws IllegalArgumentException if {@code bootstrap.servers} or the containers are missing, or if the published ports of a container
     *     match no broker or more than one broker
     * @throws IllegalStateException if a container is not running, or is paused
     * @throws TestClusterException if the cluster does not respond
     */
    public static TestCluster connect(Map<String, ?> clientConfig, GenericContainer<?>... containers) {
        return AdoptedCluster.of(clientConfig, List.of(containers));
    }
}
