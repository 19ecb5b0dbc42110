// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that is down is restored first, and a fault that the run's own change has caused does not block undoing that change. */
@Tag("sweep")
class RollbackArrivesTest {
    private static final String KEY = "replica.selector.class";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private SimulatedCluster.Weather weather = SimulatedCluster.Weather.CALM;
    private Simulation simulation = withDedicatedControllers();

    @ParameterizedTest
    @EnumSource(SafetyLevel.class)
    void nodesThatCrashedAfterTheirRestartAreRestoredBeforeAnyStop(SafetyLevel level) {
        UpgradePlan plan = finishedUpgrade(level);
        crash(2, 5, 6);
        requireAllOthersOnlineAtEachStop();

        assertRolledBack(simulation.rollBack(plan));
    }

    @Test
    void theLastLiveNodeIsNotRestartedBeforeTheOthersAreBack() {
        simulation = Simulation.small();
        UpgradePlan plan = finishedUpgrade(SafetyLevel.NONE);
        crash(1, 3);
        requireAllOthersOnlineAtEachStop();

        assertRolledBack(simulation.rollBack(plan));
    }

    @Test
    void aBrokerThatCrashesDuringTheRollbackIsRestoredByTheSameCall() {
        UpgradePlan plan = finishedUpgrade(SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY);
        simulation.lifecycle().misfortune = node -> {
            simulation.lifecycle().misfortune = _ -> {};
            node(6).running = false;
        };

        assertRolledBack(simulation.rollBack(plan));
    }

