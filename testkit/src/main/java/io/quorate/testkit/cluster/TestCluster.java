// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import io.quorate.testkit.cluster.internal.connected.ConnectedTestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;

/**
 * A running Kafka cluster for a test. It stops on {@link #close()}, or when this JVM exits or is killed. However, if you called
 * {@link #connect} or passed your own containers to {@code KafkaContainers}, the cluster keeps running. An operation that the cluster does
 * not support throws an {@link UnsupportedOperationException} and changes nothing.
 *
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.builder().nodes(3).start()) {
 *     cluster.kill(2);
 *     ...
 * }
 * }</pre>
 *
 * <p>Thread-safe. Calls that add, start or stop nodes run one at a time.
 */
public interface TestCluster extends AutoCloseable {
    /** {@return a builder for a new cluster; every setting has a default} */
    static TestClusterBuilder builder() {
        return new TestClusterBuilder();
    }

    /**
     * Connects to an existing cluster that uses neither authentication nor encryption. See {@link #connect(Map)}.
     *
     * @param bootstrapServers the value of {@code bootstrap.servers}
     * @return the cluster
     * @throws TestClusterException if the cluster does not respond
     */
    static TestCluster connect(String bootstrapServers) {
        return connect(Map.of("bootstrap.servers", bootstrapServers));
    }

    /**
     * Connects to an existing cluster. Clients, workloads, assertions and {@link io.quorate.testkit.fault.Recovery} work with such a
     * cluster. You can also move leaders and throttle clients, because these faults need only an admin client. Operations
     * on processes, disks or network links throw an {@link UnsupportedOperationException} and change nothing. {@link #close()} undoes any
     * injected faults that are still active, and disconnects. It never stops a node.
     *
     * @param clientConfig {@code bootstrap.servers} and any security settings. These properties override the short client backoffs that the
     *     testkit sets by default
     * @return the cluster
     * @throws IllegalArgumentException if {@code bootstrap.servers} is missing
     * @throws TestClusterException if the cluster does not respond
     */
    static TestCluster connect(Map<String, ?> clientConfig) {
        return ConnectedTestCluster.to(clientConfig);
    }

    /** {@return the id of the cluster} */
    String clusterId();

    /**
     * Returns whether the test owns the nodes, so that {@link #close()} stops them.
     *
     * @return {@code false} if the test connected to an existing cluster, or the cluster is {@linkplain TestClusterBuilder#shared() shared}
     *     with other tests
     */
    default boolean isOwn() {
        return true;
    }

    /** {@return a value for {@code bootstrap.servers}, including brokers that are stopped} */
    String bootstrapServers();

    /** {@return a value for {@code bootstrap.controllers}, including stopped controllers; empty with ZooKeeper} */
    String bootstrapControllers();

    /**
     * Returns the address of ZooKeeper, for tools that need it. {@link #kill}, {@link #stop} and {@link #start} accept
     * {@link io.quorate.testkit.link.Link#ZOOKEEPER} as a node id.
     *
     * @return the endpoint; empty unless the cluster has {@link Layout#ZOOKEEPER} and a node still uses ZooKeeper
     */
    Optional<Endpoint> zooKeeper();

    /**
     * {@return a copy of the properties that any client needs to connect, with backoffs short enough for tests} If authentication is
     * enabled, the client authenticates as the super user, to whom ACLs do not apply.
     */
    Map<String, Object> clientConfig();

    /**
     * Creates a user or a client certificate if it does not exist yet, and waits until every running broker accepts it. The principal's
     * name in ACLs is {@code User:<name>}. If the cluster has an authorizer, the principal has no permissions until you add ACLs.
     *
     * @param name the principal's name, which may contain only letters, digits, dots, underscores and dashes
     * @return client properties for this principal, like {@link #clientConfig()}; passwords are hidden when printed
     * @throws IllegalArgumentException if the name contains other characters
     * @throws IllegalStateException if the cluster does not authenticate clients
     * @throws TestClusterException if a broker does not accept the principal
     */
    Map<String, Object> principal(String name);

    /**
     * Gives the nodes a new key and certificate from the same authority, without a restart, and waits until every running broker presents
     * the certificate to new connections. Open connections are unaffected. Controllers load the certificate at their next start.
     *
     * @throws IllegalStateException if the testkit did not issue the nodes' certificates
     * @throws TestClusterException if a broker does not load the certificate
     */
    default void renewCertificates() {
        throw new IllegalStateException("Cannot renew certificates: the testkit did not issue any for this cluster");
    }

    /** {@return a shared admin client, which is closed with the cluster} */
    Admin admin();

    /** {@return all nodes, running or not, ordered by id} */
    List<TestNode> nodes();

    /**
     * Returns one node.
     *
     * @param nodeId its id
     * @return the node
     * @throws IllegalArgumentException if the cluster has no such node
     */
    TestNode node(int nodeId);

    /**
     * Adds a node and waits until it is ready. A broker is ready when it is registered and unfenced. A controller is ready when it is
     * fetching the metadata log. In a dynamic quorum, a new controller is an observer until you call {@code Admin.addRaftVoter}. In a
     * ZooKeeper cluster, you can add a controller to prepare for a migration to KRaft; see {@link #placeNode}.
     *
     * @param spec the node
     * @return the running node
     * @throws IllegalArgumentException if the id is in use, or the node is a controller and the quorum is static
     * @throws TestClusterException if the node does not start
     */
    TestNode addNode(NodeSpec spec);

