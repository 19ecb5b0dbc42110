// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.InterBrokerProtocol;
import io.quorate.cluster.NodeSoftware;
import io.quorate.cluster.Observed;
import io.quorate.cluster.VersionRange;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ClusterCalls;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.connection.ApiVersionsExchange;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import javax.net.SocketFactory;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.common.KafkaException;

/**
 * Reads the features and protocol versions that each node supports. {@code Upgrades.brokerVersions} in {@code quorate-upgrade} derives the
 * Kafka release from them.
 *
 * <p>The probe asks brokers for their supported features through {@code Admin}. If those features do not include {@code metadata.version},
 * the probe also reads the broker's {@code inter.broker.protocol.version}. If neither response identifies the broker's release and the
 * broker's endpoint is known, the probe sends an {@code ApiVersions} request on a separate connection. This
 * request needs no authorization. It is the only way for the probe to query a dedicated controller, so it needs the endpoint of each
 * dedicated controller.
 *
 * <p>The probe is thread-safe, changes nothing in the cluster, and was tested on Kafka 2.1 to 4.3.
 */
public final class KafkaVersionProbe {
    private static final String METADATA_VERSION = "metadata.version";
    private static final String PROTOCOL = "inter.broker.protocol.version";
    private static final String UNKNOWN_YET = "the broker does not know the finalized features yet";

    private final AdminCalls calls;
    private final Map<Integer, Endpoint> endpoints;
    private final ApiVersionsExchange exchange;

    /**
     * For Quorate's own use. Call {@code Upgrades.brokerVersions} instead.
     *
     * @param calls the calls to the cluster
     * @param endpoints by node id, where to send an {@code ApiVersions} request
     * @param sockets opens those connections
     */
    public KafkaVersionProbe(AdminCalls calls, Map<Integer, Endpoint> endpoints, SocketFactory sockets) {
        this.calls = calls;
        this.endpoints = Map.copyOf(endpoints);
        this.exchange = new ApiVersionsExchange(sockets, calls.callTimeout());
    }

    /**
     * Queries the given nodes. Each node that does not respond can delay this method by up to a few times the call timeout.
     *
     * @param brokers the ids of the brokers, which are queried through {@code Admin} first
     * @param controllers the ids of the controllers, which {@code Admin} cannot reach; a node in both sets is queried as a broker
     * @return the result for each node, by node id. Each failed request is recorded as a {@link Gap} in the node's result
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public Map<Integer, NodeSoftware> observe(Set<Integer> brokers, Set<Integer> controllers) {
        Map<Integer, Endpoint> known = endpoints();
        Map<Integer, Supplier<Observed<Map<String, VersionRange>>>> features = new TreeMap<>();
        new TreeSet<>(brokers).forEach(node -> features.put(node, askFeatures(node)));
        Map<Integer, NodeSoftware> found = new TreeMap<>();
        features.forEach((node, answer) -> found.put(node, identifyBroker(node, answer.get(), known)));
        for (int node : new TreeSet<>(controllers)) {
            if (!brokers.contains(node)) {
                Gap byAdmin = new Gap("features of node " + node, Gap.Category.NOT_ASKED, "not a broker");
                found.put(
                        node,
                        addApiVersions(
                                new NodeSoftware(node, Observed.unavailable(byAdmin), noProtocol(node), notAsked(node)),
                                known));
            }
        }
        return found;
    }

    /**
     * Returns the nodes' endpoints. If kafka-clients cannot ask one broker for its features, advertised addresses fill in for unset ones.
     */
    private Map<Integer, Endpoint> endpoints() {
        Map<Integer, Endpoint> known = new HashMap<>();
        if (!ClientFeature.NODE_FEATURES.isAvailable()) {
            calls.cluster()
                    .describe()
                    .map(ClusterCalls.Description::nodes)
                    .observed("brokers")
                    .orElse(List.of())
                    .forEach(node -> known.put(node.id(), new Endpoint(node.host(), node.port())));
        }
        known.putAll(endpoints);
        return known;
    }

    private NodeSoftware identifyBroker(
            int node, Observed<Map<String, VersionRange>> features, Map<Integer, Endpoint> known) {
        if (features.orElse(Map.of()).containsKey(METADATA_VERSION)) {
            return new NodeSoftware(node, features, noProtocol(node), notAsked(node));
        }
        Observed<InterBrokerProtocol> protocol = askProtocol(node);
        return protocol.value().flatMap(InterBrokerProtocol::softwareDefault).isPresent()
                ? new NodeSoftware(node, features, protocol, notAsked(node))
                : addApiVersions(new NodeSoftware(node, features, protocol, notAsked(node)), known);
    }

