// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.internal.LogTail;
import io.quorate.testkit.cluster.internal.ManagedNode;
import io.quorate.testkit.cluster.internal.PortLease;
import io.quorate.testkit.cluster.internal.ProcessId;
import io.quorate.testkit.cluster.internal.PropertiesFile;
import io.quorate.testkit.cluster.internal.jvm.NodeJvm;
import io.quorate.testkit.cluster.internal.jvm.NodeMain;
import io.quorate.testkit.cluster.internal.jvm.NodeProcess;
import io.quorate.testkit.cluster.internal.jvm.PausedProcess;
import io.quorate.testkit.cluster.internal.spec.NodePorts;
import io.quorate.testkit.cluster.internal.spec.NodeProperties;
import io.quorate.testkit.cluster.internal.storage.StorageLayout;
import io.quorate.testkit.cluster.internal.storage.StorageTemplate;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.distribution.KafkaRelease;
import io.quorate.testkit.internal.QuorateCache;
import io.quorate.testkit.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/** A node of a {@link ProcessTestCluster}: its ports, its files, and its process while it has one. */
public final class ProcessNode extends ManagedNode {

    /** Matches the keys whose values must be hidden in messages. */
    private static final Pattern SECRET = Pattern.compile("password|jaas|secret|credential|\\.key$");

    private final Path directory;
    private final List<PortLease> leases = new ArrayList<>();
    private final NodePorts ports;
    private final NodeHome home;

    /** The changes from {@link #configure}, which override the generated properties. An empty value removes the key. */
    private final Map<String, Optional<String>> propertyOverrides = new ConcurrentHashMap<>();

    private final Queue<Integer> formerPorts = new ArrayDeque<>();
    private final KafkaDistribution originalDistribution;
    private volatile KafkaDistribution distribution;
    private volatile @Nullable SortedMap<String, String> lastStartProperties;
    private volatile @Nullable NodeProcess process;
    private @Nullable PausedProcess paused;

    ProcessNode(
            NodeSpec spec, NodeHome home, KafkaDistribution distribution, String clientListener, ClusterLinks links) {
        super(spec);
        this.home = home;
        this.directory = home.directory();
        this.distribution = distribution;
        this.originalDistribution = distribution;
        home.former().ifPresent(former -> formerPorts.addAll(former.ports()));
        Optional<Endpoint> client = spec.isBroker() ? Optional.of(lease(clientListener)) : Optional.empty();
        Optional<Endpoint> controller =
                spec.isController() ? Optional.of(lease(NodeProperties.CONTROLLER_LISTENER)) : Optional.empty();
        this.ports = links.openProxies(
                spec.nodeId(),
                new NodePorts(
                        client,
                        controller,
                        home.former()
                                .map(SharedState.Node::directoryId)
                                .orElseGet(() -> Uuid.randomUuid().toString())),
                this::lease);
        this.process = home.former()
                .flatMap(former -> former.process().find())
                .map(NodeProcess::takeOver)
                .orElse(null);
    }

    private Endpoint lease(String listener) {
        // A node that is taken over gets its former ports back, in the order in which they were first leased.
        PortLease lease = formerPorts.isEmpty() ? PortLease.take() : PortLease.takeOver(formerPorts.remove());
        leases.add(lease);
        return new Endpoint(listener, "127.0.0.1", lease.port());
    }

    /**
     * Returns what the next user of a shared cluster needs to take this node over. Returns empty if the node is stopped or paused, or if
     * its distribution or its properties were changed.
     */
    public Optional<SharedState.Node> reusableState() {
        NodeProcess current = process;
        return current == null
                        || !current.isAlive()
                        || isPaused()
                        || distribution != originalDistribution
                        || !propertyOverrides.isEmpty()
                ? Optional.empty()
                : Optional.of(new SharedState.Node(
                        ProcessId.of(current.handle()),
                        leases.stream().map(PortLease::port).toList(),
                        ports.directoryId()));
    }

    @Override
    public synchronized boolean isPaused() {
        NodeProcess current = process;
        // A node that was killed while it was paused has another process after its next start.
        return paused != null && current != null && paused.pid() == current.pid();
    }

    @Override
    public NodePorts ports() {
        return ports;
    }

    public KafkaDistribution distribution() {
        return distribution;
    }

    public void install(KafkaDistribution other) {
        this.distribution = other;
    }

    void configure(Map<String, String> set, Set<String> without) {
        set.forEach((key, value) -> propertyOverrides.put(key, Optional.of(value)));
        without.forEach(key -> propertyOverrides.put(key, Optional.empty()));
    }

    /** The properties that the node would start with now: the generated ones, with the changes from {@link #configure}. */
    public SortedMap<String, String> properties(NodeProperties built) {
        SortedMap<String, String> properties = built.of(spec(), joinedLogDirs());
        propertyOverrides.forEach((key, value) ->
                value.ifPresentOrElse(present -> properties.put(key, present), () -> properties.remove(key)));
        return properties;
    }

    /** The properties of the node's last start, or empty if this object has not started the node. */
    Optional<SortedMap<String, String>> lastStartProperties() {
        return Optional.ofNullable(lastStartProperties);
    }

