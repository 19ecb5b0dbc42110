// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.ReplacedVoter;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Uuid;

/** Gives a node an empty metadata log with another directory id, as a new disk would that was formatted for the same node. */
public final class NewDisk {
    private NewDisk() {}

    public static void give(TestCluster cluster, int nodeId) throws IOException {
        TestNode node = cluster.node(nodeId);
        cluster.stop(nodeId);
        Path log = node.dataDirectory().resolve("__cluster_metadata-0");
        List<Path> files;
        try (Stream<Path> all = Files.walk(log)) {
            files = all.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path file : files) {
            Files.delete(file);
        }
        Path properties = node.dataDirectory().resolve("meta.properties");
        Files.writeString(
                properties,
                Files.readString(properties).replaceAll("directory\\.id=.*", "directory.id=" + Uuid.randomUuid()));
        cluster.start(nodeId);
    }

    /** The remedy: removes the old voter and adds the new one. */
    public static void restoreVote(Admin admin, MetadataQuorum quorum) {
        ReplacedVoter replaced = quorum.replacedVoters().getFirst();
        ControllerEndpoint old = Objects.requireNonNull(quorum.endpoints().get(replaced.nodeId()))
                .getFirst();
        RaftVoterEndpoint endpoint = new RaftVoterEndpoint(
                old.listener(), old.endpoint().host(), old.endpoint().port());
        Live.get(admin.removeRaftVoter(replaced.nodeId(), replaced.votingDirectoryId())
                .all());
        Live.get(admin.addRaftVoter(replaced.nodeId(), replaced.currentDirectoryId(), Set.of(endpoint))
                .all());
    }
}
