// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.TestClusterException;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.PolicyViolationException;

/** The single readiness checks that {@link Membership} polls. A request that fails or times out counts as "not ready yet". */
final class ClusterProbe {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    private final Admin admin;

    ClusterProbe(Admin admin) {
        this.admin = admin;
    }

    static boolean listens(Endpoint endpoint) {
        try (Socket socket = new Socket(endpoint.host(), endpoint.port())) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether all the given brokers are registered and unfenced. */
    boolean areUnfencedBrokers(Collection<Integer> nodeIds) {
        return get(admin.describeCluster().nodes())
                .map(nodes ->
                        nodes.stream().map(Node::id).collect(Collectors.toSet()).containsAll(nodeIds))
                .orElse(false);
    }

    /** The id that the cluster has, if it answers. */
    Optional<String> clusterId() {
        return get(admin.describeCluster().clusterId());
    }

    /** Whether each given node leads the quorum, or has fetched the metadata log as a voter or an observer at or after {@code since}. */
    boolean followQuorum(Collection<Integer> nodeIds, Instant since) {
        if (nodeIds.isEmpty()) {
            return true; // sends no request, because brokers in ZooKeeper mode have no quorum to describe
        }
        Optional<QuorumInfo> quorum = get(admin.describeMetadataQuorum().quorumInfo());
        return quorum.isPresent() && nodeIds.stream().allMatch(nodeId -> follows(quorum.get(), nodeId, since));
    }

    private static boolean follows(QuorumInfo quorum, int nodeId, Instant since) {
        return Stream.concat(quorum.voters().stream(), quorum.observers().stream())
                .filter(replica -> replica.replicaId() == nodeId)
                .anyMatch(replica -> nodeId == quorum.leaderId()
                        // A negative offset means that the leader does not know the replica's position.
                        || (replica.logEndOffset() >= 0
                                // Releases before 3.4 do not report the time of the last fetch.
                                && replica.lastFetchTimestamp().orElse(Long.MAX_VALUE) >= since.toEpochMilli()));
    }

    /**
     * Whether the controller could place a topic with a replica on every listed broker. The topic is only validated, not created. In
     * ZooKeeper mode, the controller may learn of a broker a moment after the other brokers do.
     */
    boolean canPlaceOnAll() {
        return get(admin.describeCluster().nodes())
                .map(nodes -> canPlace(nodes.size()))
                .orElse(false);
    }

    private boolean canPlace(int replicas) {
        NewTopic topic = new NewTopic("quorate-probe", 1, (short) replicas);
        try {
            admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(true))
                    .all()
                    .get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException e) {
            return e.getCause()
                    instanceof PolicyViolationException; // the test's own policy, checked after the broker count
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TestClusterException("Interrupted while querying a test cluster", e);
        }
    }

    private <T> Optional<T> get(KafkaFuture<T> future) {
        try {
            return Optional.of(future.get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty(); // not ready yet; the caller polls again until its timeout
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TestClusterException("Interrupted while querying a test cluster", e);
        }
    }
}
