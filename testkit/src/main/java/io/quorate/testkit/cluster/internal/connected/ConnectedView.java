// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.connected;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.internal.ClientFeature;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * The brokers and the quorum of a connected cluster, as the admin client reports them at one moment. It may include brokers that have
 * stopped, as long as the cluster still lists them. The quorum is empty if the cluster cannot describe one, as in ZooKeeper mode.
 */
record ConnectedView(Map<Integer, Node> brokers, Optional<QuorumInfo> quorum) {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    /** A running voter fetches the metadata log continuously, so a voter that has not fetched for this long counts as stopped. */
    private static final long MAX_FETCH_AGE_MILLIS = Duration.ofSeconds(3).toMillis();

    static ConnectedView of(Admin admin) {
        Map<Integer, Node> brokers = brokers(admin);
        try {
            return new ConnectedView(
                    brokers, Optional.of(get(admin.describeMetadataQuorum().quorumInfo())));
        } catch (UnsupportedVersionException e) { // ZooKeeper has the metadata
            return new ConnectedView(brokers, Optional.empty());
        }
    }

    /** Lists the brokers. Includes fenced brokers if both the client and the cluster support that, which is since 4.0. */
    private static Map<Integer, Node> brokers(Admin admin) {
        if (ClientFeature.FENCED_BROKERS.isAvailable()) {
            try {
                return get(admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                                .nodes())
                        .stream()
                        .collect(byId());
            } catch (UnsupportedVersionException e) {
                // The cluster is too old. Fall back to the request that lists only unfenced brokers.
            }
        }
        return get(admin.describeCluster().nodes()).stream().collect(byId());
    }

    private static boolean isFenced(Node broker) {
        return ClientFeature.FENCED_BROKERS.isAvailable() && broker.isFenced();
    }

    private static java.util.stream.Collector<Node, ?, Map<Integer, Node>> byId() {
        return Collectors.toMap(Node::id, Function.identity(), (first, second) -> first, TreeMap::new);
    }

    static <T> T get(KafkaFuture<T> future) {
        try {
            return future.get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnsupportedVersionException unsupported) {
                throw unsupported;
            }
            throw new TestClusterException("Cannot describe the cluster: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new TestClusterException(
                    "Cannot describe the cluster: no response within " + RESPONSE_TIMEOUT.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TestClusterException("Interrupted while describing the cluster", e);
        }
    }

    boolean isVoter(int nodeId) {
        return quorum.stream().flatMap(seen -> seen.voters().stream()).anyMatch(voter -> voter.replicaId() == nodeId);
    }

    /** Whether the node is a registered and unfenced broker, the quorum's leader, or a voter that has fetched recently. */
    boolean runs(int nodeId) {
        Node broker = brokers.get(nodeId);
        return (broker != null && !isFenced(broker))
                || quorum.filter(seen -> leadsOrFetchedRecently(seen, nodeId)).isPresent();
    }

    /**
     * Compares with the newest fetch time of any voter, because the times come from the leader's clock, which may differ from this JVM's.
     */
    private static boolean leadsOrFetchedRecently(QuorumInfo quorum, int nodeId) {
        long now = quorum.voters().stream()
                .mapToLong(voter -> voter.lastFetchTimestamp().orElse(0))
                .max()
                .orElse(0);
        return quorum.leaderId() == nodeId
                || quorum.voters().stream()
                        .anyMatch(voter -> voter.replicaId() == nodeId
                                && now - voter.lastFetchTimestamp().orElse(0) <= MAX_FETCH_AGE_MILLIS);
    }

    Optional<Endpoint> controllerEndpoint(int nodeId) {
        return quorum.map(seen -> seen.nodes().get(nodeId))
                .flatMap(node -> node.endpoints().stream().findFirst())
                .map(endpoint -> new Endpoint(listener(endpoint), endpoint.host(), endpoint.port()));
    }

    @SuppressWarnings("removal")
    private static String listener(RaftVoterEndpoint endpoint) {
        return ClientFeature.VOTER_LISTENERS.isAvailable() ? endpoint.listener() : endpoint.name();
    }
}
