// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.distribution.Artifacts;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Runs a node from the plain files in one directory, and adds no setting. A file {@code kafka.env} there can export {@code KAFKA_OPTS}.
 * Kafka's scripts are not in its jars, so each in {@code $KAFKA_HOME/bin} is a line that runs the same main class.
 */
public final class PlainNode implements AutoCloseable {
    private static final Map<String, String> SCRIPTS = Map.of(
            "kafka-storage.sh", "kafka.tools.StorageTool",
            "kafka-server-start.sh", "kafka.Kafka",
            "kafka-features.sh", "org.apache.kafka.tools.FeatureCommand",
            "zookeeper-server-start.sh", "org.apache.zookeeper.server.ZooKeeperServerMain");

    private final Path home;
    private final String release;
    private final Thread cleanUp = new Thread(this::kill);
    private volatile @Nullable Process server;

    public PlainNode(Path home, String release) {
        this.home = home;
        this.release = release;
        Runtime.getRuntime().addShutdownHook(cleanUp);
    }

    /** Starts the node with a command line, unless it runs. Does not wait for it. */
    public void start(String line) {
        if (running().isEmpty()) {
            server = shell(line, KafkaDistribution.of(release).jars());
        }
    }

    /** Runs a command line with Kafka's tools to its end, and returns what it printed. */
    public String run(String line) throws InterruptedException {
        List<Path> jars = new ArrayList<>(Artifacts.resolve("org.apache.kafka:kafka-tools:" + release));
        jars.addAll(KafkaDistribution.of(release).jars());
        int earlier = output().length();
        Process command = shell(line, jars);
        try {
            assertThat(command.waitFor(90, TimeUnit.SECONDS)).as(line).isTrue();
            String printed = output().substring(earlier);
            assertThat(command.exitValue()).as(printed).isZero();
            return printed;
        } finally {
            end(command, ProcessHandle::destroyForcibly);
        }
    }

    public Optional<Process> running() {
        return Optional.ofNullable(server).filter(Process::isAlive);
    }

    public void stop() {
        running().ifPresent(shell -> end(shell, ProcessHandle::destroy));
    }

    public void kill() {
        running().ifPresent(shell -> end(shell, ProcessHandle::destroyForcibly));
    }

    /** Returns the output of all starts and commands. */
    public String output() {
        Path log = home.resolve("output.log");
        try {
            return Files.exists(log) ? Files.readString(log) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        kill();
        Runtime.getRuntime().removeShutdownHook(cleanUp);
    }

    private Process shell(String line, List<Path> jars) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "[ ! -f kafka.env ] || . ./kafka.env\n" + line)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        home.resolve("output.log").toFile()));
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("KAFKA_") || name.equals("JAVA_TOOL_OPTIONS"));
        environment.put("KAFKA_HOME", home.resolve("kafka").toString());
        environment.put(
                "JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString());
        environment.put("CLASSPATH", jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
        try {
            for (var script : SCRIPTS.entrySet()) {
                script(script.getKey(), script.getValue());
            }
            script("kafka-configs.sh", configCommand(jars));
            script(
                    "kafka-dump-log.sh",
                    (release.startsWith("3.") ? "" : "org.apache.") + "kafka.tools.DumpLogSegments");
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kafka has moved this class. */
    private static String configCommand(List<Path> jars) throws IOException {
        for (Path jar : jars) {
            try (ZipFile classes = new ZipFile(jar.toFile())) {
                if (classes.getEntry("kafka/admin/ConfigCommand.class") != null) {
                    return "kafka.admin.ConfigCommand";
                }
            }
        }
        return "org.apache.kafka.tools.ConfigCommand";
    }

    private void script(String name, String mainClass) throws IOException {
        Path script = Files.createDirectories(home.resolve("kafka/bin")).resolve(name);
        Files.writeString(script, """
                #!/bin/sh
                exec "$JAVA" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=12 -XX:-UsePerfData \\
                  -Duser.language=en -Duser.country=US -Dorg.slf4j.simpleLogger.defaultLogLevel=warn \\
                  -Dorg.slf4j.simpleLogger.log.org.apache.kafka.raft.internals.KRaftControlRecordStateMachine=info \\
                  -Dlog4j2.loggerContextFactory=org.apache.logging.log4j.simple.SimpleLoggerContextFactory $KAFKA_OPTS %s "$@"
                """.formatted(mainClass));
        assertThat(script.toFile().setExecutable(true)).isTrue();
    }

    /** A shell either waits for its command, and ends with it, or has become that command. */
    private static void end(Process shell, Consumer<ProcessHandle> signal) {
        List<ProcessHandle> commands = shell.descendants().toList();
        (commands.isEmpty() ? List.of(shell.toHandle()) : commands).forEach(signal);
        var _ = shell.onExit().orTimeout(90, TimeUnit.SECONDS).join();
    }
}