    /**
     * Assigns ports and a directory to a node without starting it. {@link #start} formats its storage and starts it.
     * Requires {@link BackEnd#PROCESSES}.
     *
     * <p>Use this method to add several controllers to a ZooKeeper cluster, because the controllers must know each other's addresses before
     * the first one starts. Once the controllers are running, {@linkplain #configure configure} each broker for the migration and restart
     * it. The controllers migrate the metadata (KIP-866) when the last broker has restarted, and the call that starts that broker blocks
     * until they have finished. After you have removed the ZooKeeper settings from every node, the cluster is a KRaft cluster and can run
     * Kafka 4.
     *
     * @param spec the node
     * @return the stopped node
     * @throws IllegalArgumentException as for {@link #addNode}
     */
    default TestNode placeNode(NodeSpec spec) {
        throw new UnsupportedOperationException("Cannot place node " + spec.nodeId()
                + " without starting it: this requires BackEnd.PROCESSES. Use addNode.");
    }

    /**
     * Stops nodes in parallel with SIGTERM (controlled shutdown), and waits until they have exited. Ignores nodes that are not running.
     * Windows has no SIGTERM, so on Windows the shutdown request is written to the node's standard input.
     *
     * @param nodeIds the nodes to stop
     * @throws UnsupportedOperationException on Windows, if the node belongs to a shared cluster that another JVM started
     * @throws TestClusterException if a node did not exit in time and had to be killed
     */
    void stop(int... nodeIds);

    /**
     * Kills nodes in parallel with SIGKILL, and waits until they have exited.
     *
     * @param nodeIds the nodes to kill
     */
    void kill(int... nodeIds);

    /**
     * Freezes nodes: their connections stay open, but the nodes do not respond. A paused node is still {@link NodeState#RUNNING}. Ignores
     * nodes that are not running. May be called while another thread waits for nodes to start.
     *
     * @param nodeIds the nodes to pause
     * @throws TestClusterException if a node cannot be paused
     * @throws UnsupportedOperationException if this system cannot freeze a process: on Windows, or without {@code sh}
     */
    void pause(int... nodeIds);

    /**
     * Resumes paused nodes, and ignores the others.
     *
     * @param nodeIds the nodes to resume
     */
    void resume(int... nodeIds);

    /**
     * Returns the nodes that the testkit knows to be stopped or paused, whatever Kafka still reports about them. It sends no request to
     * Kafka.
     *
     * @return the node ids; always empty for {@link #connect(String)}, which has no access to the processes
     */
    default Set<Integer> stoppedOrPausedNodes() {
        return Set.of();
    }

    /**
     * Starts stopped nodes in parallel, with their previous ports and data, and waits until they are ready, as defined in {@link #addNode}.
     * Ignores nodes that are running.
     *
     * @param nodeIds the nodes to start
     * @throws TestClusterException if a node does not start
     */
    void start(int... nodeIds);

    /**
     * Starts stopped nodes like {@link #start}, but does not wait for them. Use it for a node that may never join, or
     * to observe the startup yourself. Requires {@link BackEnd#PROCESSES}.
     *
     * @param nodeIds the nodes to start
     */
    default void launch(int... nodeIds) {
        throw new UnsupportedOperationException("Cannot launch nodes " + Arrays.toString(nodeIds)
                + " without waiting: this requires BackEnd.PROCESSES. Use start.");
    }

    /**
     * Sets properties that a node reads at its next start. They override any other values for the same keys, including those that the
     * testkit sets. Requires {@link BackEnd#PROCESSES}.
     *
     * @param nodeId the node
     * @param set the properties to set
     * @param without the keys to remove, so that Kafka's defaults apply
     */
    default void configure(int nodeId, Map<String, String> set, Set<String> without) {
        throw new UnsupportedOperationException("Cannot change the properties of node " + nodeId
                + ": this requires BackEnd.PROCESSES. Set them when you build the cluster.");
    }

    /**
     * Returns the properties that a node will read at its next start, for example to restore them later with {@link
     * #configure}. Requires {@link BackEnd#PROCESSES}.
     *
     * @param nodeId the node
     * @return all properties, including passwords
     */
    default Map<String, String> properties(int nodeId) {
        throw new UnsupportedOperationException("Cannot read the properties of node " + nodeId
                + ": this requires BackEnd.PROCESSES. Use Admin.describeConfigs.");
    }

    /**
     * Replaces the binaries of a stopped node, effective from its next start. Other nodes can keep running. At each start, a ZooKeeper
     * broker gets the {@code inter.broker.protocol.version} of the oldest release installed on any node, unless you set that property on
     * the builder. With KRaft, raise {@code metadata.version} with {@code Admin.updateFeatures} after all nodes are upgraded.
     *
     * @param nodeId the node
     * @param distribution the Kafka to install
     * @throws IllegalStateException if the node is running
     * @throws IllegalArgumentException if that release is incompatible with this cluster
     */
    void install(int nodeId, KafkaDistribution distribution);

    /** {@return the directory of the cluster, with one subdirectory per node} */
    Path directory();

    /**
     * Registers a resource to close with the cluster, before the nodes stop. Resources are closed in reverse order.
     *
     * @param resource the resource; a failure to close it is logged and does not stop the shutdown
     */
    void closeFirst(AutoCloseable resource);

    /** Keeps the nodes' files after {@link #close()}. By default they are deleted, unless you chose their directory. */
    void keepFiles();

    /**
     * Closes the cluster. If the test {@linkplain #isOwn owns} the nodes, they are killed, and their files are deleted unless they are
     * {@linkplain #keepFiles kept}. If the test only connected to the cluster, the nodes keep running. The nodes of a shared cluster keep
     * running too, except in the cases that {@link TestClusterBuilder#shared()} lists. A second call does nothing.
     */
    @Override
    void close();
}
