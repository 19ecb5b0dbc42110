// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Endpoint;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.SharedWork;
import io.quorate.internal.admin.ZooKeeperProbe;
import io.quorate.internal.connection.BootstrapCheck.Answer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Makes the requests of {@link ZooKeeperProbe} to real brokers, while the guard holds requests back. Ordinary questions use the client of
 * the {@link AdminConnection}. The probe itself must neither time out nor be resent, because each resend would hold another request
 * handler. Kafka has one request timeout for a whole client, so the probe has a temporary client of its own, which any thread may close.
 */
final class ProbeClient implements ZooKeeperProbe.Cluster {
    private static final int FOREVER = Integer.MAX_VALUE;

    private final AdminConnection connection;
    private final Function<Map<String, Object>, Admin> clientFactory;
    private @Nullable Admin client;

    ProbeClient(AdminConnection connection, Function<Map<String, Object>, Admin> clientFactory) {
        this.connection = connection;
        this.clientFactory = clientFactory;
    }

    @Override
    public Set<Node> brokers() {
        return Set.copyOf(
                connection.backgroundCalls().cluster().describe().get().nodes());
    }

    @Override
    public Set<String> topics() {
        return connection.backgroundCalls().topics().listNames().get();
    }

    @Override
    public Optional<Node> firstWithZooKeeper(Collection<Node> candidates) {
        AdminCalls brief = new AdminCalls(connection.asAdmin(), connection.requestTimeout()).withoutRetries();
        CompletableFuture<Optional<Node>> first = new CompletableFuture<>();
        // Asks all candidates concurrently, and waits for the first that uses ZooKeeper or else for all of them. So a
        // frozen broker delays nothing if another one qualifies.
        CompletableFuture<?> all = CompletableFuture.allOf(candidates.stream()
                .map(node -> SharedWork.start(
                        () -> !MetadataStoreDetector.isKRaft(brief, node.id()) && first.complete(Optional.of(node))))
                .toArray(CompletableFuture<?>[]::new));
        try {
            CompletableFuture.anyOf(first, all).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : e;
        }
        return first.getNow(Optional.empty());
    }

    @Override
    public boolean isUp(Node broker) {
        AdminCalls calls = new AdminCalls(
                        getOrCreateClient(broker), connection.backgroundCalls().callTimeout())
                .withoutRetries();
        Optional<KafkaException> error = calls.cluster().ping(broker.id()).error();
        if (error.filter(AdminErrors::isFailedLogin).isPresent()) {
            throw error.get();
        }
        return error.filter(AdminErrors::isTransient).isEmpty();
    }

    @Override
    public boolean isStopped(Node broker) {
        Map<String, Object> settings = new HashMap<>(connection.resolvedSettings);
        settings.put("bootstrap.servers", asBootstrapServers(broker));
        // Silence proves nothing: a broker whose handlers are all held is silent too.
        return BootstrapCheck.run(settings, BootstrapCheck.BRIEF_LIMIT)
                .allAnswersAreAmong(Answer.REFUSED, Answer.DISCONNECTED, Answer.UNKNOWN_HOST);
    }

    @Override
    public CompletableFuture<?> send(Node broker, ZooKeeperProbe.Request request) {
        return request.apply(getOrCreateClient(broker)).toCompletionStage().toCompletableFuture();
    }

    private static List<String> asBootstrapServers(Node broker) {
        return List.of(BootstrapAddresses.format(new Endpoint(broker.host(), broker.port())));
    }

    /**
     * The temporary client. If there is none, it is created with this broker as its only bootstrap server, and without timeouts, retries or
     * rebootstraps. Throws once the connection has been closed.
     */
    private synchronized Admin getOrCreateClient(Node broker) {
        if (connection.zooKeeperProbe().isClosed()) {
            throw new TimeoutException("The AdminClient is closing.");
        }
        if (client != null) {
            return client;
        }
        client = clientFactory.apply(Map.of(
                "bootstrap.servers",
                asBootstrapServers(broker),
                "retries",
                0,
                "request.timeout.ms",
                FOREVER,
                "default.api.timeout.ms",
                FOREVER,
                "connections.max.idle.ms",
                FOREVER,
                "metadata.max.age.ms",
                FOREVER,
                "metadata.recovery.strategy",
                "none",
                "enable.metrics.push",
                false));
        return client;
    }

    @Override
    public synchronized void disconnect() {
        if (client != null) {
            client.close(Duration.ZERO);
            client = null;
        }
    }
}
