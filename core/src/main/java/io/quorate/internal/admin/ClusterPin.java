// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps all clients of a connection on one cluster until it is closed. A run holds one, because a config provider, a DNS name or a load
 * balancer can lead the clients to another cluster with the same topics and broker ids. Thread-safe.
 *
 * <p>The other cluster counts as an outage of the pinned one: calls fail with a timeout that names both ids, so a run waits, and goes on
 * if its cluster returns. {@link ClusterCalls#describe} refuses another cluster's response, {@code ClusterIdGuard} holds back the requests
 * of the library's {@code Admin} clients, and {@code PinningSerializer} those of its producers.
 */
public final class ClusterPin implements AutoCloseable {
    /** Pins nothing. For a run that has no Kafka clients. */
    public static final ClusterPin NONE = new ClusterPin(new Object(), "");

    /** The open pins. They are kept here because an application's own {@code Admin} has no place for them. */
    private static final List<ClusterPin> OPEN = new CopyOnWriteArrayList<>();

    /** The {@code ClientContext} of the pinned clients, or an application's own {@code Admin}. */
    private final Object owner;

    private final String clusterId;

    private ClusterPin(Object owner, String clusterId) {
        this.owner = owner;
        this.clusterId = clusterId;
    }

    /** Pins this client, and all others of its connection. It sends no request. */
    public static ClusterPin open(Admin admin, String clusterId) {
        return register(ownerOf(admin), clusterId);
    }

    /** Pins the clients that are created from one {@code ClientContext}, which is the owner. */
    public static ClusterPin register(Object owner, String clusterId) {
        ClusterPin pin = new ClusterPin(owner, clusterId);
        OPEN.add(pin);
        return pin;
    }

    static Object ownerOf(Admin admin) {
        return LibraryConnection.of(admin).map(LibraryConnection::pinOwner).orElse(admin);
    }

    public static boolean isPinned(Object owner) {
        return OPEN.stream().anyMatch(pin -> pin.belongsTo(owner));
    }

    /** The error for a client that has reached this cluster; empty if it may work there, or if the cluster reports no id. */
    public static Optional<KafkaException> refusal(Object owner, @Nullable String reachedClusterId) {
        return OPEN.stream()
                .filter(pin ->
                        pin.belongsTo(owner) && reachedClusterId != null && !pin.clusterId.equals(reachedClusterId))
                .findFirst()
                .map(pin -> new TimeoutException("The client has reached cluster " + reachedClusterId
                        + ", but a run on this connection needs cluster " + pin.clusterId
                        + ". Make bootstrap.servers lead to that cluster again. To work on the other cluster, close the run"
                        + " or open another connection."));
    }

    @SuppressWarnings("ReferenceEquality") // an application's Admin may be a proxy, which passes equals on
    private boolean belongsTo(Object candidate) {
        return owner == candidate;
    }

    @Override
    public void close() {
        OPEN.remove(this);
    }
}
