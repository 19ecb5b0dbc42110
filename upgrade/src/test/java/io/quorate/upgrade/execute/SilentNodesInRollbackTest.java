// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.result.OperationResult;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.journal.JournalOwnershipException;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeEvent;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rollback reaches the changed brokers that no longer answer, and says whom it waits for if it cannot stop them. */
class SilentNodesInRollbackTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aBrokerThatIsInSyncButAnswersNoClientIsRestoredFirst(int silent) {
        Simulation simulation = Simulation.withDedicatedControllers(3, SimulatedCluster.Weather.CALM);
        UpgradePlan plan = upgrade(simulation);
        silence(simulation, silent);

        assertRolledBack(simulation, simulation.rollBack(plan));
        assertThat(simulation.cluster().rounds.getFirst()).containsExactly(silent);
        assertThat(simulation.cluster().violations).isEmpty();
    }

    @Test
    void twoSilentBrokersAreRestoredIfTheClusterCanSpareBoth() {
        Simulation simulation = Simulation.withDedicatedControllers(6, SimulatedCluster.Weather.CALM);
        UpgradePlan plan = upgrade(simulation);
        silence(simulation, 2, 5);

        assertRolledBack(simulation, simulation.rollBack(plan));
        assertThat(simulation.cluster().rounds.subList(0, 2)).containsExactly(Set.of(2), Set.of(5));
    }

    @Test
    void aRollbackWaitsForTheLoginIfEveryBrokerRefusesIt() {
        Simulation simulation = Simulation.withDedicatedControllers(3, SimulatedCluster.Weather.CALM);
        UpgradePlan plan = upgrade(simulation);
        silence(simulation, 1, 2, 3);

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(result.describe()).contains("BLOCKED", "The login failed for 5 min");
        assertThat(simulation.cluster().rounds).isEmpty();
    }

    @Test
    void aSilentBrokerThatTheRunHasNotChangedIsNotRestarted() {
        Simulation simulation = Simulation.withDedicatedControllers(3, SimulatedCluster.Weather.CALM);
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .onlyNodes(Set.of(1))
                        .change(ConfigChange.setting("num.io.threads", "11"))
                        .build())
                .plan(simulation.survey());
        simulation.start(plan).requireSuccess();
        simulation.cluster().rounds.clear();
        silence(simulation, 2);

        assertThat(simulation.rollBack(plan).describe())
                .contains("BLOCKED", "node 2: is listed as online")
                .doesNotContain("the run's change");
        assertThat(simulation.cluster().rounds).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 6})
    void aNodeThatHangsAfterALaterRestartIsRestoredFirst(int hanging) {
        Simulation simulation = Simulation.withDedicatedControllers(3, SimulatedCluster.Weather.CALM);
        UpgradePlan plan = upgrade(simulation);
        simulation.coordinator().build().abandon("not finalized");
        simulation.start(simulation.restart("num.io.threads", "11")).requireSuccess();
        hang(simulation, hanging);

        assertRolledBack(simulation, simulation.rollBack(plan));
        assertThat(simulation.cluster().rounds.getFirst()).containsExactly(hanging);
    }

    @Test
    void aSilentBrokerIsRestoredFirstAlthoughALaterRunOfThePlanHasSkippedIt() {
        Simulation simulation = Simulation.withDedicatedControllers(3, SimulatedCluster.Weather.CALM);
        UpgradePlan plan = upgrade(simulation);
        simulation.coordinator().build().abandon("not finalized");
        simulation.start(simulation.restart("num.io.threads", "11")).requireSuccess();
        simulation.cluster().rounds.clear();
        simulation.start(plan).requireSuccess();
        silence(simulation, 2);

        assertRolledBack(simulation, simulation.rollBack(plan));
        assertThat(simulation.cluster().rounds.getFirst()).containsExactly(2);
    }

    @Test
    void theWaitForASilentMajorityBeginsWithAdviceThatEndsIt() {
        Simulation simulation = Simulation.small();
        UpgradePlan plan = upgrade(simulation);
        hang(simulation, 1, 3);
        long began = simulation.cluster().nanos();
        List<Duration> advisedAfter = new ArrayList<>();

        UpgradeResult result = simulation
                .coordinator()
                .listener(event -> {
                    if (event instanceof UpgradeEvent.Noted
                            && event.describe().contains("The rollback waits for nodes 1 and 3")
                            && event.describe().contains("stop one of these nodes yourself")) {
                        advisedAfter.add(Duration.ofNanos(simulation.cluster().nanos() - began));
                        simulation.cluster().node(1).running = false;
                    }
                })
                .build()
                .rollBack(plan)
                .await(PATIENCE);

        assertRolledBack(simulation, result);
        assertThat(advisedAfter).singleElement().matches(waited -> waited.toMinutes() < 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTimeoutNamesTheFailedBrokersAndAdvisesNoDecommission(boolean areInSync) {
        Simulation simulation = Simulation.small();
        UpgradePlan plan = upgrade(simulation);
        if (areInSync) {
            silence(simulation, 1, 3);
        } else {
            hang(simulation, 1, 3);
        }

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(result.describe())
                .contains("BLOCKED", "nodes 1 and 3: have the run's change")
                .doesNotContain("decommission", "gone for good");
        assertThat(result.changed()).isEqualTo(OperationResult.Changed.NOTHING);
        assertThat(simulation.cluster().rounds).isEmpty();

        simulation.cluster().node(1).running = false;
        assertRolledBack(simulation, simulation.rollBack(plan));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRollbackBesideOnesOwnWaitingRunAdvisesAnAbort(boolean hasFileJournal, @TempDir Path directory) {
        Simulation simulation =
                hasFileJournal ? Simulation.small().with(FileUpgradeJournal.in(directory)) : Simulation.small();
        UpgradePlan plan = simulation.plan();
        CompletableFuture<UpgradeEvent> waiting = new CompletableFuture<>();
        RollingUpgradeCoordinator coordinator = simulation
                .coordinator()
                .awaitApproval()
                .listener(event -> {
                    if (event instanceof UpgradeEvent.Holding
                            && event.describe().contains("approv")) {
                        waiting.complete(event);
                    }
                })
                .build();
        try (UpgradeExecution run = coordinator.start(plan)) {
            assertThat(waiting).succeedsWithin(PATIENCE);

            assertThatThrownBy(() -> simulation.rollBack(plan))
                    .isInstanceOf(JournalOwnershipException.class)
                    .hasMessageContaining("call abort() on it");

            run.abort();
            assertThat(run.await(PATIENCE).outcome()).isEqualTo(Outcome.ABORTED);
        }
        assertRolledBack(simulation, simulation.rollBack(plan));
    }

    private static UpgradePlan upgrade(Simulation simulation) {
        UpgradePlan plan = simulation.plan();
        simulation.start(plan).requireSuccess();
        simulation.cluster().rounds.clear();
        return plan;
    }

    /** The fault is not in the file, so it ends with the process. */
    private static void silence(Simulation simulation, int... brokers) {
        for (int broker : brokers) {
            simulation.cluster().node(broker).loaded.put("state", SimulatedLifecycle.LOCKED);
        }
    }

    private static void hang(Simulation simulation, int... nodeIds) {
        for (int nodeId : nodeIds) {
            simulation.cluster().node(nodeId).startedAt = Long.MAX_VALUE / 2;
        }
        simulation.cluster().sleep(Duration.ofSeconds(30));
        simulation.cluster().rounds.clear();
    }

    private static void assertRolledBack(Simulation simulation, UpgradeResult result) {
        result.requireSuccess();
        assertThat(simulation.cluster().nodes.values())
                .allMatch(node -> node.running && node.runs.equals(Simulation.OLD));
    }
}
