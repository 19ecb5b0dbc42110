// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports;
import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.internal.Await;
import io.quorate.testkit.cluster.internal.LogTail;
import io.quorate.testkit.cluster.internal.ManagedNode;
import io.quorate.testkit.cluster.internal.PortLease;
import io.quorate.testkit.cluster.internal.spec.NodePorts;
import io.quorate.testkit.cluster.internal.spec.NodeProperties;
import io.quorate.testkit.distribution.KafkaRelease;
import io.quorate.testkit.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.utility.DockerImageName;

/** A node of a {@link ContainerTestCluster}: its port on this machine, and its container once it has one. */
public final class ContainerNode extends ManagedNode {

    private final KafkaRelease release;
    private final Path directory;
    private final DockerEngine engine;
    private final @Nullable PortLease lease;
    private final NodePorts ports;
    private volatile @Nullable GenericContainer<?> container;

    ContainerNode(NodeSpec spec, KafkaRelease release, Path directory, DockerEngine engine) {
        super(spec);
        this.release = release;
        this.directory = directory;
        this.engine = engine;
        this.lease = spec.isBroker() ? PortLease.take() : null;
        this.ports = new NodePorts(
                lease == null
                        ? Optional.empty()
                        : Optional.of(new Endpoint(NodeProperties.CLIENT_LISTENER, DockerEngine.host(), lease.port())),
                spec.isController() ? Optional.of(ContainerPlan.controller(spec.nodeId())) : Optional.empty(),
                "");
    }

    /** Restarts the node's container with its data, or creates and starts a container if the node has none yet. */
    public void start(ContainerImage image, Network network, Map<String, String> environment) {
        GenericContainer<?> old = container;
        try {
            if (old != null) {
                engine.start(old.getContainerId());
                return;
            }
            GenericContainer<?> created = newContainer(DockerImageName.parse(image.name()))
                    .withNetwork(network)
                    .withNetworkAliases(ContainerPlan.alias(nodeId()))
                    .withEnv(environment)
                    .withCreateContainerCmdModifier(this::publish);
            container = created;
            created.start();
        } catch (RuntimeException e) {
            throw new TestClusterException(
                    "Cannot start node " + nodeId() + " from image " + image + ": " + e.getMessage()
                            + "\nIf the image cannot be pulled here, choose another with image(...) or the system property "
                            + ContainerImage.PROPERTY + ".\n" + describe(),
                    e);
        }
    }

    /** Falls back to a generic container without testcontainers-kafka, because published testkit releases required only the core jar. */
    public static GenericContainer<?> newContainer(DockerImageName image) {
        try {
            Class.forName("org.testcontainers.kafka.KafkaContainer", false, ContainerNode.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            return new GenericContainer<>(image);
        }
        return RestartableKafkaContainer.of(image);
    }

    /** Sets the host name, and publishes a broker's client port on the leased host port, so that clients find it again after a restart. */
    private void publish(CreateContainerCmd command) {
        command.withHostName(ContainerPlan.alias(nodeId()));
        PortLease port = lease;
        if (port != null) {
            ExposedPort inside = ExposedPort.tcp(ContainerPlan.CLIENT_PORT);
            HostConfig host = Objects.requireNonNull(command.getHostConfig());
            host.withPortBindings(
                    new PortBinding(Ports.Binding.bindIpAndPort(DockerEngine.boundHost(), port.port()), inside));
            command.withExposedPorts(inside);
        }
    }

    public Optional<String> containerId() {
        return Optional.ofNullable(container).map(GenericContainer::getContainerId);
    }

    private Optional<ContainerState> containerState() {
        return containerId().map(engine::state);
    }

    @Override
    public boolean isRunning() {
        return containerId().filter(engine::isRunning).isPresent();
    }

    @Override
    public void askToStop() {
        signal("SIGTERM");
    }

    @Override
    public void kill() {
        signal("SIGKILL");
    }

    private void signal(String name) {
        try {
            if (isRunning()) {
                engine.signal(containerId().orElseThrow(), name);
            }
        } catch (DockerException e) {
            if (isRunning()) { // else it ended by itself meanwhile
                throw new TestClusterException(
                        "Cannot send " + name + " to node " + nodeId() + ": " + e.getMessage(), e);
            }
        }
    }

    @Override
    public void pause() {
        containerId().ifPresent(engine::pause);
    }

    @Override
    public void resume() {
        containerId().ifPresent(engine::resume);
    }

    @Override
    public boolean isPaused() {
        return containerId().filter(engine::isPaused).isPresent();
    }

    @Override
    public boolean awaitEnd(Duration atMost) {
        return Await.until(Time.system(), atMost, () -> !isRunning());
    }

    /** Ends and removes the container and its volumes; its log stays in the file. */
    public void remove() {
        GenericContainer<?> last = container;
        if (last != null) {
            saveLog();
            last.stop();
            container = null;
        }
    }

    /** Releases the host port. The container must have been removed first. */
    @Override
    public void close() {
        PortLease port = lease;
        if (port != null) {
            port.close();
        }
    }

    private void saveLog() {
        GenericContainer<?> current = container;
        if (current == null || current.getContainerId() == null) {
            return; // no container; any earlier log is already in the file
        }
        try {
            Files.createDirectories(directory);
            Files.writeString(directory.resolve("node.log"), current.getLogs(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write the log of node " + nodeId() + " to " + directory, e);
        }
    }

    @Override
    public String describe() {
        String state = containerState()
                .map(seen -> Boolean.TRUE.equals(seen.getRunning())
                        ? "is running in container " + containerId().orElse("")
                        : "exited with code " + seen.getExitCodeLong())
                .orElse("has no container");
        GenericContainer<?> current = container;
        return "Node " + nodeId() + " (Kafka " + release + ") " + state + "\n  environment: "
                + (current == null ? "none" : new TreeMap<>(current.getEnvMap())) + "\n  log: " + logFile()
                + ", which ends with\n" + LogTail.of(directory.resolve("node.log"));
    }

    private UnsupportedOperationException refused(String what) {
        return new UnsupportedOperationException("Node " + nodeId() + " has no " + what
                + " on this machine because it runs in a container. Disk and clock faults require"
                + " child processes: build the cluster with backEnd(BackEnd.PROCESSES).");
    }

    @Override
    public NodePorts ports() {
        return ports;
    }

    @Override
    public KafkaRelease release() {
        return release;
    }

    @Override
    public OptionalLong pid() {
        throw refused("process");
    }

    /** {@inheritDoc} Each call copies the container's log to the file, which does not grow between calls. */
    @Override
    public Path logFile() {
        saveLog();
        return directory.resolve("node.log");
    }

    @Override
    public Path dataDirectory() {
        throw refused("data directory");
    }

    @Override
    public List<Path> logDirs() {
        throw refused("log dirs");
    }
}
