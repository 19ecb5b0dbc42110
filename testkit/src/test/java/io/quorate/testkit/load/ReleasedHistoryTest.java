// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The history of a workload that a released version saved. */
class ReleasedHistoryTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"76c3d39, 108", "2319528, 72"})
    void isJudgedAsItWasAndSavedWhole(String release, long acknowledged) {
        WorkloadReport report = WorkloadHistory.load(
                        ReleasedFile.of(release + "/workload.history").path())
                .judge();
        assertThat(report.isClean()).isTrue();
        assertThat(report.acknowledged()).isEqualTo(acknowledged);
        assertThat(report.lost()).isZero();

        report.history().save(directory.resolve("again"));

        WorkloadReport again = WorkloadHistory.load(directory.resolve("again")).judge();
        assertThat(again.describe()).isEqualTo(report.describe());
        assertThat(again.timeline().describe()).isEqualTo(report.timeline().describe());
    }
}
