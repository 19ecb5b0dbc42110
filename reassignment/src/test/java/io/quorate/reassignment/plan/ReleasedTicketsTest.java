// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.architecture.ReleasedFile;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.result.Plan;
import io.quorate.result.PlanChangedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Released tickets of a reassignment for each goal, and of durability plans with every type of step. */
class ReleasedTicketsTest {
    private static final long MEGABYTE = 1 << 20;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final ReassignmentGoal EMPTY_LOG_DIR = ReassignmentGoal.emptyLogDir(1, "/data");

    static Stream<Arguments> goals() {
        return Stream.of(
                arguments("rebalance", ReassignmentGoal.rebalance()),
                arguments("add-brokers", ReassignmentGoal.addBrokers(4)),
                arguments("decommission", ReassignmentGoal.decommission(3)),
                arguments("replace-broker", ReassignmentGoal.replaceBroker(3, 4)),
                arguments("move-topics", ReassignmentGoal.moveTopics(Set.of("orders"), 2, 4)),
                arguments("replication-factor", ReassignmentGoal.changeReplicationFactor("orders", 1)),
                arguments("relieve-brokers", ReassignmentGoal.relieveBrokers(1.5)),
                arguments("relieve-disks", ReassignmentGoal.relieveDisks(0.25)),
                arguments("even-log-dirs", ReassignmentGoal.evenLogDirs(1)),
                arguments("empty-log-dir", EMPTY_LOG_DIR),
                arguments("repair-log-dirs", ReassignmentGoal.repairLogDirs()),
                arguments("repair-racks", ReassignmentGoal.repairRacks()),
                arguments("balance-leaders", ReassignmentGoal.balanceLeaders()),
                arguments("evacuate-leadership", ReassignmentGoal.evacuateLeadership(1)),
                arguments(
                        "explicit-target",
                        ReassignmentGoal.explicitTarget(TargetReplicas.of("orders", 0, List.of(4, 2)))));
    }

    /** The plan is restored and not made again, because a later planner may choose other moves for the same goal. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("goals")
    void aTicketKeepsItsGoalAndFacts(String name, ReassignmentGoal goal) throws IOException {
        String ticket = ticket(name);

        ReassignmentPlan plan = restore(ticket, unbalanced());

        assertThat(plan.request().goal()).isEqualTo(goal);
        assertIsOf(ticket, plan);
    }

    @Test
    void aTicketCoversNeitherOtherReplicasNorAnotherTarget() throws IOException {
        String ticket = ticket("explicit-target");
        ClusterState moved = States.edit(
                unbalanced(),
                ORDERS,
                partition -> partition.replicas(List.of(1, 3)).isr(List.of(1, 3)));

        assertIsOf(ticket, moveOrdersTo(4, 2));
        assertRefused(() -> moveOrdersTo(3, 2).requireSameAs(ticket), "replicas of orders-0");
        assertRefused(() -> restore(ticket, moved), "replicas of orders-0");
    }

    @Test
    void onlyATicketThatKeepsTheDiskCoversAPlanThatKeepsIt() throws IOException {
        String keeping = ticket("keep-disk");
        String removing = ticket("empty-log-dir");
        ReassignmentPlan plan = keepingDisk();

        assertIsOf(keeping, plan);
        assertThat(restore(keeping, unbalanced()).request().keepsDisk()).isTrue();
        assertThat(restore(removing, unbalanced()).request().keepsDisk()).isFalse();
        assertRefused(() -> plan.requireSameAs(removing), "the disk stays");
    }

    @Test
    void aDurabilityTicketCoversOnlyItsGrowth() throws IOException {
        String ticket = ticket("durability-growth");

        DurabilityPlan plan = DurabilityPlanner.following(ticket).plan(fragile());

        assertIsOf(ticket, plan);
        assertThat(plan.policy().retired()).containsExactly(5);
        assertRefused(
                () -> DurabilityPlanner.following(ticket)
                        .plan(States.withTopic(fragile(), "refunds", List.of(2)))
                        .requireSameAs(ticket),
                "refunds");
    }

    @Test
    void aDurabilityTicketCoversOnlyItsShrinking() throws IOException {
        String ticket = ticket("durability-shrinking");

        DurabilityPlan plan = DurabilityPlanner.following(ticket).plan(oversized());

        assertIsOf(ticket, plan);
        assertThat(plan.policy().isExact()).isTrue();
        assertRefused(
                () -> DurabilityPlanner.following(ticket)
                        .plan(States.withMinIsr(oversized(), "orders", 2, ConfigValue.Source.DYNAMIC_TOPIC))
                        .requireSameAs(ticket),
                "min.insync.replicas of topic orders");
    }

    @Test
    void theDurabilityTicketsHaveEveryTypeOfStep() throws IOException {
        List<DurabilityStep> steps = new ArrayList<>();
        steps.addAll(DurabilityPlanner.following(ticket("durability-growth"))
                .plan(fragile())
                .steps());
        steps.addAll(DurabilityPlanner.following(ticket("durability-shrinking"))
                .plan(oversized())
                .steps());

        assertThat(DurabilityStep.class.getPermittedSubclasses())
                .allSatisfy(type -> assertThat(steps).hasAtLeastOneElementOfType(type));
    }

    private static ReassignmentPlan keepingDisk() {
        return ReassignmentPlanner.plan(
                unbalanced(),
                ReassignmentRequest.builder(EMPTY_LOG_DIR).keepDisk().build());
    }

    private static ReassignmentPlan moveOrdersTo(Integer... replicas) {
        return ReassignmentPlanner.plan(
                unbalanced(),
                ReassignmentRequest.of(
                        ReassignmentGoal.explicitTarget(TargetReplicas.of("orders", 0, List.of(replicas)))));
    }

    /** Broker 1 leads every partition and has an empty second log dir, broker 4 is empty, and orders-0 is in one rack. */
    private static ClusterState unbalanced() {
        ClusterState state = States.cluster(1, 2, 3, 4);
        for (int broker = 1; broker <= 4; broker++) {
            state = States.withRack(state, broker, broker <= 2 ? "a" : "b");
        }
        state = States.withLogDirs(
                state, 1, States.dir("/data", 724 * MEGABYTE), States.dir("/spare", 1024 * MEGABYTE));
        List<List<Integer>> replicas = List.of(List.of(1, 2), List.of(1, 3), List.of(1, 3));
        for (int partition = 0; partition < replicas.size(); partition++) {
            for (int broker : replicas.get(partition)) {
                state = States.withSize(state, new TopicPartition("orders", partition), broker, 100 * MEGABYTE);
            }
        }
        return States.withTopic(state, "orders", replicas);
    }

