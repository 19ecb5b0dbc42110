// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.Role;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Checks whether a cluster has recovered from a fault. All nodes must be running, and all brokers must be registered and unfenced. Every
 * partition must have a leader and a full ISR. Every voter and observer of the metadata quorum must have caught up in the last few seconds.
 *
 * <p>The check uses only the admin client, and needs Kafka 2.1 or later. With ZooKeeper, a broker that hung for longer than its session
 * timeout may briefly return outdated metadata, in which the cluster still looks healthy.
 *
 * <p>Thread-safe.
 */
public final class Recovery {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration ANSWER = Duration.ofSeconds(5);
    private static final Duration MAX_QUORUM_LAG = Duration.ofSeconds(3);

    private final TestCluster cluster;
    private final Time time;

    private Recovery(TestCluster cluster, Time time) {
        this.cluster = cluster;
        this.time = time;
    }

    /**
     * Returns a recovery check for a cluster.
     *
     * @param cluster a running cluster
     * @return the check
     */
    public static Recovery of(TestCluster cluster) {
        return new Recovery(cluster, Time.system());
    }

    /**
     * Waits until the cluster has recovered.
     *
     * @param atMost the maximum time to wait
     * @return how long this method waited
     * @throws FaultException if the cluster does not recover in time; the message lists all unmet conditions
     */
    public Duration await(Duration atMost) {
        long start = time.nanos();
        while (true) {
            List<String> missing = missing();
            Duration passed = Duration.ofNanos(time.nanos() - start);
            if (missing.isEmpty()) {
                return passed;
            }
            if (passed.compareTo(atMost) > 0) {
                throw new FaultException(
                        "The cluster did not recover within " + atMost.toSeconds() + " s:\n - "
                                + String.join("\n - ", missing) + whereLogsAre(),
                        null);
            }
            try {
                time.sleep(PAUSE);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new FaultException("Interrupted while waiting for the cluster to recover", e);
            }
        }
    }

    private String whereLogsAre() {
        return cluster.isOwn() ? "\nThe logs of its nodes are in " + cluster.directory() : "";
    }

    /** {@return one line for each recovery condition that is currently unmet; empty if the cluster has recovered} */
    public List<String> missing() {
        return missingBesides(Set.of());
    }

    /** The unmet conditions of recovery, ignoring that the disturbed nodes are down, fenced, out of an ISR or lagging. */
    List<String> missingBesides(Set<Integer> disturbed) {
        List<String> missing = new ArrayList<>();
        try {
            Set<Integer> stoppedOrPaused = cluster.stoppedOrPausedNodes();
            for (TestNode node : cluster.nodes()) {
                if (disturbed.contains(node.nodeId())) {
                    continue;
                }
                if (node.state() != NodeState.RUNNING) {
                    missing.add("node " + node.nodeId() + " is not running");
                } else if (stoppedOrPaused.contains(node.nodeId())) {
                    missing.add("node " + node.nodeId() + " is paused");
                }
            }
            if (missing.isEmpty()) {
                Admin admin = cluster.admin();
                addBrokerProblems(admin, disturbed, missing);
                addPartitionProblems(admin, disturbed, missing);
                addQuorumProblems(admin, disturbed, missing);
            }
        } catch (FaultException | TestClusterException e) {
            missing.add("no answer: " + e.getMessage());
        }
        return missing;
    }

    private void addBrokerProblems(Admin admin, Set<Integer> disturbed, List<String> missing) {
        Set<Integer> seen = Roles.get("nodes", ANSWER, admin.describeCluster().nodes()).stream()
                .map(Node::id)
                .collect(Collectors.toSet());
        cluster.nodes().stream()
                .filter(node -> node.roles().contains(Role.BROKER)
                        && !seen.contains(node.nodeId())
                        && !disturbed.contains(node.nodeId()))
                .forEach(node -> missing.add("broker " + node.nodeId() + " is not registered, or fenced"));
    }

    private static void addPartitionProblems(Admin admin, Set<Integer> disturbed, List<String> missing) {
        Roles.topics(admin, ANSWER)
                .forEach((topic, description) -> description.partitions().stream()
                        .filter(partition -> partition.leader() == null
                                || partition.leader().isEmpty()
                                || !Stream.concat(ids(partition.isr()).stream(), disturbed.stream())
                                        .collect(Collectors.toSet())
                                        .containsAll(ids(partition.replicas())))
                        .forEach(partition -> missing.add(topic + "-" + partition.partition() + " has leader "
                                + partition.leader() + " and ISR " + ids(partition.isr()) + " of replicas "
                                + ids(partition.replicas()))));
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    private void addQuorumProblems(Admin admin, Set<Integer> disturbed, List<String> missing) {
        QuorumInfo quorum;
        try {
            quorum = Roles.get("quorum", ANSWER, admin.describeMetadataQuorum().quorumInfo());
        } catch (FaultException e) {
            if (e.getCause() instanceof UnsupportedVersionException) {
                return; // ZooKeeper has the metadata
            }
            throw e;
        }
        // Take the current time from the quorum leader's clock, which may differ from this JVM's.
        long now = quorum.voters().stream()
                .filter(voter -> voter.replicaId() == quorum.leaderId())
                .mapToLong(voter -> voter.lastCaughtUpTimestamp().orElse(0))
                .max()
                .orElse(0);
        describeLagging(
                        quorum.voters().stream().filter(voter -> voter.replicaId() != quorum.leaderId()),
                        disturbed,
                        now)
                .forEach(lag -> missing.add("voter " + lag));
        Set<Integer> nodeIds = cluster.nodes().stream().map(TestNode::nodeId).collect(Collectors.toSet());
        describeLagging(
                        latest(quorum.observers()).filter(observer -> nodeIds.contains(observer.replicaId())),
                        disturbed,
                        now)
                .forEach(lag -> missing.add("observer " + lag));
    }

    /**
     * Keeps the entry of each observer that fetched last. A node whose disks were wiped is also listed with its former directory id for
     * some minutes.
     */
    private static Stream<ReplicaState> latest(List<ReplicaState> observers) {
        return observers.stream()
                .collect(Collectors.toMap(
                        ReplicaState::replicaId,
                        observer -> observer,
                        BinaryOperator.maxBy(Comparator.comparingLong(
                                observer -> observer.lastFetchTimestamp().orElse(-1)))))
                .values()
                .stream();
    }

    private static Stream<String> describeLagging(Stream<ReplicaState> replicas, Set<Integer> disturbed, long now) {
        return replicas.filter(replica -> !disturbed.contains(replica.replicaId()))
                .filter(replica -> replica.logEndOffset() < 0
                        || now - replica.lastCaughtUpTimestamp().orElse(now) > MAX_QUORUM_LAG.toMillis())
                .map(replica -> replica.replicaId() + " lags: end offset " + replica.logEndOffset() + ", caught up "
                        + (now - replica.lastCaughtUpTimestamp().orElse(now)) + " ms ago");
    }
}
