// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.journal;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.upgrade.journal.UpgradeRecord.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Journals that a released version left when it was killed in the middle of a rolling restart. */
@ParameterizedClass
@CsvSource({"76c3d39, 6556b833-feed-41cf-ab80-5bb97c633bdd, 54", "2319528, 2150c07f-90c1-43fd-b506-3d0b0eb0fb9a, 36"})
class ReleasedUpgradeJournalTest {
    private static final String CLUSTER = "q1Sh-9_ISia_zwGINzRvyQ";

    @TempDir
    private Path directory;

    private final String release;
    private final String runId;
    private final String offset;

    ReleasedUpgradeJournalTest(String release, String runId, String offset) {
        this.release = release;
        this.runId = runId;
        this.offset = offset;
    }

    @Test
    void tellsWhatWasBegunAndWhatTheClusterWasLike() throws IOException {
        List<UpgradeRecord> records = read("upgrade-journal-killed");

        assertThat(records.getFirst().kind()).isEqualTo(Kind.RUN_BEGUN);
        assertThat(records.getFirst().value("runId")).isEqualTo(runId);
        assertThat(records.getFirst().value("from/3")).isEqualTo("4.3.1");
        assertThat(records)
                .filteredOn(record -> record.kind() == Kind.BASELINE)
                .singleElement()
                .satisfies(baseline -> assertThat(baseline.value("offset orders-1 of group warehouse"))
                        .isEqualTo(offset));
        assertThat(records).extracting(UpgradeRecord::kind).doesNotContain(Kind.ENDED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"upgrade-journal-killed", "upgrade-journal-no-topics"})
    void keepsEveryRecordAndGivesAHigherToken(String name) throws IOException {
        List<UpgradeRecord> records = read(name);
        Path again = directory.resolve("again");
        try (UpgradeJournalSession session = FileUpgradeJournal.in(again).open(CLUSTER)) {
            records.forEach(session::append);
        }

        ReleasedFile.assertWhole(
                content(ReleasedFile.of(release + "/" + name + "/" + CLUSTER + "/upgrade.journal")),
                content(new ReleasedFile(again.resolve(CLUSTER).resolve("upgrade.journal"))));
    }

    private List<UpgradeRecord> read(String name) throws IOException {
        Path copy = ReleasedFile.of(release + "/" + name).copyTo(directory);
        try (UpgradeJournalSession session = FileUpgradeJournal.in(copy).open(CLUSTER)) {
            assertThat(session.token()).isEqualTo(2);
            return session.read();
        }
    }

    /** Without checksum, number and token, which are those of another journal. */
    private static String content(ReleasedFile journal) throws IOException {
        return journal.text()
                .lines()
                .map(line -> line.substring(line.indexOf("\"at\"")))
                .collect(joining("\n"));
    }
}