    /**
     * Reads the finalized feature levels as one broker sees them. Brokers learn of a change at different times.
     *
     * @param broker the id of a broker that {@code Admin} can reach
     * @return the levels by feature; unavailable if the broker does not know the levels yet
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public Observed<Map<String, Integer>> finalizedFeatures(int broker) {
        String subject = "finalized features as seen by broker " + broker;
        if (ClientFeature.NODE_FEATURES.isAvailable()) {
            return calls.cluster()
                    .describeFeatures(broker)
                    .map(KafkaVersionProbe::finalized)
                    .observed(subject);
        }
        return askApiVersions(broker, endpoints())
                .value()
                .map(seen -> seen.finalized()
                        .map(Observed::present)
                        .orElseGet(() -> Observed.unavailable(new Gap(subject, Gap.Category.FAILED, UNKNOWN_YET))))
                .orElseGet(() -> Observed.unavailable(ClientFeature.NODE_FEATURES.gap(subject)));
    }

    /**
     * Asks a controller whether it runs with {@code zookeeper.metadata.migration.enable}. As long as any controller has that setting
     * enabled, the migration from ZooKeeper is not finalized. Brokers do not report this state.
     *
     * @param controller a node whose endpoint was set on the builder
     * @return whether migration is enabled; unavailable if the controller did not respond
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public Observed<Boolean> isMigratingFromZooKeeper(int controller) {
        Observed<SelfDescription> asked = askApiVersions(controller, endpoints);
        return asked.value()
                .map(seen -> Observed.present(seen.migrates()))
                .orElseGet(() -> Observed.unavailable(asked.gaps().getFirst()));
    }

    /** Without an epoch the broker does not know yet, and shows the lowest level that it supports (KAFKA-19964). */
    private static Map<String, Integer> finalized(FeatureMetadata metadata) {
        if (metadata.finalizedFeaturesEpoch().isEmpty()) {
            throw new KafkaException(UNKNOWN_YET);
        }
        return levels(metadata);
    }

    static Map<String, Integer> levels(FeatureMetadata metadata) {
        Map<String, Integer> levels = new TreeMap<>();
        metadata.finalizedFeatures().forEach((name, range) -> levels.put(name, (int) range.maxVersionLevel()));
        return levels;
    }

    private Supplier<Observed<Map<String, VersionRange>>> askFeatures(int node) {
        if (!ClientFeature.NODE_FEATURES.isAvailable()) {
            return () -> Observed.unavailable(ClientFeature.NODE_FEATURES.gap("features of node " + node));
        }
        return calls.cluster()
                .describeFeatures(node)
                .map(KafkaVersionProbe::supported)
                .observedLater("features of node " + node);
    }

    static Map<String, VersionRange> supported(FeatureMetadata metadata) {
        Map<String, VersionRange> ranges = new HashMap<>();
        metadata.supportedFeatures()
                .forEach((name, range) -> ranges.put(name, new VersionRange(range.minVersion(), range.maxVersion())));
        return Map.copyOf(ranges);
    }

    private Observed<InterBrokerProtocol> askProtocol(int node) {
        Observed<Optional<InterBrokerProtocol>> asked = calls.configs()
                .describeWithSynonyms(ConfigCalls.brokerResource(node))
                .map(KafkaVersionProbe::protocol)
                .observed(PROTOCOL + " of node " + node);
        return asked.value()
                .map(value -> value.<Observed<InterBrokerProtocol>>map(Observed::present)
                        .orElseGet(() -> noProtocol(node)))
                .orElseGet(() -> Observed.unavailable(asked.gaps().getFirst()));
    }

    private static Optional<InterBrokerProtocol> protocol(Config config) {
        ConfigEntry entry = config.get(PROTOCOL);
        if (entry == null || entry.value() == null) {
            return Optional.empty();
        }
        Optional<String> software = entry.synonyms().stream()
                .filter(synonym -> synonym.source() == ConfigEntry.ConfigSource.DEFAULT_CONFIG)
                .map(ConfigEntry.ConfigSynonym::value)
                .findFirst();
        ConfigValue.Source source = switch (entry.source()) {
            case STATIC_BROKER_CONFIG -> ConfigValue.Source.STATIC_BROKER;
            case DEFAULT_CONFIG -> ConfigValue.Source.DEFAULT;
            default -> ConfigValue.Source.OTHER;
        };
        return Optional.of(new InterBrokerProtocol(entry.value(), source, software));
    }

    private NodeSoftware addApiVersions(NodeSoftware byAdmin, Map<Integer, Endpoint> known) {
        Observed<SelfDescription> asked = askApiVersions(byAdmin.nodeId(), known);
        Observed<Map<String, VersionRange>> supported = asked.value()
                .map(SelfDescription::supported)
                .filter(features -> !features.isEmpty())
                .map(Observed::present)
                .orElse(byAdmin.supportedFeatures());
        Observed<Map<Integer, VersionRange>> apis = asked.value()
                .map(seen -> Observed.present(seen.apis()))
                .orElseGet(() -> Observed.unavailable(asked.gaps().getFirst()));
        return new NodeSoftware(byAdmin.nodeId(), supported, byAdmin.protocol(), apis);
    }

    private Observed<SelfDescription> askApiVersions(int node, Map<Integer, Endpoint> known) {
        String subject = "ApiVersions of node " + node;
        Endpoint endpoint = known.get(node);
        if (endpoint == null) {
            return Observed.unavailable(new Gap(subject, Gap.Category.NOT_ASKED, "its endpoint is unknown"));
        }
        try {
            return Observed.present(SelfDescription.of(exchange.ask(endpoint)));
        } catch (IOException e) {
            return Observed.unavailable(new Gap(
                    subject,
                    Gap.Category.UNREACHABLE,
                    endpoint + " " + e.getClass().getSimpleName() + ": " + e.getMessage()));
        }
    }

    private static <T> Observed<T> noProtocol(int node) {
        return Observed.unavailable(
                new Gap(PROTOCOL + " of node " + node, Gap.Category.UNSUPPORTED, "this node does not report it"));
    }

    private static <T> Observed<T> notAsked(int node) {
        return Observed.unavailable(
                new Gap("ApiVersions of node " + node, Gap.Category.NOT_ASKED, "the Admin API was sufficient"));
    }
}
