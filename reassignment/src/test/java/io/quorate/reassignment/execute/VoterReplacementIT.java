// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Endpoint;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.reassignment.Brokers;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.cluster.Timeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Controllers move, join by themselves and retire. The voters are read with a raw {@code Admin}. */
@Tag("full")
class VoterReplacementIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @Test
    void votersAreReplacedAtNewAddressesAndBesideAutoJoin() throws Exception {
        assumeTrue(Brokers.areAtLeast("4.2"), "auto-join needs Kafka 4.2");
        try (TestCluster cluster = Brokers.builder()
                .node(NodeSpec.combined(1))
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .property("controller.quorum.fetch.timeout.ms", "4000")
                .startTimeout(PATIENCE)
                .start()) {
            cluster.placeNode(NodeSpec.combined(2));
            cluster.placeNode(NodeSpec.controller(103));
            cluster.start(2, 103);
            controllersBeyondThePolicyAreNamed(cluster);
            aCombinedNodeMoves(cluster, freePort());
            int port = freePort();
            aDedicatedControllerMoves(cluster, port);
            aRetiredControllerRejoins(cluster, port);
        }
    }

    @Test
    void theAdviceLeadsFromThreeVotersWithADeadOneToOne() throws Exception {
        try (TestCluster cluster = Brokers.builder()
                .quorum(Quorum.DYNAMIC)
                .node(NodeSpec.combined(1))
                .node(NodeSpec.combined(2))
                .node(NodeSpec.broker(3))
                .node(NodeSpec.controller(103))
                .startTimeout(PATIENCE)
                .start()) {
            cluster.stop(103);
            awaitPlan(cluster, oneVoterWithout(), "Start voter 103");
            // The leader is the harder one to remove, because it must also hand over.
            int retired = quorum(cluster).leaderId();
            assertThat(awaitPlan(cluster, oneVoterWithout(retired), "Start voter 103")
                            .describe())
                    .contains("Do not stop node " + retired)
                    .doesNotContain("removeRaftVoter");

            DurabilityResult two =
                    run(cluster, awaitPlan(cluster, oneVoterWithout(retired, 103), "Unregister retired node 103"));
            assertThat(voters(cluster)).containsExactly(1, 2);
            assertThat(two.describe()).contains("Do not stop node " + retired).doesNotContain("stop each");

            Matcher call = Pattern.compile("removeRaftVoter\\((\\d+), Uuid.fromString\\(\"(.+?)\"")
                    .matcher(awaitPlan(cluster, oneVoterWithout(retired), "removeRaftVoter")
                            .describe());
            assertThat(call.find()).isTrue();
            cluster.admin()
                    .removeRaftVoter(Integer.parseInt(call.group(1)), Uuid.fromString(call.group(2)))
                    .all()
                    .get();
            awaitPlan(cluster, oneVoterWithout(retired), "stop it, and plan again");
            cluster.stop(retired);
            run(cluster, awaitPlan(cluster, oneVoterWithout(retired), "Unregister retired node " + retired))
                    .requireSuccess();

            assertThat(voters(cluster)).containsExactly(retired == 1 ? 2 : 1);
            cluster.admin()
                    .createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
        }
    }

    private static DurabilityPolicy.Builder oneVoterWithout(Integer... retired) {
        return policy().controllers(1).retire(Set.of(retired));
    }

    private static void controllersBeyondThePolicyAreNamed(TestCluster cluster) throws Exception {
        run(cluster, awaitPlan(cluster, policy().controllers(1), "103 without a vote"))
                .requireSuccess();
        assertThat(voters(cluster)).containsExactly(1);

        int port = cluster.node(103).controllerEndpoint().orElseThrow().port();
        run(cluster, awaitPlan(cluster, policyWith103At(port), "Add controller 103"))
                .requireSuccess();
        assertThat(voters(cluster)).containsExactly(1, 2, 103);
    }

    private static void aCombinedNodeMoves(TestCluster cluster, int port) throws Exception {
        move(cluster, 2, port);

        run(cluster, awaitPlan(cluster, policy(), "Replace the voter entry of controller 2"))
                .requireSuccess();

        assertVotesAt(cluster, 2, port);
    }

    private static void aDedicatedControllerMoves(TestCluster cluster, int port) throws Exception {
        move(cluster, 103, port);
        DurabilityPlan plan = awaitPlan(cluster, policy(), "Controller 103 is added at its old address");
        CountDownLatch advised = new CountDownLatch(1);
        try (DurabilityExecution run = Reassignments.of(Quorate.using(cluster.admin()))
                .durabilityListener(event -> {
                    if (event.describe().contains("controllerEndpoint(103")) {
                        advised.countDown();
                    }
                })
                .start(plan)) {
            assertThat(advised.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            run.cancel();
            assertThat(run.await(PATIENCE).isSuccess()).isFalse();
        }

        run(cluster, awaitPlan(cluster, policyWith103At(port), "Add controller 103"))
                .requireSuccess();

        assertVotesAt(cluster, 103, port);
    }

    private static void aRetiredControllerRejoins(TestCluster cluster, int port) throws Exception {
        DurabilityPolicy.Builder without = policy().controllers(1).retire(Set.of(103));
        cluster.stop(103);
        DurabilityPlan retirement = awaitPlan(cluster, without, "remove it from the quorum's voters");
        run(cluster, retirement).requireSuccess();
        assertThat(voters(cluster)).containsExactly(1, 2);
        // Kafka still lists the removed voter as an observer.
        DurabilityPlan addition = awaitPlan(cluster, policyWith103At(port), "Add controller 103");

        cluster.configure(103, Map.of("controller.quorum.auto.join.enable", "true"), Set.of());
        cluster.launch(103);

        DurabilityPlan again = awaitPlan(cluster, without, "Node 103 is retired by the policy but still running");
        assertThat(run(cluster, again).isSuccess()).isFalse();
        assertThat(run(cluster, retirement).describe()).contains("controller 103 is running and voting again");
        awaitPlan(cluster, policyWith103At(port), "Nothing to do").requireSameAs(addition.toJson());
        run(cluster, addition).requireSuccess();
        assertVotesAt(cluster, 103, port);
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** Restarts a node with an empty disk and another controller port. */
    private static void move(TestCluster cluster, int nodeId, int port) throws IOException {
        TestNode node = cluster.node(nodeId);
        String listeners = cluster.properties(nodeId).getOrDefault("listeners", "");
        cluster.stop(nodeId);
        Files.move(node.dataDirectory(), node.dataDirectory().resolveSibling("lost"));
        cluster.configure(
                nodeId, Map.of("listeners", listeners.replaceAll("(CONTROLLER://[^:]*):\\d+", "$1:" + port)), Set.of());
        cluster.launch(nodeId);
    }

    private static DurabilityPolicy.Builder policy() {
        return DurabilityPolicy.builder().replicationFactor(2).minInSyncReplicas(1);
    }

    private static DurabilityPolicy.Builder policyWith103At(int port) {
        return policy().controllerEndpoint(103, new ControllerEndpoint("CONTROLLER", new Endpoint("127.0.0.1", port)));
    }

    @CanIgnoreReturnValue
    private static DurabilityPlan awaitPlan(TestCluster cluster, DurabilityPolicy.Builder policy, String text) {
        DurabilityPlanner planner = DurabilityPlanner.targeting(policy.build());
        return planner.plan(ClusterWatch.using(
                        ClusterObserver.builder(cluster.admin()).build())
                .await(
                        state -> {
                            DurabilityPlan plan = planner.plan(state);
                            return plan.isExecutable() && plan.describe().contains(text)
                                    ? List.of()
                                    : List.of(plan.describe());
                        },
                        PATIENCE));
    }

    private static DurabilityResult run(TestCluster cluster, DurabilityPlan plan) {
        try (DurabilityExecution run =
                Reassignments.of(Quorate.using(cluster.admin())).start(plan)) {
            return run.await(PATIENCE);
        }
    }

    private static void assertVotesAt(TestCluster cluster, int nodeId, int port) throws Exception {
        assertThat(voters(cluster)).containsExactly(1, 2, 103);
        assertThat(quorum(cluster).nodes())
                .hasEntrySatisfying(
                        nodeId,
                        node -> assertThat(node.endpoints().getFirst().port()).isEqualTo(port));
    }

    private static List<Integer> voters(TestCluster cluster) throws Exception {
        return quorum(cluster).voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .sorted()
                .toList();
    }

    private static QuorumInfo quorum(TestCluster cluster) throws Exception {
        return cluster.admin().describeMetadataQuorum().quorumInfo().get();
    }
}
