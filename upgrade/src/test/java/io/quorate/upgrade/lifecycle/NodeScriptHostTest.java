// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static io.quorate.upgrade.lifecycle.ScriptHost.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What {@code quorate-node} does about the rest of its host: other units, Java, permissions and the journal. */
@Tag("sweep")
@EnabledOnOs(OS.LINUX)
class NodeScriptHostTest {
    private static final Fence FENCE = new Fence("run", 1);

    /** A unit is a file with its properties. A stop of Kafka takes all others down, and the unit "broken" never starts. */
    private static final String SYSTEMCTL = """
            for unit; do :; done
            case $1/$unit in
              show/*) cat $unit.unit ;;
              stop/kafka) kill $(sed -n 's/^MainPID=\\([1-9]\\)/\\1/p' kafka.unit)
                sed -i 's/=active/=inactive/; s/MainPID=.*/MainPID=0/' *.unit ;;
              start/kafka) [ ! -e crash ] || exit 0
                "$PWD/bin/java" 120 >/dev/null 2>&1 9>&- &
                sed -i "s/=inactive/=active/; s/MainPID=.*/MainPID=$!/" kafka.unit ;;
              start/broken) exit 1 ;;
              start/*) echo $unit >>started; sed -i 's/ActiveState=.*/ActiveState=active/' $unit.unit ;;
            esac""";

    @TempDir
    private Path root;

    private ScriptHost host;
    private CommandLifecycle lifecycle;

    @BeforeEach
    void prepare() throws IOException {
        host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        host.set("UNIT", "kafka");
        host.set(
                "MAIN_CLASS",
                Files.copy(Path.of("/bin/sleep"), root.resolve("bin/java")).toString());
        host.program("bin/systemctl", "cd " + quoted(root) + "\n" + SYSTEMCTL);
        host.link("kafka_2.13-4.3.0");
        lifecycle = host.lifecycle();
        kafka("");
    }

    @AfterEach
    void endProcess() {
        host.killNode();
    }

    @Test
    void startsWhatTheStopTookDownAlsoInAResumedRun() throws IOException {
        kafka("RequiredBy=ui connect idle\nConsistsOf=broken");
        unit("connect", "active\nBoundBy=ui exporter");
        unit("ui", "active");
        unit("exporter", "active\nConsistsOf=kafka");
        unit("broken", "active");
        unit("idle", "inactive");
        lifecycle.start(FENCE, 1);
        stop();

        host.lifecycle().start(new Fence("run", 2), 1);

        assertThat(Files.readAllLines(root.resolve("started")))
                .startsWith("connect")
                .containsExactlyInAnyOrder("connect", "ui", "exporter");
        assertThat(lifecycle.loggedErrors(1).orElse(List.of()))
                .singleElement()
                .asString()
                .startsWith("quorate-node: unit broken ");
    }

    @Test
    void aRollbackStartsAUnitThatFailedButNotOneThatWasStoppedByHand() throws IOException {
        kafka("RequiredBy=connect ui");
        unit("connect", "active");
        unit("ui", "active");
        lifecycle.start(FENCE, 1);
        stop();
        Path crash = Files.createFile(root.resolve("crash"));
        lifecycle.start(FENCE, 1);
        Files.delete(crash);
        lifecycle.start(FENCE, 1);
        assertThat(Files.readAllLines(root.resolve("started"))).containsExactlyInAnyOrder("connect", "ui");
        Files.delete(root.resolve("started"));
        unit("connect", "failed");
        unit("ui", "inactive");

        stop();
        lifecycle.start(FENCE, 1);

        assertThat(root.resolve("started")).hasContent("connect");
    }

