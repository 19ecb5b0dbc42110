// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
class TopicJournalOutageIT {
    /** Each new client picks a bootstrap server at random, so there are several moves. */
    @Test
    @Timeout(240)
    void movesWithAJournalAndClaimsEndWhileABootstrapBrokerIsFrozen() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .node(NodeSpec.broker(3))
                        .property("broker.session.timeout.ms", "6000")
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            NewTopic orders = new NewTopic("orders", Map.of(0, List.of(1))).configs(Map.of("min.insync.replicas", "1"));
            cluster.admin().createTopics(List.of(orders)).all().get();
            quorate.claims().enable();
            Reassignments moves = Reassignments.of(quorate)
                    .journal(TopicJournal.builder(cluster.clientConfig()).build());
            move(moves, 2);

            cluster.pause(3);
            Await.until(() -> assertThat(quorate.observe().onlineBrokers()).containsExactlyInAnyOrder(1, 2));
            for (int broker : List.of(1, 2, 1)) {
                move(moves, broker);
            }
            cluster.resume(3);
        }
    }

    /** A random choice would almost never find the one broker among so many sockets that accept and stay silent. */
    @Test
    @Timeout(120)
    void theJournalDoesNotDependOnALuckyChoiceOfBootstrapServer() throws Exception {
        List<ServerSocket> silent = new ArrayList<>();
        try (TestCluster cluster = TestCluster.builder().nodes(1).start()) {
            StringBuilder servers = new StringBuilder(cluster.bootstrapServers());
            for (int i = 0; i < 100; i++) {
                silent.add(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
                servers.append(",127.0.0.1:").append(silent.get(i).getLocalPort());
            }
            assertThat(cluster.admin().listTopics().names().get()).isEmpty();

            TopicJournal journal = TopicJournal.builder(Map.of("bootstrap.servers", servers.toString()))
                    .build();

            assertThat(journal.unfinished("any")).isEmpty();
        } finally {
            for (ServerSocket socket : silent) {
                socket.close();
            }
        }
    }

    private static void move(Reassignments moves, int broker) throws Exception {
        try (var run = moves.start(moves.plan(ReassignmentGoal.moveTopics(Set.of("orders"), broker)))) {
            assertThat(run.await(Duration.ofMinutes(1)).describe()).startsWith("COMPLETED");
        }
    }
}
