// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import io.quorate.testkit.cluster.internal.container.ContainerImage;
import io.quorate.testkit.cluster.internal.container.ContainerSettings;
import io.quorate.testkit.cluster.internal.container.ContainerTestCluster;
import io.quorate.testkit.cluster.internal.jvm.NodeJar;
import io.quorate.testkit.cluster.internal.jvm.NodeJvm;
import io.quorate.testkit.cluster.internal.process.ProcessSettings;
import io.quorate.testkit.cluster.internal.shared.SharedClusters;
import io.quorate.testkit.cluster.internal.spec.ClusterShape;
import io.quorate.testkit.cluster.internal.spec.ClusterSpec;
import io.quorate.testkit.cluster.internal.spec.MetadataStore;
import io.quorate.testkit.cluster.internal.spec.NodeJava;
import io.quorate.testkit.cluster.internal.spec.Wiring;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.distribution.KafkaRelease;
import io.quorate.testkit.internal.QuorateCache;
import io.quorate.testkit.security.Security;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Describes a {@link TestCluster} and starts it. A builder can start any number of clusters.
 *
 * <p>Not thread-safe.
 */
public final class TestClusterBuilder {
    private final List<NodeSpec> explicitNodes = new ArrayList<>();
    private final Map<String, String> properties = new LinkedHashMap<>();
    private final List<String> jvmArguments = new ArrayList<>();
    private @Nullable KafkaDistribution distribution;
    private @Nullable Layout layout;
    private @Nullable Integer nodes;
    private @Nullable Integer brokers;
    private @Nullable Integer controllers;
    private @Nullable Quorum quorum;
    private List<String> racks = List.of();
    private Timeouts timeouts = Timeouts.FAST;
    private @Nullable Path directory;
    private Wiring wiring = Wiring.DIRECT;
    private int logDirs = 1;
    private Duration startTimeout = Duration.ofSeconds(60);
    private @Nullable String clusterId;
    private @Nullable Path javaHome;
    private @Nullable Security security;
    private BackEnd backEnd = BackEnd.PROCESSES;
    private @Nullable String image;
    private boolean distributionSetByVersion;
    private boolean shared;

    TestClusterBuilder() {}

    /**
     * Sets the Kafka release. Releases before 3.3 run with ZooKeeper. Default: {@value KafkaDistribution#CURRENT}.
     *
     * @param version a release, 2.1.0 or later
     * @return this builder
     */
    public TestClusterBuilder version(String version) {
        distribution(KafkaDistribution.of(version));
        distributionSetByVersion = true;
        return this;
    }

    /**
     * Sets the jars that the nodes run. Call either this method or {@link #version}, but not both.
     *
     * @param newDistribution the Kafka to run
     * @return this builder
     */
    public TestClusterBuilder distribution(KafkaDistribution newDistribution) {
        if (distribution != null) {
            throw new IllegalStateException(
                    "Cannot use " + newDistribution + ": the cluster is already set to " + distribution);
        }
        distribution = newDistribution;
        return this;
    }

    /**
     * Sets the number of combined nodes, or of brokers in ZooKeeper mode. Their ids start at 1. Default: 3.
     *
     * @param count the number of nodes; must be at least 1
     * @return this builder
     */
    public TestClusterBuilder nodes(int count) {
        nodes = positive("nodes", count);
        return this;
    }

    /**
     * Chooses between combined nodes, separate brokers and controllers, and brokers in ZooKeeper mode. By default, each node is both a
     * broker and a controller. If any node runs a release before 3.3, the default is ZooKeeper mode instead.
     *
     * @param newLayout the layout
     * @return this builder
     */
    public TestClusterBuilder layout(Layout newLayout) {
        layout = newLayout;
        return this;
    }

    /**
     * Sets the number of brokers for {@link Layout#SEPARATE}. Default: 3.
     *
     * @param count the number of brokers; must be at least 1
     * @return this builder
     */
    public TestClusterBuilder brokers(int count) {
        brokers = positive("brokers", count);
        return this;
    }

    /**
     * Sets the number of controllers for {@link Layout#SEPARATE}. Default: 3.
     *
     * @param count the number of controllers; must be at least 1
     * @return this builder
     */
    public TestClusterBuilder controllers(int count) {
        controllers = positive("controllers", count);
        return this;
    }

    /**
     * Adds a node. If you call this method, the cluster has only the nodes that you add. By default, the layout determines the nodes.
     *
     * @param node a node
     * @return this builder
     */
    public TestClusterBuilder node(NodeSpec node) {
        explicitNodes.add(node);
        return this;
    }

    /**
     * Sets the kind of controller quorum. Default: dynamic for 3.9 and later; static for older releases and for containers.
     *
     * @param newQuorum static or dynamic
     * @return this builder
     */
    public TestClusterBuilder quorum(Quorum newQuorum) {
        quorum = newQuorum;
        return this;
    }

