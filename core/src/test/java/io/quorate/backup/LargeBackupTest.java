// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.bench.LargeInputs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("sweep")
class LargeBackupTest {
    @TempDir
    Path directory;

    @Test
    void aBackupWithMoreValuesThanATreeMayHaveIsReadWhole() throws IOException {
        ClusterBackup backup =
                ClusterBackup.readFrom(LargeInputs.offsets(directory, 60_000).writeTo(directory));

        assertThat(backup.groups().value().orElseThrow().values())
                .singleElement()
                .satisfies(group ->
                        assertThat(group.offsets().value().orElseThrow()).hasSize(60_000));
    }

    @Test
    void aBackupInUtf16IsStreamedToo() throws IOException {
        Path file = LargeInputs.offsets(directory, 500).writeTo(directory);
        String text = Files.readString(file).replace("\"metadata\": \"\"", "\"metadata\": \"" + "😀".repeat(99) + "\"");
        ClusterBackup expected = ClusterBackup.readFrom(Files.writeString(file, text));

        assertThat(ClusterBackup.readFrom(Files.writeString(file, text, StandardCharsets.UTF_16)))
                .isEqualTo(expected);
    }

    @Test
    void otherJsonIsRefusedAtTheLimits() throws IOException {
        refused("[".repeat(20_000), "line 1: values are nested more than 100 levels deep");
        refused("[" + "0,".repeat(500_001), "more than 500000 values");
        refused("{\"schemaVersion\": 3, \"new\": [" + "0,".repeat(500_001), "unsupported schemaVersion 3");
        refused("{\"topics\": {\"content\": {\"a\": 1}}, \"schemaVersion\": 3}", "unsupported schemaVersion 3");
    }

    private void refused(String text, String reason) throws IOException {
        Path file = Files.writeString(directory.resolve("other.json"), text);

        assertThatExceptionOfType(BackupException.class)
                .isThrownBy(() -> ClusterBackup.readFrom(file))
                .withMessageContaining(reason);
    }
}
