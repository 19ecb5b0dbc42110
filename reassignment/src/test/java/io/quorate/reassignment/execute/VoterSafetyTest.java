// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static io.quorate.reassignment.plan.States.NOW;
import static io.quorate.reassignment.plan.States.caughtUp;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import io.quorate.problem.Problem;
import io.quorate.reassignment.durability.DurabilityAdvice;
import io.quorate.reassignment.durability.DurabilityChecklist;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.durability.ForgetNode;
import io.quorate.reassignment.durability.ReplaceVoter;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.progress.DurabilityEvent;
import io.quorate.reassignment.progress.DurabilityListener;
import io.quorate.result.OperationResult;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans, runs and checklists neither hide a weak quorum nor make one. Nodes 1 to 5 are combined, and the others dedicated controllers. */
class VoterSafetyTest {
    @Test
    void aRetiredVoterIsStoppedOnlyIfTheQuorumSurvivesIt() {
        ClusterState three = voting(caughtUp(1), caughtUp(2), caughtUp(3));

        assertThat(plan(policy(3, 2), three).advice()).containsExactly(new DurabilityAdvice.RetiredNodeRuns(2));
        assertThat(said(policy(3, 2), three)).contains("stop each").doesNotContain("Do not stop");
        assertThat(said(policy(1, 2, 3), three))
                .contains("Do not stop node 2", "Do not stop node 3")
                .doesNotContain("stop it, and", "stop each");
        assertThat(said(policy(1, 2), voting(caughtUp(1), caughtUp(2))))
                .contains("removeRaftVoter(2, Uuid.fromString(\"" + new Uuid(9, 2))
                .doesNotContain("stop it, and", "stop each");
        assertThat(plan(policy(1, 4), voting(caughtUp(1), caughtUp(2))).advice())
                .containsExactly(new DurabilityAdvice.RetiredNodeRuns(4));
    }

    @Test
    void noRemovalIsAdvisedThatWouldEndTheQuorumOrCannotWork() {
        assertThat(said(policy(3, 2), voting(caughtUp(1), caughtUp(2), dead(103))))
                .contains("Do not stop node 2", "Start voter 103")
                .doesNotContain("removeRaftVoter", "stop it, and", "stop each");
        assertThat(said(policy(1, 1), voting(caughtUp(1))))
                .contains("No other voter would remain")
                .doesNotContain("removeRaftVoter");
        assertThat(said(policy(1, 2), States.withKraftVersion(voting(caughtUp(1), caughtUp(2)), 0)))
                .contains("Do not stop node 2", "make it dynamic")
                .doesNotContain("removeRaftVoter");
    }

    @Test
    void aDeadVoterFailsTheChecklistUnlessEnoughOthersRemain() {
        ClusterState three = voting(caughtUp(1), caughtUp(2), dead(103));
        DurabilityResult result = run(new SimulatedCluster(three), policy(3), event -> {});

        assertThat(plan(policy(3), three).describe())
                .contains("Start voter 103")
                .doesNotContain("already meets");
        assertThat(result.outcome()).isEqualTo(DurabilityResult.Outcome.COMPLETED);
        assertThat(result.describe()).contains("[FAIL] quorum 3 of 3", "tolerates 0 more failures", "retire(...)");
        assertThat(said(policy(3), voting(caughtUp(1), caughtUp(2), caughtUp(3), dead(103))))
                .contains("[FAIL] quorum");
        assertThat(said(policy(3), voting(caughtUp(1), caughtUp(2), caughtUp(3), caughtUp(4), dead(103))))
                .contains("[ok]   quorum 3 of 3", "tolerates 1 more failure");
    }

    @Test
    void brokersThatReportNoTimesDoNotFailTheChecklist() {
        var unknown = new QuorumReplica.Progress(100, Optional.empty(), Optional.empty());
        QuorumReplica[] voters = Stream.of(1, 2, 3)
                .map(node -> new QuorumReplica(node, Uuid.ZERO_UUID, unknown))
                .toArray(QuorumReplica[]::new);

        assertThat(said(policy(3), voting(voters))).contains("[ok]   quorum 3 of 3", "do not report");
    }

