// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.TopologyNode;

/** Which log directories can be the mount point of a container's volume. */
final class Mounts {
    private Mounts() {}

    /** Kafka splits {@code log.dirs} at commas and trims the parts; container runtimes split a mount at colons. */
    static void requireMountable(TopologyNode node) {
        for (String dir : node.logDirs()) {
            if (!dir.startsWith("/") || dir.contains(",") || dir.contains(":") || !dir.equals(dir.trim())) {
                throw new IllegalArgumentException("Node " + node.nodeId() + ": cannot mount a volume at \"" + dir
                        + "\". Use an absolute path without commas, colons or trailing white space.");
            }
        }
    }
}
