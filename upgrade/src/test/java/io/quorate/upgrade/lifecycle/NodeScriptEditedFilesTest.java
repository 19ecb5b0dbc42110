// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which files inside a release {@code quorate-node} takes back to the previous one. The node is down when it returns. */
@Tag("sweep")
@EnabledOnOs(OS.LINUX)
class NodeScriptEditedFilesTest {
    private static final Fence UPGRADE = new Fence("run", 1);
    private static final Fence LATER_CALL = new Fence("run", 2);
    private static final KafkaVersion OLD = KafkaVersion.of("4.3.0");
    private static final Path SCRIPT_5 = Path.of("src/test/resources/released/0682cb05/quorate-node");
    private static final String JAAS_OPTION = "-Djava.security.auth.login.config=";
    private static final List<String> NAMED = List.of("jaas.conf", "trust.jks", "key.jks", "secrets");

    @TempDir
    private Path root;

    @SuppressWarnings("NullAway.Init") // each test sets it through upgrade()
    private ScriptHost host;

    @SuppressWarnings("NullAway.Init") // each test sets it through upgrade()
    private StandInUnit unit;

    @AfterEach
    void endProcesses() throws IOException {
        unit.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"$CURRENT/jaas.conf", "=file:$CURRENT/bin/../jaas.conf", "jaas.conf"})
    void aRollbackTakesEditedFilesAlongAndKeepsThoseThatTheyReplace(String jaasFile) throws IOException {
        upgrade(ScriptHost.CURRENT_SCRIPT, jaasFile);
        editFiles();

        rollBack();

        assertThat(NAMED).allSatisfy(name -> {
            assertThat(current(name)).hasContent("edited");
            assertThat(current(name + ".orig")).hasContent("of 4.3.0");
        });
        assertThat(current("unnamed")).hasContent("of 4.3.0");
    }

    @Test
    void aRollbackLeavesFilesBehindThatWerePreparedForTheNewRelease() throws IOException {
        upgrade(ScriptHost.CURRENT_SCRIPT, "$CURRENT/jaas.conf");

        rollBack();

        assertThat(NAMED).allSatisfy(name -> assertThat(current(name)).hasContent("of 4.3.0"));
    }

    @Test
    void aRollbackTakesAFileAlongThatThePreviousReleaseLacks() throws IOException {
        upgrade(ScriptHost.CURRENT_SCRIPT, "$CURRENT/jaas.conf");
        Files.writeString(current("added.jks"), "added");
        Files.writeString(host.config(), "ssl.keystore.location=" + host.escapedRoot() + "/current/added.jks\n");

        rollBack();

        assertThat(current("added.jks")).hasContent("added");
    }

    @Test
    void aRollbackTakesTheKeytabsAlongThatTheJaasFileNames() throws IOException {
        upgrade(ScriptHost.CURRENT_SCRIPT, "$CURRENT/jaas.conf");
        Files.writeString(current("a.keytab"), "a");
        Files.writeString(current("b.keytab"), "b");
        Files.writeString(current("jaas.conf"), "keyTab=\"" + current("a.keytab") + "\";\nkeyTab=\"b.keytab\";\n");

        rollBack();

        assertThat(current("a.keytab")).hasContent("a");
        assertThat(current("b.keytab")).hasContent("b");
    }

    @Test
    void aNewModeIsNoEditAndReplacesNothingThatWasPreparedInThePreviousRelease() throws IOException {
        upgrade(ScriptHost.CURRENT_SCRIPT, "$CURRENT/jaas.conf");
        for (String name : NAMED) {
            Files.setPosixFilePermissions(current(name), PosixFilePermissions.fromString("rw-------"));
        }
        Files.writeString(previous("jaas.conf"), "prepared");

        rollBack();

        assertThat(current("key.jks")).hasContent("of 4.3.0");
        assertThat(current("jaas.conf")).hasContent("prepared");
    }

    @Test
    void aFileThatWasEditedInBothReleasesBlocksUntilBothAgree() throws IOException {
        upgrade(ScriptHost.CURRENT_SCRIPT, "$CURRENT/jaas.conf");
        editFiles();
        Files.writeString(previous("trust.jks"), "prepared");

        assertThat(host.lifecycle().rollbackObstacle(1, OLD).value().orElseThrow())
                .hasValueSatisfying(why -> assertThat(why).contains("trust.jks", "give both the content"));
        assertThatThrownBy(this::rollBack).hasMessageContaining("were changed since the upgrade");
        assertThat(previous("jaas.conf")).hasContent("of 4.3.0");

        Files.writeString(current("trust.jks"), "prepared");
        assertThat(host.lifecycle().rollbackObstacle(1, OLD).value()).contains(Optional.empty());
        rollBack();
        assertThat(current("trust.jks")).hasContent("prepared");
        assertThat(current("jaas.conf")).hasContent("edited");
    }

    @Test
    void aRevertCopiesNothingEvenAfterTheRollbackOfAnEarlierCall() throws IOException {
        upgrade(ScriptHost.CURRENT_SCRIPT, "$CURRENT/jaas.conf");
        editFiles();
        CommandLifecycle lifecycle = host.lifecycle();
        lifecycle.recordPreviousRelease(UPGRADE, 1, OLD);

        lifecycle.install(LATER_CALL, 1, OLD);

        assertThat(NAMED).allSatisfy(name -> assertThat(current(name)).hasContent("of 4.3.0"));
    }

    @Test
    void theReleasedScriptStillRollsBack() throws IOException {
        upgrade(SCRIPT_5, "$CURRENT/jaas.conf");
        assertThat(host.lifecycle().rollbackObstacle(1, OLD).gaps())
                .singleElement()
                .satisfies(gap -> assertThat(gap.cause()).contains("script=6"));

        rollBack();

        assertThat(current("jaas.conf")).hasContent("of 4.3.0");
    }

    @Test
    void afterAnUpgradeByTheReleasedScriptTheUnitNamesTheJaasFile() throws IOException {
        upgrade(SCRIPT_5, "$CURRENT/jaas.conf");
        editFiles();
        Path launcher = host.launcher();
        Files.writeString(
                launcher,
                Files.readString(launcher)
                        .replace(SCRIPT_5.toAbsolutePath().toString(), ScriptHost.CURRENT_SCRIPT.toString()));
        unit.show("Environment=\"KAFKA_OPTS=" + JAAS_OPTION + current("jaas.conf") + " -Xmx1g\"");

        rollBack();

        assertThat(NAMED).allSatisfy(name -> assertThat(current(name)).hasContent("edited"));
    }

    private void upgrade(Path script, String jaasFile) throws IOException {
        host = new ScriptHost(root, script);
        unit = new StandInUnit(root, host);
        unpack("4.3.0");
        unpack("4.3.1");
        host.link("kafka_2.13-4.3.0");
        String current = host.escapedRoot() + "/current";
        Files.writeString(
                host.config(),
                "ssl.truststore.location=" + current + "/\\\n  trust.jks\nssl.keystore.location=key.jks\n"
                        + "ssl.key.password=${file:" + current + "/secrets:key}\n# " + current + "/unnamed\n");
        unit.show("WorkingDirectory=" + root.resolve("current"));
        String option = JAAS_OPTION + jaasFile.replace("$CURRENT", root + "/current");
        unit.activate(unit.kafkaWithOptionIn(root.resolve("current"), option, host.config()));
        String process = host.lifecycle().status(1).startId().orElseThrow();
        assertThat(host.run("", "stop", process, "run/1").exitCode()).isZero();
        unit.close();
        unit.show("MainPID=0", "ActiveState=inactive", "SubState=dead");
        LocalKafka.await(() -> host.lifecycle().status(1), NodeStatus::isStopped);
        host.lifecycle().install(UPGRADE, 1, KafkaVersion.of("4.3.1"));
    }

    private void unpack(String version) throws IOException {
        String release = "kafka_2.13-" + version;
        host.program(release + "/bin/kafka-server-start.sh", "");
        host.program(release + "/libs/" + release + ".jar", "");
        for (String name : NAMED) {
            Files.writeString(root.resolve(release, name), "of " + version);
        }
        Files.writeString(root.resolve(release, "unnamed"), "of " + version);
    }

    /** Like a copy that preserves the modification time. */
    private void editFiles() throws IOException {
        for (String name : NAMED) {
            Files.setLastModifiedTime(Files.writeString(current(name), "edited"), FileTime.from(Instant.EPOCH));
        }
        Files.writeString(current("unnamed"), "edited");
    }

    private void rollBack() throws IOException {
        CommandLifecycle lifecycle = host.lifecycle();
        lifecycle.recordPreviousRelease(LATER_CALL, 1, OLD);
        lifecycle.install(LATER_CALL, 1, OLD);
        assertThat(root.resolve("current").toRealPath()).hasFileName("kafka_2.13-4.3.0");
    }

    private Path previous(String name) {
        return root.resolve("kafka_2.13-4.3.0", name);
    }

    private Path current(String name) {
        return root.resolve("current", name);
    }
}