    @Test
    void aRetiredVoterOfAStaticQuorumIsNotCalledRemoved() {
        // A static quorum has no directory ids for its voters.
        var gone = new QuorumReplica(103, Uuid.ZERO_UUID, dead(103).progress());
        ClusterState stopped = States.withKraftVersion(voting(caughtUp(1), caughtUp(2), gone), 0);
        ClusterState running = States.withKraftVersion(voting(caughtUp(1), caughtUp(2), caughtUp(103)), 0);

        assertThat(said(policy(3, 103), stopped))
                .contains("Retired node 103 remains a voter", "[FAIL] quorum 3 of 3", "same id and address")
                .doesNotContain("none runs or votes");
        SimulatedCluster cluster = new SimulatedCluster(stopped);
        assertThat(run(cluster, policy(3, 103), event -> {}).isSuccess()).isFalse();
        assertThat(cluster.calls())
                .as("calls of a run that has nothing to wait for")
                .isLessThan(20);
        assertThat(said(policy(3, 103), running)).contains("[FAIL] retired nodes removed");
    }

    @Test
    void aVoterThatIsCatchingUpIsAwaitedAlsoIfThePlanHasAdvice() {
        var progress = new QuorumReplica.Progress(50, Optional.of(NOW), Optional.of(NOW.minusSeconds(60)));
        ClusterState behind = States.withBrokerConfig(
                voting(caughtUp(1), caughtUp(2), new QuorumReplica(3, new Uuid(9, 3), progress)),
                1,
                "default.replication.factor",
                "1");
        DurabilityPolicy policy = DurabilityPolicy.builder()
                .replicationFactor(2)
                .minInSyncReplicas(1)
                .build();
        SimulatedCluster cluster = new SimulatedCluster(behind);
        cluster.failing(
                10,
                CallFault.before(() ->
                        cluster.change(States.withQuorum(behind, States.quorum(List.of(1, 2, 3), List.of())))));

        assertThat(plan(policy, behind).advice()).isNotEmpty();
        assertThat(said(policy, behind)).contains("[FAIL] quorum", "Wait for voter 3");
        assertThat(run(cluster, policy, event -> {}).isSuccess()).isTrue();
    }

    @Test
    void noVoterIsAddedWhileItsPartnerIsDown() {
        ClusterState state = state(List.of(caughtUp(1)), List.of(caughtUp(2), dead(3)));
        SimulatedCluster cluster = new SimulatedCluster(state);

        assertThat(plan(policy(3), state).describe()).contains("Controller 3 has stopped fetching");
        assertThat(plan(policy(3), state).fingerprint())
                .isEqualTo(plan(policy(3), States.cluster(1, 2, 3, 4, 5)).fingerprint());
        assertThat(run(cluster, policy(3), event -> {}).describe()).contains("controller 2 waits for it");
        assertThat(voters(cluster)).containsExactly(1);
    }

    @Test
    void theReplacementOfALostVoterWaitsForNoOther() {
        SimulatedCluster cluster = new SimulatedCluster(
                state(List.of(caughtUp(1), caughtUp(2), dead(103)), List.of(caughtUp(3), dead(4), caughtUp(5))));

        assertThat(run(cluster, policy(5, 103), event -> {}).isSuccess()).isFalse();
        assertThat(voters(cluster)).containsExactly(1, 2, 103, 3);
    }

    @Test
    void aRunThatEndsWithTwoVotersSaysWhatThatMeans() {
        SimulatedCluster cluster = new SimulatedCluster(state(List.of(caughtUp(1)), List.of(caughtUp(2), caughtUp(3))));

        DurabilityResult result = run(cluster, policy(3), event -> {
            if (event instanceof DurabilityEvent.StepFinished) {
                cluster.change(state(List.of(caughtUp(1), caughtUp(2)), List.of(dead(3))));
            }
        });

        assertThat(result.failure().orElseThrow())
                .hasMessageContainingAll("controller 3 has not caught up", "keep both running", "Start a third")
                .hasMessageNotContaining("consistent");
        assertThat(result.checklist().orElseThrow().describe()).contains("keep both running");
    }

    @Test
    void aRetiredVoterThatWasStartedToSaveTheQuorumKeepsItsVote() {
        SimulatedCluster cluster = new SimulatedCluster(voting(caughtUp(1), dead(102), caughtUp(103)));

        DurabilityResult result = run(cluster, policy(1, 102), event -> {
            if (event instanceof DurabilityEvent.StepStarted) {
                cluster.change(voting(caughtUp(1), catchingUp(102), dead(103)));
            }
        });

        assertThat(voters(cluster)).containsExactly(1, 102, 103);
        assertThat(result.describe()).contains("controller 102 keeps its vote", "controller 103");
    }