    public void start(NodeJvm jvm, NodeProperties properties, List<String> classData) {
        Path file = directory.resolve("server.properties");
        List<String> arguments = new ArrayList<>(List.of(NodeMain.KAFKA, file.toString()));
        try {
            for (Path logDir : logDirs()) {
                Files.createDirectories(logDir);
            }
            SortedMap<String, String> all = properties(properties);
            QuorateCache.write(file, PropertiesFile.text(all).getBytes(UTF_8)); // only its owner can read it
            lastStartProperties = all;
            // New storage. A ZooKeeper broker needs no formatting, but may need the SCRAM super user in ZooKeeper. A
            // KRaft node is formatted from the template if possible, and otherwise by Kafka's storage tool.
            if (!Files.exists(dataDirectory().resolve("meta.properties"))) {
                boolean isKraft = all.containsKey(NodeProperties.ROLES);
                List<String> tool = !isKraft
                        ? properties.toolForZooKeeper()
                        : tryFormatFromTemplate(properties) ? List.of() : properties.toolForStorage(spec(), file);
                if (!tool.isEmpty()) {
                    arguments.add(writeToolFile(tool).toString());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write the files of node " + nodeId() + " in " + directory, e);
        }
        process = NodeProcess.start(jvm.command(distribution, classData, arguments), directory, logFile());
    }

    /** Writes the tool's arguments to a file that only its owner can read: they may contain a password, and command lines are public. */
    private Path writeToolFile(List<String> tool) {
        Path file = directory.resolve("tool.arguments");
        QuorateCache.write(file, String.join("\n", tool).getBytes(UTF_8));
        return file;
    }

    /** Formats the storage without Kafka's storage tool, and returns whether that was possible. */
    private boolean tryFormatFromTemplate(NodeProperties properties) {
        Optional<StorageTemplate> template = template(properties);
        if (template.isEmpty()) {
            return false;
        }
        if (properties.standsForElection(spec())) {
            StorageLayout.standForElection(dataDirectory(), nodeId(), ports.directoryId());
        }
        StorageLayout.write(
                dataDirectory(),
                properties.metaProperties(spec()),
                template.get(),
                properties.votersForTemplate(spec()).orElseThrow(),
                Time.system().now());
        return true;
    }

    private Optional<StorageTemplate> template(NodeProperties properties) {
        return home.logDirs() == 1 && properties.votersForTemplate(spec()).isPresent()
                ? StorageTemplate.of(QuorateCache.ofUser(), distribution)
                : Optional.empty();
    }

    /**
     * Whether this node's storage will be formatted without the voters. Since 4.4 the storage tool writes none for a node that is only a
     * broker, even if it is given them. Formatting from a template does write them.
     */
    boolean learnsVotersFromTheLog(NodeProperties properties) {
        return !spec().isController()
                && release().isAtLeast(4, 4)
                && template(properties).isEmpty();
    }

    private String joinedLogDirs() {
        return logDirs().stream().map(Path::toString).collect(Collectors.joining(","));
    }

    @Override
    public boolean isRunning() {
        NodeProcess current = process;
        return current != null && current.isAlive();
    }

    @Override
    public void askToStop() {
        NodeProcess current = process;
        if (current != null) {
            current.askToStop();
        }
    }

    @Override
    public void kill() {
        NodeProcess current = process;
        if (current != null) {
            current.kill();
        }
    }

    @Override
    public synchronized void pause() {
        NodeProcess current = process;
        // If the pid in "paused" differs, it belongs to an earlier process of this node, and this one is not paused.
        if (current != null && current.isAlive() && (paused == null || paused.pid() != current.pid())) {
            try {
                paused = PausedProcess.pause(current.pid());
            } catch (IllegalStateException e) {
                throw new TestClusterException("Cannot pause node " + nodeId() + ": " + e.getMessage(), e);
            }
        }
    }

    @Override
    public synchronized void resume() {
        NodeProcess current = process;
        PausedProcess pausedProcess = paused;
        paused = null;
        if (pausedProcess != null && current != null && current.isAlive() && current.pid() == pausedProcess.pid()) {
            pausedProcess.resume();
        }
    }

    @Override
    public boolean awaitEnd(Duration atMost) {
        NodeProcess current = process;
        return current == null || current.awaitEnd(atMost);
    }

    @Override
    public SortedMap<String, Double> metrics(String pattern, String attribute) {
        NodeProcess current = process;
        return current == null ? Collections.emptySortedMap() : current.metrics(directory, pattern, attribute);
    }

    @Override
    public String describe() {
        NodeProcess current = process;
        String state = current == null
                ? "was not started"
                : current.isAlive() ? "is running as process " + current.pid() : current.describeExit();
        return "Node " + nodeId() + " (" + distribution + ") " + state + "\n  properties: " + readRedactedProperties()
                + "\n  log: " + logFile() + ", which ends with\n"
                + home.redact().apply(LogTail.of(logFile()));
    }

    private Map<String, String> readRedactedProperties() {
        try {
            Map<String, String> written = PropertiesFile.read(directory.resolve("server.properties"));
            written.replaceAll((key, value) -> SECRET.matcher(key).find() ? Password.HIDDEN : value);
            return written;
        } catch (IOException e) {
            return Map.of("none", e.toString());
        }
    }

    @Override
    public void close() {
        leases.forEach(PortLease::close);
    }

    @Override
    public KafkaRelease release() {
        return distribution.release();
    }

    @Override
    public OptionalLong pid() {
        NodeProcess current = process;
        return current != null && current.isAlive() ? OptionalLong.of(current.pid()) : OptionalLong.empty();
    }

    @Override
    public Path logFile() {
        return directory.resolve("node.log");
    }

    @Override
    public Path dataDirectory() {
        return directory.resolve("data");
    }

    @Override
    public List<Path> logDirs() {
        return IntStream.rangeClosed(1, home.logDirs())
                .mapToObj(number -> number == 1 ? dataDirectory() : directory.resolve("data-" + number))
                .toList();
    }
}
