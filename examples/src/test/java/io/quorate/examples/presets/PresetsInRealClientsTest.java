// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.presets;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each preset, handed over in each way, reaches Kafka's own client unchanged and without a warning. */
@Tag("sweep")
class PresetsInRealClientsTest {
    @Test
    void eachClientReportsTheValuesOfItsPresetAndLogsNoWarning(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output.txt");
        // The level of a logger is fixed when it is created, so the clients get a JVM of their own.
        Process clients = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
                        // Streams warns about a state directory below this one.
                        "-Djava.io.tmpdir=" + Files.createDirectory(directory.resolve("temporary")),
                        "-cp",
                        System.getProperty("java.class.path"),
                        PresetClients.class.getName(),
                        directory.resolve("state").toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(clients.waitFor(5, TimeUnit.MINUTES)).isTrue();
        } finally {
            clients.destroyForcibly();
        }

        assertThat(Files.readAllLines(output)).containsExactly("checked 160 clients");
        assertThat(clients.exitValue()).isZero();
    }
}
