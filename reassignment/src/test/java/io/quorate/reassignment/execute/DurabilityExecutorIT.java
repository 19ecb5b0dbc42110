// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Partition;
import io.quorate.internal.client.ClientFeature;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.problem.Problem;
import io.quorate.reassignment.Brokers;
import io.quorate.reassignment.Everywhere;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityAdvice;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.progress.DurabilityEvent;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@CanIgnoreReturnValue
@Tag("full")
class DurabilityExecutorIT {
    private static final DurabilityPolicy POLICY = DurabilityPolicy.builder().build();

    @Test
    void takesOneBrokerToThreeUnderLoadThoughItsProcessIsKilledAtFourSteps() throws Exception {
        try (TestCluster cluster = calm().nodes(1)
                .property("share.coordinator.state.topic.replication.factor", "1")
                .property("share.coordinator.state.topic.min.isr", "1")
                .start()) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic("orders", 4, (short) 1), new NewTopic("payments", 3, (short) 1)))
                    .all()
                    .get();
            Numbers.createInternalTopics(cluster.clientConfig(), "orders");
            Numbers.fill(cluster.clientConfig(), "payments", 3, 6);
            assertThat(plan(cluster, POLICY).describe()).contains("Start 2 more brokers and plan again");
            cluster.addNode(NodeSpec.combined(2));
            cluster.addNode(NodeSpec.combined(3));
            Everywhere.await(cluster.admin(), ClusterConditions.brokersOnline(Set.of(1, 2, 3)));
            assertThat(plan(cluster, POLICY).bytesToCopy()).isGreaterThan(2 * 5_000_000);
            if (Brokers.areAtLeast("4.1")) {
                assertThat(plan(cluster, POLICY).describe())
                        .contains(
                                "Set share.coordinator.state.topic.replication.factor=3",
                                "Set share.coordinator.state.topic.min.isr=2");
            }

            try (Numbers numbers = Numbers.startWriting(cluster.clientConfig(), "orders")) {
                kill(cluster, DurabilityEvent.StepFinished.class, DurabilityStep.AddVoter.class);
                kill(cluster, DurabilityEvent.StepAdvanced.class, DurabilityStep.GrowReplicas.class);
                kill(cluster, DurabilityEvent.StepStarted.class, DurabilityStep.RaiseMinIsr.class);
                kill(cluster, DurabilityEvent.StepStarted.class, DurabilityStep.SpreadLeaders.class);
                DurabilityResult result = run(cluster, POLICY);
                assertThat(result.isSuccess()).as(result.describe()).isTrue();

                // Each number once, none missing: nothing was lost, nothing came twice.
                List<Integer> written = numbers.end();
                assertThat(written).isNotEmpty();
                assertThat(numbers.readAll(4)).isEqualTo(written);
            }
            ClusterState state = awaitNothingToDo(cluster, POLICY);
            for (String topic : List.of("orders", "payments", "__consumer_offsets", "__transaction_state")) {
                assertThat(state.topic(topic).orElseThrow().partitions())
                        .as(topic)
                        .allSatisfy(found -> assertThat(found.isr()).hasSize(3));
                assertThat(state.minInSyncReplicas(topic)).as(topic).hasValue(2);
            }
            takesReplicasAwayOnlyAfterMinInSyncReplicasWhereThePolicyIsExact(cluster);
        }
    }

    @Test
    void addsMereControllersReplacesOneThatGotANewDiskAndForgetsNodesThatAreGone() throws Exception {
        try (TestCluster cluster =
                Brokers.withOneController(KafkaDistribution.CURRENT, 4).start()) {
            TestNode second = cluster.addNode(NodeSpec.controller(102));
            TestNode third = cluster.addNode(NodeSpec.controller(103));
            Everywhere.await(cluster.admin(), ClusterConditions.brokersOnline(Set.of(1, 2, 3)));
            assertThat(plan(cluster, POLICY).advice())
                    .hasAtLeastOneElementOfType(DurabilityAdvice.TooFewControllers.class)
                    .filteredOn(DurabilityAdvice.UnknownControllerEndpoint.class::isInstance)
                    .containsExactly(
                            new DurabilityAdvice.UnknownControllerEndpoint(102),
                            new DurabilityAdvice.UnknownControllerEndpoint(103));
            DurabilityPolicy named = DurabilityPolicy.builder()
                    .controllerEndpoint(102, endpoint(second))
                    .controllerEndpoint(103, endpoint(third))
                    .build();

            DurabilityResult result = run(cluster, named);

            assertThat(result.isSuccess()).as(result.describe()).isTrue();
            ClusterState grown = awaitNothingToDo(cluster, POLICY);
            int leader = grown.quorum().value().orElseThrow().leadership().leaderId();
            cluster.stop(4);
            giveNewDisk(cluster, leader == 102 ? third : second);
            DurabilityPolicy without =
                    DurabilityPolicy.builder().retire(Set.of(4)).build();
            awaitSteps(cluster, without, List.of("ReplaceVoter", "ForgetNode"));

            DurabilityResult mended = run(cluster, without);

            assertThat(mended.isSuccess()).as(mended.describe()).isTrue();
            // Before 4.0 nobody can see that a broker is unregistered, so the step is planned each time.
            ClusterState after =
                    awaitSteps(cluster, without, Brokers.areAtLeast("4.0") ? List.of() : List.of("ForgetNode"));
            assertThat(after.quorum().value().orElseThrow().voters()).hasSize(3);
            assertThatThrownBy(() -> cluster.admin().unregisterBroker(4).all().get())
                    .hasCauseInstanceOf(BrokerIdNotRegisteredException.class);

            int retired = after.quorum().value().orElseThrow().leadership().leaderId() == 102 ? 103 : 102;
            cluster.stop(retired);
            DurabilityPolicy fewer = DurabilityPolicy.builder()
                    .controllers(1)
                    .retire(Set.of(retired))
                    .build();
            awaitSteps(cluster, fewer, List.of("ForgetNode"));
            DurabilityResult shrunk = run(cluster, fewer);
            assertThat(shrunk.failure()).isEmpty();
            assertThat(shrunk.describe()).contains("2 voters");
            if (Brokers.areAtLeast("4.4") && ClientFeature.UNREGISTER_CONTROLLER.isAvailable()) {
                assertThat(shrunk.unverified()).isEmpty();
                assertThatThrownBy(() -> cluster.admin()
                                .unregisterController(retired)
                                .all()
                                .get())
                        .hasMessageContaining("ControllerIdNotRegisteredException");
            } else {
                assertThat(shrunk.unverified()).extracting(Problem::kind).contains(Problem.Kind.UNSUPPORTED);
            }
        }
    }

    /** What an operator does with a controller whose disk has died: an empty one, formatted without initial controllers. */
    private static void giveNewDisk(TestCluster cluster, TestNode node) throws IOException {
        cluster.stop(node.nodeId());
        Path meta = node.dataDirectory().resolve("meta.properties");
        Files.writeString(
                meta, Files.readString(meta).replaceAll("directory.id=.*", "directory.id=" + Uuid.randomUuid()));
        try (Stream<Path> log = Files.walk(meta.resolveSibling("__cluster_metadata-0"))) {
            for (Path file : log.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        cluster.start(node.nodeId());
    }

    private static void takesReplicasAwayOnlyAfterMinInSyncReplicasWhereThePolicyIsExact(TestCluster cluster)
            throws Exception {
        Everywhere.create(
                cluster.admin(), new NewTopic("wide", 4, (short) 3).configs(Map.of("min.insync.replicas", "2")));
        Numbers.fill(cluster.clientConfig(), "wide", 4, 2);
        DurabilityPolicy narrow = DurabilityPolicy.builder()
                .replicationFactor(2)
                .minInSyncReplicas(1)
                .topics("wide"::equals)
                .exactly()
                .build();
        assertThat(plan(cluster, narrow).steps())
                .extracting(step -> step.getClass().getSimpleName())
                .containsSubsequence("LowerMinIsr", "ShrinkReplicas");

        DurabilityResult result = run(cluster, narrow);

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        Everywhere.await(cluster.admin(), state -> {
            List<List<Integer>> found = state.topic("wide").orElseThrow().partitions().stream()
                    .map(Partition::replicas)
                    .toList();
            boolean narrowed = found.stream().allMatch(replicas -> replicas.size() == 2);
            OptionalInt minIsr = state.minInSyncReplicas("wide");
            return narrowed && minIsr.equals(OptionalInt.of(1))
                    ? List.of()
                    : List.of("wide has " + found + " and min.insync.replicas " + minIsr);
        });
    }

    /** No broker is killed here, and with a session of 2 s a busy machine moves leaders. */
    private static TestClusterBuilder calm() {
        return Brokers.builder().property("broker.session.timeout.ms", "9000");
    }

    private static ClusterState awaitNothingToDo(TestCluster cluster, DurabilityPolicy policy) {
        return awaitSteps(cluster, policy, List.of());
    }

    /** Who is asked may have heard of less than who was asked before. */
    private static ClusterState awaitSteps(TestCluster cluster, DurabilityPolicy policy, List<String> steps) {
        return ClusterWatch.using(ClusterObserver.builder(cluster.admin()).build())
                .await(
                        state -> {
                            DurabilityPlan plan =
                                    DurabilityPlanner.targeting(policy).plan(state);
                            boolean isSo = plan.problems().isEmpty()
                                    && steps.equals(plan.steps().stream()
                                            .map(step -> step.getClass().getSimpleName())
                                            .toList());
                            return isSo ? List.of() : List.of(plan.describe());
                        },
                        Duration.ofMinutes(1));
    }

    private static ControllerEndpoint endpoint(TestNode node) {
        var found = node.controllerEndpoint().orElseThrow();
        return new ControllerEndpoint(found.listener(), new Endpoint(found.host(), found.port()));
    }

    private static void kill(
            TestCluster cluster, Class<? extends DurabilityEvent> event, Class<? extends DurabilityStep> step) {
        DurabilityJob.killAt(cluster.bootstrapServers(), event, step);
        assertThat(plan(cluster, POLICY).isEmpty()).isFalse();
    }

    private static DurabilityPlan plan(TestCluster cluster, DurabilityPolicy policy) {
        return DurabilityPlanner.targeting(policy)
                .plan(Quorate.using(cluster.admin()).observe());
    }

    private static DurabilityResult run(TestCluster cluster, DurabilityPolicy policy) {
        List<DurabilityEvent> events = new ArrayList<>();
        try (DurabilityExecution run = Reassignments.of(Quorate.using(cluster.admin()))
                .durabilityListener(events::add)
                .start(plan(cluster, policy))) {
            DurabilityResult result = run.await(Duration.ofMinutes(3));
            assertThat(events).isNotEmpty();
            return result;
        }
    }
}