    @Test
    void aRetiredVoterIsRemovedOnceTheOthersHaveAMajority() {
        ClusterState recovered = voting(caughtUp(1), dead(102), caughtUp(103));
        SimulatedCluster cluster = new SimulatedCluster(voting(caughtUp(1), dead(102), catchingUp(103)));

        DurabilityResult result = run(cluster, policy(1, 102), event -> {
            if (event instanceof DurabilityEvent.StepWaiting) {
                cluster.change(recovered);
            }
        });

        assertThat(voters(cluster)).containsExactly(1, 103);
        assertThat(result.outcome()).isEqualTo(DurabilityResult.Outcome.COMPLETED);
    }

    @Test
    void aVoterEntryIsNotReplacedWhileTheQuorumNeedsIt() {
        var newDisk = new QuorumReplica(2, new Uuid(7, 2), caughtUp(2).progress());
        SimulatedCluster cluster =
                new SimulatedCluster(state(List.of(caughtUp(1), dead(2), caughtUp(3)), List.of(newDisk)));

        DurabilityResult result = run(cluster, policy(3), event -> {
            if (event instanceof DurabilityEvent.StepStarted) {
                cluster.change(state(List.of(caughtUp(1), catchingUp(2), dead(3)), List.of(newDisk)));
            }
        });

        assertThat(cluster.truth().quorum().orElseThrow().voters()).contains(catchingUp(2));
        assertThat(result.describe()).contains("controller 2 keeps its vote");
    }

    @Test
    void aSecondNodeWithAVotersIdTakesNoVoteAndRetiresNobody() {
        ClusterState copied = withSecond102(silentFor(1));

        assertThat(plan(policy(3), copied).steps()).noneMatch(ReplaceVoter.class::isInstance);
        assertThat(plan(policy(3), copied).advice()).containsExactly(new DurabilityAdvice.VoterIdInUseTwice(102));
        assertThat(said(policy(3), copied))
                .contains("Two nodes", "[FAIL] quorum")
                .doesNotContain("Start voter");
        assertThat(plan(policy(1, 102), copied).steps()).noneMatch(ForgetNode.class::isInstance);
        assertThat(plan(policy(3), withSecond102(silentFor(6))).steps()).hasAtLeastOneElementOfType(ReplaceVoter.class);
    }

    @Test
    void aVoterThatFetchesAgainAfterThePlanKeepsItsVote() {
        SimulatedCluster cluster = new SimulatedCluster(withSecond102(silentFor(60)));

        DurabilityResult result = run(cluster, policy(3), event -> {
            if (event instanceof DurabilityEvent.StepStarted) {
                cluster.change(withSecond102(silentFor(1)));
            }
        });

        assertThat(cluster.truth().quorum().orElseThrow().voters()).contains(silentFor(1));
        assertThat(result.decisiveProblem().orElseThrow().kind()).isEqualTo(Problem.Kind.OUTDATED);
        assertThat(result.changed()).isEqualTo(OperationResult.Changed.NOTHING);
    }

    @ParameterizedTest
    @CsvSource({"4, true", "6, false"})
    void aVoterThatANewLeaderHasNotHeardFromIsWatchedFirst(int secondsWatched, boolean keepsVote) {
        var unheard = new QuorumReplica(
                102, new Uuid(9, 102), new QuorumReplica.Progress(-1, Optional.empty(), Optional.empty()));
        Optional<Instant> later = Optional.of(NOW.plusSeconds(secondsWatched));
        var progress = new QuorumReplica.Progress(100, later, later);
        SimulatedCluster cluster = new SimulatedCluster(withSecond102(unheard));
        AtomicBoolean hasWaited = new AtomicBoolean();

        var _ = run(cluster, policy(3), event -> {
            if (event instanceof DurabilityEvent.StepWaiting && !hasWaited.getAndSet(true)) {
                cluster.change(state(
                        List.of(
                                new QuorumReplica(1, new Uuid(9, 1), progress),
                                unheard,
                                new QuorumReplica(3, new Uuid(9, 3), progress)),
                        List.of(new QuorumReplica(102, new Uuid(7, 102), progress))));
            }
        });

        assertThat(cluster.truth().quorum().orElseThrow().voters().contains(unheard))
                .isEqualTo(keepsVote);
    }

