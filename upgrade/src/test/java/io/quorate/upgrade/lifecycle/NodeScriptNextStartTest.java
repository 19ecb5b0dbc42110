// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code quorate-node} reports about the next start. */
@Tag("sweep")
@EnabledOnOs(OS.LINUX)
class NodeScriptNextStartTest {
    private static final Set<String> KEYS = Set.of("a", "b", "c", "d");
    private static final String START = "ExecStart={ argv[]=bin/kafka-server-start.sh ../server.properties";

    @TempDir
    private Path root;

    private ScriptHost host;
    private StandInUnit unit;

    @BeforeEach
    void prepare() throws IOException {
        host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        unit = new StandInUnit(root, host);
        host.link("kafka_2.13-4.3.0");
        Files.writeString(host.config(), "a=1\nb=1\npassword=hunter2\n");
        unit.activate(unit.kafka("/kafka_2.13-4.3.0.jar", host.config(), "--override", "a=2"));
        unit.show(START, "WorkingDirectory=" + root + "/current");
    }

    @AfterEach
    void endProcesses() throws IOException {
        unit.close();
    }

    @Test
    void readsTheFileAsJavaDoes() throws IOException {
        String text = "a=1\r\n a : 2\\\r\n  3\r\n#d=1\\\n\\u0062 x\\ny\\\\\\u00e9\rc=";
        Files.writeString(host.config(), text);
        Properties expected = new Properties();
        expected.load(new StringReader(text));

        assertThat(next().settings()).hasSize(3).isEqualTo(expected);
    }

    @Test
    void reportsOnlyTheRequestedKeysWithTheArgumentsOfTheNextStart() throws IOException {
        unit.show(START + " --override b=2 --override=b=3 --override token=hunter2 --override c= > out 2>&1");

        assertThat(host.run("a\n", "next-start").output()).doesNotContain("hunter2", ".b=");
        assertThat(unit.calls()).isEmptyFile();
        assertThat(next().settings()).isEqualTo(Map.of("a", "1", "b", "3", "c", ""));
        assertThat(root.resolve("state")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"NeedDaemonReload=yes", START + " $OPTIONS"})
    void cannotReadAnUncertainUnit(String property) throws IOException {
        unit.show(property);

        assertThat(next().unreadable()).containsOnlyKeys(KEYS);
    }

    @Test
    void cannotReadProvidersAmbiguousArgumentsOrTemplates() throws IOException {
        Files.writeString(host.config(), "a=${env:A}\n");
        unit.show(START + " --override b=/one, /two");
        assertThat(next().unreadable()).containsOnlyKeys("a", "b");

        host.set("TEMPLATE", root + "/template");
        assertThat(next().unreadable()).containsOnlyKeys(KEYS);
        assertThat(next().release()).isPresent();
    }

    @Test
    void readsTheFileBehindAWrapperButNotItsArguments() throws IOException {
        unit.show("ExecStart={ argv[]=wrapper", "WorkingDirectory=");

        assertThat(next().settings()).isEqualTo(Map.of("b", "1"));
        assertThat(next().unreadable()).containsOnlyKeys("a");
        assertThat(next().release()).as("the symlink may be unused").isEmpty();
    }

    @Test
    void followsTheSymlinkAndInstallsTheRunningReleaseAgain() throws IOException {
        host.link("kafka_2.13-3.9.2");
        assertThat(next().release()).contains(KafkaVersion.of("3.9.2"));

        host.lifecycle().install(new Fence("run", 1), 1, KafkaVersion.of("4.3.0"));
        assertThat(next().release()).contains(KafkaVersion.of("4.3.0"));
    }

    @Test
    void readsARelativeFileInTheReleaseThatTheSymlinkWasMovedTo() throws IOException {
        Files.writeString(root.resolve("current/server.properties"), "a=running\n");
        unit.activate(unit.kafkaIn(root.resolve("current"), "server.properties"));
        unit.show("ExecStart={ argv[]=bin/kafka-server-start.sh server.properties");
        Files.writeString(host.link("kafka_2.13-4.3.1").resolve("server.properties"), "a=next\n");

        assertThat(next().settings()).isEqualTo(Map.of("a", "next"));
    }

    @Test
    void isUnavailableWithoutACompleteAnswer() throws IOException {
        host.program("quorate-node", "echo 'sudo: a password is required'; exit 1");
        assertThat(host.lifecycle().nextStart(1, KEYS).gaps().toString()).contains("sudoers");

        host.program("quorate-node", "echo file.a=1");
        assertThat(host.lifecycle().nextStart(1, KEYS).value()).isEmpty();

        CommandLifecycle own = CommandLifecycle.builder(Map.of(1, "here"))
                .status("true")
                .stop("true")
                .install("true")
                .configure("true")
                .start("true")
                .build();
        assertThat(own.nextStart(1, KEYS).gaps().toString()).contains("CommandLifecycleBuilder.nextStart");
    }

    private NextStart next() {
        return host.lifecycle().nextStart(1, KEYS).value().orElseThrow();
    }
}
