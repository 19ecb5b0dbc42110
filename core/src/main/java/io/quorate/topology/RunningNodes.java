// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.text.Text;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** Refuses generated files that would take a running node from its data, or found a second quorum beside it. */
final class RunningNodes {
    private static final String OWN_MANIFEST = " Add nodes in your own manifest instead: give each its own node.id,"
            + " advertised.listeners and volume, set controller.quorum.bootstrap.servers, and format it with"
            + " --no-initial-controllers. See \"From one broker to three\" in the manual.";

    private RunningNodes() {}

    /** A running node may also serve as the template for a new cluster. */
    static Origin origin(ClusterTopology topology, TopologyNode node) {
        return topology.isRead || !topology.isForNewCluster() ? node.origin : Origin.DECLARED;
    }

    static void requireNoSecondQuorum(ClusterTopology topology) {
        List<Integer> added = topology.controllers().stream()
                .filter(node -> node.origin == Origin.DECLARED)
                .map(TopologyNode::nodeId)
                .toList();
        if (topology.isRead && !added.isEmpty()) {
            throw new IllegalArgumentException("Cannot generate files from a topology that was read from a running"
                    + " cluster: " + Text.named("controller", added) + " could found a second quorum in it. Declare the"
                    + " nodes with ClusterTopology.builder, and generate the files from"
                    + " changeFrom(quorate.topology()).topology().");
        }
        if (topology.isForNewCluster() && !topology.isRead && !isUuid(topology.clusterId())) {
            throw invalidId(topology.clusterId());
        }
    }

    private static boolean isUuid(String text) {
        try {
            Uuid id = Uuid.fromString(text);
            return id.toString().equals(text) && !Uuid.RESERVED.contains(id);
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    static IllegalArgumentException invalidId(String clusterId) {
        return new IllegalArgumentException("Invalid id for a new cluster: \"" + clusterId
                + "\". A unique id keeps nodes from joining the wrong cluster, so generate one with"
                + " ClusterTopology.randomClusterId() or kafka-storage random-uuid. A running cluster must keep its id:"
                + " generate its files from changeFrom(quorate.topology()).topology().");
    }

    static void requirePod(ClusterTopology topology, TopologyNode node, String podHost) {
        if (origin(topology, node) != Origin.DECLARED && !node.host().equals(podHost)) {
            throw new IllegalArgumentException(
                    "Cannot generate manifests: node " + node.nodeId() + " runs at " + node.host()
                            + ", and they would move it to " + podHost + ", with an empty volume." + OWN_MANIFEST);
        }
    }

    /** Kafka does not know the name of its volume, so only its settings and its address are evidence. */
    static void requireComposeService(ClusterTopology topology, TopologyNode node) {
        Origin origin = origin(topology, node);
        boolean isNoService = node.host().matches("[\\d.]+|.*:.*|.*\\.svc(\\..*)?");
        if (origin == Origin.OWN_FILES || (origin == Origin.RUNNING && isNoService)) {
            throw new IllegalArgumentException("Cannot generate a Compose file: node " + node.nodeId() + " at "
                    + node.host() + " does not have the " + (isNoService ? "address" : "settings")
                    + " of a generated service, so it could get an empty volume." + OWN_MANIFEST
                    + " If its Compose file was generated, pass the topology of that file to changeFrom.");
        }
    }
}
