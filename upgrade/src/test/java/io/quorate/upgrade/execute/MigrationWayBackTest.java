// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failed nodes, interrupted finalizations and abandoned runs must not close the way back to ZooKeeper. */
class MigrationWayBackTest {
    private static final String FLAG = MigrationSettings.FLAG;

    private final MigrationOperator operator = new MigrationOperator();
    private final SimulatedMigration migration = operator.migration;
    private final SimulatedCluster cluster = operator.cluster;
    private final MigrationPlan plan = migration.plan();

    /** Broker 3 restarts last. It lets the quorum take over, and from then on exits whenever it runs in migration mode. */
    private void failLastBrokerAfterTakeover() {
        migration.unableToMigrate.add(3);
        migration.meanwhile = () -> {
            if (migration.isQuorumInCharge() && migration.mode(3) == BrokerMode.MIGRATION) {
                cluster.node(3).running = false;
            }
        };
        assertThat(operator.run(plan, Mode.ROLL, Outcome.BLOCKED).describe())
                .contains("Broker 3 keeps the settings of migration mode", "rollBack(plan)");
        assertThat(cluster.node(3).files).containsKey(FLAG);
    }

    @Test
    void aBrokerThatFailsAfterTheTakeoverIsNotRevertedAndALaterStartContinues() {
        failLastBrokerAfterTakeover();
        migration.meanwhile = () -> {};

        operator.run(plan, Mode.ROLL, Outcome.ROLLED);

        operator.assertBrokersRunIn(BrokerMode.KRAFT);
    }

    @Test
    void aRevertLeavesTheFileAloneIfTheQuorumTakesOverMeanwhile() {
        operator.breakStart(3, settings -> settings.containsKey(FLAG));
        operator.settings = builder -> builder.listener(event -> {
            if (event.describe().contains("restoring its previous")) {
                // The quorum acts on the registration that the broker made before it exited.
                cluster.node(3).running = true;
                cluster.sleep(Duration.ofSeconds(10));
                cluster.node(3).running = false;
            }
        });

        assertThat(operator.run(plan, Mode.ROLL, Outcome.BLOCKED).describe()).contains("keeps the settings");

        assertThat(cluster.node(3).files).containsKey(FLAG);
    }

