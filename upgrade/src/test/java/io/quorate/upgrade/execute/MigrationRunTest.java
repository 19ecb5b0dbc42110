// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.architecture.Sweeps;
import io.quorate.error.RefusedException;
import io.quorate.upgrade.internal.migration.MigrationAccess;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A migration on a simulated cluster, which notices what would cost a real one its topics or leaders. */
@Tag("sweep")
@CanIgnoreReturnValue
class MigrationRunTest {
    private static final int MOST_RECORDS = 500;
    private static final Map<Mode, Outcome> ENDS =
            Map.of(Mode.ROLL, Outcome.ROLLED, Mode.FINALIZE, Outcome.FINISHED, Mode.ROLL_BACK, Outcome.ROLLED_BACK);

    @Test
    void goesToTheEnd() {
        SimulatedMigration migration = new SimulatedMigration();

        run(migration, Mode.ROLL);
        run(migration, Mode.FINALIZE);

        assertIn(migration, BrokerMode.KRAFT, "straight");
        assertThat(migration.signs(java.util.Set.of(1, 2, 3)).controllersWithoutFlag())
                .containsExactly(4, 5, 6);
    }

    @Test
    void startsAControllerWithoutTheBrokerIdOfKafkasSampleFile() {
        SimulatedMigration migration = new SimulatedMigration();
        migration.simulation.cluster().node(4).files.put("broker.id", "0");

        run(migration, Mode.ROLL);

        assertThat(migration.simulation.cluster().node(4).loaded)
                .containsEntry("node.id", "4")
                .doesNotContainKey("broker.id");
    }

    @Test
    void comesBackWithTheFormerFilesAndCanTryAgain() {
        SimulatedMigration migration = new SimulatedMigration();
        Map<String, String> before = Map.copyOf(migration.simulation.cluster().node(2).loaded);

        run(migration, Mode.ROLL);
        run(migration, Mode.ROLL_BACK);

        assertIn(migration, BrokerMode.ZOOKEEPER, "back");
        assertThat(migration.simulation.cluster().node(2).loaded).isEqualTo(before);
        assertThat(migration.read(Place.MIGRATION)).isEmpty();
        migration.simulation.cluster().violations.clear();
        run(migration, Mode.ROLL);
        assertIn(migration, BrokerMode.KRAFT, "again");
    }

    @ParameterizedTest
    @EnumSource
    void getsToTheSameEndWhereverItIsKilledInTheMigration(KillingJournal.Moment moment) {
        killEverywhere(List.of(), Mode.ROLL, moment);
    }

    @ParameterizedTest
    @EnumSource
    void getsToTheSameEndWhereverItIsKilledInTheFinalization(KillingJournal.Moment moment) {
        killEverywhere(List.of(Mode.ROLL), Mode.FINALIZE, moment);
    }

    @ParameterizedTest
    @EnumSource
    void getsToTheSameEndWhereverItIsKilledInTheRollback(KillingJournal.Moment moment) {
        killEverywhere(List.of(Mode.ROLL), Mode.ROLL_BACK, moment);
    }

    @ParameterizedTest
    @EnumSource
    void comesBackFromWhereverItWasKilled(KillingJournal.Moment moment) {
        for (int record = 12; record < MOST_RECORDS; record += 3) {
            SimulatedMigration migration = new SimulatedMigration();
            KillingJournal journal = new KillingJournal(migration.simulation.journal(), record, moment);
            kill(migration, migration.plan(), Mode.ROLL, journal);
            if (journal.hasSurvived()) {
                return;
            }
            run(migration, Mode.ROLL_BACK);
            assertIn(migration, BrokerMode.ZOOKEEPER, "killed at record " + record);
        }
        throw new AssertionError("There are more than " + MOST_RECORDS + " records");
    }

    @Test
    void rollbackRestartsTheNewlyElectedControllerLast() {
        SimulatedMigration migration = new SimulatedMigration();
        run(migration, Mode.ROLL);

        run(migration, Mode.ROLL_BACK);

        assertThat(migration.read(Place.CONTROLLER)).contains("{\"brokerid\":1}");
        assertThat(migration.simulation.cluster().rounds)
                .filteredOn(round -> Set.of(1, 2, 3).containsAll(round))
                .endsWith(Set.of(2), Set.of(3), Set.of(1));
    }

