// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The journal, and not a plan that is made again, decides which nodes belong to a run. */
class NodesOfRunTest {
    private static final String THREADS = "num.io.threads";

    private final Simulation simulation = Simulation.withDedicatedControllers(4, SimulatedCluster.Weather.CALM);
    private final SimulatedCluster cluster = simulation.cluster();

    NodesOfRunTest() {
        cluster.brokerList.hidesStoppedBrokers = true;
        // The gate then allows a stop beside a broker that is down, unless the plan expects that broker.
        cluster.minIsr = 1;
    }

    @Test
    void aRollbackBeginsWithAChangedBrokerThatKafka3DoesNotList() {
        simulation.start(simulation.restart(THREADS, "11")).requireSuccess();
        crash(3);
        UpgradePlan again = simulation.restart(THREADS, "11");
        assertThat(again.nodeIds()).doesNotContain(3);
        cluster.beforeStop = _ -> assertThat(cluster.node(3).running).isTrue();

        simulation.rollBack(again).requireSuccess();

        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.files.isEmpty());
    }

    @Test
    void aRollbackRestoresTheOnlyChosenBrokerAlthoughItIsNotListed() {
        UpgradeRequest request = Simulation.careless(UpgradeRequest.restart())
                .onlyNodes(Set.of(3))
                .change(ConfigChange.setting(THREADS, "11"))
                .build();
        simulation
                .start(UpgradePlanner.targeting(request).plan(simulation.survey()))
                .requireSuccess();
        crash(3);

        simulation
                .rollBack(UpgradePlanner.targeting(request).plan(simulation.survey()))
                .requireSuccess();

        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.files.isEmpty());
        assertThat(cluster.rounds).isEmpty();
    }

    @Test
    void aRollbackAfterALaterRestartStillKnowsTheBrokersOfTheUpgrade() {
        simulation.start(simulation.plan()).requireSuccess();
        simulation.coordinator().build().abandon("not finalized");
        simulation.start(simulation.restart(THREADS, "11")).requireSuccess();
        crash(3);

        simulation.rollBack(simulation.plan()).requireSuccess();

        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.runs.equals(Simulation.OLD));
    }

    @Test
    void aRepeatedStartStopsNoNodeBesideARestartedBrokerThatIsNotListed() {
        cluster.beforeStop = stopped -> cluster.node(1).running &= stopped != 2;
        assertThat(simulation.start(simulation.restart(THREADS, "11")).outcome())
                .isEqualTo(Outcome.BLOCKED);
        cluster.beforeStop = _ -> {};
        crash(1);

        UpgradeResult result = simulation.start(simulation.restart(THREADS, "11"));

        assertThat(result.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(cluster.rounds).isEmpty();

        cluster.node(1).start(cluster.nanos());
        simulation
                .run(coordinator -> coordinator.resume(Map.of()).orElseThrow())
                .requireSuccess();
        assertThat(cluster.nodes.values()).allMatch(node -> "11".equals(node.loaded.get(THREADS)));
    }

    @Test
    void anInterruptedBrokerThatIsNotListedGetsTheChangeOfItsRole() {
        UpgradeRequest request = Simulation.careless(UpgradeRequest.restart())
                .change(NodeRole.BROKER, ConfigChange.setting(THREADS, "11"))
                .build();
        loseHostInRestart(2, UpgradePlanner.targeting(request).plan(simulation.survey()));
        simulation.lifecycle().unreachable.clear();

        simulation
                .start(UpgradePlanner.targeting(request).plan(simulation.survey()))
                .requireSuccess();

        assertThat(cluster.node(2).loaded).containsEntry(THREADS, "11");
    }

    @Test
    void aDecommissionedBrokerIsNotStartedAgain() {
        simulation.start(simulation.restart(THREADS, "11")).requireSuccess();
        moveReplicasOffBroker2();
        crash(2);

        UpgradeResult result = simulation.rollBack(simulation.restart(THREADS, "11"));

        assertThat(result.describe()).contains("ROLLED_BACK", "Broker 2 is no longer in the cluster");
        assertThat(cluster.node(2).running).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRollbackArrivesOnceABrokerWhoseHostWasLostInItsRestartIsRemoved(boolean leavesLifecycle) {
        UpgradePlan first = simulation.plan();
        loseHostInRestart(2, first);
        assertThat(simulation.rollBack(simulation.plan()).describe())
                .contains("BLOCKED", "If the host of node 2 is gone for good, move its replicas");

        moveReplicasOffBroker2();
        if (leavesLifecycle) {
            cluster.nodes.remove(2);
        }
        UpgradeResult result = simulation.rollBack(leavesLifecycle ? simulation.plan() : first);

        assertThat(result.describe()).contains("ROLLED_BACK", "Broker 2 is no longer in the cluster");
        assertThat(cluster.nodes.values()).allMatch(node -> node.runs.equals(Simulation.OLD));
    }

    @Test
    void aRollbackArrivesOnceAControllerWhoseHostWasLostInItsRestartIsReplaced() {
        loseHostInRestart(7, simulation.plan());
        cluster.nodes.remove(7);
        cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);

        UpgradeResult result = simulation.rollBack(simulation.plan());

        assertThat(result.describe()).contains("ROLLED_BACK", "Controller 7 is no longer in the cluster");
        assertThat(cluster.nodes.values()).allMatch(node -> node.runs.equals(Simulation.OLD));
    }

    @Test
    void anEmptyBrokerThatTheRunLeftDownIsNotTakenForDecommissioned() {
        moveReplicasOffBroker2();
        loseHostInRestart(2, simulation.plan());
        simulation.lifecycle().unreachable.clear();

        simulation.rollBack(simulation.plan()).requireSuccess();

        assertThat(cluster.node(2).running).isTrue();
    }

    @Test
    void aRunDoesNotFinishWhileAControllerThatItRestartedIsOutOfTheQuorum() {
        hangController6WhileBroker2Restarts();
        UpgradePlan plan = simulation.restart(THREADS, "11");

        assertThat(simulation.start(plan).describe())
                .contains("BLOCKED", "restart those that hang", "controller 6 has not caught up");

        cluster.node(6).start(cluster.nanos());
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.FINISHED);
    }

    @Test
    void aRunOnlyWarnsOfAControllerThatItDidNotRestart() {
        hangController6WhileBroker2Restarts();
        UpgradeRequest request = Simulation.careless(UpgradeRequest.restart())
                .onlyNodes(Set.of(2))
                .build();

        UpgradeResult result =
                simulation.start(UpgradePlanner.targeting(request).plan(simulation.survey()));

        assertThat(result.describe())
                .contains("FINISHED", "Controller 6, which this run did not restart, has not caught up");
    }

    private void hangController6WhileBroker2Restarts() {
        simulation.lifecycle().misfortune = stopped -> {
            if (stopped == 2) {
                cluster.node(6).startedAt = Long.MAX_VALUE / 2;
            }
        };
    }

    private void loseHostInRestart(int nodeId, UpgradePlan plan) {
        simulation.lifecycle().misfortune = stopped -> {
            if (stopped == nodeId) {
                simulation.lifecycle().unreachable.add(nodeId);
            }
        };
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        simulation.lifecycle().misfortune = _ -> {};
    }

    private void moveReplicasOffBroker2() {
        cluster.partitions.clear();
        List.of(List.of(1, 3, 4), List.of(3, 4, 1)).forEach(cluster::addPartition);
    }

    private void crash(int nodeId) {
        cluster.node(nodeId).running = false;
        cluster.sleep(Duration.ofSeconds(30));
        cluster.rounds.clear();
    }
}
