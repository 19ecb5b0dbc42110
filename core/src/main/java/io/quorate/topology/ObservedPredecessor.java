// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.config.VoterEntry;
import io.quorate.internal.config.WrittenAddress;
import io.quorate.internal.file.DataFile;
import io.quorate.internal.text.Hosts;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Builds the {@link Predecessor} of a topology change from the observed state of a running cluster. {@link LiveTopology} calls it whenever
 * it reads a topology. It records which nodes are down and which values are unknown, so that a change does not take them for absent.
 */
final class ObservedPredecessor {
    /** The release line that supports each level of {@code metadata.version} as its highest. */
    private static final Map<String, String> RELEASE_BY_METADATA_LEVEL =
            DataFile.read(ObservedPredecessor.class, "release-lines.properties");

    /** A voter that is further behind than this counts as down, unless it is also an online broker. */
    private static final Duration DOWN_AFTER = Duration.ofSeconds(10);

    private static final ConfigSet NO_CONFIGS = new ConfigSet(Map.of());

    private final ClusterState state;
    private final MetadataQuorum quorum;
    private final Map<Integer, ConfigSet> configs;
    private final Set<Integer> voters = new TreeSet<>();
    private final Set<Integer> brokers = new TreeSet<>();

    private ObservedPredecessor(ClusterState state, MetadataQuorum quorum) {
        this.state = state;
        this.quorum = quorum;
        this.configs = state.brokerConfigs().orElse(Map.of());
        quorum.voters().forEach(voter -> voters.add(voter.nodeId()));
        state.brokers().orElse(List.of()).forEach(broker -> brokers.add(broker.nodeId()));
        // Before Kafka 4.0, a broker that is down shows only through its replicas.
        partitions(state.topics().orElse(Map.of()).values()).forEach(partition -> brokers.addAll(partition.replicas()));
    }

    static Predecessor read(ClusterState state, MetadataQuorum quorum, QuorumKind kind) {
        return new ObservedPredecessor(state, quorum).read(kind);
    }

    private Predecessor read(QuorumKind kind) {
        SortedMap<Integer, FormerNode> nodes = new TreeMap<>();
        Stream.concat(brokers.stream(), voters.stream()).forEach(id -> nodes.computeIfAbsent(id, this::readNode));
        // Start from all brokers and the voters that lag, and then take out the brokers that are online.
        Set<Integer> offline = new TreeSet<>(brokers);
        quorum.voters().stream()
                .filter(voter -> !quorum.isCaughtUp(voter, DOWN_AFTER))
                .forEach(voter -> offline.add(voter.nodeId()));
        offline.removeAll(state.onlineBrokers());
        Optional<Release> release = state.features()
                .value()
                .map(features -> features.supported().get("metadata.version"))
                .map(levels -> RELEASE_BY_METADATA_LEVEL.get(String.valueOf(levels.max())))
                .map(Release::of);
        return new Predecessor(
                state.clusterId(), Optional.empty(), release, kind, nodes, voters, offline, replicationFactors());
    }

    private FormerNode readNode(int id) {
        ConfigSet nodeConfigs = configs.getOrDefault(id, NO_CONFIGS);
        Set<ProcessRole> roles = EnumSet.noneOf(ProcessRole.class);
        if (brokers.contains(id)) {
            roles.add(ProcessRole.BROKER);
        }
        if (voters.contains(id) || nodeConfigs.value("process.roles").orElse("").contains("controller")) {
            roles.add(ProcessRole.CONTROLLER);
        }
        Map<String, String> properties = new TreeMap<>();
        Set<String> keysWithUnknownValue = new HashSet<>();
        // A broker reports only the value in effect. If that is hidden or dynamic, the value in its file is unknown.
        nodeConfigs.values().forEach((key, value) -> {
            if (value.source() == ConfigValue.Source.STATIC_BROKER && !value.isHidden()) {
                properties.put(key, value.value());
            } else if (value.source() != ConfigValue.Source.DEFAULT) {
                keysWithUnknownValue.add(key);
            }
        });
        Map<String, ConfigValue> dynamic = new TreeMap<>(nodeConfigs.values());
        dynamic.values()
                .removeIf(value -> value.isHidden()
                        || (value.source() != ConfigValue.Source.DYNAMIC_BROKER
                                && value.source() != ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT));
        Map<String, String> logDefaults = new TreeMap<>();
        state.staticLogDefaults()
                .getOrDefault(id, NO_CONFIGS)
                .values()
                .forEach((key, value) -> logDefaults.put(key, value.value()));
        Map<String, Endpoint> endpoints = endpoints(id, nodeConfigs);
        Optional<Broker> broker = state.broker(id);
        Optional<String> pod = Stream.concat(endpoints.values().stream(), broker.map(Broker::endpoint).stream())
                .flatMap(endpoint -> Pods.Address.of(endpoint.host()).stream())
                .map(Pods.Address::pod)
                .findFirst();
        return new FormerNode(
                roles,
                broker.map(Broker::rack),
                endpoints,
                pod,
                properties,
                keysWithUnknownValue,
                InheritedConfigs.topicDefaultsWithSources(nodeConfigs),
                dynamic,
                logDefaults);
    }

    /**
     * Returns a node's addresses by listener name, from three sources of which the later ones win: the static voters in any broker's
     * configs, the quorum's report, and the node's own listeners.
     */
    private Map<String, Endpoint> endpoints(int id, ConfigSet nodeConfigs) {
        Map<String, Endpoint> endpoints = new TreeMap<>();
        // Before Kafka 3.9, the quorum reports no endpoints.
        for (ConfigSet brokerConfigs : configs.values()) {
            String listener = new NodeListeners(brokerConfigs::value)
                    .controllerNames().stream().findFirst().orElse("");
            VoterEntry.parseAll(brokerConfigs.value(NodeListeners.VOTERS).orElse("")).stream()
                    .filter(voter -> voter.id().equals(String.valueOf(id)))
                    .forEach(voter -> putUnlessWildcard(endpoints, listener, voter.address()));
        }
        quorum.endpoints()
                .getOrDefault(id, List.of())
                .forEach(voter -> endpoints.put(voter.listener(), voter.endpoint()));
        new NodeListeners(nodeConfigs::value)
                .advertised()
                .forEach((listener, address) -> putUnlessWildcard(endpoints, listener, address));
        return endpoints;
    }

    private static void putUnlessWildcard(Map<String, Endpoint> endpoints, String listener, WrittenAddress address) {
        address.endpoint()
                .filter(found -> !found.host().isEmpty() && !Hosts.isWildcard(found.host()))
                .ifPresent(found -> endpoints.put(listener, new Endpoint(address.host(), found.port())));
    }

    private Predecessor.Replicas replicationFactors() {
        int offsets = partitions(state.topic("__consumer_offsets").stream().toList())
                .mapToInt(Partition::targetReplicationFactor)
                .min()
                .orElseGet(() -> lowestValueOnAnyBroker("offsets.topic.replication.factor"));
        int highest = partitions(state.topics().orElse(Map.of()).values())
                .mapToInt(Partition::targetReplicationFactor)
                .max()
                .orElse(1);
        return new Predecessor.Replicas(lowestValueOnAnyBroker("default.replication.factor"), offsets, highest);
    }

    private int lowestValueOnAnyBroker(String key) {
        return configs.values().stream()
                .flatMapToInt(nodeConfigs -> nodeConfigs.intValue(key).stream())
                .min()
                .orElse(1);
    }

    private static Stream<Partition> partitions(Collection<Topic> topics) {
        return topics.stream().flatMap(topic -> topic.partitions().stream());
    }
}
