// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.internal.Await;
import io.quorate.testkit.cluster.internal.spec.NodeJava;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The process of a node on other machines, with small programs in place of Kafka. */
class NodeProcessTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final List<NodeProcess> started = new ArrayList<>();

    @AfterEach
    void endProcesses() {
        started.forEach(NodeProcess::kill);
    }

    @Test
    void aNodeIgnoresTheMachinesLocaleAndShutsDownWithoutASignal() throws IOException {
        NodeProcess node = broker(Map.of("JAVA_TOOL_OPTIONS", "-Duser.language=tr -Duser.country=TR"));

        assertThatThrownBy(NodeProcess.takeOver(node.handle())::askToStopWithoutSignal)
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageContaining("Do not share");
        assertThat(node.isAlive()).isTrue();
        node.askToStopWithoutSignal();

        assertThat(outputAtExit(node)).contains("shut down in en_US");
        node.askToStopWithoutSignal();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aPauseNeedsAShellAndNoOtherProgram() throws IOException {
        String pid = Long.toString(broker(Map.of()).pid());
        Map<String, String> path = Map.of("PATH", directory.toString());

        assertThat(outputAtExit(start(Pause.class, pid, path)))
                .contains("UnsupportedOperationException: Cannot pause", "sh on the PATH");

        Path shell = Files.createSymbolicLink(directory.resolve("sh"), Path.of("/bin/sh"));
        assertThat(outputAtExit(start(Pause.class, pid, path))).contains("stopped: true, then false");
        Files.delete(shell);
    }

    private NodeProcess broker(Map<String, String> environment) throws IOException {
        NodeProcess node = start(Broker.class, "ready", environment);
        assertThat(Await.until(Time.system(), LIMIT, () -> Files.exists(directory.resolve("ready"))))
                .isTrue();
        return node;
    }

    private NodeProcess start(Class<?> main, String argument, Map<String, String> environment) throws IOException {
        Files.writeString(directory.resolve("kafka_2.13-empty.jar"), "");
        List<String> command = new ArrayList<>(new NodeJvm(NodeJava.current(), directory, List.of())
                .command(KafkaDistribution.ofJars(directory), List.of(), List.of(main.getName(), argument)));
        command.set(command.indexOf("-cp") + 1, System.getProperty("java.class.path"));
        NodeProcess process = NodeProcess.start(command, directory, directory.resolve("log"), environment);
        started.add(process);
        return process;
    }

    private String outputAtExit(NodeProcess process) throws IOException {
        assertThat(process.awaitEnd(LIMIT)).isTrue();
        return Files.readString(directory.resolve("log"));
    }

    static final class Broker {
        private Broker() {}

        public static void main(String[] arguments) throws Exception {
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> System.out.println("shut down in " + Locale.getDefault())));
            Files.createFile(Path.of(arguments[0]));
            new CountDownLatch(1).await();
        }
    }

    static final class Pause {
        private Pause() {}

        public static void main(String[] arguments) throws IOException {
            Path stat = Path.of("/proc", arguments[0], "stat");
            PausedProcess paused = PausedProcess.pause(Long.parseLong(arguments[0]));
            boolean stopped = Files.readString(stat).contains(") T ");
            paused.resume();
            System.out.println(
                    "stopped: " + stopped + ", then " + Files.readString(stat).contains(") T "));
        }
    }
}