    @Test
    void waitsForAZooKeeperThatDoesNotAnswer() {
        SimulatedMigration migration = new SimulatedMigration();
        run(migration, Mode.ROLL);

        UpgradeResult back = begin(
                migration,
                migration.plan(),
                Mode.ROLL_BACK,
                migration.simulation.journal(),
                migration.access(new SilentZooKeeper(migration)));

        assertThat(back.outcome()).as(back.describe()).isEqualTo(Outcome.ROLLED_BACK);
        assertIn(migration, BrokerMode.ZOOKEEPER, "back");
    }

    @Test
    void refusesAnUpgradeUntilItIsFinalized() {
        SimulatedMigration migration = new SimulatedMigration();
        run(migration, Mode.ROLL);

        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> migration.simulation.coordinator().build().start(migration.simulation.plan()))
                .withMessageContaining("from ZooKeeper to KRaft");
    }

    @Test
    void finalizesNothingBeforeEveryBrokerIsThere() {
        SimulatedMigration migration = new SimulatedMigration();

        UpgradeResult early = begin(migration, migration.plan(), Mode.FINALIZE, migration.simulation.journal());

        assertThat(early.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(early.describe()).contains("Nothing was finalized: the cluster is in phase 0");
    }

    private static void killEverywhere(List<Mode> before, Mode mode, KillingJournal.Moment moment) {
        for (int record = 1 + Sweeps.OFFSET; record < MOST_RECORDS; record += Sweeps.STRIDE) {
            SimulatedMigration migration = new SimulatedMigration();
            before.forEach(first -> run(migration, first));
            KillingJournal journal = new KillingJournal(migration.simulation.journal(), record, moment);
            kill(migration, migration.plan(), mode, journal);
            if (journal.hasSurvived()) {
                assertThat(record).isGreaterThan(10);
                return;
            }
            run(migration, mode);
            assertIn(
                    migration,
                    mode == Mode.ROLL_BACK ? BrokerMode.ZOOKEEPER : BrokerMode.KRAFT,
                    "killed at record " + record);
        }
        throw new AssertionError("There are more than " + MOST_RECORDS + " records");
    }

    private static void assertIn(SimulatedMigration migration, BrokerMode mode, String when) {
        assertThat(migration.simulation.cluster().violations)
                .as(when)
                // A rollback stops every controller on purpose.
                .filteredOn(what -> mode != BrokerMode.ZOOKEEPER || !what.contains("other voters caught up"))
                .isEmpty();
        for (int broker = 1; broker <= 3; broker++) {
            assertThat(migration.mode(broker)).as(when + ", broker " + broker).isEqualTo(mode);
            assertThat(migration.simulation.cluster().node(broker).running)
                    .as(when)
                    .isTrue();
        }
    }

    private static void run(SimulatedMigration migration, Mode mode) {
        UpgradeResult result = begin(migration, migration.plan(), mode, migration.simulation.journal());
        assertThat(result.outcome()).as(result.describe()).isEqualTo(ENDS.get(mode));
    }

    private static UpgradeResult begin(
            SimulatedMigration migration, MigrationPlan plan, Mode mode, UpgradeJournal journal) {
        return begin(migration, plan, mode, journal, migration.access());
    }

    private static UpgradeResult begin(
            SimulatedMigration migration,
            MigrationPlan plan,
            Mode mode,
            UpgradeJournal journal,
            MigrationAccess access) {
        return ZooKeeperMigration.begin(
                        migration.simulation.with(journal).coordinator().build(), plan, mode, access)
                .await(Duration.ofSeconds(60));
    }

    private static void kill(SimulatedMigration migration, MigrationPlan plan, Mode mode, UpgradeJournal journal) {
        try {
            begin(migration, plan, mode, journal);
        } catch (IllegalStateException e) {
            assertThat(e).hasCauseInstanceOf(KillingJournal.Killed.class);
        } catch (KillingJournal.Killed _) {
            // It had not even begun.
            return;
        }
    }
}