    /**
     * Assigns the brokers to racks, round-robin. By default, brokers have no rack.
     *
     * @param newRacks values of {@code broker.rack}
     * @return this builder
     */
    public TestClusterBuilder racks(String... newRacks) {
        racks = List.of(newRacks);
        return this;
    }

    /**
     * Sets a broker property on every node. It overrides the defaults of both the testkit and Kafka.
     *
     * @param key the name of a Kafka property
     * @param value its value
     * @return this builder
     */
    public TestClusterBuilder property(String key, String value) {
        properties.put(key, value);
        return this;
    }

    /**
     * Sets how quickly nodes detect a failed peer. Default: {@link Timeouts#FAST}.
     *
     * @param newTimeouts short timeouts, or Kafka's defaults
     * @return this builder
     */
    public TestClusterBuilder timeouts(Timeouts newTimeouts) {
        timeouts = newTimeouts;
        return this;
    }

    /**
     * Adds JVM arguments for every node, such as {@code -Xmx512m}. The default heap is 256 MiB.
     *
     * @param arguments arguments of {@code java}; they override the arguments that the testkit sets
     * @return this builder
     */
    public TestClusterBuilder jvmArguments(String... arguments) {
        jvmArguments.addAll(List.of(arguments));
        return this;
    }

    /**
     * Sets the directory for the nodes' files, which are then kept after the cluster is closed. Default: a temporary
     * directory that is deleted on close.
     *
     * @param newDirectory a directory without the files of another cluster
     * @return this builder
     */
    public TestClusterBuilder directory(Path newDirectory) {
        directory = newDirectory;
        return this;
    }

    /**
     * Sets the number of log directories per node. Default: 1.
     *
     * @param count the number of log directories; must be at least 1
     * @return this builder
     */
    public TestClusterBuilder logDirs(int count) {
        logDirs = positive("log dirs", count);
        return this;
    }

    /**
     * Puts a proxy in front of every listener, so that connections can be cut, delayed and reset. The proxy runs in this JVM and adds a few
     * microseconds to each request. On systems other than Linux, each node needs a loopback alias. By default, nodes and clients connect
     * directly.
     *
     * @return this builder
     */
    public TestClusterBuilder links() {
        wiring = Wiring.PROXIED;
        return this;
    }

    /**
     * Sets how long to wait for nodes to become ready. Default: 60 seconds.
     *
     * @param timeout the timeout
     * @return this builder
     */
    public TestClusterBuilder startTimeout(Duration timeout) {
        startTimeout = timeout;
        return this;
    }

    /**
     * Sets how clients and nodes authenticate. Default: no authentication and no encryption.
     *
     * @param newSecurity encryption, authentication and ACLs
     * @return this builder
     */
    public TestClusterBuilder security(Security newSecurity) {
        security = newSecurity;
        return this;
    }

    /**
     * Sets the JDK that runs the nodes. Kafka releases 2.1 to 4.3 start on Java 17 and 25, but releases before 3.9.1 do not support SASL on
     * Java 24 and later. Default: the JDK of this process, or, if the nodes need an older one for SASL, the newest suitable
     * JDK beside it or in {@code /usr/lib/jvm}.
     *
     * @param home the directory of a JDK or JRE, Java 17 or later
     * @return this builder
     */
    public TestClusterBuilder javaHome(Path home) {
        javaHome = home;
        return this;
    }

    /**
     * Sets the id of a KRaft cluster. With ZooKeeper, the first broker generates the id. Default: a random id.
     *
     * @param newClusterId 16 bytes in URL-safe base64, as {@code kafka-storage random-uuid} prints it
     * @return this builder
     */
    public TestClusterBuilder clusterId(String newClusterId) {
        clusterId = newClusterId;
        return this;
    }

    /**
     * Sets how the nodes are run. Default: {@link BackEnd#PROCESSES}.
     *
     * @param newBackEnd child processes or containers
     * @return this builder
     */
    public TestClusterBuilder backEnd(BackEnd newBackEnd) {
        backEnd = newBackEnd;
        return this;
    }

    /**
     * Sets the image for {@link BackEnd#CONTAINERS}. The image must configure and launch Kafka in the same way as the official image.
     * Default: the system property {@code quorate.testkit.image}, or else {@code apache/kafka}.
     *
     * @param newImage the image name; if it has no tag, the Kafka version is used as the tag
     * @return this builder
     */
    public TestClusterBuilder image(String newImage) {
        image = newImage;
        return this;
    }

