// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.text.Text;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * Refuses to generate deployment files that would restart a running node with an empty volume, or start a second quorum in a running
 * cluster. The generators in {@code io.quorate.deploy} reach these checks through {@link ClusterTopology} before they produce files. The
 * evidence is each node's {@link Origin}: it is only declared, it runs (perhaps from generated files), or it runs from the user's own files.
 */
final class GeneratedFileGuard {
    private static final String OWN_MANIFEST_REMEDY =
            " Add nodes in your own manifest instead: give each its own node.id,"
                    + " advertised.listeners and volume, set controller.quorum.bootstrap.servers, and format it with"
                    + " --no-initial-controllers. See \"From one broker to three\" in the manual.";

    private GeneratedFileGuard() {}

    /**
     * Returns the origin that counts for a node in this topology. In a topology that declares a new cluster, and was not itself read from
     * a running one, every node counts as declared, because a node that was copied from a running cluster only serves as a template there.
     */
    static Origin effectiveOrigin(ClusterTopology topology, TopologyNode node) {
        return topology.isReadFromCluster || !topology.isForNewCluster() ? node.origin : Origin.DECLARED;
    }

    /**
     * Refuses controllers that were added to a topology read from a running cluster, because their files could found a quorum of their own.
     * Also refuses a new cluster whose id is not a Kafka UUID.
     */
    static void requireNoSecondQuorum(ClusterTopology topology) {
        List<Integer> addedControllers = topology.controllers().stream()
                .filter(node -> node.origin == Origin.DECLARED)
                .map(TopologyNode::nodeId)
                .toList();
        if (topology.isReadFromCluster && !addedControllers.isEmpty()) {
            throw new IllegalArgumentException("Cannot generate files from a topology that was read from a running"
                    + " cluster: " + Text.named("controller", addedControllers)
                    + " could found a second quorum in it. Declare the"
                    + " nodes with ClusterTopology.builder, and generate the files from"
                    + " changeFrom(quorate.topology()).topology().");
        }
        if (topology.isForNewCluster() && !topology.isReadFromCluster && !isUuid(topology.clusterId())) {
            throw invalidClusterId(topology.clusterId());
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

    static IllegalArgumentException invalidClusterId(String clusterId) {
        return new IllegalArgumentException("Invalid id for a new cluster: \"" + clusterId
                + "\". A unique id keeps nodes from joining the wrong cluster, so generate one with"
                + " ClusterTopology.randomClusterId() or kafka-storage random-uuid. A running cluster must keep its id:"
                + " generate its files from changeFrom(quorate.topology()).topology().");
    }

    /** Refuses manifests that would move a running node from its host to a pod with another DNS name, and so to an empty volume. */
    static void requireUnchangedHost(ClusterTopology topology, TopologyNode node, String podHost) {
        if (effectiveOrigin(topology, node) != Origin.DECLARED && !node.host().equals(podHost)) {
            throw new IllegalArgumentException("Cannot generate manifests: node " + node.nodeId() + " runs at "
                    + node.host() + ", and they would move it to " + podHost + ", with an empty volume."
                    + OWN_MANIFEST_REMEDY);
        }
    }

    /**
     * Refuses a Compose file if a running node evidently was not started from a generated one. Kafka does not know the name of a node's
     * volume, so the only evidence is the node's settings and its address.
     */
    static void requireComposeService(ClusterTopology topology, TopologyNode node) {
        Origin origin = effectiveOrigin(topology, node);
        // An IPv4 address, an IPv6 address or a Kubernetes DNS name is not the name of a Compose service.
        boolean hasNonComposeHost = node.host().matches("[\\d.]+|.*:.*|.*\\.svc(\\..*)?");
        if (origin == Origin.OWN_FILES || (origin == Origin.RUNNING && hasNonComposeHost)) {
            throw new IllegalArgumentException("Cannot generate a Compose file: node " + node.nodeId() + " at "
                    + node.host() + " does not have the " + (hasNonComposeHost ? "address" : "settings")
                    + " of a generated service, so it could get an empty volume." + OWN_MANIFEST_REMEDY
                    + " If its Compose file was generated, pass the topology of that file to changeFrom.");
        }
    }

    /** A host names a node's service and its volumes, so of two nodes on one host, the file would keep only the last. */
    static void requireOwnComposeHosts(ClusterTopology topology) {
        Map<String, TopologyNode> byHost = new HashMap<>();
        for (TopologyNode node : topology.nodes().values()) {
            TopologyNode other = byHost.putIfAbsent(node.host().toLowerCase(Locale.ROOT), node);
            if (other != null) {
                throw new IllegalArgumentException("Cannot generate a Compose file: nodes " + other.nodeId() + " and "
                        + node.nodeId() + " both have the host " + node.host()
                        + ", which names a service and its volumes."
                        + " Give each node its own host, or leave it out to get kafka-ID. If a container already runs under"
                        + " that name, keep it for the node that it runs.");
            }
        }
    }
}
