// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.testkit.distribution.Artifacts;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.topology.TopologyNode;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.StopRequest;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;

/**
 * Stands in for a user's hosts: a directory for each node, in which a shell runs a guide's start line. A host knows only the files
 * that were copied to it. Kafka's scripts are not in its jars, so each is a line that runs the same main class.
 */
final class Hosts implements BrokerLifecycle, AutoCloseable {
    private final Path directory;
    private final String release;
    private final String startLine;
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final Map<Integer, Process> shells = new ConcurrentHashMap<>();
    private final Thread cleanUp = new Thread(this::killAll);
    private Map<String, String> login = Map.of();

    Hosts(Path directory, String release, String startLine) throws IOException {
        this.directory = directory;
        this.release = release;
        // These hosts have neither users nor units.
        this.startLine = startLine
                .replace("sudo -u kafka ", "")
                .replace(
                        "sudo systemctl enable --now kafka",
                        "\"$KAFKA_HOME/bin/kafka-server-start.sh\" server.properties");
        assertThat(this.startLine).doesNotContain("sudo", "systemctl");
        script("kafka-storage.sh", "kafka.tools.StorageTool");
        script("kafka-server-start.sh", "kafka.Kafka");
        script("kafka-features.sh", "org.apache.kafka.tools.FeatureCommand");
        script("kafka-dump-log.sh", "org.apache.kafka.tools.DumpLogSegments");
        Runtime.getRuntime().addShutdownHook(cleanUp);
    }

    private void script(String name, String mainClass) throws IOException {
        Path script = Files.createDirectories(directory.resolve("kafka/bin")).resolve(name);
        Files.writeString(script, """
                #!/bin/sh
                exec "$JAVA" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=12 -XX:-UsePerfData \\
                  -Duser.language=en -Duser.country=US -Dorg.slf4j.simpleLogger.defaultLogLevel=warn \\
                  -Dorg.slf4j.simpleLogger.log.org.apache.kafka.raft.internals.KRaftControlRecordStateMachine=info \\
                  -Dlog4j2.loggerContextFactory=org.apache.logging.log4j.simple.SimpleLoggerContextFactory %s "$@"
                """.formatted(mainClass));
        assertThat(script.toFile().setExecutable(true)).isTrue();
    }

    /** Returns a free port, below those that the system gives to clients; the same for the same arguments. */
    int port(int nodeId, String listener) {
        return ports.computeIfAbsent(listener + nodeId, any -> freePort());
    }

