// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.topology.TopologyNode;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.StopRequest;
import io.quorate.upgrade.version.KafkaVersion;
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
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;

/**
 * Stands in for a user's hosts: a directory for each node, in which a shell runs a guide's start line. A host knows only the files
 * that were copied to it.
 */
final class Hosts implements BrokerLifecycle, AutoCloseable {
    private final Path directory;
    private final String release;
    private final String startLine;
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final Map<Integer, PlainNode> started = new ConcurrentHashMap<>();
    private Map<String, String> login = Map.of();

    Hosts(Path directory, String release, String startLine) {
        this.directory = directory;
        this.release = release;
        // These hosts have neither users nor units.
        this.startLine = startLine
                .replace("sudo -u kafka ", "")
                .replace(
                        "sudo systemctl enable --now kafka",
                        "\"$KAFKA_HOME/bin/kafka-server-start.sh\" server.properties");
        assertThat(this.startLine).doesNotContain("sudo", "systemctl");
    }

    PlainNode node(int nodeId) {
        return started.computeIfAbsent(nodeId, id -> new PlainNode(home(id), release));
    }

    /** Returns a free port, below those that the system gives to clients; the same for the same arguments. */
    int port(int nodeId, String listener) {
        return ports.computeIfAbsent(listener + nodeId, _ -> freePort());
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
        write(
                0,
                "zoo.cfg",
                "dataDir=./data\nadmin.enableServer=false\nclientPortAddress=127.0.0.1\nclientPort="
                        + port(0, "CLIENT"));
        node(0).start("\"$KAFKA_HOME/bin/zookeeper-server-start.sh\" ./zoo.cfg");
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
        write(to, "server.properties", text(properties));
    }

    private static String text(Map<?, ?> settings) throws IOException {
        Properties properties = new Properties();
        properties.putAll(settings);
        StringWriter text = new StringWriter();
        properties.store(text, null);
        return text.toString();
    }

    void start(int... nodeIds) {
        for (int id : nodeIds) {
            node(id).start(startLine);
        }
    }

    /** Runs a command line with Kafka's tools to its end, and returns what it printed. */
    String run(String line) throws InterruptedException {
        try (PlainNode tools = new PlainNode(directory, release)) {
            return tools.run(line);
        }
    }

    /** Runs a guide's command against node 1, with the login in {@code client.properties}. */
    String runAsClient(String line) throws IOException, InterruptedException {
        assertThat(line).contains("--bootstrap-server kafka-1:9092 ");
        Files.writeString(directory.resolve("client.properties"), text(login));
        return run(line.replace("kafka-1:9092", address(1)));
    }

    boolean isRunning(int nodeId) {
        return node(nodeId).running().isPresent();
    }

    void stop(int nodeId) {
        node(nodeId).stop();
    }

    void kill(int nodeId) {
        node(nodeId).kill();
    }

    /** Returns the end of each node's output. */
    String logs() {
        return started.keySet().stream()
                .sorted()
                .map(id -> "\nnode " + id + ":\n" + tail(node(id).output()))
                .collect(Collectors.joining());
    }

    private static String tail(String all) {
        return all.substring(Math.max(0, all.length() - 2500));
    }

    @Override
    public NodeStatus status(int nodeId) {
        Optional<KafkaVersion> version = Optional.of(KafkaVersion.of(release));
        return node(nodeId)
                .running()
                .map(shell -> NodeStatus.running(nodeId, String.valueOf(shell.pid()), version))
                .orElseGet(() -> NodeStatus.stopped(nodeId, version));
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

    @Override
    public void close() {
        started.values().forEach(PlainNode::close);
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