    /** Broker 1 has the only replicas, controller 3 has a new disk, controller 4 is no voter yet, and node 5 is gone. */
    private static ClusterState fragile() {
        ClusterState state = States.withNewDisk(States.fence(States.cluster(1, 2, 3, 4, 5, 6), 5), 3);
        MetadataQuorum quorum = state.quorum().orElseThrow();
        state = States.withQuorum(
                state,
                new MetadataQuorum(
                        quorum.leadership(),
                        quorum.voters(),
                        List.of(States.caughtUp(3), States.caughtUp(4), States.caughtUp(6)),
                        Map.of()));
        return States.withTopic(state, "orders", List.of(1), List.of(1), List.of(1));
    }

    /** The topic has more replicas and a higher min.insync.replicas than an exact policy allows. */
    private static ClusterState oversized() {
        ClusterState state = States.withTopic(States.cluster(1, 2, 3), "orders", List.of(1, 2, 3), List.of(1, 2, 3));
        return States.withMinIsr(state, "orders", 3, ConfigValue.Source.DYNAMIC_TOPIC);
    }

    private static String ticket(String name) throws IOException {
        return ReleasedFile.of("0682cb05/ticket-" + name + ".json").text();
    }

    private static ReassignmentPlan restore(String ticket, ClusterState state) {
        return StoredPlan.restore(ticket, state, _ -> Map.of());
    }

    private static void assertIsOf(String ticket, Plan plan) {
        for (String name : List.of("executable", "fingerprint", "facts", "pending", "terms")) {
            assertThat(field(plan.toJson(), name)).isEqualTo(field(ticket, name));
        }
        assertThat(field(ticket, "fingerprint")).contains(plan.fingerprint());
        plan.requireSameAs(ticket);
    }

    private static void assertRefused(ThrowingCallable comparison, String difference) {
        assertThatThrownBy(comparison).isInstanceOf(PlanChangedException.class).hasMessageContaining(difference);
    }

    /** Returns the text of a top-level field, which is recognized by its indentation. */
    private static String field(String ticket, String name) {
        Matcher field = Pattern.compile("(?ms)^  \"" + name + "\": .*?(?=,\\n  \"|\\n})")
                .matcher(ticket);
        assertThat(field.find()).as("%s in %s", name, ticket).isTrue();
        return field.group();
    }
}
