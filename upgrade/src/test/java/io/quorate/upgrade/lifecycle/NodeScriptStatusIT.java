// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code quorate-node} reports about processes and releases. A waiting shell stands for the broker. */
class NodeScriptStatusIT {
    private static final Fence FENCE = new Fence("run", 1);
    private static final KafkaVersion OLD = KafkaVersion.of("4.3.0");
    private static final KafkaVersion NEW = KafkaVersion.of("4.3.1");

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path root;

    private ScriptHost host;
    private CommandLifecycle lifecycle;

    @BeforeEach
    void prepare() throws IOException {
        host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        lifecycle = host.lifecycle();
        host.link("kafka_2.13-4.3.0");
        Files.writeString(host.config(), "log.dirs=" + root + "\n");
    }

    @AfterEach
    void endProcesses() {
        processes.forEach(Process::destroyForcibly);
    }

    @ParameterizedTest
    @CsvSource({
        "loaded, inactive, '', STOPPED",
        "loaded, failed, '', STOPPED",
        "loaded, inactive, 17, UNKNOWN",
        "loaded, activating, '', UNKNOWN",
        "loaded, deactivating, '', UNKNOWN",
        "not-found, inactive, '', UNKNOWN"
    })
    void isStoppedOnlyIfSystemdProvesIt(String load, String active, String job, ProcessState expected)
            throws IOException {
        systemd(0, load, active, job);

        assertThat(lifecycle.status(1).state()).isEqualTo(expected);
    }

    @Test
    void isUnknownIfSystemctlFailsOrThePidFileIsDamaged() throws IOException {
        Files.writeString(Files.createDirectory(root.resolve("state")).resolve("pid"), "");
        assertThat(lifecycle.status(1).describe()).contains("UNKNOWN", "state/pid");

        host.set("UNIT", "kafka");
        assertThat(lifecycle.status(1).describe()).contains("UNKNOWN", "systemctl");
    }

    @Test
    void isNotStoppedWhileKafkaRunsOutsideItsUnit() throws IOException {
        systemd(0, "loaded", "inactive", "");
        kafka("-cp", root.resolve("another.properties"));
        assertThat(lifecycle.status(1).isStopped()).as("another node").isTrue();

        long pid = kafka("-cp", host.config());
        assertThat(lifecycle.status(1).describe()).contains("UNKNOWN", "process " + pid);
        assertThat(host.run("", "start", "run/1").exitCode()).isEqualTo(1);
    }

    @Test
    void reportsTheReleaseOfTheProcessAndNotOfTheSymlink() throws IOException {
        systemd(kafka(root + "/current/bin/../libs/kafka_2.13-4.3.0.jar:b.jar", host.config()), "loaded", "active", "");
        host.link("kafka_2.13-4.3.1");
        assertThat(lifecycle.status(1).version()).contains(OLD);

        systemd(kafka("no-jar", host.config()), "loaded", "active", "");
        NodeStatus silent = lifecycle.status(1);
        assertThat(silent.isRunning()).isTrue();
        assertThat(silent.version()).isEmpty();
    }

    @Test
    void startsTheUnitAndStopsOnlyTheProcessThatIsMeant() throws IOException {
        host.set("UNIT", "kafka");
        Path calls = Files.createFile(root.resolve("calls"));
        host.program(
                "bin/systemctl",
                "case \"$*\" in st*) echo \"$*\" >>" + calls + ";; *MainPID*) [ -s " + calls + " ] && echo "
                        + kafka("-cp", root)
                        + " || echo 0;; *LoadState*) echo loaded;; *ActiveState*) echo inactive;; esac");

        host.run("", "start", "run/1");
        host.run("", "stop", "1@0", "run/1");
        host.run("", "stop", lifecycle.status(1).startId().orElseThrow(), "run/1");

        assertThat(calls).hasContent("start --no-block kafka\nstop --no-block kafka");
    }

    @Test
    void noticesTheHostOfAnotherNode() throws IOException {
        systemd(kafka("-cp", host.config()), "loaded", "active", "");
        Files.writeString(root.resolve("meta.properties"), "broker.id=2\n");

        assertThat(lifecycle.status(1).describe()).contains("UNKNOWN", "runs node 2");
    }

    @Test
    void installsAReleaseBesideTheSymlinkWithTheSameScalaVersion() throws IOException {
        assertThat(lifecycle.status(1).version()).contains(OLD);
        assertThat(obstacle()).contains("not unpacked", "[4.3.0]");

        Files.createDirectory(root.resolve("kafka_2.12-4.3.1"));
        Path wanted = Files.createDirectory(root.resolve("kafka_2.13-4.3.1"));
        assertThat(lifecycle.installObstacle(1, NEW).value()).contains(Optional.empty());
        lifecycle.install(FENCE, 1, NEW);

        assertThat(root.resolve("current").toRealPath()).isEqualTo(wanted.toRealPath());
    }

    @Test
    void refusesAReleaseThatWouldStartWithItsSampleConfiguration() throws IOException {
        host.set("CONFIG", root + "/current/config/server.properties");
        Files.createDirectory(root.resolve("kafka_2.13-4.3.1"));

        assertThat(obstacle()).contains("inside the release");
        assertThatExceptionOfType(LifecycleException.class).isThrownBy(() -> lifecycle.install(FENCE, 1, NEW));
    }

    private String obstacle() {
        return lifecycle.installObstacle(1, NEW).value().orElseThrow().orElseThrow();
    }

    private long kafka(String classPath, Path config) throws IOException {
        Process process = new ProcessBuilder("sh", "-c", "read x", classPath, "kafka.Kafka", config.toString()).start();
        processes.add(process);
        return process.pid();
    }

    private void systemd(long pid, String load, String active, String job) throws IOException {
        host.set("UNIT", "kafka");
        host.program(
                "bin/systemctl",
                "case \"$*\" in *MainPID*) echo " + pid + ";; *LoadState*) echo " + load + ";; *ActiveState*) echo "
                        + active + ";; *Job*) echo " + job + ";; esac");
    }
}
