// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.QuorumKind;

/** The opening comment of generated properties and YAML files, which says whether they are for a new or an existing cluster. */
final class FileHeader {
    private FileHeader() {}

    static RenderedFile prependTo(RenderedFile file, ClusterTopology topology) {
        return new RenderedFile(file.path(), of(topology) + file.content());
    }

    static String of(ClusterTopology topology) {
        if (topology.isForNewCluster() && topology.quorum() == QuorumKind.DYNAMIC) {
            return """
                    # Generated for a NEW cluster, and only for its first start: with an empty disk, the format command could
                    # found it again and erase data. Once it runs, replace these files and that command with those of
                    # ClusterTopology.changeFrom, even if the topology is unchanged. Then recreate containers one at a time.
                    """;
        }
        return behindGate(topology);
    }

    /** The comment without the advice to replace the founding command, which a {@link FormatGate} runs only with a permit. */
    static String behindGate(ClusterTopology topology) {
        return topology.isForNewCluster() ? """
                # Generated for a NEW cluster. To change a cluster that has run, edit the topology and generate its files
                # through ClusterTopology.changeFrom. Files for a new cluster could found a second quorum in it.
                """ : """
                # Generated for an existing cluster. For the next change, edit the topology and call
                # ClusterTopology.changeFrom again.
                """;
    }
}
