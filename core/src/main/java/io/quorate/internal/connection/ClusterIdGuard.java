// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ClusterPin;
import io.quorate.internal.admin.Deadline;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which cluster one {@code Admin} client has reached, and holds back the library's requests if a {@link ClusterPin} names another
 * one. Thread-safe.
 *
 * <p>It learns the id from the descriptions of the cluster that the library requests anyway. It sends a request of its own, which needs no
 * ACL, only in two cases: the client has not seen an id yet, or a write follows a lost connection, after which Kafka's client may have
 * rebootstrapped.
 */
final class ClusterIdGuard {
    /** How long a client stays at another cluster before it is replaced. Without this, each call would create a client. */
    private static final Duration REPLACEMENT_PAUSE = Duration.ofSeconds(2);

    /** How long reads share the timeout of a request for the id, so that the reads of one poll do not each wait for their own. */
    private static final Duration SHARED_TIMEOUT = Duration.ofMillis(200);

    private final WatchedAdmin client;
    private volatile @Nullable Sighting latest;
    private volatile Deadline recentTimeout = Deadline.after(Duration.ZERO);

    /**
     * A response with the cluster's id.
     *
     * @param closedConnections how many connections the client had lost when it sent the request
     * @param replacementPause runs from the response
     */
    private record Sighting(@Nullable String clusterId, long closedConnections, Deadline replacementPause) {}

    ClusterIdGuard(WatchedAdmin client) {
        this.client = client;
    }

    /** Records the id from a description of the cluster that has just been requested. */
    void learnFrom(KafkaFuture<String> clusterId) {
        var _ = record(clusterId);
    }

    private KafkaFuture<Sighting> record(KafkaFuture<String> clusterId) {
        long closedConnections = client.connectionsClosed();
        return clusterId.thenApply(id -> {
            Sighting sighting = new Sighting(id, closedConnections, Deadline.after(REPLACEMENT_PAUSE));
            latest = sighting;
            return sighting;
        });
    }

    /**
     * Throws unless a request may be sent. It waits for the cluster's id if that is in doubt.
     *
     * @param method the name of the {@code Admin} method
     */
    void requirePinnedCluster(ClientContext context, String method, Duration timeout) {
        if (!ClusterPin.isPinned(context)) {
            return;
        }
        refuseOtherCluster(context);
        boolean isWrite = !method.startsWith("describe") && !method.startsWith("list");
        Sighting known = latest;
        // A description of the cluster brings the id itself.
        if (method.equals("describeCluster")
                || (known != null && (!isWrite || known.closedConnections() == client.connectionsClosed()))) {
            return;
        }
        if (!isWrite && !recentTimeout.hasPassed()) {
            throw noResponse();
        }
        // Another call's request will not do: it may hang at a frozen broker, or predate the lost connection.
        await(requestId(timeout), timeout);
        refuseOtherCluster(context);
    }

    private KafkaFuture<Sighting> requestId(Duration timeout) {
        KafkaFuture<Sighting> request = record(client.admin
                .describeCluster(new DescribeClusterOptions().timeoutMs(Math.toIntExact(timeout.toMillis())))
                .clusterId());
        client.keepOpenUntilDone(request);
        return request;
    }

    private void await(KafkaFuture<Sighting> request, Duration timeout) {
        try {
            request.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (AdminErrors.isTimeout(e)) {
                recentTimeout = Deadline.after(SHARED_TIMEOUT);
            }
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
        } catch (java.util.concurrent.TimeoutException _) {
            recentTimeout = Deadline.after(SHARED_TIMEOUT);
            throw noResponse();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new OperationInterruptedException("the id of the cluster");
        }
    }

    private static TimeoutException noResponse() {
        return new TimeoutException("Not sent, because no broker has responded with the id of its cluster.");
    }

    /** Also has the client replaced, because it would stay at the other cluster even after the addresses have been corrected. */
    private void refuseOtherCluster(ClientContext context) {
        Sighting known = latest;
        if (known != null) {
            ClusterPin.refusal(context, known.clusterId()).ifPresent(refusal -> {
                if (known.replacementPause().hasPassed()) {
                    client.markDown();
                }
                throw refusal;
            });
        }
    }
}