    @Test
    void reportsTheJavaOfTheNextStartOnlyIfTheUnitDecidesIt() throws IOException {
        String direct = "ExecStart={ argv[]=/opt/kafka/bin/kafka-server-start.sh $FILE\n";
        String old = "Environment=A=b \"JAVA_HOME=" + java("11.0.2") + "\"\n";
        Path file = Files.writeString(root.resolve("variables"), "JAVA_HOME=\"" + java("21") + "\"");
        host.program("current/bin/kafka-run-class.sh", "CLASSPATH=x\nJAVA=\"$JAVA_HOME/bin/java\"");

        assertThat(nextJava(direct + old)).isEqualTo(11);
        assertThat(nextJava(direct + "Environment=\"PATH=" + java("1.8.0_402") + "/bin\""))
                .isEqualTo(8);
        assertThat(nextJava(direct + old + "EnvironmentFiles=" + file + " (ignore_errors=no)"))
                .isEqualTo(21);
        assertThat(nextJava(direct + old + "NeedDaemonReload=yes")).isZero();
        assertThat(nextJava(old + "ExecStart={ argv[]=/opt/wrapper.sh ")).isZero();
        host.program("kafka_2.13-4.3.1/bin/kafka-server-start.sh", "export JAVA_HOME=/opt/java");
        assertThat(nextJava(direct + old)).isZero();
    }

    @Test
    void showsTheJournalUntilKafkaWritesItsLog() throws IOException {
        Path log = Files.writeString(root.resolve("server.log"), "ERROR of an earlier start\n");
        host.program("bin/journalctl", "echo Started kafka.service.; echo Error: LinkageError");
        lifecycle.start(FENCE, 1);

        assertThat(lifecycle.serverLog(1).value()).contains(List.of("journal: Error: LinkageError"));

        Files.writeString(log, "ERROR of this start\n");
        assertThat(lifecycle.serverLog(1).value()).contains(List.of("ERROR of this start"));
    }

    @Test
    void asksForSudoIfTheLoginCannotChangeAnything() throws IOException {
        CommandLifecycle oneLogin = host.commands().standardScript().build();
        if (Files.getAttribute(root, "unix:uid").equals(0)) { // root must give up its right to write everywhere
            Files.writeString(
                    host.launcher(),
                    Files.readString(host.launcher())
                            .replace("exec bash", "exec setpriv --inh-caps -all --bounding-set -dac_override bash"));
        }
        assertThat(obstacles(oneLogin)).isEmpty();

        Files.setPosixFilePermissions(
                Files.createDirectory(root.resolve("state")), PosixFilePermissions.fromString("r-xr-xr-x"));

        assertThat(obstacles(oneLogin)).singleElement().asString().contains("cannot write", "sudo()");
        assertThat(obstacles(lifecycle))
                .as("custom commands may use sudo only for changes")
                .isEmpty();
    }

    @Test
    void startsTheUnitsThatAReleasedScriptStopped() throws IOException {
        releasedState("stopped");

        lifecycle.start(FENCE, 1);

        assertThat(Files.readAllLines(root.resolve("started"))).containsExactly("connect.service", "exporter.service");
    }

    @Test
    void reportsTheUnitsAndTheJournalThatAReleasedScriptStarted() throws IOException {
        Files.writeString(root.resolve("server.log"), "INFO of an earlier start\n");
        host.program("bin/journalctl", "echo Error: LinkageError");
        releasedState("started");

        assertThat(lifecycle.serverLog(1).value()).contains(List.of("journal: Error: LinkageError"));
        assertThat(host.run("", "errors").output()).contains("unit connect.service ", "unit exporter.service ");
    }

    private void releasedState(String name) throws IOException {
        Files.move(ReleasedFile.of("a4920b2/node-state/" + name).copyTo(root), root.resolve("state"));
        unit("connect.service", "inactive");
        unit("exporter.service", "inactive");
    }

    private static List<String> obstacles(CommandLifecycle nodes) {
        return nodes.hostLimits(1).value().orElseThrow().obstacles();
    }

    private int nextJava(String properties) throws IOException {
        kafka(properties);
        return lifecycle.javaVersion(1).orElse(0);
    }

    private Path java(String version) throws IOException {
        Path home = root.resolve("java-" + version + "/jre");
        host.program(home + "/bin/java", "exit 1");
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        return home;
    }

    private void kafka(String properties) throws IOException {
        unit("kafka", "inactive\nLoadState=loaded\nMainPID=0\n" + properties);
    }

    private void unit(String name, String stateAndProperties) throws IOException {
        Files.writeString(root.resolve(name + ".unit"), "ActiveState=" + stateAndProperties + "\n");
    }

    private void stop() {
        lifecycle.stop(
                FENCE,
                1,
                new StopRequest(
                        lifecycle.status(1).startId().orElseThrow(), StopMode.CONTROLLED, Duration.ofMinutes(1)));
    }
}
