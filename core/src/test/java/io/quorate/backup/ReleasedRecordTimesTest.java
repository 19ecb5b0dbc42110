// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backup that a release wrote of groups that read a topic with transactions. */
class ReleasedRecordTimesTest {
    private final ReleasedFile file = ReleasedFile.of("082dff46/backup-transactions.json");
    private final ClusterBackup backup = ClusterBackup.readFrom(file.path());

    @ParameterizedTest
    @CsvSource({
        "at-a-marker, 10, 2024-01-01T00:00:10Z",
        "in-a-transaction, 16, 2024-01-01T00:00:15Z",
        "caught-up, 33, 2024-01-01T00:00:29Z"
    })
    void hasWhatARestoreByTimeNeeds(String name, long offset, Instant time) {
        var group = Objects.requireNonNull(backup.groups().orElseThrow().get(name));
        var saved = Objects.requireNonNull(group.offsets().orElseThrow().get(new TopicPartition("payments", 0)));

        assertThat(saved.commit().offset()).isEqualTo(offset);
        assertThat(saved.log().orElseThrow().end()).isEqualTo(33);
        assertThat(saved.recordTime()).contains(time);
    }

    @Test
    void anUncheckedTimeStaysAGap() {
        assertThat(ClusterBackup.readFrom(ReleasedFile.of("0d1f6cfe/backup-unchecked.json")
                                .path())
                        .gaps())
                .anyMatch(gap -> gap.subject().text().equals("check for transaction markers at 4 of refunds-0"));
    }

    @Test
    void isWrittenAgainWhole(@TempDir Path directory) throws IOException {
        Path again = directory.resolve("again.json");
        backup.writeTo(again);

        ReleasedFile.assertWhole(file.text(), Files.readString(again));
    }
}
