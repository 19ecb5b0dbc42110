// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** {@code .ci/wine} runs this first, with an empty cache. Under Wine, recording the class data takes longer than the default timeout. */
@Tag("full")
@Timeout(900)
@EnabledOnOs(OS.WINDOWS)
class FirstWindowsClusterIT {
    @Test
    void startsAndLeavesNoFileAlthoughASnapshotIsReadOnly() throws Exception {
        Path directory;
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .startTimeout(Duration.ofMinutes(5))
                .start()) {
            directory = cluster.directory();
            // A node that starts from the cached storage may have no read-only snapshot yet.
            assertThat(Files.createFile(directory.resolve("0.checkpoint"))
                            .toFile()
                            .setReadOnly())
                    .isTrue();
        }
        assertThat(directory).doesNotExist();
    }
}
