// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.architecture.ReleasedFile;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The state that {@code script=5} left on a host, opened by the current script, and by that script under the current library.
 *
 * <p>Each release has its own configuration file, with 8 threads in 4.3.0 and 9 in 4.3.1. The symlink was moved to 4.3.1 while 4.3.0 ran.
 * A run then saved the file, stopped the node, enabled a SASL mechanism, and started the node, which exited. The sample lacks the two
 * entries that hold paths of the host: {@code process-kafka} and {@code releases-kafka}.
 */
@Tag("sweep")
@EnabledOnOs(OS.LINUX)
@ParameterizedClass
@MethodSource("scripts")
class ReleasedHostStateTest {
    private static final Fence LATER_CALL = new Fence("run", 2);
    private static final KafkaVersion OLD = KafkaVersion.of("4.3.0");
    private static final String COPY = "before-run";
    private static final String OF_OLD_RELEASE = "num.io.threads=8\nssl.client.auth=none\n";
    private static final String OF_NEW_RELEASE = "num.io.threads=9\nssl.client.auth=none\n";
    private static final String WRITTEN = OF_NEW_RELEASE + "sasl.enabled.mechanisms=PLAIN\n";

    private final Path script;

    @TempDir
    private Path root;

    private StandInUnit unit;
    private CommandLifecycle lifecycle;
    private Path file;

    ReleasedHostStateTest(Path script) {
        this.script = script;
    }

    static List<Path> scripts() {
        return List.of(
                ScriptHost.CURRENT_SCRIPT,
                ReleasedFile.of("0682cb05/quorate-node").path());
    }

    @BeforeEach
    void prepareHost() throws IOException {
        ScriptHost host = new ScriptHost(root, script);
        unit = new StandInUnit(root, host);
        lifecycle = host.lifecycle();
        file = root.resolve("current/server.properties");
        unpack(host, "4.3.0", OF_OLD_RELEASE);
        unpack(host, "4.3.1", WRITTEN);
        host.link("kafka_2.13-4.3.1");
        host.set("CONFIG", file.toString());
        Path state = Files.move(ReleasedFile.of("0682cb05/node-state").copyTo(root), root.resolve("state"));
        // The script compares the times of the two files, and Git does not keep them.
        Files.setLastModifiedTime(state.resolve("settings/" + COPY), FileTime.from(Instant.EPOCH));
    }

    @AfterEach
    void closeUnit() throws IOException {
        unit.close();
    }

    @Test
    void theOwnerStillFencesOtherRuns() {
        assertThatExceptionOfType(FencedException.class)
                .isThrownBy(() -> lifecycle.install(new Fence("other", 1), 1, OLD));
    }

    @Test
    void theFileOfAFailedStartStaysWithItsRelease() {
        lifecycle.install(LATER_CALL, 1, OLD);

        assertThat(file).hasContent(OF_OLD_RELEASE);
    }

    @Test
    void aFileThatWasEditedSinceThatStartGoesBackWithTheNode() throws IOException {
        String edited = WRITTEN + "log.retention.hours=720\n";
        Files.writeString(file, edited);

        lifecycle.install(LATER_CALL, 1, OLD);

        assertThat(file).hasContent(edited);
    }

    @Test
    void theRunsOwnChangeIsToldFromALaterEdit() throws IOException {
        Files.writeString(file, WRITTEN.replace("none", "required"));

        assertThat(lifecycle.compareAccessSettings(1, COPY).orElseThrow())
                .isEqualTo(Map.of(
                        "sasl.enabled.mechanisms",
                        SettingDifference.BEFORE_LAST_WRITE,
                        "ssl.client.auth",
                        SettingDifference.AFTER_LAST_WRITE));
    }

    @ParameterizedTest
    @CsvSource({"4.3.0, 8", "4.3.1, 9"})
    void eachReleaseGetsItsOwnCopyBack(String release, int threads) throws IOException {
        lifecycle.install(LATER_CALL, 1, KafkaVersion.of(release));
        Files.writeString(file, "num.io.threads=1\n");

        assertThat(lifecycle.restoreSettings(LATER_CALL, 1, COPY)).isTrue();

        assertThat(file).hasContent("num.io.threads=" + threads + "\nssl.client.auth=none\n");
    }

    private void unpack(ScriptHost host, String release, String settings) throws IOException {
        String name = "kafka_2.13-" + release;
        host.program(name + "/bin/kafka-server-start.sh", "");
        host.program(name + "/libs/" + name + ".jar", "");
        Files.writeString(root.resolve(name, "server.properties"), settings);
    }
}
