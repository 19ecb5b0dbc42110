// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Journals with optional entries open whole. The tests of {@code ReleasedRun} in the package {@code execute} continue their runs. */
class ReleasedRecordsTest {
    private static final String CLUSTER = "simulated";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "upgrade-journal-later-runs, settingsRemain",
        "upgrade-journal-kept-retention, kept/2",
        "upgrade-journal-corrected-pins, original 1 log.retention.ms",
        "upgrade-journal-later-consent, second loss seen",
        "upgrade-journal-access, given ssl.client.auth",
        "upgrade-journal-protocol-kept, PROTOCOL_SETTING",
        "upgrade-journal-protocol-removed, PROTOCOL_SETTING",
        "upgrade-journal-unreplicated, logSize:t1-0",
        "upgrade-journal-unreached, unreached/1",
        "migration-journal-consent, acceptedLosses",
        "migration-journal-digest, settingsDigest",
        "migration-journal-corrected, corrected settings",
        "migration-journal-snapshot-interval, snapshot interval/4"
    })
    void everyRecordIsReadWhole(String name, String entry) throws IOException {
        ReleasedFile released = ReleasedFile.of("0682cb05/" + name);
        Path again = directory.resolve("again");

        List<UpgradeRecord> records =
                FileUpgradeJournal.in(released.copyTo(directory)).read(CLUSTER);
        try (UpgradeJournalSession session = FileUpgradeJournal.in(again).open(CLUSTER)) {
            records.forEach(session::append);
        }

        assertThat(records)
                .anyMatch(record ->
                        record.values().containsKey(entry) || record.values().containsValue(entry));
        ReleasedFile.assertWhole(content(released.path()), content(again));
    }

    /** Without checksum, number and token, which are those of another journal. */
    private static String content(Path journal) throws IOException {
        return Files.readString(journal.resolve(CLUSTER, "upgrade.journal")).replaceAll("(?m)^.*?(?=\"at\")", "");
    }
}
