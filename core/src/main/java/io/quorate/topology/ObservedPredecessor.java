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
import io.quorate.internal.DataFile;
import io.quorate.internal.InheritedConfigs;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the {@link Predecessor} of a change from a running cluster. */
final class ObservedPredecessor {
    /** The release line that supports each level of {@code metadata.version} as its highest. */
    private static final Map<String, String> RELEASES =
            DataFile.read(ObservedPredecessor.class, "release-lines.properties");

    private static final Pattern LISTENER = Pattern.compile("([^,\\s]+?)://([^,\\s]+):(\\d{1,5})");
    private static final Pattern VOTER = Pattern.compile("(\\d+)@([^,\\s]+):(\\d{1,5})");
    private static final Duration DOWN_AFTER = Duration.ofSeconds(10);
    private static final ConfigSet UNKNOWN = new ConfigSet(Map.of());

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
        Stream.concat(brokers.stream(), voters.stream()).forEach(id -> nodes.computeIfAbsent(id, this::node));
        Set<Integer> offline = new TreeSet<>(brokers);
        quorum.voters().stream()
                .filter(voter -> !quorum.isCaughtUp(voter, DOWN_AFTER))
                .forEach(voter -> offline.add(voter.nodeId()));
        offline.removeAll(state.onlineBrokers());
        Optional<Release> release = state.features()
                .value()
                .map(features -> features.supported().get("metadata.version"))
                .map(levels -> RELEASES.get(String.valueOf(levels.max())))
                .map(Release::of);
        return new Predecessor(state.clusterId(), Optional.empty(), release, kind, nodes, voters, offline, replicas());
    }

    private FormerNode node(int id) {
        ConfigSet own = configs.getOrDefault(id, UNKNOWN);
        Set<NodeRole> roles = EnumSet.noneOf(NodeRole.class);
        if (brokers.contains(id)) {
            roles.add(NodeRole.BROKER);
        }
        if (voters.contains(id) || own.value("process.roles").orElse("").contains("controller")) {
            roles.add(NodeRole.CONTROLLER);
        }
        Map<String, String> properties = new TreeMap<>();
        Set<String> unknown = new HashSet<>();
        own.values().forEach((key, value) -> {
            if (value.source() == ConfigValue.Source.STATIC_BROKER && !value.isHidden()) {
                properties.put(key, value.value());
            } else if (value.source() != ConfigValue.Source.DEFAULT) {
                unknown.add(key);
            }
        });
        Map<String, ConfigValue> dynamic = new TreeMap<>(own.values());
        dynamic.values()
                .removeIf(value -> value.isHidden()
                        || (value.source() != ConfigValue.Source.DYNAMIC_BROKER
                                && value.source() != ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT));
        Map<String, String> logDefaults = new TreeMap<>();
        state.staticLogDefaults()
                .getOrDefault(id, UNKNOWN)
                .values()
                .forEach((key, value) -> logDefaults.put(key, value.value()));
        Map<String, Endpoint> endpoints = endpoints(id, own);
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
                unknown,
                InheritedConfigs.withSources(own),
                dynamic,
                logDefaults);
    }

    private Map<String, Endpoint> endpoints(int id, ConfigSet own) {
        Map<String, Endpoint> endpoints = new TreeMap<>();
        // Before Kafka 3.9, the quorum reports no endpoints.
        for (ConfigSet any : configs.values()) {
            String listener = any.value("controller.listener.names").orElse("").replaceAll(",.*", "");
            VOTER.matcher(any.value("controller.quorum.voters").orElse(""))
                    .results()
                    .filter(voter -> voter.group(1).equals(String.valueOf(id)))
                    .forEach(voter -> put(endpoints, listener, voter.group(2), voter.group(3)));
        }
        quorum.endpoints()
                .getOrDefault(id, List.of())
                .forEach(voter -> endpoints.put(voter.listener(), voter.endpoint()));
        LISTENER.matcher(own.value("advertised.listeners")
                        .or(() -> own.value("listeners"))
                        .orElse(""))
                .results()
                .forEach(listener -> put(endpoints, listener.group(1), listener.group(2), listener.group(3)));
        return endpoints;
    }

    private static void put(Map<String, Endpoint> endpoints, String listener, String host, String port) {
        if (!host.equals("0.0.0.0")) {
            endpoints.put(listener.strip().toUpperCase(Locale.ROOT), new Endpoint(host, Integer.parseInt(port)));
        }
    }

    private Predecessor.Replicas replicas() {
        int offsets = partitions(state.topic("__consumer_offsets").stream().toList())
                .mapToInt(Partition::targetReplicationFactor)
                .min()
                .orElseGet(() -> lowest("offsets.topic.replication.factor"));
        int highest = partitions(state.topics().orElse(Map.of()).values())
                .mapToInt(Partition::targetReplicationFactor)
                .max()
                .orElse(1);
        return new Predecessor.Replicas(lowest("default.replication.factor"), offsets, highest);
    }

    private int lowest(String key) {
        return configs.values().stream()
                .flatMapToInt(own -> own.intValue(key).stream())
                .min()
                .orElse(1);
    }

    private static Stream<Partition> partitions(Collection<Topic> topics) {
        return topics.stream().flatMap(topic -> topic.partitions().stream());
    }
}
