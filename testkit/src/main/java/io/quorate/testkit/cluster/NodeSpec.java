// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import io.quorate.testkit.distribution.KafkaDistribution;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Describes a node to start.
 *
 * @param nodeId the node id, 0 or greater
 * @param roles at least one role
 * @param rack the {@code broker.rack}, if any
 * @param properties broker properties for this node only; they override those of the cluster
 * @param distribution the Kafka distribution to run, if it differs from the cluster's
 */
public record NodeSpec(
        int nodeId,
        Set<Role> roles,
        Optional<String> rack,
        Map<String, String> properties,
        Optional<KafkaDistribution> distribution) {
    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if the id is negative or there is no role
     */
    public NodeSpec {
        if (nodeId < 0) {
            throw new IllegalArgumentException("A node id must be 0 or greater, found " + nodeId);
        }
        if (roles.isEmpty()) {
            throw new IllegalArgumentException(
                    "Node " + nodeId + " has no role: make it a broker, a controller or both");
        }
        roles = Set.copyOf(roles);
        properties = Map.copyOf(new TreeMap<>(properties));
    }

    /**
     * Describes a node that is both broker and controller.
     *
     * @param nodeId its id
     * @return the node
     */
    public static NodeSpec combined(int nodeId) {
        return of(nodeId, Set.of(Role.BROKER, Role.CONTROLLER));
    }

    /**
     * Describes a node that is only a broker.
     *
     * @param nodeId its id
     * @return the node
     */
    public static NodeSpec broker(int nodeId) {
        return of(nodeId, Set.of(Role.BROKER));
    }

    /**
     * Describes a dedicated controller.
     *
     * @param nodeId its id
     * @return the node
     */
    public static NodeSpec controller(int nodeId) {
        return of(nodeId, Set.of(Role.CONTROLLER));
    }

    private static NodeSpec of(int nodeId, Set<Role> roles) {
        return new NodeSpec(nodeId, roles, Optional.empty(), Map.of(), Optional.empty());
    }

    /**
     * Sets the rack.
     *
     * @param newRack the {@code broker.rack}, or {@code null} for none
     * @return a copy with that rack
     */
    public NodeSpec withRack(@Nullable String newRack) {
        return new NodeSpec(nodeId, roles, Optional.ofNullable(newRack), properties, distribution);
    }

    /**
     * Sets a broker property for this node only.
     *
     * @param key the name of a Kafka property
     * @param value its value
     * @return a copy with that property
     */
    public NodeSpec withProperty(String key, String value) {
        Map<String, String> all = new LinkedHashMap<>(properties);
        all.put(key, value);
        return new NodeSpec(nodeId, roles, rack, all, distribution);
    }

    /**
     * Sets the Kafka release of this node, for a mixed-version cluster. The oldest release in the cluster determines
     * the {@code metadata.version} that the nodes are formatted with. In ZooKeeper mode, that release determines the
     * {@code inter.broker.protocol.version} instead.
     *
     * @param version a release, such as {@code 3.9.2}
     * @return a copy with that release
     * @throws IllegalArgumentException if the version is invalid or older than 2.1
     */
    public NodeSpec withVersion(String version) {
        return withDistribution(KafkaDistribution.of(version));
    }

    /**
     * Sets the Kafka distribution of this node. See {@link #withVersion}.
     *
     * @param kafka the Kafka distribution to run
     * @return a copy with that distribution
     */
    public NodeSpec withDistribution(KafkaDistribution kafka) {
        return new NodeSpec(nodeId, roles, rack, properties, Optional.of(kafka));
    }

    /** {@return whether the node has the broker role} */
    public boolean isBroker() {
        return roles.contains(Role.BROKER);
    }

    /** {@return whether the node has the controller role} */
    public boolean isController() {
        return roles.contains(Role.CONTROLLER);
    }
}
