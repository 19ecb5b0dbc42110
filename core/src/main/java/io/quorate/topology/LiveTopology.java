// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.QuorumReplica;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.gap.ZooKeeperMode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Derives a topology from the observed state of a KRaft cluster, for {@link ClusterTopology#of}. It fails if the brokers, their configs,
 * the quorum or the features could not be read.
 *
 * <p>The result is an approximation. It always has one listener CLIENT and one listener CONTROLLER, both PLAINTEXT, whatever the real names
 * and protocols are, and it takes the durability from a single broker. A topology change therefore compares with the more exact
 * {@link Predecessor} that is attached to the result.
 */
final class LiveTopology {
    private static final String DECLARE_INSTEAD_ADVICE =
            " If the cluster does not expose this information, declare the topology and use difference(), which"
                    + " reports what is unknown.";

    private final ClusterState state;

    LiveTopology(ClusterState state) {
        this.state = state;
    }

    ClusterTopology read() {
        List<Broker> brokers = requireSection(state.brokers(), "brokers");
        Map<Integer, ConfigSet> configs = requireSection(state.brokerConfigs(), "broker configs");
        requireKRaft(configs);
        MetadataQuorum quorum = requireSection(state.quorum(), "quorum");
        ConfigSet anyBrokerConfigs = configs.values().stream()
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("Cannot read the topology of cluster "
                        + state.clusterId() + ": no broker returned its configs: "
                        + state.brokerConfigs().gaps().stream()
                                .map(Gap::describe)
                                .toList() + "." + DECLARE_INSTEAD_ADVICE));
        ClusterTopologyBuilder builder = new ClusterTopologyBuilder(state.clusterId())
                .quorum(
                        requireSection(state.features(), "features").isQuorumDynamic()
                                ? QuorumKind.DYNAMIC
                                : QuorumKind.STATIC)
                .durability(durability(anyBrokerConfigs));
        Map<Integer, TopologyNode.Builder> nodes = new TreeMap<>();
        int port = brokers.stream()
                .min(Comparator.comparingInt(Broker::nodeId))
                .map(broker -> broker.endpoint().port())
                .orElse(9092);
        Listener client = Listener.clients("CLIENT", port, SecurityProtocol.PLAINTEXT);
        List<Integer> voters =
                quorum.voters().stream().map(QuorumReplica::nodeId).toList();
        for (Broker broker : brokers) {
            TopologyNode.Builder node = voters.contains(broker.nodeId())
                    ? TopologyNode.combined(broker.nodeId())
                    : TopologyNode.broker(broker.nodeId());
            node.host(broker.endpoint().host())
                    .port(client.name(), broker.endpoint().port());
            Optional.ofNullable(broker.rack()).ifPresent(node::rack);
            addLogDirs(broker.nodeId(), node);
            nodes.put(broker.nodeId(), node);
        }
        quorum.voters().forEach(voter -> addVoter(voter, quorum, nodes));
        Predecessor observed = ObservedPredecessor.read(state, quorum, builder.quorum);
        nodes.values().stream()
                .map(TopologyNode.Builder::build)
                .forEach(node -> builder.node(node.withOrigin(observed.origin(node))));
        builder.isReadFromCluster = true;
        builder.observed = observed;
        observed.release().ifPresent(releaseLine -> builder.release = releaseLine);
        return builder.listener(client)
                .listener(Listener.controller("CONTROLLER", controllerPort(quorum, port), SecurityProtocol.PLAINTEXT))
                .build();
    }

    private void requireKRaft(Map<Integer, ConfigSet> configs) {
        boolean usesZooKeeper = configs.values().stream().anyMatch(ZooKeeperMode::usesZooKeeper);
        if (usesZooKeeper && state.quorum().value().isEmpty()) {
            throw new IllegalArgumentException("Cannot read the topology of cluster " + state.clusterId()
                    + ": it uses ZooKeeper. It needs no topology to grow: start the new brokers with the settings of a"
                    + " running one, each with its own broker.id, addresses and empty log dirs, and run a durability"
                    + " plan: Reassignments.plan(DurabilityPolicy).");
        }
    }

    private <T> T requireSection(Observed<T> section, String sectionName) {
        return section.value()
                .orElseThrow(
                        () -> new IllegalArgumentException("Cannot read the topology of cluster " + state.clusterId()
                                + ": its " + sectionName + " could not be read: "
                                + section.gaps().stream().map(Gap::describe).toList()
                                + ". Include that section in the observation, and check that the cluster is reachable."
                                + DECLARE_INSTEAD_ADVICE));
    }

    private void addLogDirs(int nodeId, TopologyNode.Builder node) {
        state.logDirs().orElse(Map.of()).getOrDefault(nodeId, List.of()).forEach(dir -> node.logDir(dir.path()));
    }

    /** Adds a voter as a dedicated controller unless it is already listed as a broker, and sets its reported address and directory id. */
    private static void addVoter(QuorumReplica voter, MetadataQuorum quorum, Map<Integer, TopologyNode.Builder> nodes) {
        TopologyNode.Builder node = nodes.computeIfAbsent(voter.nodeId(), id -> TopologyNode.controller(id));
        voterEndpoint(quorum, voter.nodeId()).ifPresent(endpoint -> {
            node.port("CONTROLLER", endpoint.port());
            node.host(endpoint.host());
        });
        if (!voter.directoryId().equals(Uuid.ZERO_UUID)) {
            node.directoryId(voter.directoryId());
        }
    }

    private static Optional<Endpoint> voterEndpoint(MetadataQuorum quorum, int nodeId) {
        return quorum.endpoints().getOrDefault(nodeId, List.of()).stream()
                .findFirst()
                .map(ControllerEndpoint::endpoint);
    }

    /** Returns the first port that the quorum reports for a voter, or else a conventional port that differs from the client port. */
    private static int controllerPort(MetadataQuorum quorum, int clientPort) {
        int usual = clientPort == 9093 ? 9094 : 9093;
        return quorum.voters().stream()
                .flatMap(voter -> voterEndpoint(quorum, voter.nodeId()).stream())
                .map(Endpoint::port)
                .findFirst()
                .orElse(usual);
    }

    private static Durability durability(ConfigSet configs) {
        int replicas = configs.intValue("default.replication.factor").orElse(1);
        return new Durability(
                replicas,
                configs.intValue("min.insync.replicas").orElse(1),
                configs.intValue("offsets.topic.replication.factor").orElse(3),
                configs.intValue("transaction.state.log.min.isr").orElse(2),
                EffectiveConfigs.of(configs).allowsUncleanElection()
                        ? Durability.UncleanElection.ALLOWED
                        : Durability.UncleanElection.REFUSED,
                configs.value("auto.create.topics.enable")
                                .filter("false"::equals)
                                .isPresent()
                        ? Durability.TopicCreation.EXPLICIT
                        : Durability.TopicCreation.AUTOMATIC,
                Optional.empty());
    }
}
