// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static io.quorate.upgrade.lifecycle.ScriptHost.quoted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code quorate-node} treats the common shapes of a unit. */
@Tag("sweep")
@EnabledOnOs(OS.LINUX)
class NodeScriptUnitTest {
    private static final Fence FENCE = new Fence("run", 1);

    @TempDir
    private Path root;

    private ScriptHost host;
    private StandInUnit unit;
    private CommandLifecycle lifecycle;

    @BeforeEach
    void prepare() throws IOException {
        host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        unit = new StandInUnit(root, host);
        lifecycle = host.lifecycle();
        host.link("kafka_2.13-4.3.0");
        host.program("bin/jcmd", "echo jcmd >>" + quoted(unit.calls()));
        Files.writeString(host.config(), "a=1\n");
    }

    @AfterEach
    void endProcesses() throws IOException {
        unit.close();
    }

    @Test
    void findsKafkaBelowAShellAndSignalsNothingThatIsNotAJvm() throws IOException {
        ProcessHandle kafka = unit.wrappedKafka(host.config());

        assertThat(lifecycle.status(1).startId().orElseThrow()).startsWith(kafka.pid() + "@");
        assertThat(lifecycle.metrics(1, "a:b=c", "Value").gaps().toString()).contains("is not a JVM");
        assertThat(unit.calls()).isEmptyFile();
        assertThat(limits().obstacles()).isEmpty();
        assertThat(limits().warnings()).isEmpty();
    }

    @Test
    void editsTheFileThatKafkaReadsAlsoAfterItsStop() throws IOException {
        Path real = Files.writeString(root.resolve("kraft.properties"), "a=1\n");
        Files.delete(host.config());
        unit.activate(unit.kafka("-cp", real));
        assertThat(host.run("", "stop", lifecycle.status(1).startId().orElseThrow(), "run/1")
                        .exitCode())
                .isZero();
        unit.close();
        unit.show("MainPID=0", "ActiveState=inactive", "SubState=dead");
        LocalKafka.await(() -> lifecycle.status(1), NodeStatus::isStopped);

        lifecycle.applyConfig(FENCE, 1, ConfigChange.setting("a", "2"));

        assertThat(real).hasContent("a=2");
        assertThat(host.config()).doesNotExist();
    }

    @Test
    void refusesEverySettingIfConfigNamesAnotherFile() throws IOException {
        unit.activate(unit.kafka("-cp", Files.createFile(root.resolve("kraft.properties"))));

        assertThat(limits().settingObstacle("a").orElseThrow()).contains("Kafka reads", "kraft.properties");
    }

