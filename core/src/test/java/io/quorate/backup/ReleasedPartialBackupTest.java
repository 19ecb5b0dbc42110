// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup of a cluster with a group of an unknown type. */
class ReleasedPartialBackupTest {
    @Test
    void staysPartialAndKeepsItsOtherGroup(@TempDir Path directory) throws IOException {
        ReleasedFile file = ReleasedFile.of("866db1d/cluster-backup.json");
        ClusterBackup backup = ClusterBackup.readFrom(file.path());
        Path again = directory.resolve("again.json");
        backup.writeTo(again);

        assertThat(backup.isComplete()).isFalse();
        assertThat(backup.groups().orElse(Map.of())).containsOnlyKeys("billing");
        assertThat(backup.groups().gaps()).singleElement().matches(gap -> gap.needsNewerClient());
        ReleasedFile.assertWhole(file.text(), Files.readString(again));
    }
}
