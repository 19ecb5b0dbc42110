// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.TopologyNode;

/** Makes sure that each directory with a node's state is on a volume of its container. Each log dir is the mount point of one. */
final class Mounts {
    private static final String METADATA_DIR = "metadata.log.dir";

    private Mounts() {}

    /** Returns the directory that holds the node's {@code __cluster_metadata-0}. */
    static String metadataDirectory(ClusterTopology topology, TopologyNode node) {
        return topology.nodeProperties(node.nodeId())
                .getOrDefault(METADATA_DIR, node.logDirs().getFirst())
                .trim();
    }

    /** A directory below a log dir is no way out, because a broker rejects a directory there that is not named like a partition. */
    static void requireStateOnVolumes(ClusterTopology topology, TopologyNode node) {
        requireMountable(node);
        String metadata = metadataDirectory(topology, node);
        if (node.logDirs().stream().map(Mounts::normalized).noneMatch(normalized(metadata)::equals)) {
            throw new IllegalArgumentException("Node " + node.nodeId() + ": " + METADATA_DIR + "=" + metadata
                    + " is not one of its log dirs " + node.logDirs()
                    + ", and only those get a volume. A container that is"
                    + " recreated without its metadata log can lose every topic. Remove the property, or also declare that"
                    + " directory with logDir(...) on each node. If the node already runs, first copy the directory to a"
                    + " volume, mount that, and add it to log.dirs by hand, on one stopped node at a time.");
        }
    }

    private static String normalized(String dir) {
        return (dir + "/").replaceAll("/+", "/");
    }

    /** Kafka splits {@code log.dirs} at commas and trims the parts; container runtimes split a mount at colons. */
    private static void requireMountable(TopologyNode node) {
        for (String dir : node.logDirs()) {
            if (!dir.startsWith("/") || dir.contains(",") || dir.contains(":") || !dir.equals(dir.trim())) {
                throw new IllegalArgumentException("Node " + node.nodeId() + ": cannot mount a volume at \"" + dir
                        + "\". Use an absolute path without commas, colons or trailing white space.");
            }
        }
    }
}