    @Test
    void aRollbackHandsOverWithoutThatBrokerAndRestoresItBeforeItStopsAnother() {
        Map<String, String> original = Map.copyOf(cluster.node(3).files);
        failLastBrokerAfterTakeover();

        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
        assertThat(cluster.node(3).loaded).isEqualTo(original);
        assertThat(operator.calls.lastIndexOf("start 3")).isLessThan(operator.calls.indexOf("stop 2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"start 3", "stop 6", "keepSettings 3", "restoreSettings 3", "stop 2"})
    void aRollbackWithoutThatBrokerSurvivesACrash(String call) {
        failLastBrokerAfterTakeover();
        operator.crash(Mode.ROLL_BACK, call, 1);

        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @Test
    void afterTheRunWasAbandonedThatBrokerBlocksTheRollbackUntilTheFailbackIsDoneByHand() {
        Map<Integer, Map<String, String>> originals = new HashMap<>();
        migration.brokers().forEach(node -> originals.put(node, Map.copyOf(cluster.node(node).files)));
        failLastBrokerAfterTakeover();
        assertThat(operator.coordinator().abandon("enough")).isPresent();

        assertThat(operator.run(plan, Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("broker 3 does not report its mode", "'A broker that cannot run in migration mode'");
        assertThat(operator.calls).isEmpty();

        operator.stopControllers();
        migration.writeControllerEpoch(cluster.epoch + 1000L);
        migration.delete(Place.MIGRATION);
        migration.delete(Place.CONTROLLER);
        originals.forEach((node, file) -> {
            cluster.node(node).files.clear();
            cluster.node(node).files.putAll(file);
            cluster.node(node).start(cluster.nanos());
        });
        cluster.sleep(Duration.ofMinutes(1));

        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void aBrokerThatHangsInMigrationModeIsLeftOutOnceTheOperatorHasStoppedIt() {
        failLastBrokerAfterTakeover();
        migration.meanwhile = () -> {
            if (migration.mode(3) == BrokerMode.MIGRATION) {
                cluster.node(3).startedAt = cluster.nanos();
            }
        };
        assertThat(operator.run(plan, Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("stop it yourself and call rollBack again");
        cluster.node(3).running = false;

        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSyncRestartsNoSecondControllerWhileTheFirstIsDown(boolean isRepaired) {
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        SimulatedMigration.CONTROLLERS.forEach(node -> cluster.node(node).files.put("typo", SimulatedLifecycle.FATAL));

        assertThat(operator.run(plan, Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("has not rejoined the quorum", "Invalid value " + SimulatedLifecycle.FATAL);
        assertThat(operator.stops()).hasSize(1);
        assertThat(migration.hasController()).isTrue();

        if (isRepaired) {
            SimulatedMigration.CONTROLLERS.forEach(
                    node -> cluster.node(node).files.remove("typo"));
        }
        String result = operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK).describe();
        assertThat(result.contains("could not be restarted to sync")).isEqualTo(!isRepaired);
        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @Test
    void startRunsAControllerOfARevertedFinalizationWithItsFlag() {
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        operator.breakStart(5, settings -> !settings.containsKey(FLAG));
        operator.run(plan, Mode.FINALIZE, Outcome.BLOCKED);
        operator.afterCall = call -> {};
        cluster.node(5).running = false;

        operator.run(plan, Mode.ROLL, Outcome.ROLLED);

        assertThat(operator.calls).containsExactly("start 5");
        assertThat(cluster.node(5).loaded).containsKey(FLAG);
        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop 5", "keepSettings 5"})
    void aFinalizationThatChangedNoControllerIsRolledBack(String lastCall) {
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        operator.crash(Mode.FINALIZE, lastCall, 1);

        assertThat(operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK).describe())
                .doesNotContain("cannot spare");

        assertThat(operator.calls).startsWith("start 5");
        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @Test
    void aSecondFinalizationCommitsTheRunAlthoughTheFirstWasReverted() {
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        operator.breakStart(5, settings -> !settings.containsKey(FLAG));
        operator.run(plan, Mode.FINALIZE, Outcome.BLOCKED);
        operator.crash(Mode.FINALIZE, "applyConfig 5", 1);

        assertThatThrownBy(() -> operator.run(plan, Mode.ROLL_BACK)).hasMessageContaining("Call finalizeMigration");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void inAJournalOfAnEarlierReleaseOnlyACompletedRevertOfTheLastFinalizationRestoresTheFlag(boolean isSecondAttempt) {
        omitRecordsOfTheFlag();
        migration.simulation.lifecycle().readsFiles = false;
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        operator.breakStart(5, settings -> !settings.containsKey(FLAG));
        if (isSecondAttempt) {
            operator.run(plan, Mode.FINALIZE, Outcome.BLOCKED);
            operator.crash(Mode.FINALIZE, "applyConfig 5", 1);
        } else {
            operator.journal = new FaultyJournal(operator.journal) {
                @Override
                void append(UpgradeJournalSession session, UpgradeRecord record) {
                    session.append(record);
                    if (record.value("action").equals("BACK_OUT")) {
                        throw new KillingJournal.Killed();
                    }
                }
            };
            assertThatThrownBy(() -> operator.run(plan, Mode.FINALIZE)).hasCauseInstanceOf(KillingJournal.Killed.class);
        }
        assertThat(cluster.node(5).files).doesNotContainKey(FLAG);
        operator.calls.clear();

        Throwable refusal = catchThrowable(() -> operator.run(plan, Mode.ROLL_BACK));

        assertThat(operator.calls).isEmpty();
        assertThat(refusal).hasMessageContaining("Call finalizeMigration");
    }

    @Test
    void aFinalizationThatAnEarlierReleaseRevertedIsRolledBack() {
        omitRecordsOfTheFlag();
        migration.simulation.lifecycle().readsFiles = false;
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        operator.breakStart(5, settings -> !settings.containsKey(FLAG));
        operator.run(plan, Mode.FINALIZE, Outcome.BLOCKED);

        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    /** This journal does not record whether a controller's file has the migration flag. */
    private void omitRecordsOfTheFlag() {
        operator.journal = new FaultyJournal(operator.journal) {
            @Override
            void append(UpgradeJournalSession session, UpgradeRecord record) {
                if (!record.value("of").startsWith("migration flag/")) {
                    session.append(record);
                }
            }
        };
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRollbackWithAnOldPlanStartsNoControllerThatAnAbandonedFinalizationChanged(boolean readsFiles) {
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        operator.crash(Mode.FINALIZE, "applyConfig 5", 1);
        operator.coordinator().abandon("enough");
        operator.stopControllers();
        migration.simulation.lifecycle().readsFiles = readsFiles;

        String result = operator.run(plan, Mode.ROLL_BACK).describe();

        assertThat(cluster.node(5).loaded).as(result).containsKey(FLAG);
        assertThat(result).contains("ROLLED_BACK", "Controller 5 was not started");
        assertThat(migration.isFinalized()).isFalse();
    }

    @Test
    void theOriginalPlanOfAnAbandonedMigrationKeepsItsSavedFiles() {
        cluster.node(2).files.put("zookeeper.set.acl", "true");
        cluster.node(2).loaded.put("zookeeper.set.acl", "true");
        MigrationPlan original = migration.plan();
        Map<String, String> file = Map.copyOf(cluster.node(2).files);
        operator.crash(Mode.ROLL, "start 2", 2);
        operator.coordinator().abandon("killed");
        cluster.sleep(Duration.ofMinutes(1));

        operator.run(original, Mode.ROLL, Outcome.ROLLED);
        operator.run(original, Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        assertThat(cluster.node(2).loaded).isEqualTo(file);
    }

    @Test
    void aMigrationThatWasUndoneByHandSavesTheFilesAgain() {
        Map<String, String> file = Map.copyOf(cluster.node(1).files);
        operator.crash(Mode.ROLL, "start 1", 1);
        operator.coordinator().abandon("killed");
        cluster.node(1).files.clear();
        cluster.node(1).files.putAll(file);
        cluster.node(1).files.put("secret", "rotated");
        cluster.node(1).start(cluster.nanos());
        cluster.sleep(Duration.ofMinutes(1));

        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        assertThat(cluster.node(1).loaded).containsEntry("secret", "rotated");
    }

    @Test
    void aControllerThatExitsIsReportedWithItsErrorAndWithoutSecrets() {
        operator.breakStart(5, settings -> true);
        migration.simulation.lifecycle().log =
                node -> List.of("ERROR Exiting Kafka", "a.ConfigException: Cannot open the store with hunter2");
        MigrationPlan secured = migration.plan(migration.request().controllerSetting("ssl.key.password", "hunter2"));

        assertThat(operator.run(secured, Mode.ROLL, Outcome.BLOCKED).describe())
                .contains("Controller 5 exited", "Cannot open the store")
                .doesNotContain("hunter2");
    }

    @Test
    void aBrokerThatExitsIsReportedWithItsErrorAndWithoutSecrets() {
        operator.breakStart(2, settings -> settings.containsKey(FLAG));
        migration.simulation.lifecycle().log = node ->
                List.of("ERROR Exiting Kafka", "a.IllegalArgumentException: Value not specified for key 'hunter2'");
        List<String> events = new ArrayList<>();
        operator.settings = builder -> builder.listener(event -> events.add(event.describe()));
        MigrationPlan secured = migration.plan(migration
                .request()
                .brokerSetting("ssl.key.password", "hunter2")
                .controllerSetting("ssl.key.password", "another"));

        String result = operator.run(secured, Mode.ROLL).describe();

        assertThat(result).contains("Value not specified");
        assertThat(result + events + operator.journal.read(SimulatedCluster.ID)).doesNotContain("hunter2");
    }
}
