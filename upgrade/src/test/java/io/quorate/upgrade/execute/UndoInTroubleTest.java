// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.execute.HistoryTroubles.LONG_RETENTION;
import static io.quorate.upgrade.execute.HistoryTroubles.RETENTION;
import static io.quorate.upgrade.execute.HistoryTroubles.SHORT_RETENTION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollbacks in which two things go wrong, as {@link HistoriesTest} found them. */
class UndoInTroubleTest {
    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();

    @Test
    void aNodeThatIsShuttingDownIsRestartedOnceTheRollbackHasRepairedAnother() {
        UpgradePlan plan = simulation.plan();
        simulation.lifecycle().misfortune = node -> simulation.lifecycle().shutdown = Duration.ofHours(1);
        assertThat(simulation.start(plan).describe()).contains("Node 3 did not stop");
        simulation.lifecycle().misfortune = node -> {};
        simulation.lifecycle().shutdown = Duration.ZERO;
        cluster.node(2).running = false;

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        cluster.sleep(Duration.ofHours(1));
        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.runs.equals(Simulation.OLD));
        assertThat(cluster.violations).isEmpty();
    }

    @Test
    void noNewRunReplacesARollbackWhoseNodeIsShuttingDown() {
        UpgradePlan plan = simulation.plan();
        simulation.lifecycle().shutdown = Duration.ofHours(1);
        simulation.start(plan);
        assertThat(simulation.rollBack(plan).describe()).contains("Node 2 did not stop");
        simulation.lifecycle().shutdown = Duration.ZERO;

        assertThatThrownBy(() -> simulation.start(plan)).hasMessageContaining("has begun its rollback");

        cluster.sleep(Duration.ofHours(1));
        assertThat(simulation.rollBack(plan).isSuccess()).isTrue();
        assertThat(simulation.start(plan).isSuccess()).isTrue();
    }

    @Test
    void aRollbackDoesNotSucceedBesideAnUnchangedBrokerThatDeletesRecords() {
        keepOldRecords();
        cluster.losses.areExpected = true;
        UpgradePlan plan = simulation.plan();
        simulation.lifecycle().misfortune = node -> {
            throw new KillingJournal.Killed();
        };
        assertThatThrownBy(() -> simulation.start(plan)).hasCauseInstanceOf(KillingJournal.Killed.class);
        simulation.lifecycle().misfortune = node -> {};
        cluster.node(2).files.put(RETENTION, SHORT_RETENTION);
        simulation.lifecycle().readsFiles = false;
        cluster.partitions.getFirst().lagging.put(3, Long.MAX_VALUE);
        assertThat(simulation.rollBack(plan).describe()).contains("Stop this broker at once");
        cluster.node(2).files.put(RETENTION, LONG_RETENTION);

        assertThat(simulation.rollBack(plan).isSuccess()).isFalse();

        cluster.partitions.getFirst().lagging.clear();
        assertThat(simulation.rollBack(plan).isSuccess()).isTrue();
        assertThat(cluster.nodes.values()).noneMatch(HistoryJudge::deletesRecords);
    }

    @Test
    void aRollbackChecksAnUnchangedBrokerThatWasStartedSinceItsStop() {
        UpgradePlan plan = killRunAndStartBroker(2, SHORT_RETENTION);

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "the run has stopped it");

        cluster.node(2).files.put(RETENTION, LONG_RETENTION);
        assertThat(simulation.rollBack(plan).isSuccess()).isTrue();
        assertThat(cluster.nodes.values()).noneMatch(HistoryJudge::deletesRecords);
    }

    @Test
    void anUnchangedBrokerThatWasStartedWithAHarmlessEditIsNotRestarted() {
        UpgradePlan plan = killRunAndStartBroker(2, "1000");
        cluster.rounds.clear();

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(result.describe()).containsOnlyOnce("Broker 2 started with settings");
        assertThat(cluster.rounds).isEmpty();
    }

    @Test
    void aNodeThatIsDownIsStartedBeforeAnUnchangedBrokerEndsTheRollback() {
        UpgradePlan plan = killRunAndStartBroker(3, SHORT_RETENTION);
        cluster.sleep(Duration.ofMinutes(1));
        cluster.node(2).running = false;

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "the run has stopped it");

        assertThat(cluster.node(2).running).isTrue();
        assertThat(cluster.node(2).runs).isEqualTo(Simulation.OLD);
    }

    @Test
    void noOtherNodeIsStoppedOnceAnUnchangedBrokerThatDeletesRecordsHasComeOnline() {
        UpgradePlan plan = killRunAndStartBroker(3, SHORT_RETENTION);
        cluster.rounds.clear();

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "the run has stopped it");

        assertThat(cluster.rounds).containsExactly(Set.of(3));
    }

    @Test
    void noNewRunReplacesARollbackThatHasNotCheckedTheStartOfABroker() {
        UpgradePlan plan = killRunAndStartBroker(2, SHORT_RETENTION);
        Simulation killed = simulation.with(new KillingJournal(simulation.journal(), 1, KillingJournal.Moment.AFTER));
        assertThatThrownBy(() -> killed.rollBack(plan));

        assertThatThrownBy(() -> simulation.start(plan)).hasMessageContaining("has begun its rollback");

        assertThat(simulation.rollBack(plan).describe()).contains("the run has stopped it");
        cluster.node(2).files.put(RETENTION, LONG_RETENTION);
        assertThat(simulation.rollBack(plan).isSuccess()).isTrue();
        assertThat(simulation.start(plan).isSuccess()).isTrue();
        assertThat(cluster.nodes.values()).noneMatch(HistoryJudge::deletesRecords);
    }

    @Test
    void withoutAQuorumNoBrokerIsRestartedWithAnEditThatDeletesRecords() {
        UpgradePlan plan = restartAndLoseTheQuorum();
        cluster.nodes.values().forEach(node -> node.files.put(RETENTION, SHORT_RETENTION));

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "would lose records");
        assertThat(cluster.nodes.values()).noneMatch(HistoryJudge::deletesRecords);

        cluster.nodes.values().forEach(node -> node.files.put(RETENTION, LONG_RETENTION));
        assertThat(simulation.rollBack(plan).isSuccess()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutAQuorumNoFurtherNodeIsStoppedBesideABrokerThatDeletesRecords(boolean hasTemplates) {
        UpgradePlan plan = restartAndLoseTheQuorum();
        simulation.lifecycle().hasTemplates = hasTemplates;
        cluster.losses.areExpected = hasTemplates;
        cluster.rounds.clear();
        simulation.lifecycle().misfortune = node -> {
            cluster.node(node).files.put(RETENTION, SHORT_RETENTION);
            simulation.lifecycle().editSavedCopies(Map.of(RETENTION, SHORT_RETENTION));
        };

        assertThat(simulation.rollBack(plan).describe())
                .contains("BLOCKED", hasTemplates ? "Stop this broker at once" : "was not started");

        assertThat(cluster.rounds).hasSize(1);
    }

    @Test
    void withoutAQuorumABrokerThatIsHeldBackKeepsNoOtherDown() {
        UpgradePlan plan = restartAndLoseTheQuorum();
        cluster.rounds.clear();
        cluster.node(2).files.put(RETENTION, SHORT_RETENTION);
        List.of(2, 3).forEach(node -> cluster.node(node).running = false);

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "Broker 2 was not started");

        assertThat(cluster.node(3).running).isTrue();
        assertThat(cluster.rounds).isEmpty();
    }

    /** The run is killed after the broker's stop, and before its update. */
    private UpgradePlan killRunAndStartBroker(int broker, String retention) {
        keepOldRecords();
        cluster.losses.areExpected = true;
        UpgradePlan plan = simulation.plan();
        simulation.lifecycle().misfortune = node -> {
            if (node == broker) {
                throw new KillingJournal.Killed();
            }
        };
        assertThatThrownBy(() -> simulation.start(plan)).hasCauseInstanceOf(KillingJournal.Killed.class);
        simulation.lifecycle().misfortune = node -> {};
        cluster.node(broker).files.put(RETENTION, retention);
        cluster.node(broker).start(cluster.nanos());
        return plan;
    }

    private void keepOldRecords() {
        for (SimulatedNode node : cluster.nodes.values()) {
            node.files.put(RETENTION, LONG_RETENTION);
            node.loaded.putAll(node.files);
        }
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(10)));
    }

    /** No controller responds for as long as any node runs with the change. */
    private UpgradePlan restartAndLoseTheQuorum() {
        keepOldRecords();
        UpgradePlan plan = simulation.restart("ssl.client.auth", "required");
        simulation.start(plan).requireSuccess();
        cluster.details =
                state -> cluster.nodes.values().stream().anyMatch(node -> node.loaded.containsValue("required"))
                        ? state.quorum(Observed.unavailable(new Gap("quorum", Gap.Category.UNREACHABLE, "timed out")))
                                .reassignments(Observed.unavailable(
                                        new Gap("reassignments", Gap.Category.UNREACHABLE, "timed out")))
                        : state;
        return plan;
    }
}
