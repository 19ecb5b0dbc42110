// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.time.Time;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Journals that releases wrote: of {@link SimulatedMigration} up to the finalization, and of a real takeover that failed. */
class ReleasedMigrationTest {
    private static final String CLUSTER = "simulated";
    private static final ReleasedFile JOURNAL = ReleasedFile.of("2319528/migration-journal");
    private static final String TAKEOVER = "082dff46/migration-journal-takeover";
    private static final String TAKEOVER_CLUSTER = "U9ULzmFwSRaLlaPgKJ19qg";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"2319528/migration-journal, " + CLUSTER, TAKEOVER + ", " + TAKEOVER_CLUSTER})
    void everyRecordIsReadWhole(String name, String cluster) throws IOException {
        ReleasedFile journal = ReleasedFile.of(name);
        Path again = directory.resolve("again");
        try (UpgradeJournalSession from =
                        FileUpgradeJournal.in(journal.copyTo(directory)).open(cluster);
                UpgradeJournalSession to = FileUpgradeJournal.in(again).open(cluster)) {
            from.read().forEach(to::append);
        }

        Path file = Path.of(cluster, "upgrade.journal");
        ReleasedFile.assertWhole(
                Files.readString(journal.path().resolve(file)).replaceAll("(?m)^\\p{XDigit}{8} ", ""),
                Files.readString(again.resolve(file)));
    }

    @ParameterizedTest
    @CsvSource({"FINALIZE, FINISHED, KRAFT", "ROLL_BACK, ROLLED_BACK, ZOOKEEPER"})
    void theMigrationCanBeFinalizedOrRolledBack(Mode mode, Outcome outcome, BrokerMode brokers) throws IOException {
        UpgradeJournal released = FileUpgradeJournal.in(JOURNAL.copyTo(directory));
        List<UpgradeRecord> records = read(released);
        // Brings the cluster to the journal's state under the same run id, which names the saved broker configs.
        SimulatedMigration migration = new SimulatedMigration();
        append(migration.simulation.journal(), records.subList(0, 1));
        run(migration, migration.simulation.journal(), Mode.ROLL, Outcome.ROLLED);

        run(migration, released, mode, outcome);

        assertThat(Stream.of(1, 2, 3).map(migration::mode)).containsOnly(brokers);
        assertThat(read(released))
                .filteredOn(record -> record.kind() == UpgradeRecord.Kind.RUN_BEGUN)
                .as("the released run is resumed")
                .containsExactly(records.getFirst());
    }

    @Test
    void aRollbackKeepsItsEntries() throws IOException {
        assertThat(replay("0d1f6cfe/migration-journal-failover", "1setTs_VQkOKgQ1aZO8fpg", 72)
                        .hasIntent(JournalKey.ACTIVE_CONTROLLER_RESTART))
                .isTrue();
        assertThat(replay("0d1f6cfe/upgrade-journal-rollback", "c2FtcGxlcy0wZDFmNmNmZQ", 24)
                        .hasIntent(JournalKey.followers(2)))
                .isTrue();
    }

    @Test
    void aRestartKeepsItsIntents() throws IOException {
        String cluster = "c2FtcGxlcy1lMWJmODFjYw";

        assertThat(replay("e1bf81cc/upgrade-journal-followers", cluster, 17)
                        .node(2)
                        .restart(Roll.Purpose.RESTART)
                        .stopDetails())
                .containsEntry("ifFollowersLost", "true");
        assertThat(replay("e1bf81cc/upgrade-journal-restored", cluster, 26)
                        .intent(JournalKey.savedSettings(2))
                        .orElseThrow())
                .containsEntry("log.retention.hours", "900");
    }

    private RunJournal replay(String sample, String cluster, int size) throws IOException {
        List<UpgradeRecord> records =
                FileUpgradeJournal.in(ReleasedFile.of(sample).copyTo(directory)).read(cluster);
        assertThat(records).hasSize(size);
        return new RunJournal(records, Time.system());
    }

    @Test
    void aRestartKeepsTheAccessSettingsOfItsSavedFile() throws IOException {
        List<UpgradeRecord> records = FileUpgradeJournal.in(
                        ReleasedFile.of("f5de9403/upgrade-journal-access").copyTo(directory))
                .read("c2FtcGxlcy1mNWRlOTQwMw");

        assertThat(records).hasSize(19);
        assertThat(new RunJournal(records, Time.system())
                        .intent(JournalKey.accessSettings("before-5cd78d7f-b917-45f2-ac98-bb78f5036967", 2))
                        .orElseThrow())
                .containsEntry("super.users", "User:ops;User:leaver")
                .containsEntry("authorizer.class.name", "");
    }

    @Test
    void aFailedTakeoverIsAnUnfinishedRun() throws IOException {
        List<UpgradeRecord> records = FileUpgradeJournal.in(
                        ReleasedFile.of(TAKEOVER).copyTo(directory))
                .read(TAKEOVER_CLUSTER);

        RunJournal run = new RunJournal(records, Time.system());

        assertThat(run.runId()).isEqualTo("aa96640c-191d-46aa-959f-770efeafee36");
        assertThat(run.hasIntent(JournalKey.TAKEOVER)).isTrue();
        assertThat(run.outcome()).contains(Outcome.BLOCKED);
        assertThat(run.isSettled()).isFalse();
        assertThat(run.interruptedNodes()).containsExactly(1);
    }

    private static void run(SimulatedMigration migration, UpgradeJournal journal, Mode mode, Outcome expected) {
        UpgradeResult result = ZooKeeperMigration.begin(
                        migration.simulation.with(journal).coordinator().build(),
                        migration.plan(),
                        mode,
                        migration.access())
                .await(Duration.ofSeconds(60));
        assertThat(result.outcome()).as(result.describe()).isEqualTo(expected);
    }

    private static List<UpgradeRecord> read(UpgradeJournal journal) {
        try (UpgradeJournalSession session = journal.open(CLUSTER)) {
            return session.read();
        }
    }

    private static void append(UpgradeJournal journal, List<UpgradeRecord> records) {
        try (UpgradeJournalSession session = journal.open(CLUSTER)) {
            records.forEach(session::append);
        }
    }
}