    /**
     * Reuses an identically configured cluster that an earlier test left running. That test may have run in this JVM, in another module or
     * in a previous test run. Each test starts with no topics, groups, transactions, ACLs, quotas, users or dynamic configs. However,
     * before Kafka 4.1, the group configs and client metrics configs that an earlier test set are not cleared. The cluster serves one test
     * at a time. A concurrent test, or a test that needs a different release or different settings, gets a separate cluster.
     *
     * <p>{@link TestCluster#close()} normally undoes any injected faults that are still active, and leaves the nodes running. It stops the
     * cluster instead if the test added, stopped, configured or upgraded a node, or if the cluster's files are to be
     * {@linkplain TestCluster#keepFiles() kept}. The JUnit extensions keep the files when a test fails. Nodes that are left running exit
     * ten minutes after the last use. If a JVM is killed while it uses the nodes, they exit within seconds.
     *
     * <p>The system property {@code quorate.testkit.shared=true} shares every eligible cluster. A cluster is eligible if it uses KRaft,
     * runs as child processes, and is built without {@link #links()}, {@link #directory} or {@link #clusterId}.
     *
     * @return this builder
     */
    public TestClusterBuilder shared() {
        shared = true;
        return this;
    }

    /**
     * Starts the nodes and waits until all are ready. The first start of a release on a machine also creates a JVM class data archive to
     * speed up later starts, and therefore takes a few seconds longer.
     *
     * @return the running cluster
     * @throws IllegalArgumentException if the configuration is invalid; the message lists the reasons
     * @throws TestClusterException if the cluster does not start
     */
    public TestCluster start() {
        ClusterSpec spec = spec();
        if (backEnd == BackEnd.CONTAINERS) {
            return startContainers(spec);
        }
        if (image != null) {
            throw new IllegalArgumentException(
                    "Image " + image + " is set, but the nodes are child processes: add backEnd(BackEnd.CONTAINERS)");
        }
        QuorateCache cache = QuorateCache.ofUser();
        return SharedClusters.start(cache, spec, settings(cache, spec), shared, clusterId);
    }

    ProcessSettings settings(QuorateCache cache, ClusterSpec spec) {
        NodeJava java = javaHome == null
                ? NodeJava.current().orInstalledOneWithSaslFor(spec.releasesWithSasl())
                : NodeJava.of(javaHome);
        return ProcessSettings.withClassData(
                        cache, new NodeJvm(java, NodeJar.in(cache), jvmArguments), directory, startTimeout, wiring)
                .withLogDirs(logDirs);
    }

    private TestCluster startContainers(ClusterSpec spec) {
        List<String> problems = new ArrayList<>();
        if (wiring == Wiring.PROXIED) {
            problems.add("Network faults are not supported: remove links()");
        }
        if (shared) {
            problems.add("Containers cannot be shared between tests: remove shared()");
        }
        if (javaHome != null) {
            problems.add("Containers run the Java of their image: remove javaHome(" + javaHome + ")");
        }
        if (distribution != null && !distributionSetByVersion) {
            problems.add(
                    "Containers run the Kafka of their image: use version(...) and image(...), not " + distribution);
        }
        return ContainerTestCluster.start(
                spec,
                new ContainerSettings(
                        ContainerImage.of(image, spec.distribution().release()),
                        jvmArguments,
                        logDirs,
                        directory,
                        startTimeout),
                problems);
    }

    ClusterSpec spec() {
        KafkaDistribution kafka = distribution == null ? KafkaDistribution.of(KafkaDistribution.CURRENT) : distribution;
        KafkaRelease oldest = explicitNodes.stream()
                .map(node -> node.distribution().orElse(kafka).release())
                .min(Comparator.naturalOrder())
                .orElse(kafka.release());
        Layout shape = layout != null ? layout : oldest.isAtLeast(3, 3) ? Layout.COMBINED : Layout.ZOOKEEPER;
        MetadataStore store = shape == Layout.ZOOKEEPER ? MetadataStore.ZOOKEEPER : MetadataStore.KRAFT;
        if (store == MetadataStore.ZOOKEEPER && (quorum != null || clusterId != null)) {
            throw new IllegalArgumentException("quorum(...) and clusterId(...) require KRaft: a ZooKeeper cluster has"
                    + " no voters, and its first broker generates the cluster id");
        }
        // The container image can format storage only for a static quorum.
        boolean dynamic = oldest.isAtLeast(3, 9) && backEnd != BackEnd.CONTAINERS && store != MetadataStore.ZOOKEEPER;
        Quorum chosen = quorum != null ? quorum : dynamic ? Quorum.DYNAMIC : Quorum.STATIC;
        return new ClusterSpec(
                kafka,
                store,
                clusterId == null ? Uuid.randomUuid().toString() : clusterId,
                new ClusterShape(explicitNodes, nodes, brokers, controllers, racks).nodes(shape),
                chosen,
                timeouts,
                properties,
                Optional.ofNullable(security));
    }

    private static int positive(String what, int count) {
        if (count < 1) {
            throw new IllegalArgumentException("The number of " + what + " must be at least 1, found " + count);
        }
        return count;
    }
}
