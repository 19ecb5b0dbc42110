// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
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

/** Whether {@code quorate-node} returns to the directory and the configuration that the node ran with. */
@Tag("sweep")
@EnabledOnOs(OS.LINUX)
class NodeScriptRevertTest {
    private static final Fence FENCE = new Fence("run", 1);
    private static final KafkaVersion OLD = KafkaVersion.of("4.3.0");
    private static final KafkaVersion NEW = KafkaVersion.of("4.3.1");

    @TempDir
    private Path root;

    private ScriptHost host;
    private StandInUnit unit;
    private CommandLifecycle lifecycle;
    private Path file;

    @BeforeEach
    void prepare() throws IOException {
        host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        unit = new StandInUnit(root, host);
        lifecycle = host.lifecycle();
        file = root.resolve("current/server.properties");
        Files.writeString(host.config(), "a=generated\n");
    }

    @AfterEach
    void endProcesses() throws IOException {
        unit.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void returnsToAPatchedReleaseBesideTheStockOne(boolean isMovedByHand) throws IOException {
        unpack("kafka_2.13-4.3.0", OLD, "a=sample");
        unpack("kafka_2.13-4.3.1", NEW, "a=prepared");
        runFrom("kafka_2.13-4.3.0-patched", "CONFIG");
        if (isMovedByHand) {
            host.link("kafka_2.13-4.3.1");
        }
        stop();
        lifecycle.install(FENCE, 1, NEW);

        lifecycle.install(FENCE, 1, OLD);

        assertThat(file).hasContent("a=running");
        assertThat(root.resolve("current").toRealPath()).hasFileName("kafka_2.13-4.3.0-patched");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bin", "libs"})
    void aDowngradeDoesNotPreferWhatIsLeftOfADeletedRelease(String deleted) throws IOException {
        unpack("kafka_2.13-4.3.1", NEW, "a=sample");
        runFrom("kafka_2.13-4.3.0", "CONFIG");
        stop();
        lifecycle.install(FENCE, 1, NEW);
        Files.move(root.resolve("kafka_2.13-4.3.0").resolve(deleted), root.resolve("deleted"));
        Path unpackedAgain = unpack("releases/kafka_2.13-4.3.0", OLD, "a=sample");

        lifecycle.install(FENCE, 1, OLD);

        assertThat(root.resolve("current").toRealPath()).isEqualTo(unpackedAgain.toRealPath());
        assertThat(file).hasContent("a=running");
    }

    @Test
    void aSecondUpgradeTakesTheReleaseThatWasUnpackedSinceTheFirst() throws IOException {
        unpack("kafka_2.13-4.3.1", NEW, "a=sample");
        runFrom("kafka_2.13-4.3.0", "CONFIG");
        stop();
        lifecycle.install(FENCE, 1, NEW);
        lifecycle.install(FENCE, 1, OLD);
        Path corrected = unpack("releases/kafka_2.13-4.3.1", NEW, "a=sample");

        lifecycle.install(FENCE, 1, NEW);

        assertThat(root.resolve("current").toRealPath()).isEqualTo(corrected.toRealPath());
    }

    @ParameterizedTest
    @CsvSource({
        "CONFIG, false, 4.3.0, running",
        "TEMPLATE, false, 4.3.0, running",
        "CONFIG, true, 4.3.0, running",
        "CONFIG, true, 4.3.1, other"
    })
    void restoresEachReleasesOwnFileIfTheSymlinkWasMovedByHand(
            String variable, boolean isStartedInBetween, String release, String expected) throws IOException {
        unpack("kafka_2.13-4.3.1", NEW, "a=other");
        runFrom("kafka_2.13-4.3.0", variable);
        host.link("kafka_2.13-4.3.1");
        lifecycle.keepSettings(FENCE, 1, "before");
        stop();
        lifecycle.applyConfig(FENCE, 1, ConfigChange.setting("a", "changed"));
        if (isStartedInBetween) {
            assertThat(host.run("", "start", "run/1").exitCode()).isZero();
        }

        lifecycle.install(FENCE, 1, KafkaVersion.of(release));
        assertThat(lifecycle.restoreSettings(FENCE, 1, "before")).isTrue();

        assertThat(file).hasContent("a=" + expected);
    }

    @ParameterizedTest
    @CsvSource({"4.3.0, running", "4.3.1, prepared", "4.3.2, prepared"})
    void followsASymlinkMovedByHandIfTheUnitNamesItsFileByARelativePath(String release, String expected)
            throws IOException {
        unpack("kafka_2.13-4.3.0", OLD, "a=running");
        unpack("kafka_2.13-4.3.1", NEW, "a=prepared");
        unpack("kafka_2.13-4.3.2", KafkaVersion.of("4.3.2"), "a=sample");
        host.set("CONFIG", "");
        unit.show("WorkingDirectory=" + root.resolve("current"));
        unit.activate(unit.kafkaIn(host.link("kafka_2.13-4.3.0"), "server.properties", "libs/kafka_2.13-4.3.0.jar"));
        host.link("kafka_2.13-4.3.1");
        stop();

        lifecycle.install(FENCE, 1, KafkaVersion.of(release));
        lifecycle.applyConfig(FENCE, 1, ConfigChange.setting("b", "changed"));

        assertThat(file).hasContent("a=" + expected + "\nb=changed");
    }

    @ParameterizedTest
    @CsvSource({
        "exits, 1, running",
        "exits, 2, running",
        "hangs, 1, running",
        "runs, 2, prepared",
        "is edited, 2, edited"
    })
    void aPreparedFileReplacesTheOldReleasesOnlyIfItCameIntoUse(String fate, long token, String expected)
            throws IOException {
        unpack("kafka_2.13-4.3.1", NEW, "a=prepared");
        runFrom("kafka_2.13-4.3.0", "CONFIG");
        host.link("kafka_2.13-4.3.1");
        stop();
        assertThat(host.run("", "start", "run/1").exitCode()).isZero();
        if (fate.equals("is edited")) {
            Files.writeString(file, "a=edited\n");
        } else if (!fate.equals("exits")) {
            Files.createSymbolicLink(root.resolve("bin/java"), Path.of("/bin/sh")); // The stop has closed the unit.
            unit.activate(unit.kafkaWithOpenJar(root.resolve("current/libs/kafka_2.13-4.3.1.jar"), file));
            stop("run/" + token);
        }

        lifecycle.install(new Fence("run", token), 1, OLD);

        assertThat(file).hasContent("a=" + expected);
    }

    /** Kafka's last write tells how long it ran. Records may depend on the retention of a file that was in use for long. */
    @ParameterizedTest
    @CsvSource({"P10D, 2, false, 720", "P10D, 2, true, 720", "PT1M, 2, false, 168", "PT1H, 1, false, 168"})
    void aNodeThatCrashesLongAfterItsStartKeepsTheFileThatItRanWith(
            Duration uptime, long token, boolean isStartedAgain, int expectedHours) throws IOException {
        Path lastWrite = root.resolve("data/replication-offset-checkpoint");
        String settings = "log.dirs=" + root.resolve("data") + "\nlog.retention.hours=";
        unpack("kafka_2.13-4.3.1", NEW, settings + 720);
        runFrom("kafka_2.13-4.3.0", "CONFIG");
        Files.writeString(file, settings + 168 + "\n");
        host.link("kafka_2.13-4.3.1");
        stop();
        assertThat(host.run("", "start", "run/1").exitCode()).isZero();
        Files.createDirectories(lastWrite.getParent());
        Files.setLastModifiedTime(
                Files.createFile(lastWrite), FileTime.from(Instant.now().plus(uptime)));
        if (isStartedAgain) {
            assertThat(host.run("", "start", "run/" + token).exitCode()).isZero();
        }

        lifecycle.install(new Fence("run", token), 1, OLD);

        assertThat(file).hasContent(settings + expectedHours);
    }

    @Test
    void noOtherUserCanReadTheChecksumOfAFileWithSecrets() throws IOException {
        unpack("kafka_2.13-4.3.1", NEW, "ssl.key.password=hunter2");
        runFrom("kafka_2.13-4.3.0", "CONFIG");
        host.link("kafka_2.13-4.3.1");
        stop();

        assertThat(host.run("", "start", "run/1").exitCode()).isZero();

        try (Stream<Path> state = Files.list(root.resolve("state"))) {
            Path trial = state.filter(path -> path.getFileName().toString().startsWith("on-trial"))
                    .findAny()
                    .orElseThrow();
            assertThat(Files.getPosixFilePermissions(trial))
                    .allMatch(permission -> permission.name().startsWith("OWNER"));
        }
    }

    private Path unpack(String directory, KafkaVersion version, String settings) throws IOException {
        host.program(directory + "/bin/kafka-server-start.sh", "");
        host.program(directory + "/libs/kafka_2.13-" + version + ".jar", "");
        Files.writeString(root.resolve(directory).resolve("server.properties"), settings + "\n");
        return root.resolve(directory);
    }

    /** Starts the old release, with the file inside it as the script's {@code variable}. */
    private void runFrom(String directory, String variable) throws IOException {
        unpack(directory, OLD, "a=running");
        host.link(directory);
        host.set(variable, file.toString());
        unit.activate(unit.kafkaWithOpenJar(
                root.resolve("current/libs/kafka_2.13-4.3.0.jar"), variable.equals("CONFIG") ? file : host.config()));
    }

    private void stop() throws IOException {
        stop("run/1");
    }

    private void stop(String owner) throws IOException {
        assertThat(host.run("", "stop", lifecycle.status(1).startId().orElseThrow(), owner)
                        .exitCode())
                .isZero();
        unit.close();
        unit.show("MainPID=0", "ActiveState=inactive", "SubState=dead");
        LocalKafka.await(() -> lifecycle.status(1), NodeStatus::isStopped);
    }
}
