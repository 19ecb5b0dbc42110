// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.testkit.cluster.internal.Signal;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.LeaderFailover;
import io.quorate.topology.TopologyNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** Measures a column of the table on fail-over in {@code docs/benchmarks.md}. The argument is {@code USUAL} or {@code FAST}. */
final class LeaderFailoverBench {
    private static final int RUNS = 3;

    private LeaderFailoverBench() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createTempDirectory("failover");
        ClusterTopologyBuilder topology = ClusterTopology.builder(ClusterTopology.randomClusterId())
                .release(KafkaDistribution.CURRENT)
                .property(
                        "auto.leader.rebalance.enable",
                        "false") // so that a fenced broker is told by having lost its leaders
                .leaderFailover(LeaderFailover.valueOf(arguments[0]));
        for (int id = 1; id <= 3; id++) {
            topology.node(RenderedCluster.here(TopologyNode.combined(id).build(), directory, "CLIENT", "CONTROLLER"));
        }
        try (RenderedCluster cluster = RenderedCluster.start(
                        topology.build(), KafkaDistribution.of(KafkaDistribution.CURRENT), directory, Map.of());
                Admin admin = cluster.admin()) {
            cluster.awaitAsDeclared(admin);
            admin.createTopics(List.of(new NewTopic("t", 12, (short) 3))).all().get();
            Leaders leaders = new Leaders(cluster, admin, "t");
            for (int run = 0; run < RUNS; run++) {
                kill("a broker", leaders, activeController(admin) % 3 + 1);
                kill("the active controller", leaders, activeController(admin));
            }
            for (int seconds : List.of(1, 3, 6, 12)) {
                pause(leaders, activeController(admin) % 3 + 1, seconds);
            }
        }
    }

    private static void kill(String who, Leaders leaders, int nodeId) throws Exception {
        System.out.println(who + " is killed: new leaders after "
                + leaders.failOver(nodeId).toMillis() + " ms");
        leaders.cluster().start(nodeId);
        leaders.awaitFullIsr();
    }

    private static void pause(Leaders leaders, int nodeId, int seconds) throws Exception {
        leaders.giveTo(nodeId);
        long pid = leaders.cluster().pid(nodeId);
        Signal.stop(pid);
        TimeUnit.SECONDS.sleep(seconds);
        Signal.send("CONT", pid);
        Duration back = leaders.awaitFullIsr();
        System.out.println("a broker pauses for " + seconds + " s: "
                + (leaders.isLeading(nodeId)
                        ? "keeps its leaders"
                        : "fenced, in sync " + back.toMillis() + " ms after the pause"));
    }

    private static int activeController(Admin admin) throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }
}
