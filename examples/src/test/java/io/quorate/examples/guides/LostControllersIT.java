// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.topology.QuorumKind;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Follows "Controller disks are lost" of the on-call guide. The four clusters cover each pair of roles, kind of quorum and release. */
@Isolated("a stopped node's ports must stay free")
@DisabledOnOs(OS.WINDOWS)
@Timeout(900)
@Tag("full")
class LostControllersIT {
    private static final String OLD = "3.9.2";
    private static final List<Integer> THREE = List.of(1, 2, 3);

    @TempDir
    Path directory;

    private interface Outage {
        void causeAndRecover(OrdersCluster cluster) throws Exception;
    }

    @Test
    void aBrokersCopyRestoresAllDedicatedControllers() throws Exception {
        assertNothingIsLost(
                new OrdersCluster.Layout(KafkaDistribution.CURRENT, QuorumKind.DYNAMIC, THREE, List.of(11)),
                cluster -> {
                    cluster.hosts.loseDisks(1, 2, 3);

                    new LostControllerSteps(cluster, THREE).follow();
                });
    }

    @Test
    void aRunningCombinedNodeRestoresTheOtherTwo() throws Exception {
        assertNothingIsLost(
                new OrdersCluster.Layout(KafkaDistribution.CURRENT, QuorumKind.STATIC, THREE, THREE), cluster -> {
                    int leader = cluster.activeController();
                    int follower = leader % 3 + 1;
                    cluster.hosts.loseDisks(leader, follower);

                    new LostControllerSteps(cluster, List.of(leader, follower)).follow();
                });
    }

    @Test
    void aCrashedCombinedNodeRestoresTheOtherTwoWithoutAutoJoin() throws Exception {
        assertNothingIsLost(new OrdersCluster.Layout(OLD, QuorumKind.DYNAMIC, THREE, THREE), cluster -> {
            cluster.hosts.kill(1);
            cluster.hosts.loseDisks(2, 3);

            new LostControllerSteps(cluster, List.of(2, 3)).follow();
        });
    }

    @Test
    void aSpoiledCopyIsNotChosenAlthoughItHasTheHighestEpoch() throws Exception {
        assertNothingIsLost(new OrdersCluster.Layout(OLD, QuorumKind.STATIC, List.of(1), List.of(11, 12)), cluster -> {
            Hosts hosts = cluster.hosts;
            hosts.loseDisks(1);
            hosts.node(1)
                    .run("\"$KAFKA_HOME/bin/kafka-storage.sh\" format --config server.properties --cluster-id="
                            + OwnFiles.CLUSTER_ID);
            long firstEmptyStart = System.currentTimeMillis();
            hosts.start(1);
            Await.until(() -> assertThat(List.of(11, 12)).noneMatch(hosts::isRunning));
            // A second election takes the empty controller past the epoch of the lost one.
            hosts.stop(1);
            hosts.start(1, 12);
            Await.until(() -> assertThat(cluster.strays(12))
                    .as("the partitions of the orders and the commits")
                    .hasSize(6));

            LostControllerSteps steps = new LostControllerSteps(cluster, List.of(1));
            steps.follow(firstEmptyStart);

            assertThat(steps.copies().stream().sorted(LostControllerSteps.BY_EPOCH_THEN_OFFSET.reversed()))
                    .map(LostControllerSteps.Copy::node)
                    .containsExactly(12, 11);
        });
    }

    private void assertNothingIsLost(OrdersCluster.Layout layout, Outage outage) {
        try (OrdersCluster cluster = new OrdersCluster(directory, layout)) {
            try {
                cluster.found();
                outage.causeAndRecover(cluster);
                cluster.awaitWhole();
                cluster.assertEveryRecordAndCommit();

                cluster.write();
                for (int id : layout.nodes()) {
                    cluster.hosts.stop(id);
                    cluster.hosts.start(id);
                    cluster.awaitWhole();
                }
                cluster.createTopic("returns");
                cluster.assertEveryRecordAndCommit();
            } catch (AssertionError | Exception e) {
                throw new AssertionError(cluster.hosts.logs(), e);
            }
        }
    }
}
