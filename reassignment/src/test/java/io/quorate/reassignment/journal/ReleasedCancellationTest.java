// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.reassignment.internal.journal.RecordedRun;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal of a durability run that was killed right after its cancellation was recorded. */
class ReleasedCancellationTest {
    private static final String CLUSTER = "c2FtcGxlcy02NTk3ZTczMQ";
    private static final String PLAN_ID = "70320193769429f4395718422add4aec";

    @Test
    void theJournalKeepsTheCancellationAndTheThrottlesToRemove(@TempDir Path directory) throws IOException {
        FileJournal journal =
                FileJournal.in(ReleasedFile.of("6597e731/journal-cancelled").copyTo(directory));

        assertThat(journal.unfinished(CLUSTER)).containsExactly(PLAN_ID);
        try (var session = journal.open(CLUSTER, PLAN_ID)) {
            RecordedRun state = RecordedRun.of(session);
            assertThat(state.isWhole()).isTrue();
            assertThat(state.phase()).contains("DURABILITY_CANCELLED");
            assertThat(state.throttlesOwed()).hasSize(6);
        }
    }
}
