// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of a procedure compile as one program, with the imports that its page prints. Nothing is run. */
@Tag("sweep")
class ProceduresTest {
    private static final String QUORATE = "io.quorate.Quorate quorate";
    private static final String UPGRADES = "io.quorate.upgrade.Upgrades upgrades";

    @TempDir
    Path directory;

    @Test
    void anUpgradeAndItsRollbackCompile() throws IOException {
        Guide guide = Guide.of("upgrades");

        assertThat(guide.steps())
                .containsSubsequence("sshBuilder", ".plan(", ".start(", ".finalizeUpgrade(")
                .doesNotContain("rollBack");
        assertCompiles(guide, guide.steps() + guide.block("java", "rollBack"), QUORATE);
    }

    @Test
    void theApprovalOfACanaryCompilesForAResumedRun() throws IOException {
        Guide guide = Guide.of("upgrades");

        assertCompiles(
                guide,
                "java.util.function.BooleanSupplier applicationsWork = () -> true;\n"
                        + guide.block("java", ".approve()").replace("start(plan)", "resume().orElseThrow()"),
                UPGRADES);
    }

    @Test
    void aMigrationAndItsRollbackCompile() throws IOException {
        Guide guide = Guide.of("zookeeper-to-kraft");

        assertCompiles(guide, guide.steps() + guide.block("java", "migration.rollBack"), UPGRADES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"upgrades/restarts", "upgrades/recovery"})
    void everySampleCompiles(String page) throws IOException {
        Guide guide = Guide.of(page);

        assertCompiles(guide, String.join("", guide.blocks("java")), UPGRADES);
    }

    @Test
    void aRestoreByTimeCompiles() throws IOException {
        Guide guide = Guide.of("backup");

        assertCompiles(guide, guide.block("java", "BY_TIMESTAMP"), QUORATE);
    }

    private void assertCompiles(Guide guide, String statements, String given) throws IOException {
        assertThat(guide.compile(statements, Set.of(given), directory).resolve("Sample.class"))
                .exists();
    }
}
