// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import static io.quorate.reassignment.plan.States.NOW;
import static io.quorate.reassignment.plan.States.OLD_DISK;
import static io.quorate.reassignment.plan.States.cluster;
import static io.quorate.reassignment.plan.States.fence;
import static io.quorate.reassignment.plan.States.quorum;
import static io.quorate.reassignment.plan.States.withBrokerConfig;
import static io.quorate.reassignment.plan.States.withKraftVersion;
import static io.quorate.reassignment.plan.States.withNewDisk;
import static io.quorate.reassignment.plan.States.withQuorum;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.QuorumReplica;
import io.quorate.reassignment.durability.DurabilityAdvice.StaticQuorum;
import io.quorate.reassignment.durability.DurabilityAdvice.TooFewControllers;
import io.quorate.reassignment.durability.DurabilityAdvice.UnknownControllerEndpoint;
import io.quorate.reassignment.durability.DurabilityStep.AddVoter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumGrowthTest {
    private static final DurabilityPolicy POLICY = DurabilityPolicy.builder().build();

    @Test
    void addsCombinedNodesWithTheEndpointOfTheirOwnConfigs() {
        QuorumGrowth growth = QuorumGrowth.plan(POLICY, cluster(1, 2, 3), node -> false);

        assertThat(growth.steps())
                .containsExactly(new AddVoter(2, new Uuid(9, 2), at(2)), new AddVoter(3, new Uuid(9, 3), at(3)));
        assertThat(growth.advice()).isEmpty();
        assertThat(growth.steps().getFirst().describe())
                .isEqualTo("Add controller 2 (host2:9093) to the quorum once it has caught up");
    }

    @Test
    void addsNoneWhereThereAreEnoughOrMore() {
        assertThat(plan(withQuorum(cluster(1, 2, 3, 4), quorum(List.of(1, 2, 3), List.of(4)))))
                .isEqualTo(new QuorumGrowth(List.of(), List.of(), List.of()));
        assertThat(plan(withQuorum(cluster(1, 2, 3, 4), quorum(List.of(1, 2, 3, 4), List.of()))))
                .isEqualTo(new QuorumGrowth(List.of(), List.of(), List.of()));
    }

    @Test
    void finishesAPairThatACrashLeftHalfWay() {
        ClusterState state = withQuorum(cluster(1, 2, 3), quorum(List.of(1, 2), List.of(3)));

        assertThat(nodes(plan(state))).containsExactly(3);
    }

    @Test
    void prefersTheRackWithTheFewestVotersUnlessAStoredPlanChoseOthers() {
        ClusterState plain = cluster(1, 2, 3, 4);
        ClusterState racks = plain.toBuilder()
                .brokers(Observed.present(plain.brokers().orElseThrow().stream()
                        .map(one -> new Broker(
                                one.nodeId(),
                                one.endpoint(),
                                List.of("a", "a", "b", "c").get(one.nodeId() - 1),
                                false))
                        .toList()))
                .build();
        String ticket = DurabilityPlanner.targeting(POLICY).plan(plain).toJson();

        assertThat(nodes(plan(plain))).containsExactly(2, 3);
        assertThat(nodes(plan(racks))).containsExactly(3, 4);
        DurabilityPlanner.following(ticket).plan(racks).requireSameAs(ticket);
    }

    @Test
    void doesNotMakeTheQuorumEven() {
        QuorumGrowth growth = plan(cluster(1, 2));

        assertThat(growth.steps()).isEmpty();
        assertThat(growth.advice()).containsExactly(new TooFewControllers(Set.of(1), Set.of(2), 3));
        assertThat(growth.advice().getFirst().describe())
                .contains("voters [1], but the policy requires 3", "could be added: [2]", "--no-initial-controllers");
    }

    @Test
    void goesAsFarAsItCanWhereTwoPairsAreWanted() {
        DurabilityPolicy five = DurabilityPolicy.builder().controllers(5).build();

        QuorumGrowth growth = QuorumGrowth.plan(five, cluster(1, 2, 3, 4), node -> false);

        assertThat(nodes(growth)).containsExactly(2, 3);
        assertThat(growth.advice()).containsExactly(new TooFewControllers(Set.of(1), Set.of(2, 3, 4), 5));
    }

    @Test
    void leavesAnEvenQuorumThatCannotGrow() {
        QuorumGrowth growth = plan(withQuorum(cluster(1, 2), quorum(List.of(1, 2), List.of())));

        assertThat(growth.steps()).isEmpty();
        assertThat(growth.advice()).containsExactly(new TooFewControllers(Set.of(1, 2), Set.of(), 3));
    }

    @Test
    void saysWhatToDoWhereTheQuorumIsStatic() {
        QuorumGrowth growth = plan(withKraftVersion(cluster(1, 2, 3), 0));

        assertThat(growth.steps()).isEmpty();
        assertThat(growth.advice()).containsExactly(new StaticQuorum(Set.of(1), 3));
        assertThat(growth.advice().getFirst().describe())
                .contains(
                        "static (kraft.version 0) with voters [1]; the policy requires 3",
                        "alsoFinalize(\"kraft.version\")")
                .contains("the loss of one controller blocks");
        assertThat(new StaticQuorum(Set.of(1, 2, 3, 4, 5), 7).describe()).contains("the loss of 3 controllers blocks");
    }

    @Test
    void saysNothingOfAStaticQuorumThatIsLargeEnough() {
        ClusterState state = withQuorum(cluster(1, 2, 3), quorum(List.of(1, 2, 3), List.of()));

        assertThat(plan(withKraftVersion(state, 0)).advice()).isEmpty();
    }

    @Test
    void takesTheEndpointOfAMereControllerFromThePolicy() {
        ClusterState state = withQuorum(cluster(1, 2, 3), quorum(List.of(101), List.of(1, 102, 103)));
        state = withBrokerConfig(state, 1, "process.roles", "broker");

        assertThat(plan(state).steps()).isEmpty();
        assertThat(plan(state).advice())
                .containsExactly(
                        new UnknownControllerEndpoint(102),
                        new UnknownControllerEndpoint(103),
                        new TooFewControllers(Set.of(101), Set.of(102, 103), 3));
        assertThat(plan(state).advice().getFirst().describe()).contains("controllerEndpoint(102");

        DurabilityPolicy named = DurabilityPolicy.builder()
                .controllerEndpoint(102, at(102).getFirst())
                .controllerEndpoint(103, at(103).getFirst())
                .build();
        assertThat(QuorumGrowth.plan(named, state, node -> false))
                .isEqualTo(new QuorumGrowth(
                        List.of(
                                new AddVoter(102, new Uuid(9, 102), at(102)),
                                new AddVoter(103, new Uuid(9, 103), at(103))),
                        List.of(),
                        List.of()));
    }

    @Test
    void leavesBrokersOutThatAreNoControllers() {
        ClusterState state = withBrokerConfig(cluster(1, 2, 3, 4), 2, "process.roles", "broker");

        assertThat(nodes(plan(state))).containsExactly(3, 4);
    }

    @Test
    void takesTheDirectoryThatAFormattedControllerFetchesInto() {
        QuorumReplica old = new QuorumReplica(
                2, new Uuid(8, 8), new QuorumReplica.Progress(50, Optional.of(NOW.minusSeconds(60)), Optional.empty()));
        QuorumReplica silent = new QuorumReplica(
                3, new Uuid(8, 9), new QuorumReplica.Progress(-1, Optional.empty(), Optional.empty()));
        MetadataQuorum quorum = quorum(List.of(1), List.of(2, 3));
        MetadataQuorum both = new MetadataQuorum(
                quorum.leadership(),
                quorum.voters(),
                List.of(
                        old,
                        quorum.observers().get(1),
                        silent,
                        quorum.observers().get(0)),
                Map.of());

        assertThat(plan(withQuorum(cluster(1, 2, 3), both))).isEqualTo(plan(cluster(1, 2, 3)));
    }

    @Test
    void aControllerWithANewDiskTakesItsOwnPlace() {
        ClusterState state = withNewDisk(cluster(1, 2, 3), 3);

        assertThat(plan(state))
                .isEqualTo(new QuorumGrowth(
                        List.of(new ReplaceVoter(new AddVoter(3, new Uuid(9, 3), at(3)), OLD_DISK)),
                        List.of(),
                        List.of()));
        assertThat(plan(state).steps().getFirst().describe())
                .isEqualTo(
                        "Replace the voter entry of controller 3 once its new disk has caught up: metadata log directory "
                                + new Uuid(9, 3) + " instead of " + OLD_DISK);
        assertThat(DurabilityChecklist.of(POLICY, state).describe())
                .contains("[FAIL] quorum 3 of 3: 2 voters, leader 1");
    }

    @Test
    void forgetsNodesThatAreGoneForGoodAndNoneThatRuns() {
        DurabilityPolicy policy =
                DurabilityPolicy.builder().retire(Set.of(2, 4, 5, 9)).build();
        MetadataQuorum all = quorum(List.of(1, 2, 4), List.of(3));
        QuorumReplica dead = new QuorumReplica(
                4, OLD_DISK, new QuorumReplica.Progress(50, Optional.empty(), Optional.of(NOW.minusSeconds(60))));
        MetadataQuorum quorum = new MetadataQuorum(
                all.leadership(), List.of(all.voters().get(0), all.voters().get(1), dead), all.observers(), Map.of());
        ClusterState state = withQuorum(fence(fence(cluster(1, 2, 3, 4, 5), 4), 5), quorum);

        QuorumGrowth growth = QuorumGrowth.plan(policy, state, node -> false);

        assertThat(nodes(growth)).containsExactly(3);
        assertThat(growth.retirements())
                .containsExactly(new ForgetNode(4, Optional.of(OLD_DISK)), new ForgetNode(5, Optional.empty()));
        // Voter 4 is dead, so the quorum needs node 2.
        assertThat(growth.advice())
                .singleElement()
                .isInstanceOfSatisfying(
                        DurabilityAdvice.RetiredVoterNeeded.class,
                        needed -> assertThat(needed.nodeId()).isEqualTo(2));
    }

    @Test
    void theChecklistIsNotMetWhileARetiredNodeRunsOrVotes() {
        DurabilityPolicy policy = DurabilityPolicy.builder().retire(Set.of(4)).build();
        ClusterState stopped = fence(cluster(1, 2, 3, 4), 4);
        MetadataQuorum without = quorum(List.of(1, 2, 3), List.of());

        assertThat(DurabilityChecklist.of(policy, withQuorum(stopped, quorum(List.of(1, 2, 4), List.of(3))))
                        .describe())
                .contains("[FAIL] retired nodes removed: still running or voting: node 4");
        assertThat(DurabilityChecklist.of(policy, withQuorum(cluster(1, 2, 3, 4), without))
                        .describe())
                .contains("[FAIL] retired nodes removed");
        assertThat(DurabilityChecklist.of(policy, withQuorum(stopped, without)).describe())
                .contains("[ok]   retired nodes removed");
    }

    @Test
    void addsNoVoterAtTheAddressOfAnother() {
        ClusterState copied = advertising(cluster(1, 2, 3), 2, "HOST1");
        DurabilityPolicy named = DurabilityPolicy.builder()
                .controllerEndpoint(2, at(2).getFirst())
                .build();
        String ticket =
                DurabilityPlanner.targeting(POLICY).plan(cluster(1, 2, 3)).toJson();

        assertThat(plan(copied).steps()).isEmpty();
        assertThat(plan(copied).advice().getFirst().describe()).contains("Controller 2", "advertised.listeners");
        assertThat(QuorumGrowth.plan(named, copied, node -> false).steps()).isEmpty();
        assertThat(DurabilityPlanner.following(ticket).plan(copied).steps()).noneMatch(AddVoter.class::isInstance);
        assertThat(nodes(plan(advertising(cluster(1, 2, 3, 4, 5), 2, "host3")))).containsExactly(4, 5);
        assertThat(plan(advertising(withNewDisk(cluster(1, 2, 3), 3), 3, "host1"))
                        .steps())
                .isEmpty();
    }

    @Test
    void aReplacementMayHaveTheAddressOfItsPredecessor() {
        MetadataQuorum lost = withNewDisk(cluster(1, 2, 3), 3).quorum().orElseThrow();
        ClusterState replaced = withQuorum(
                fence(cluster(1, 2, 3, 4), 3),
                new MetadataQuorum(
                        lost.leadership(),
                        lost.voters(),
                        quorum(List.of(1), List.of(4)).observers(),
                        Map.of()));
        DurabilityPolicy retiring = DurabilityPolicy.builder().retire(Set.of(3)).build();

        assertThat(QuorumGrowth.plan(retiring, advertising(replaced, 4, "host3"), node -> false)
                        .steps())
                .containsExactly(new AddVoter(4, new Uuid(9, 4), at(3)));
        assertThat(plan(advertising(withNewDisk(cluster(1, 2, 3), 3), 3, "host3"))
                        .steps())
                .singleElement()
                .isInstanceOf(ReplaceVoter.class);
    }

    @ParameterizedTest
    @CsvSource({
        "SCRAM-SHA-256, 'A:SSL, controller:SASL_SSL', true",
        "PLAIN, CONTROLLER:SASL_SSL, false",
        "SCRAM-SHA-256, 'NO_CONTROLLER:SASL_SSL,CONTROLLER:SSL', false"
    })
    void scramBetweenControllersIsNotedBeforeAndAfterTheGrowth(String mechanism, String protocols, boolean isNoted) {
        ClusterState before = withBrokerConfig(
                withBrokerConfig(cluster(1, 2, 3), 1, "sasl.mechanism.controller.protocol", mechanism),
                1,
                "listener.security.protocol.map",
                protocols);

        for (ClusterState state : List.of(before, withQuorum(before, quorum(List.of(1, 2, 3), List.of())))) {
            DurabilityPlan plan = DurabilityPlanner.targeting(POLICY).plan(state);
            assertThat(plan.problems()).isEmpty();
            assertThat(plan.describe().contains("KAFKA-15513")).isEqualTo(isNoted);
        }
        assertThat(DurabilityPlanner.targeting(
                                DurabilityPolicy.builder().controllers(1).build())
                        .plan(before)
                        .describe())
                .doesNotContain("SCRAM");
    }

    @Test
    void votersThatShareAnAddressAlreadyAreNamed() {
        MetadataQuorum all = quorum(List.of(1, 2, 3), List.of());
        ClusterState copied = withQuorum(
                cluster(1, 2, 3),
                new MetadataQuorum(all.leadership(), all.voters(), List.of(), Map.of(1, at(1), 2, at(1), 3, at(3))));

        assertThat(DurabilityPlanner.targeting(POLICY).plan(copied).describe())
                .contains("Voters [1, 2] share an address");
        assertThat(DurabilityPlanner.targeting(POLICY)
                        .plan(advertising(copied, 2, "host2"))
                        .describe())
                .doesNotContain("share an address");
    }

    @Test
    void plansNothingWhereTheQuorumOrTheFeaturesWereNotSeen() {
        ClusterState seen = cluster(1, 2, 3);
        ClusterState blank = ClusterState.builder("cluster", NOW).build();

        assertThat(plan(seen.toBuilder().quorum(blank.quorum()).build()).steps())
                .isEmpty();
        assertThat(plan(seen.toBuilder().features(blank.features()).build()).steps())
                .isEmpty();
    }

    private static QuorumGrowth plan(ClusterState state) {
        return QuorumGrowth.plan(POLICY, state, node -> false);
    }

    private static List<Integer> nodes(QuorumGrowth growth) {
        return growth.steps().stream()
                .map(AddVoter.class::cast)
                .map(AddVoter::nodeId)
                .toList();
    }

    private static List<ControllerEndpoint> at(int node) {
        return List.of(new ControllerEndpoint("CONTROLLER", new Endpoint("host" + node, 9093)));
    }

    /** Each voter is registered at its own host, and one node advertises this one. */
    private static ClusterState advertising(ClusterState state, int node, String host) {
        MetadataQuorum quorum = state.quorum().orElseThrow();
        return withQuorum(
                withBrokerConfig(state, node, "advertised.listeners", "CONTROLLER://" + host + ":9093"),
                new MetadataQuorum(
                        quorum.leadership(),
                        quorum.voters(),
                        quorum.observers(),
                        quorum.voters().stream()
                                .collect(Collectors.toMap(QuorumReplica::nodeId, voter -> at(voter.nodeId())))));
    }
}
