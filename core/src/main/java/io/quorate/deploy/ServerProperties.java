// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.internal.file.PropertiesEntryFormat;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.QuorumKind;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Generates the {@code server.properties} of one node. The properties contain no secrets: passwords are references to files, which Kafka
 * reads through its {@code DirectoryConfigProvider}.
 *
 * <p>Values are preserved exactly: everything but printable ASCII is escaped. Characters that Kafka or a container runtime would treat as
 * separators are rejected. The path of a mounted log directory must not contain a comma or a colon. The path of the secrets directory must
 * not contain a comma, a colon or a closing brace. The SCRAM user name must not contain a comma.
 *
 * <p>A topology whose clients must log in is refused until it declares its controller listener, because the default one is PLAINTEXT and
 * bypasses the login. The exception is the topology of a change to a cluster that already runs that way. {@link ComposeFile} and
 * {@link KubernetesManifests} contain these files, so they refuse the same topologies.
 */
public final class ServerProperties {
    private static final Map<String, String> WHY = Map.of(
            "process.roles",
            "The roles of this node. Brokers and controllers share one id space, and an id never changes after"
                    + " formatting.",
            "controller.quorum.voters",
            "All controllers, identical on every node. Never add one here: new voters could found a second quorum.",
            "controller.quorum.bootstrap.servers",
            "Used to discover the controllers. The voters are stored in the metadata log, and can change at run time.",
            "controller.quorum.auto.join.enable",
            "If true, a controller regains its vote after a lost disk. A retired one also rejoins if it is started.",
            "advertised.listeners",
            "The addresses that clients and other nodes connect to: they must be reachable from there.",
            "broker.rack",
            "Replicas are spread over racks only if every broker has a rack.",
            "log.dirs",
            "Use a subdirectory of the mount point: a lost+found directory would stop the broker.",
            "min.insync.replicas",
            "One less than the replication factor: acks=all writes continue with one broker down, and each"
                    + " record is on two brokers.",
            "config.providers",
            "Passwords are read from files when the node starts. They must not end with a line break.",
            "zookeeper.connect",
            "Stores the metadata in releases before 4.0.");

    private ServerProperties() {}

    /**
     * Returns the properties of a node.
     *
     * @param topology the cluster
     * @param nodeId the node
     * @return the properties, sorted by key
     */
    public static SortedMap<String, String> of(ClusterTopology topology, int nodeId) {
        return new TreeMap<>(properties(topology, nodeId));
    }

    /**
     * Returns the properties file of a node. The entries are ordered for readability, and values that are not obvious have a comment.
     *
     * @param topology the cluster
     * @param nodeId the node
     * @return the text of its {@code server.properties}
     */
    public static String file(ClusterTopology topology, int nodeId) {
        return file(topology, nodeId, FileHeader.of(topology));
    }

    static String file(ClusterTopology topology, int nodeId, String header) {
        StringBuilder text = new StringBuilder(
                "# Node " + nodeId + " of " + topology.name() + ", Kafka " + topology.release() + ".\n" + header);
        properties(topology, nodeId).forEach((key, value) -> {
            String why = WHY.get(key);
            if (why != null) {
                text.append("\n# ").append(why).append('\n');
            }
            text.append(PropertiesEntryFormat.entry(key, value)).append('\n');
        });
        return text.toString();
    }

    private static Map<String, String> properties(ClusterTopology topology, int nodeId) {
        if (topology.quorum() == QuorumKind.STATIC) {
            topology.requireNoSecondQuorum();
        }
        topology.requireNoUndeclaredOpenController();
        return topology.nodeProperties(nodeId);
    }
}
