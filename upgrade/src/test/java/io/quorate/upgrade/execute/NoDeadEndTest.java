// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ConfigValue;
import io.quorate.upgrade.journal.JournalOwnershipException;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.NodeTiming;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.version.KafkaVersion;
import org.junit.jupiter.api.Test;

/** Ordinary activity on the cluster during a run, or between a plan and its start. */
class NoDeadEndTest {
    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();
    private final UpgradePlan plan = simulation.plan();

    @Test
    void aPlanWhosePreconditionsAreGoneStopsNothingAndBlocksNothing() {
        simulation.addBroker(Simulation.OLD);
        cluster.node(1).runs = KafkaVersion.of("3.9.1");

        assertThat(simulation.start(plan).describe())
                .contains("BLOCKED", "The plan does not include node 4", "Expected node 1 to run 3.9.2, found 3.9.1");

        assertThat(cluster.rounds).isEmpty();
        simulation.start(simulation.restart("num.io.threads", "5")).requireSuccess();
    }

    @Test
    void aBrokerThatJoinsOnTheOldReleaseIsUpgradedByTheNextPlan() {
        simulation.lifecycle().misfortune = node -> {
            if (cluster.nodes.size() == 3) {
                simulation.addBroker(Simulation.OLD);
            }
        };
        UpgradeResult first = simulation.start(plan);
        assertThat(first.describe()).contains("BLOCKED", "Broker 4 joined", "Plan again");

        UpgradeResult second = simulation.start(simulation.plan());

        assertThat(second.runId()).isEqualTo(first.runId());
        assertThat(second.timings()).extracting(NodeTiming::nodeId).containsExactly(4);
        simulation.run(coordinator -> coordinator.finalizeUpgrade(plan)).requireSuccess();
    }

    @Test
    void aBlockedFinalizationLeadsBackToTheRoll() {
        simulation.start(plan).requireSuccess();
        simulation.addBroker(Simulation.OLD);
        assertThat(simulation
                        .run(coordinator -> coordinator.finalizeUpgrade(plan))
                        .describe())
                .contains("BLOCKED", "Node 4");

        simulation.start(simulation.plan()).requireSuccess();

        simulation.run(coordinator -> coordinator.finalizeUpgrade(plan)).requireSuccess();
    }

    @Test
    void rollbackUsesTodaysBrokers() {
        SimulatedNode retired = simulation.addBroker(Simulation.OLD);
        UpgradePlan four = simulation.plan();
        simulation.start(four).requireSuccess();
        cluster.nodes.remove(retired.nodeId);
        simulation.addBroker(Simulation.NEW);

        assertThat(successful(simulation.rollBack(four)).describe()).contains("Broker 4 is no longer in the cluster");

        assertThat(cluster.nodes.values()).hasSize(4).allMatch(node -> node.runs.equals(Simulation.OLD));
    }

    @Test
    void aResumedRollbackStartsAnAddedBrokerThatItLeftDown() {
        simulation.start(plan).requireSuccess();
        SimulatedNode added = simulation.addBroker(Simulation.NEW);
        simulation
                .with(new FullDisk(simulation.journal(), () -> !added.running))
                .rollBack(plan);
        added.running = false;

        simulation.rollBack(plan).requireSuccess();

        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.runs.equals(Simulation.OLD));
    }

    @Test
    void aPlanMadeAfterTheRollStillRollsBackToTheOldRelease() {
        simulation.start(plan).requireSuccess();

        simulation.rollBack(simulation.plan()).requireSuccess();

        assertThat(cluster.nodes.values()).allMatch(node -> node.runs.equals(Simulation.OLD));
    }

    @Test
    void rollbackWithThePlanOfAnotherUpgradeInstallsNothing() {
        simulation.start(plan).requireSuccess();
        UpgradePlan afterwards = simulation.plan();
        simulation.rollBack(plan).requireSuccess();
        simulation.start(simulation.restart("num.io.threads", "5")).requireSuccess();

        assertThatThrownBy(() -> simulation.rollBack(afterwards)).hasMessageContaining("no previous release");
        cluster.node(1).runs = KafkaVersion.of("3.8.1");
        assertThatThrownBy(() -> simulation.rollBack(plan)).hasMessageContaining("node 1 has 3.8.1");
    }

    @Test
    void aChangedTopicConfigIsAWarning() {
        simulation.lifecycle().misfortune = node -> cluster.minIsr = 1;

        assertThat(successful(simulation.start(plan)).warnings())
                .anyMatch(warning -> warning.contains("changed from 2 to 1"));
    }

    @Test
    void aChangedDefaultBlocksOnceAndStaysInTheWarnings() {
        cluster.minIsrSource = ConfigValue.Source.STATIC_BROKER;
        simulation.lifecycle().misfortune = node -> cluster.minIsr = 1;

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", "changed from 2 to 1", "repeat the call");
        assertThat(successful(simulation.start(plan)).warnings())
                .anyMatch(warning -> warning.contains("changed from 2 to 1"));
    }

    @Test
    void anAbandonedRunAcceptsTheNextPlanWithAHigherToken() {
        RollingUpgradeCoordinator coordinator = simulation.coordinator().build();
        assertThat(coordinator.status()).isEmpty();
        simulation.start(plan).requireSuccess();
        UpgradePlan next = simulation.restart("num.io.threads", "5");
        assertThatThrownBy(() -> coordinator.start(next)).hasMessageContaining("abandon(reason)");
        try (UpgradeJournalSession owner = simulation.journal().open(SimulatedCluster.ID)) {
            assertThat(owner.read()).isNotEmpty();
            assertThat(coordinator.status().orElseThrow().describe()).contains("ROLLED", "Next: Call finalizeUpgrade");
            assertThatThrownBy(() -> coordinator.abandon("busy")).isInstanceOf(JournalOwnershipException.class);
        }

        assertThat(coordinator.abandon("finalized by hand").orElseThrow().describe())
                .contains("abandoned", "finalized by hand");

        assertThat(coordinator.status().orElseThrow().isFinished()).isTrue();
        assertThat(coordinator.abandon("again")).isEmpty();
        simulation.start(next).requireSuccess();
    }
}