    @Test
    void aBrokerThatItsStorageHoldsBackKeepsNoOtherNodeDown() {
        UpgradePlan plan = finishedUpgrade(SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY);
        simulation.cluster().addPartition(List.of(4));
        node(4).files.put("log.dirs", "/scratch");
        simulation.lifecycle().ephemeral.add("/scratch");
        crash(4, 6);

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(result.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(RunProblem.sentencesOf(result.problems()).getFirst()).contains("Node 4 was not restarted");
        assertThat(node(4).running).isFalse();
        assertThat(node(6).running).isTrue();
        assertThat(node(6).runs).isEqualTo(Simulation.OLD);
    }

    @Test
    void aHostThatDoesNotRespondKeepsNoOtherNodeDown() {
        UpgradePlan plan = finishedUpgrade(SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY);
        crash(4, 6);
        simulation.lifecycle().unreachable.add(4);

        assertThat(simulation.rollBack(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(node(6).running).isTrue();

        simulation.lifecycle().unreachable.clear();
        assertRolledBack(simulation.rollBack(plan));
    }

    @Test
    void aFullyReplicatedPolicyLetsABrokerThatNeverJoinsBeReverted() {
        UpgradePlan plan = restart(SafetyLevel.FULLY_REPLICATED, SimulatedLifecycle.UNREACHABLE);

        assertThat(RunProblem.sentencesOf(simulation.start(plan).problems()))
                .anyMatch(reason -> reason.endsWith("again and is in sync."));
        assertRolledBack(simulation.rollBack(plan));
    }

    @ParameterizedTest
    @EnumSource(SafetyLevel.class)
    void brokersThatRunButHaveLeftTheClusterDoNotWaitForEachOther(SafetyLevel level) {
        UpgradePlan plan = restart(level, "slow-poison");
        simulation.start(plan).requireSuccess();
        leaveClusterAndKeepRunning(5, 6);

        assertRolledBack(simulation.rollBack(plan));
    }

    @Test
    void aRestoredVoterDoesNotWaitForAFailedOneThatStillRuns() {
        simulation = Simulation.small();
        UpgradePlan plan = restart(SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, "slow-poison");
        simulation.start(plan).requireSuccess();
        leaveClusterAndKeepRunning(2);
        crash(3);

        assertRolledBack(simulation.rollBack(plan));
    }

    @Test
    void aCrashedBrokerIsRestoredBeforeOneThatLocksTheRunOut() {
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(4, ConfigChange.setting(KEY, "slow-poison"))
                        .change(5, ConfigChange.setting(KEY, SimulatedLifecycle.LOCKED))
                        .build())
                .plan(simulation.survey());
        weather = cluster -> node(4).running &= !node(5).refusesLogins();
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(node(5).refusesLogins()).isTrue();
        assertThat(node(4).running).isFalse();
        weather = SimulatedCluster.Weather.CALM;

        assertRolledBack(simulation.rollBack(plan));
    }

    @Test
    void aFullyReplicatedPolicyLetsABrokerThatFallsBehindWithTheChangeGoFirst() {
        UpgradePlan plan = finishedUpgrade(SafetyLevel.FULLY_REPLICATED);
        SimulatedPartition partition = simulation.cluster().partitions.getFirst();
        partition.lagging.put(6, Long.MAX_VALUE);
        simulation.cluster().settle();
        simulation.lifecycle().misfortune = partition.lagging::remove;

        assertRolledBack(simulation.rollBack(plan));
    }

    @Test
    void aFullyReplicatedPolicyStillKeepsHealthyNodesRunningBesideABrokerThatTheRunDidNotChange() {
        UpgradePlan plan = restart(SafetyLevel.FULLY_REPLICATED, "harmless");
        simulation.start(plan).requireSuccess();
        SimulatedNode stranger = simulation.addBroker(Simulation.OLD);
        simulation.cluster().addPartition(List.of(4, 5, stranger.nodeId));
        crash(stranger.nodeId);
        int stops = simulation.cluster().rounds.size();

        assertThat(simulation.rollBack(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(simulation.cluster().rounds).hasSize(stops);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCanaryTopicThatTheChangeBrokeDoesNotBlockItsRollback(boolean failsToOpen) {
        UpgradePlan plan = restart(SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, "rejects-writes");
        simulation.start(plan).requireSuccess();
        BooleanSupplier hasChange =
                () -> simulation.cluster().nodes.values().stream().anyMatch(node -> node.loaded.containsKey(KEY));

        UpgradeResult result = withCanary(hasChange, failsToOpen).rollBack(plan).await(PATIENCE);

        assertRolledBack(result);
        assertThat(result.warnings()).anyMatch(warning -> warning.contains("the canary topic failed"));
    }

    @Test
    void aRollbackDoesNotSucceedWhileTheCanaryTopicFails() {
        UpgradePlan plan = finishedUpgrade(SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY);

        UpgradeResult result = withCanary(() -> true, false).rollBack(plan).await(PATIENCE);

        assertThat(result.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(RunProblem.sentencesOf(result.problems())).contains("A record was lost.");
        assertRolledBack(withCanary(() -> false, false).rollBack(plan).await(PATIENCE));
    }

    @Test
    void aRollbackThatBreaksTheCanaryTopicStopsAtThatNode() {
        UpgradePlan plan = finishedUpgrade(SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY);
        int stops = simulation.cluster().rounds.size();

        UpgradeResult result = withCanary(() -> simulation.cluster().rounds.size() > stops, false)
                .rollBack(plan)
                .await(PATIENCE);

        assertThat(result.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(simulation.cluster().rounds).hasSize(stops + 1);
    }

    private void assertRolledBack(UpgradeResult result) {
        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(simulation.cluster().nodes.values()).allSatisfy(node -> {
            assertThat(node.isOnline(simulation.cluster().nanos())).isTrue();
            assertThat(node.runs).isEqualTo(Simulation.OLD);
            assertThat(node.loaded).doesNotContainKey(KEY);
        });
        assertThat(simulation.cluster().violations).isEmpty();
    }

    private void requireAllOthersOnlineAtEachStop() {
        SimulatedCluster cluster = simulation.cluster();
        cluster.beforeStop = stopped -> cluster.nodes.values().stream()
                .filter(node -> !node.isOnline(cluster.nanos()))
                .forEach(node -> cluster.violations.add("node " + stopped + " was stopped without " + node.nodeId));
    }

    private SimulatedNode node(int nodeId) {
        return simulation.cluster().node(nodeId);
    }

    /** Ends the processes, and lets the cluster notice what has happened. */
    private void crash(int... nodeIds) {
        for (int nodeId : nodeIds) {
            node(nodeId).running = false;
        }
        simulation.cluster().sleep(Duration.ofMinutes(1));
    }

    private void leaveClusterAndKeepRunning(int... nodeIds) {
        crash(nodeIds);
        for (int nodeId : nodeIds) {
            node(nodeId).loaded.put(KEY, SimulatedLifecycle.UNREACHABLE);
            node(nodeId).running = true;
        }
    }

    private UpgradePlan finishedUpgrade(SafetyLevel level) {
        UpgradePlan plan = simulation.plan(request -> request.policy(policy(level)));
        simulation.start(plan).requireSuccess();
        return plan;
    }

    private UpgradePlan restart(SafetyLevel level, String value) {
        return UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(NodeRole.BROKER, ConfigChange.setting(KEY, value))
                        .policy(policy(level))
                        .build())
                .plan(simulation.survey());
    }

    private static RestartPolicy policy(SafetyLevel level) {
        return new RestartPolicy(level, 0, RestartPolicy.QuorumRule.MAJORITY, Set.of());
    }

    /** Controllers 1 to 3, and brokers 4 to 6. */
    private Simulation withDedicatedControllers() {
        SimulatedCluster cluster = new SimulatedCluster(ticking -> weather.blow(ticking));
        for (int node = 1; node <= 6; node++) {
            cluster.add(node <= 3 ? NodeRole.CONTROLLER : NodeRole.BROKER, Optional.empty(), Simulation.OLD);
        }
        List.of(List.of(4, 5, 6), List.of(5, 6, 4), List.of(6, 4, 5)).forEach(cluster::addPartition);
        cluster.settle();
        return Simulation.of(cluster);
    }

    private RollingUpgradeCoordinator withCanary(BooleanSupplier fails, boolean failsToOpen) {
        Runnable onOpen = () -> {
            if (failsToOpen && fails.getAsBoolean()) {
                throw new TimeoutException("Failed to get offsets");
            }
        };
        RollingUpgradeCoordinator.Builder builder = simulation.coordinator();
        new SimulatedCanary(onOpen, () -> fails.getAsBoolean() ? List.of("A record was lost.") : List.of())
                .addTo(builder);
        return builder.build();
    }
}
