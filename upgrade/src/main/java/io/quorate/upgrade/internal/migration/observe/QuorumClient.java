// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration.observe;

import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.Quorums;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.secret.Secrets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * Calls the KRaft controllers directly ({@code bootstrap.controllers}). A migration needs that when it is observed and while it runs,
 * because brokers that use ZooKeeper cannot describe the quorum.
 *
 * <p>An {@code Admin} that has met a controller which does not know its {@code metadata.version} yet fails forever. So {@link #call} closes
 * the client whenever a request throws, and the next call creates a new one. Thread-safe.
 */
public final class QuorumClient implements AutoCloseable {
    /**
     * The timeout of {@link #findClusterMismatch(String)}. It is short because no controller listens before a migration, so the observer
     * waits this long for each plan.
     */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final Supplier<Admin> adminFactory;
    private final Duration callTimeout;
    private @Nullable Admin admin;

    public QuorumClient(Supplier<Admin> adminFactory, Duration callTimeout) {
        this.adminFactory = adminFactory;
        this.callTimeout = callTimeout;
    }

    /** Makes a call, with a new client if there is none. If the call throws, closes the client and passes the exception on. */
    public synchronized <T> T call(Function<Admin, T> request) {
        Admin client = admin == null ? adminFactory.get() : admin;
        admin = client;
        try {
            return request.apply(client);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Returns a reason only if the controllers report another cluster id. Any Kafka error, including a timeout or a denial, gives an empty
     * result, which therefore does not prove a match. {@link #quorum} compares the ids again, and does report errors.
     */
    public Optional<String> findClusterMismatch(String clusterId) {
        try {
            return findClusterMismatch(clusterId, PROBE_TIMEOUT);
        } catch (KafkaException _) {
            return Optional.empty();
        }
    }

    private Optional<String> findClusterMismatch(String clusterId, Duration timeout) {
        String actualClusterId = call(client -> new AdminCalls(client, timeout)
                .withoutRetries()
                .cluster()
                .describe()
                .get()
                .clusterId());
        return actualClusterId.equals(clusterId)
                ? Optional.empty()
                : Optional.of("the controllers' client is connected to cluster " + actualClusterId
                        + ", but the brokers belong to cluster " + clusterId + ". Check bootstrap.controllers");
    }

    /**
     * The effective settings of a controller. Secrets are omitted, except that an {@code ssl.keystore.key} in its file is listed with a
     * placeholder. {@code InterBrokerAccess} needs to know that this key is set, because the controller then has a certificate without an
     * {@code ssl.keystore.location}.
     */
    public Observed<Map<String, String>> controllerConfig(int nodeId) {
        try {
            Map<String, String> values = new TreeMap<>();
            call(client -> new AdminCalls(client, callTimeout)
                            .configs()
                            .describe(ConfigCalls.brokerResource(nodeId))
                            .get())
                    .entries()
                    .forEach(entry -> {
                        if (entry.value() != null && !entry.isSensitive()) {
                            values.put(entry.name(), entry.value());
                        } else if (entry.name().endsWith("ssl.keystore.key")
                                && entry.source() == ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG) {
                            values.put(entry.name(), Secrets.HIDDEN);
                        }
                    });
            return Observed.present(values);
        } catch (KafkaException e) {
            return Observed.unavailable(AdminErrors.gap("configs of controller " + nodeId, e));
        }
    }

    /**
     * The dynamic configs of topics or of the cluster as the controllers hold them. A broker in migration mode would report those in
     * ZooKeeper. A resource that cannot be read becomes a gap without an exception, so that failure does not close the client.
     */
    public Observed<Map<ConfigResource, Map<String, String>>> dynamicConfigs(Set<ConfigResource> resources) {
        try {
            return call(client -> new AdminCalls(client, callTimeout)
                    .configs()
                    .describe(resources, key -> key, QuorumClient::dynamicValues)
                    .observed(resource -> new Subject.Other(resource.name())));
        } catch (KafkaException e) {
            return Observed.unavailable(AdminErrors.gap("configs at the controllers", e));
        }
    }

    private static Map<String, String> dynamicValues(ConfigResource resource, Config config) {
        return config.entries().stream()
                .filter(entry -> entry.value() != null
                        && (resource.isDefault() || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG))
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }

    /**
     * The quorum as its controllers report it; a gap if they belong to another cluster. Controllers support few requests, so
     * {@code ClusterObserver} cannot ask them.
     */
    public Observed<MetadataQuorum> quorum(String clusterId) {
        try {
            Optional<String> mismatch = findClusterMismatch(clusterId, callTimeout);
            if (mismatch.isPresent()) {
                return Observed.unavailable(new Gap("quorum", Gap.Category.FAILED, mismatch.get()));
            }
            return Observed.present(call(client -> Quorums.toMetadataQuorum(
                    new AdminCalls(client, callTimeout)
                            .withoutRetries()
                            .cluster()
                            .describeQuorum()
                            .get(),
                    Map.of())));
        } catch (KafkaException e) {
            // A controller that is still starting reports other errors, even "unsupported", so only a denial is final.
            return Observed.unavailable(
                    AdminErrors.classify(e) == AdminErrors.Kind.DENIED
                            ? AdminErrors.gap("quorum", e)
                            : new Gap(
                                    Gap.Category.UNREACHABLE,
                                    AdminErrors.problem(new Subject.Other("quorum"), e)
                                            .withKind(Problem.Kind.UNREACHABLE)));
        }
    }

    @Override
    public synchronized void close() {
        if (admin != null) {
            admin.close(Duration.ZERO);
            admin = null;
        }
    }
}