    @Test
    void votersAtOneAddressDoNotMeetThePolicy() {
        List<ControllerEndpoint> address = List.of(new ControllerEndpoint("CONTROLLER", new Endpoint("host1", 9093)));
        MetadataQuorum three = States.quorum(List.of(1, 2, 3), List.of());
        ClusterState copied = States.withQuorum(
                States.cluster(1, 2, 3),
                new MetadataQuorum(three.leadership(), three.voters(), List.of(), Map.of(1, address, 2, address)));

        assertThat(said(policy(3), copied))
                .contains("[FAIL] quorum", "count as one")
                .doesNotContain("already meets");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRetiredControllerIsUnregisteredOrTheResultSaysThatItStays(boolean isSupported) {
        SimulatedCluster cluster = new SimulatedCluster(voting(caughtUp(1), caughtUp(2), caughtUp(3), dead(103)));
        cluster.unregistersControllers = isSupported;

        DurabilityResult result = run(cluster, policy(3, 103), event -> {});

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(cluster.unregisteredControllers).isEqualTo(isSupported ? Set.of(103) : Set.of());
        assertThat(result.unverified())
                .extracting(Problem::kind)
                .isEqualTo(isSupported ? List.of() : List.of(Problem.Kind.UNSUPPORTED));
        assertThat(result.describe().contains("it stays so")).isEqualTo(!isSupported);
    }

    @Test
    void unregisteringByHandSparesAVoter() {
        SimulatedCluster cluster = new SimulatedCluster(voting(caughtUp(1), caughtUp(2), dead(103)));
        ReassignmentExecutor executor = cluster.executor(ManualTime.startingAt(NOW));

        executor.unregister(103);
        executor.unregister(104);

        assertThat(cluster.unregisteredControllers).containsExactly(104);
    }

    private static ClusterState withSecond102(QuorumReplica voter) {
        return state(
                List.of(caughtUp(1), voter, caughtUp(3)),
                List.of(new QuorumReplica(102, new Uuid(7, 102), caughtUp(102).progress())));
    }

    private static QuorumReplica silentFor(int seconds) {
        Optional<Instant> then = Optional.of(NOW.minusSeconds(seconds));
        return new QuorumReplica(102, new Uuid(9, 102), new QuorumReplica.Progress(100, then, then));
    }

    private static DurabilityResult run(
            SimulatedCluster cluster, DurabilityPolicy policy, DurabilityListener listener) {
        var control = new RunControl(ManualTime.startingAt(NOW), Duration.ofMinutes(1), Duration.ofMillis(250));
        DurabilityPlan plan = plan(policy, cluster.truth());
        assertThat(plan.problems()).isEmpty();
        cluster.begin();
        return new DurabilityRun(plan, cluster.executor(control.time()), control, listener).run();
    }

    private static List<Integer> voters(SimulatedCluster cluster) {
        return cluster.truth().quorum().orElseThrow().voters().stream()
                .map(QuorumReplica::nodeId)
                .toList();
    }

    private static String said(DurabilityPolicy policy, ClusterState state) {
        return plan(policy, state).describe()
                + DurabilityChecklist.of(policy, state).describe();
    }

    private static DurabilityPlan plan(DurabilityPolicy policy, ClusterState state) {
        return DurabilityPlanner.targeting(policy).plan(state);
    }

    private static DurabilityPolicy policy(int controllers, Integer... retired) {
        return DurabilityPolicy.builder()
                .replicationFactor(2)
                .minInSyncReplicas(1)
                .controllers(controllers)
                .retire(Set.of(retired))
                .build();
    }

    private static ClusterState voting(QuorumReplica... voters) {
        return state(List.of(voters), List.of());
    }

    private static ClusterState state(List<QuorumReplica> voters, List<QuorumReplica> observers) {
        return States.withQuorum(
                States.cluster(1, 2, 3, 4, 5),
                new MetadataQuorum(
                        new MetadataQuorum.Leadership(1, 1, 100),
                        voters,
                        observers,
                        Map.of(102, List.of(new ControllerEndpoint("CONTROLLER", new Endpoint("host102", 9093))))));
    }

    private static QuorumReplica catchingUp(int node) {
        var progress = new QuorumReplica.Progress(50, Optional.of(NOW), Optional.of(NOW.minusSeconds(60)));
        return new QuorumReplica(node, new Uuid(9, node), progress);
    }

    private static QuorumReplica dead(int node) {
        Optional<Instant> then = Optional.of(NOW.minusSeconds(60));
        return new QuorumReplica(node, new Uuid(9, node), new QuorumReplica.Progress(50, then, then));
    }
}
