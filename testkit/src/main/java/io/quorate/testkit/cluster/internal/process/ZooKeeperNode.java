// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.internal.Await;
import io.quorate.testkit.cluster.internal.ClusterFiles;
import io.quorate.testkit.cluster.internal.LogTail;
import io.quorate.testkit.cluster.internal.PortLease;
import io.quorate.testkit.cluster.internal.PropertiesFile;
import io.quorate.testkit.cluster.internal.jvm.NodeJvm;
import io.quorate.testkit.cluster.internal.jvm.NodeProcess;
import io.quorate.testkit.cluster.internal.spec.ClusterSpec;
import io.quorate.testkit.cluster.internal.spec.MetadataStore;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The single ZooKeeper server of a cluster in ZooKeeper mode. It is a child process that runs from the jars of one of the brokers. Used by
 * {@link ClusterStore}.
 */
final class ZooKeeperNode {
    private static final String MAIN = "org.apache.zookeeper.server.ZooKeeperServerMain";
    private static final String BROKER_IDS = "/brokers/ids/";
    private static final int ANSWER_MILLIS = 2_000;
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    private final Path directory;
    private final KafkaDistribution distribution;
    private final PortLease lease = PortLease.take();
    private @Nullable PortLease leaseForBrokers;
    private volatile @Nullable NodeProcess process;

    ZooKeeperNode(Path directory, KafkaDistribution distribution) {
        this.directory = directory;
        this.distribution = distribution;
    }

    /**
     * Returns a server that is not started yet, or empty for KRaft. It uses the newest release, whose ZooKeeper also serves older clients.
     */
    static Optional<ZooKeeperNode> of(ClusterSpec spec, ClusterFiles files) {
        return spec.store() == MetadataStore.KRAFT
                ? Optional.empty()
                : spec.nodes().stream()
                        .map(spec::distributionOf)
                        .max(Comparator.comparing(KafkaDistribution::release))
                        .map(newest -> new ZooKeeperNode(files.directory().resolve("zookeeper"), newest));
    }

    Endpoint endpoint() {
        return endpoint(lease);
    }

    private static Endpoint endpoint(PortLease lease) {
        return new Endpoint("ZOOKEEPER", "127.0.0.1", lease.port());
    }

    /** Returns the endpoint for the brokers. If the cluster has links, opens a proxy for it, so call this method only once. */
    Endpoint endpointForBrokers(ClusterLinks links) {
        return links.openZooKeeperProxy(endpoint(), () -> {
            PortLease front = PortLease.take();
            leaseForBrokers = front;
            return endpoint(front);
        });
    }

    Path logFile() {
        return directory.resolve("node.log");
    }

    void startUnlessRunning(ProcessSettings settings) {
        if (!isRunning()) {
            start(settings.jvm().withoutArguments(), settings.classData().apply(distribution));
        }
    }

    private void start(NodeJvm jvm, List<String> classData) {
        Path file = directory.resolve("zookeeper.properties");
        try {
            Files.createDirectories(directory.resolve("data"));
            Files.writeString(file, properties(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write the files of ZooKeeper in " + directory, e);
        }
        process = NodeProcess.start(
                jvm.command(distribution, classData, List.of(MAIN, file.toString())), directory, logFile());
    }

    /** ZooKeeper's shortest session lasts two ticks, so these settings let brokers choose a session timeout from 1 to 60 seconds. */
    private String properties() {
        return String.join(
                "\n",
                PropertiesFile.entry("dataDir", directory.resolve("data").toString()),
                "clientPortAddress=127.0.0.1",
                "clientPort=" + lease.port(),
                "tickTime=500",
                "maxSessionTimeout=60000",
                "maxClientCnxns=0",
                "admin.enableServer=false",
                "4lw.commands.whitelist=dump",
                "");
    }

    private boolean isRunning() {
        NodeProcess current = process;
        return current != null && current.isAlive();
    }

    /** Waits until ZooKeeper is serving and holds no registration of this broker, so that the broker can start. */
    void awaitBrokerUnregistered(int brokerId, Time time, Duration atMost) {
        boolean unregistered = Await.until(time, atMost, () -> {
            if (!isRunning()) {
                throw new TestClusterException("Broker " + brokerId + " was not started: " + describe());
            }
            return isServingWithoutBroker(brokerId);
        });
        if (!unregistered) {
            throw new TestClusterException("Broker " + brokerId + " was not started: after " + atMost.toSeconds()
                    + " s, ZooKeeper was not responding or still held the broker's previous session. " + describe());
        }
    }

    /**
     * Whether ZooKeeper's {@code dump} lists its ephemeral nodes, which shows that it is serving, and this broker's registration is not
     * among them. A broker refuses to start while the registration from its previous session exists.
     */
    private boolean isServingWithoutBroker(int brokerId) {
        try (Socket socket = new Socket(endpoint().host(), endpoint().port())) {
            socket.setSoTimeout(ANSWER_MILLIS);
            socket.getOutputStream().write("dump".getBytes(US_ASCII));
            socket.getOutputStream().flush();
            String sessions = new String(socket.getInputStream().readAllBytes(), US_ASCII);
            // The first letter is left out to match both "ephemeral" and "Ephemeral".
            return sessions.contains("phemeral")
                    && sessions.lines().map(String::strip).noneMatch((BROKER_IDS + brokerId)::equals);
        } catch (IOException e) {
            return false;
        }
    }

    void kill() {
        NodeProcess current = process;
        if (current != null) {
            current.kill();
        }
    }

    /** Kills the server and waits for its exit. It can be restarted with its data. */
    void killAndAwait() {
        kill();
        awaitGone();
    }

    /** Waits for the server to exit, and releases its ports. Call {@link #kill} first. */
    void close() {
        try {
            awaitGone();
        } finally {
            lease.close();
            if (leaseForBrokers != null) {
                leaseForBrokers.close();
            }
        }
    }

    private void awaitGone() {
        NodeProcess current = process;
        if (current != null && !current.awaitEnd(KILL_TIMEOUT)) {
            throw new TestClusterException(
                    "ZooKeeper is still running " + KILL_TIMEOUT.toSeconds() + " s after SIGKILL. " + describe());
        }
    }

    String describe() {
        NodeProcess current = process;
        String state = current == null
                ? "was not started"
                : current.isAlive() ? "is running as process " + current.pid() : current.describeExit();
        return "ZooKeeper (from " + distribution + ") " + state + "\n  log: " + logFile() + ", which ends with\n"
                + LogTail.of(logFile());
    }
}
