// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.architecture.ReleasedFile;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The released scripts that are still supported, under the current library. A sleeping process stands for the broker. */
@ParameterizedClass
@ValueSource(strings = "0682cb05")
@EnabledOnOs(OS.LINUX)
class ReleasedScriptIT {
    private static final Fence FENCE = new Fence("run", 2);

    @TempDir
    private Path host;

    private final String release;

    ReleasedScriptIT(String release) {
        this.release = release;
    }

    @Test
    void answersAsTheLibraryExpects() throws IOException {
        Files.createDirectories(host.resolve("releases/4.3.0"));
        Files.createDirectories(host.resolve("releases/4.3.1"));
        Files.writeString(host.resolve("server.properties"), "node.id=1\nbackground.threads=4\n");
        // The script accepts only a process named java, with MAIN_CLASS on its command line.
        Files.createSymbolicLink(host.resolve("java"), Path.of("/bin/sleep"));
        CommandLifecycle lifecycle = CommandLifecycle.builder(Map.of(1, "localhost"))
                .status(here("status"))
                .stop(here("stop", "{startId}", "{runId}/{token}"))
                .kill(here("kill", "{startId}", "{runId}/{token}"))
                .install(here("install", "{version}", "{runId}/{token}"))
                .configure(here("configure", "{runId}/{token}"))
                .start(here("start", "{runId}/{token}"))
                .loggedErrors(here("errors"))
                .build();

        lifecycle.install(FENCE, 1, KafkaVersion.of("4.3.1"));
        lifecycle.applyConfig(FENCE, 1, ConfigChange.of(Map.of("num.io.threads", "3"), Set.of("background.threads")));
        assertThat(host.resolve("server.properties")).hasContent("node.id=1\nnum.io.threads=3");
        assertThat(lifecycle.status(1).isStopped()).isTrue();

        lifecycle.start(FENCE, 1);
        NodeStatus running = lifecycle.status(1);
        assertThat(running.isRunning()).isTrue();
        assertThat(lifecycle.javaVersion(1).value()).isEmpty();
        assertThat(lifecycle.hostLimits(1).value().orElseThrow().obstacles()).isEmpty();
        assertThat(lifecycle.hostLimits(1).orElseThrow().refusal()).isEmpty();
        assertThat(running.version()).contains(KafkaVersion.of("4.3.1"));
        assertThatExceptionOfType(FencedException.class)
                .isThrownBy(() -> lifecycle.install(new Fence("old", 1), 1, KafkaVersion.of("4.3.0")));

        lifecycle.stop(
                FENCE,
                1,
                new StopRequest(running.startId().orElseThrow(), StopMode.CONTROLLED, Duration.ofSeconds(60)));
        assertThat(lifecycle.status(1).isStopped()).isTrue();
        assertThat(lifecycle.loggedErrors(1).value()).contains(List.of());
    }

    private String[] here(String... command) {
        Path script = ReleasedFile.of(release + "/quorate-node").path().toAbsolutePath();
        return Stream.concat(
                        Stream.of(
                                "env",
                                "UNIT=",
                                "RELEASES=" + host.resolve("releases"),
                                "CURRENT=" + host.resolve("current"),
                                "CONFIG=" + host.resolve("server.properties"),
                                "LOG=" + host.resolve("server.log"),
                                "STATE=" + host.resolve("state"),
                                "RUN=" + host.resolve("java") + " 120",
                                "MAIN_CLASS=" + host.resolve("java"),
                                "bash",
                                script.toString()),
                        Stream.of(command))
                .toArray(String[]::new);
    }
}