    private int freePort() {
        for (int attempt = 0; attempt < 200; attempt++) {
            int port = ThreadLocalRandom.current().nextInt(12_000, 20_000);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                if (!ports.containsValue(port)) {
                    return socket.getLocalPort();
                }
            } catch (IOException taken) {
                // Try another.
            }
        }
        throw new IllegalStateException("no free port");
    }

    String address(int nodeId) {
        return "127.0.0.1:" + port(nodeId, "CLIENT");
    }

    Path home(int nodeId) {
        return directory.resolve("host-" + nodeId);
    }

    /** Copies what the guide has generated for these nodes to their hosts. */
    void copyFiles(int... nodeIds) throws IOException {
        for (int id : nodeIds) {
            Files.createDirectories(home(id));
            for (String file : List.of("server.properties", "format.sh")) {
                Files.copy(directory.resolve("node-" + id).resolve(file), home(id).resolve(file), REPLACE_EXISTING);
            }
        }
    }

    void write(int nodeId, String file, String text) throws IOException {
        Files.writeString(Files.createDirectories(home(nodeId)).resolve(file), text);
    }

    /** Starts ZooKeeper as host 0, and returns its address. */
    String startZooKeeper() throws IOException {
        script("zookeeper-server-start.sh", "org.apache.zookeeper.server.ZooKeeperServerMain");
        write(
                0,
                "zoo.cfg",
                "dataDir=./data\nadmin.enableServer=false\nclientPortAddress=127.0.0.1\nclientPort="
                        + port(0, "CLIENT"));
        shells.put(
                0,
                shell(
                        "\"$KAFKA_HOME/bin/zookeeper-server-start.sh\" ./zoo.cfg",
                        home(0),
                        KafkaDistribution.of(release).jars()));
        return address(0);
    }

    static Map<String, String> parse(String text) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(text));
        return properties.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, properties::getProperty));
    }

    /** Writes the settings of one node, with a change, into the file of the same or another. */
    void copySettings(int from, int to, ConfigChange change) throws IOException {
        Properties properties = new Properties();
        properties.putAll(parse(Files.readString(home(from).resolve("server.properties"))));
        properties.putAll(change.set());
        change.unset().forEach(properties::remove);
        StringWriter text = new StringWriter();
        properties.store(text, null);
        write(to, "server.properties", text.toString());
    }

    void start(int... nodeIds) {
        for (int id : nodeIds) {
            if (!isRunning(id)) {
                shells.put(
                        id,
                        shell(startLine, home(id), KafkaDistribution.of(release).jars()));
            }
        }
    }

    /** Runs a command line with Kafka's tools to its end. */
    void run(String line) throws InterruptedException {
        Process command = shell(line, directory, Artifacts.resolve("org.apache.kafka:kafka-tools:" + release));
        try {
            assertThat(command.waitFor(90, TimeUnit.SECONDS)).as(line).isTrue();
            assertThat(command.exitValue()).as(() -> log(directory)).isZero();
        } finally {
            end(command, ProcessHandle::destroyForcibly);
        }
    }

    private Process shell(String line, Path workingDirectory, List<Path> jars) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", line)
                .directory(workingDirectory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        workingDirectory.resolve("output.log").toFile()));
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("KAFKA_") || name.equals("JAVA_TOOL_OPTIONS"));
        environment.put("KAFKA_HOME", directory.resolve("kafka").toString());
        environment.put(
                "JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString());
        environment.put("CLASSPATH", jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isRunning(int nodeId) {
        Process shell = shells.get(nodeId);
        return shell != null && shell.isAlive();
    }

    void stop(int nodeId) {
        end(Objects.requireNonNull(shells.get(nodeId)), ProcessHandle::destroy);
    }

    void kill(int nodeId) {
        end(Objects.requireNonNull(shells.get(nodeId)), ProcessHandle::destroyForcibly);
    }

    /** A shell either waits for its command, and ends with it, or has become that command. */
    private static void end(Process shell, Consumer<ProcessHandle> signal) {
        List<ProcessHandle> commands = shell.descendants().toList();
        (commands.isEmpty() ? List.of(shell.toHandle()) : commands).forEach(signal);
        var unused = shell.onExit().orTimeout(90, TimeUnit.SECONDS).join();
    }

    /** Returns the end of each node's output. */
    String logs() {
        return shells.keySet().stream()
                .sorted()
                .map(id -> "\nnode " + id + ":\n" + log(home(id)))
                .collect(Collectors.joining());
    }

    private static String log(Path home) {
        try {
            String all = Files.readString(home.resolve("output.log"));
            return all.substring(Math.max(0, all.length() - 2500));
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public NodeStatus status(int nodeId) {
        Optional<KafkaVersion> version = Optional.of(KafkaVersion.of(release));
        Process shell = shells.get(nodeId);
        return shell != null && shell.isAlive()
                ? NodeStatus.running(nodeId, String.valueOf(shell.pid()), version)
                : NodeStatus.stopped(nodeId, version);
    }

    @Override
    public void stop(Fence fence, int nodeId, StopRequest request) {
        if (status(nodeId).startId().equals(Optional.of(request.startId()))) {
            stop(nodeId);
        }
    }

    @Override
    public void start(Fence fence, int nodeId) {
        start(nodeId);
    }

    @Override
    public void install(Fence fence, int nodeId, KafkaVersion version) {
        throw new AssertionError("A restart installs nothing");
    }

    @Override
    public void applyConfig(Fence fence, int nodeId, ConfigChange change) {
        try {
            copySettings(nodeId, nodeId, change);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void killAll() {
        shells.keySet().forEach(this::kill);
    }

    @Override
    public void close() {
        killAll();
        Runtime.getRuntime().removeShutdownHook(cleanUp);
    }

    TopologyNode combined(int id) {
        return TopologyNode.combined(id)
                .host("127.0.0.1")
                .bindAddress("127.0.0.1")
                .port("CLIENT", port(id, "CLIENT"))
                .port("CONTROLLER", port(id, "CONTROLLER"))
                .logDir(home(id).resolve("data").toString())
                .build();
    }

    void awaitBrokers(Integer... nodes) throws Exception {
        for (int each : nodes) {
            try (Admin single = Admin.create(client(each))) {
                Await.until(() -> assertThat(single.describeCluster().nodes().get())
                        .map(Node::id)
                        .containsExactlyInAnyOrder(nodes));
            }
        }
    }

    /** Waits until these nodes vote with the disks that they have now. */
    void awaitVoters(Admin admin, Integer... nodes) throws Exception {
        List<String> disks = new ArrayList<>();
        for (int id : nodes) {
            disks.add(directoryId(id));
        }
        Await.until(() -> assertThat(
                        admin.describeMetadataQuorum().quorumInfo().get().voters())
                .map(voter -> voter.replicaDirectoryId().toString())
                .containsExactlyInAnyOrderElementsOf(disks));
    }

    void loseDisks(int... nodes) throws IOException {
        for (int id : nodes) {
            kill(id);
            Files.move(data(id), Files.createTempDirectory(directory, "lost").resolve("data"));
        }
    }

    String directoryId(int id) throws IOException {
        return Objects.requireNonNull(Hosts.parse(Files.readString(data(id).resolve("meta.properties")))
                .get("directory.id"));
    }

    Path data(int id) {
        return home(id).resolve("data");
    }

    void setDirectoryId(int id, String directoryId) throws IOException {
        Path meta = data(id).resolve("meta.properties");
        Files.writeString(meta, Files.readString(meta).replace(directoryId(id), directoryId));
    }

    /** Sets the security settings of all later clients. */
    void logInWith(Map<String, String> settings) {
        login = settings;
    }

    Map<String, Object> client(int... nodeIds) {
        Map<String, Object> settings = new HashMap<>(login);
        settings.put(
                "bootstrap.servers",
                Arrays.stream(nodeIds).mapToObj(this::address).collect(Collectors.joining(",")));
        return settings;
    }

    void awaitControllerPorts(int... nodeIds) throws Exception {
        for (int id : nodeIds) {
            Await.until(() -> assertThat(isListening(port(id, "CONTROLLER"))).isTrue());
        }
    }

    private static boolean isListening(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }
}
