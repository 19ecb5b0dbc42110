// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static io.quorate.upgrade.lifecycle.ScriptHost.quoted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.architecture.ReleasedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which hosts {@link CommandLifecycle} refuses for their script, and which it must not. */
@Tag("sweep")
@EnabledOnOs(OS.LINUX)
class OutdatedScriptTest {
    private static final Fence FENCE = new Fence("run", 1);
    private static final ConfigChange CHANGE = ConfigChange.setting("a", "2");

    @TempDir
    private Path root;

    @ParameterizedTest
    @CsvSource({
        "76c3d39, no version",
        "2319528, no version",
        "c83581d, no version",
        "bb4c173, script=1",
        "a4920b2, script=2",
        "6597e731, script=4"
    })
    void anOldScriptIsOnlyAskedForItsStatusUntilItIsReplaced(String release, String version) throws IOException {
        ScriptHost host = install(ReleasedFile.of(release + "/quorate-node").path());
        Path calls = root.resolve("calls");
        host.program("quorate-node", "echo $1 >>" + quoted(calls) + "\n" + Files.readString(host.launcher()));
        CommandLifecycle lifecycle = host.lifecycle();

        assertThat(lifecycle.metrics(1, "a:b=c", "Value").gaps().toString()).contains("too old");
        assertThat(lifecycle.nextStart(1, Set.of("a")).gaps().toString()).contains("too old");
        assertThat(lifecycle.hostLimits(1).orElseThrow().refusal().orElseThrow())
                .contains("found " + version, "unzip -j quorate-upgrade-*.jar", "install -m 755 quorate-node");
        assertThat(lifecycle.migrationObstacle().orElseThrow()).contains("Node 1: its quorate-node is too old");
        assertThatExceptionOfType(LifecycleException.class)
                .isThrownBy(() -> lifecycle.applyConfig(FENCE, 1, CHANGE))
                .withMessageContaining("too old");
        assertThat(lifecycle.status(1).isStopped()).isTrue();
        assertThat(Files.readAllLines(calls)).containsOnly("status");

        install(ScriptHost.CURRENT_SCRIPT);
        lifecycle.applyConfig(FENCE, 1, CHANGE);

        assertThat(host.config()).hasContent("a=2");
    }

    @ParameterizedTest
    @CsvSource({"exit 255, false", "echo state=STOPPED, false", "echo script=5; echo state=STOPPED, true"})
    void theScriptIsAskedForMetricsOnlyAfterAStatusWithAVersion(String ownStatus, boolean isAsked) throws IOException {
        Path calls = Files.createFile(root.resolve("calls"));
        Path script = install(ScriptHost.CURRENT_SCRIPT).program("quorate-node.sh", "echo $1 >>" + quoted(calls));
        CommandLifecycle lifecycle = CommandLifecycle.builder(Map.of(1, "here"))
                .status("sh", "-c", ownStatus)
                .stop("true")
                .install("true")
                .configure("true")
                .start("true")
                .metrics("sh", script.toString(), "metrics")
                .build();

        assertThat(lifecycle.metrics(1, "a:b=c", "Value").isComplete()).isEqualTo(isAsked);
        assertThat(Files.readAllLines(calls).contains("metrics")).isEqualTo(isAsked);
    }

    @Test
    void aWrapperDoesNotHideAnOldVersion() throws IOException {
        ScriptHost host = install(ReleasedFile.of("6597e731/quorate-node").path());
        Path wrapper = Files.move(host.launcher(), root.resolve("node-a"));

        assertThat(calling(wrapper).hostLimits(1).orElseThrow().refusal()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo 'ssh: connect to host kafka-1: Connection refused'; exit 255",
                "echo 'sudo: a password is required'; exit 1",
                "echo 'Your password has expired.'",
                "echo script=6; echo state=STOPPED"
            })
    void aFailedLoginOrALaterScriptIsNotRefused(String answer) throws IOException {
        ScriptHost host = install(ScriptHost.CURRENT_SCRIPT);
        host.program("quorate-node", "[ $1 != log ] || exec echo started\n" + answer);
        CommandLifecycle lifecycle = host.commands().standardScript().build();

        assertThat(lifecycle.hostLimits(1).value().flatMap(HostLimits::refusal)).isEmpty();
        assertThat(lifecycle.serverLog(1).orElseThrow()).containsExactly("started");
    }

    @ParameterizedTest
    @ValueSource(strings = {"my-tool", "my-quorate-node", "quorate-node-docker", "quorate-node.d/tool"})
    void commandsOfTheUserNeedNoVersion(String name) throws IOException {
        CommandLifecycle lifecycle = calling(install(ScriptHost.CURRENT_SCRIPT).program(name, "echo state=STOPPED"));

        assertThat(lifecycle.hostLimits(1).orElseThrow().refusal()).isEmpty();
        lifecycle.start(FENCE, 1);
    }

    private ScriptHost install(Path script) throws IOException {
        ScriptHost host = new ScriptHost(root, script);
        host.link("releases/4.3.1");
        Files.writeString(host.config(), "a=1\n");
        return host;
    }

    private static CommandLifecycle calling(Path program) {
        String path = program.toString();
        return CommandLifecycle.builder(Map.of(1, "here"))
                .status("sh", path, "status")
                .stop("sh", path, "stop")
                .install("sh", path, "install")
                .configure("sh", path, "configure")
                .start("sh", path, "start")
                .build();
    }
}
