// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.TopologyNode;
import java.util.List;
import java.util.stream.Stream;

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

    /**
     * A directory below a log dir is no way out, because a broker rejects a directory there that is not named like a partition.
     *
     * @param nextVolume what the files would mount if the metadata directory were added as the node's last log dir
     */
    static void requireStateOnVolumes(ClusterTopology topology, TopologyNode node, String nextVolume) {
        requireMountable(node);
        String metadata = metadataDirectory(topology, node);
        if (node.logDirs().stream().map(Mounts::normalized).noneMatch(normalized(metadata)::equals)) {
            List<String> corrected =
                    Stream.concat(node.logDirs().stream(), Stream.of(metadata)).toList();
            throw new IllegalArgumentException("Node " + node.nodeId() + ": " + METADATA_DIR + "=" + metadata
                    + " is not one of its log dirs " + node.logDirs()
                    + ", and only those get a volume. A container that is"
                    + " recreated without its metadata log can lose every topic. Declare " + corrected
                    + " with logDir(...), in that order, or remove the property if the cluster has never run."
                    + " If the node already runs, first copy the directory to " + nextVolume
                    + ", mount that, and add it to log.dirs by hand. The generated files would replace any other volume"
                    + " with an empty one. Do the same for the other nodes, on one stopped node at a time.");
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