    @Test
    void refusesASettingThatAnArgumentOverrides() throws IOException {
        unit.activate(unit.kafka("-cp", host.config(), "--override", "a=hunter2", "--override=broker.id=1"));

        assertThat(limits().settingObstacle("a").orElseThrow()).contains("--override a");
        assertThat(limits().settingObstacle("b")).isEmpty();
        assertThat(lifecycle.migrationObstacle().orElseThrow()).contains("--override broker.id");
        assertThatExceptionOfType(LifecycleException.class)
                .isThrownBy(() -> lifecycle.applyConfig(FENCE, 1, ConfigChange.setting("a", "2")));
        assertThat(host.run("", "status").output()).doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource({"KillMode=mixed, KillMode=mixed", "KillSignal=9, KillSignal=9"})
    void refusesARestartingUnitThatWouldKillKafka(String property, String reason) throws IOException {
        unit.wrappedKafka(host.config());
        unit.show(property, "Restart=always");

        assertThat(limits().obstacles()).singleElement().asString().contains(reason);
    }

    @Test
    void reportsACrashBetweenTwoAttemptsAndCancelsTheNext() throws IOException {
        unit.show("ActiveState=activating", "SubState=auto-restart", "ExecMainCode=1", "ExecMainStatus=1");
        assertThat(lifecycle.status(1).describe()).contains("STOPPED", "exit code 1");

        host.program(
                "bin/systemctl",
                "cd " + quoted(root) + "; if [ $1 = show ]; then cat unit; else echo \"$*\" >>calls;"
                        + " sed -i 's/=activating/=inactive/; s/=auto-restart/=dead/' unit; fi");
        lifecycle.stop(FENCE, 1, new StopRequest("1@0", StopMode.CONTROLLED, Duration.ofMinutes(1)));

        assertThat(unit.calls()).hasContent("stop kafka");
    }

    @Test
    void takesAConfigurationThatIsLinkedIntoTheReleaseAlong() throws IOException {
        Files.move(host.config(), root.resolve("current/server.properties"));
        Files.createSymbolicLink(host.config(), root.resolve("current/server.properties"));
        Path next = Files.createDirectory(root.resolve("kafka_2.13-4.3.1"));
        Files.writeString(next.resolve("server.properties"), "sample=true\n");

        lifecycle.install(FENCE, 1, KafkaVersion.of("4.3.1"));

        assertThat(host.config().toRealPath()).startsWith(next).hasContent("a=1");
        assertThat(next.resolve("server.properties.orig")).hasContent("sample=true");
    }

    @ParameterizedTest
    @CsvSource({
        "ROOT/current/start.sh, -cp, start.sh",
        "/bin/sh -c start >ROOT/current/logs/out, -cp, logs/other",
        "start, -javaagent:ROOT/current/libs/agent.jar=7071:/etc/agent.yml, libs/agent.jar",
        "start, -Djava.security.auth.login.config=ROOT/current/config/jaas.conf, config/jaas.conf"
    })
    void refusesAReleaseThatLacksWhatKafkaIsStartedWith(String command, String option, String file) throws IOException {
        host.program("kafka_2.13-4.3.0/" + file, "");
        Files.createDirectory(root.resolve("kafka_2.13-4.3.1"));
        unit.show("ExecStart={ path=/bin/sh ; argv[]=" + command.replace("ROOT", root.toString()));
        unit.activate(unit.kafka(option.replace("ROOT", root.toString()), host.config()));

        assertThat(installObstacle().orElseThrow()).contains("Kafka is started with", "copy it there");

        host.program("kafka_2.13-4.3.1/" + file, "");
        assertThat(installObstacle()).isEmpty();
    }

    @Test
    void refusesAReleaseIfTheWorkingDirectoryBypassesTheSymlink() throws IOException {
        Files.createDirectory(root.resolve("kafka_2.13-4.3.1"));
        unit.show(
                "ExecStart={ path=/bin/bash ; argv[]=bash bin/kafka-server-start.sh config/server.properties",
                "WorkingDirectory=" + root.resolve("current").toRealPath());

        assertThat(installObstacle().orElseThrow()).contains("let its WorkingDirectory use");

        unit.show("WorkingDirectory=" + root.resolve("current"));
        assertThat(installObstacle()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"data, true", "'../outside,ROOT/current/data', true", "../outside, false"})
    void refusesAReleaseThatLacksARelativeLogDirectory(String directories, boolean isRefused) throws IOException {
        Files.createDirectory(root.resolve("kafka_2.13-4.3.1"));
        Files.createDirectory(root.resolve("current/data"));
        Files.createDirectory(root.resolve("outside"));
        Files.writeString(host.config(), "log.dirs=" + directories.replace("ROOT", host.escapedRoot()));
        unit.show("WorkingDirectory=" + root.resolve("current"));

        assertThat(installObstacle()
                        .filter(why -> why.contains("is inside the release"))
                        .isPresent())
                .isEqualTo(isRefused);
        assertThat(host.run("", "install", "4.3.1", "run/1").exitCode()).isEqualTo(isRefused ? 1 : 0);
    }

    @Test
    void takesATemplateInsideTheReleaseAlong() throws IOException {
        Path template = Files.writeString(root.resolve("current/server.properties"), "log.dirs=/data\n");
        host.set("TEMPLATE", template.toString());
        Path next = Files.createDirectory(root.resolve("kafka_2.13-4.3.1"));
        Files.writeString(next.resolve("server.properties"), "sample=true\n");

        lifecycle.install(FENCE, 1, KafkaVersion.of("4.3.1"));

        assertThat(template).hasContent("log.dirs=/data");
        assertThat(next.resolve("server.properties.orig")).hasContent("sample=true");
    }

    @Test
    void keepsAReplacedFileAlthoughAnEarlierOneWasKept() throws IOException {
        Path template = Files.writeString(root.resolve("current/server.properties"), "log.dirs=/data\n");
        host.set("TEMPLATE", template.toString());
        Path next = Files.createDirectory(root.resolve("kafka_2.13-4.3.1"));
        Files.writeString(next.resolve("server.properties.orig"), "sample=true\n");
        Files.writeString(next.resolve("server.properties"), "prepared=true\n");

        for (String release : List.of("4.3.1", "4.3.0", "4.3.1")) {
            lifecycle.install(FENCE, 1, KafkaVersion.of(release));
        }

        assertThat(template).hasContent("log.dirs=/data");
        assertThat(next.resolve("server.properties.orig")).hasContent("sample=true");
        assertThat(next.resolve("server.properties.~1~")).hasContent("prepared=true");
        assertThat(next.resolve("server.properties.~2~")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"CONFIG, false, running", "TEMPLATE, false, running", "CONFIG, true, running"})
    void returnsFromASymlinkMovedByHandWithTheFileThatKafkaLastRanWith(
            String variable, boolean isStartedInBetween, String expected) throws IOException {
        Path file = Files.writeString(root.resolve("current/server.properties"), "a=running\n");
        host.set(variable, file.toString());
        unit.activate(unit.kafka("/kafka_2.13-4.3.0.jar", variable.equals("CONFIG") ? file : host.config()));
        Files.writeString(host.link("kafka_2.13-4.3.1").resolve("server.properties"), "a=other\n");
        assertThat(host.run("", "stop", lifecycle.status(1).startId().orElseThrow(), "run/1")
                        .exitCode())
                .isZero();
        unit.close();
        unit.show("MainPID=0", "ActiveState=inactive", "SubState=dead");
        LocalKafka.await(() -> lifecycle.status(1), NodeStatus::isStopped);
        if (isStartedInBetween) {
            assertThat(host.run("", "start", "run/1").exitCode()).isZero();
        }

        lifecycle.install(FENCE, 1, KafkaVersion.of("4.3.0"));

        assertThat(root.resolve("current").toRealPath()).hasFileName("kafka_2.13-4.3.0");
        assertThat(file).hasContent("a=" + expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"elsewhere/kafka_2.13-3.9.2", "kafka_2.13-3.9.2-patched"})
    void returnsToAReleaseThatOnlyTheSymlinkLedTo(String directory) throws IOException {
        Path previous = host.link(directory);
        Files.createFile(Files.createDirectory(previous.resolve("libs")).resolve("kafka_2.13-3.9.2.jar"));
        lifecycle.install(FENCE, 1, KafkaVersion.of("4.3.0"));

        assertThat(lifecycle.installObstacle(1, KafkaVersion.of("3.9.2")).value())
                .contains(Optional.empty());
        lifecycle.install(FENCE, 1, KafkaVersion.of("3.9.2"));

        assertThat(root.resolve("current").toRealPath()).isEqualTo(previous.toRealPath());
    }

    @Test
    void startsWithoutAUnitIfTheNewReleaseHasNoDirectoryForTheLog() throws IOException {
        host.set("UNIT", "");
        host.set("LOG", root + "/current/logs/server.log");
        host.set("RUN", "echo started");

        lifecycle.start(FENCE, 1);

        assertThat(root.resolve("current/logs/server.log")).hasContent("started");
    }

    @Test
    void refusesAReleaseIfKafkaRunsWithoutTheSymlink() throws IOException {
        Files.createDirectory(root.resolve("kafka_2.13-4.3.1"));
        Files.delete(root.resolve("current"));
        unit.wrappedKafka(host.config());

        assertThat(installObstacle().orElseThrow()).contains("there is no symlink", "set CURRENT");
    }

    @Test
    void findsALogWhosePathIsRelative() throws IOException {
        Path log = Files.writeString(root.resolve("current/server.log"), "ERROR no keystore\n");
        host.set("LOG", "");
        Path directory = Path.of("").toAbsolutePath().relativize(log.getParent());
        unit.activate(unit.kafka("-Dkafka.logs.dir=" + directory, host.config()));

        assertThat(lifecycle.serverLog(1).value()).contains(List.of("ERROR no keystore"));
    }

    @Test
    void saysWhatToDoAboutAMissingLog() {
        assertThat(lifecycle.serverLog(1).gaps().toString()).contains("server.log: set LOG in");
    }

    @Test
    void showsHowFarTheRecoveryOfLogsHasCome() throws IOException {
        String loaded = "[2026-01-01 00:00:00,000] INFO Completed load of Log(dir=/data/orders-";
        Files.write(root.resolve("server.log"), List.of(loaded + "1)", loaded + "2)", "[2026-01-01] INFO other"));

        assertThat(lifecycle.serverLog(1).value()).contains(List.of(loaded + "2)"));
    }

    private Optional<String> installObstacle() {
        return lifecycle.installObstacle(1, KafkaVersion.of("4.3.1")).value().orElseThrow();
    }

    private HostLimits limits() {
        return lifecycle.hostLimits(1).value().orElseThrow();
    }
}
