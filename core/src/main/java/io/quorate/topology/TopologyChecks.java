// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.OpenControllerListeners;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the risks of a valid topology, for {@link ClusterTopology#check}: in its controllers, racks, durability, storage, addresses, listeners
 * and properties. It does not contact the cluster, and refuses nothing. The findings are sorted with the most severe first.
 */
final class TopologyChecks {
    private static final int USUAL_REPLICAS = 3;
    /**
     * A quorum needs this many racks to survive the loss of any one rack, and equally many controllers to survive the loss of one
     * controller.
     */
    private static final int ENOUGH_RACKS = 3;

    private final ClusterTopology topology;
    private final List<TopologyFinding> findings = new ArrayList<>();

    private TopologyChecks(ClusterTopology topology) {
        this.topology = topology;
    }

    static List<TopologyFinding> findRisks(ClusterTopology topology) {
        TopologyChecks checks = new TopologyChecks(topology);
        if (topology.quorum() != QuorumKind.ZOOKEEPER) {
            checks.checkControllers();
        }
        checks.checkRacks();
        checks.checkDurability();
        checks.checkStorage();
        checks.findings.addAll(NodesShareAddress.find(topology));
        checks.checkExternalListeners();
        OpenControllerListeners.find(topology.settingsOfNodes())
                .forEach(listener -> checks.findings.add(new OpenControllerListener(listener)));
        checks.checkAnonymousSuperUser();
        checks.findings.addAll(GeneratedDefaults.findOverriddenDeclarations(topology));
        checks.reportPropertiesWithVerdict(
                BrokerKeys.Verdict.PLUGIN,
                "only a plugin can read what Kafka " + topology.release() + " does not define: ");
        checks.reportPropertiesWithVerdict(
                BrokerKeys.Verdict.NO_DATA,
                "Quorate has no data for Kafka " + topology.release() + ", so it did not check ");
        return checks.findings.stream()
                .sorted(Comparator.comparing(TopologyFinding::severity))
                .toList();
    }

    private void checkControllers() {
        int controllerCount = topology.controllers().size();
        if (controllerCount < ENOUGH_RACKS) {
            findings.add(new ControllerFinding.TooFewControllers(controllerCount));
        } else if (controllerCount % 2 == 0) {
            findings.add(new ControllerFinding.EvenControllers(controllerCount));
        }
        List<Integer> combined = topology.controllers().stream()
                .filter(TopologyNode::isBroker)
                .map(TopologyNode::nodeId)
                .toList();
        if (!combined.isEmpty()) {
            findings.add(new ControllerFinding.CombinedNodes(combined));
        }
        topology.failureTolerance().unknownRacks(Losses.racks(1)).ifPresent(findings::add);
        Map<String, Integer> perRack = new TreeMap<>();
        topology.controllers().forEach(node -> node.rack().ifPresent(rack -> perRack.merge(rack, 1, Integer::sum)));
        // Report each rack whose loss leaves no majority. With two racks there always is one, which TwoRacks reports.
        if (topology.racks().size() >= ENOUGH_RACKS) {
            perRack.forEach((rack, controllersInRack) -> {
                if (controllersInRack > (controllerCount - 1) / 2 && controllerCount > 1) {
                    findings.add(new ControllerFinding.ControllersInOneRack(rack, controllersInRack, controllerCount));
                }
            });
        }
    }

    private void checkRacks() {
        List<Integer> brokersWithoutRack = topology.brokers().stream()
                .filter(node -> node.rack().isEmpty())
                .map(TopologyNode::nodeId)
                .toList();
        int brokerRackCount = (int) topology.brokers().stream()
                .flatMap(node -> node.rack().stream())
                .distinct()
                .count();
        if (brokerRackCount > 0 && !brokersWithoutRack.isEmpty()) {
            findings.add(new NodeFinding.RackMissing(brokersWithoutRack));
        }
        if (topology.racks().size() == 2 && topology.quorum() != QuorumKind.ZOOKEEPER) {
            findings.add(new ControllerFinding.TwoRacks(List.copyOf(topology.racks())));
        }
        if (brokerRackCount > 1) {
            int replicas = topology.durability().replicationFactor();
            int minIsr = topology.durability().minInSyncReplicas();
            int replicasLostWithRack = RackSpread.of(
                            topology, Math.min(replicas, topology.brokers().size()))
                    .maxReplicasOnLostBrokers(fullestRack());
            // Losing the rack with the most brokers leaves fewer replicas than the min ISR. Brokers without a rack, and
            // a min ISR that is not below the replication factor, have findings of their own.
            if (brokersWithoutRack.isEmpty() && replicas - replicasLostWithRack < minIsr && minIsr < replicas) {
                findings.add(new DurabilityFinding.WritesLostWithRack(brokerRackCount, replicas, minIsr));
            }
            if (replicas > brokerRackCount) {
                findings.add(new DurabilityFinding.ReplicationFactorAboveRacks(replicas, brokerRackCount));
            }
        }
    }

    /** Returns the rack with the most brokers and their number, as a map of at most one entry. */
    private Map<String, Integer> fullestRack() {
        Map<String, Integer> perRack = new TreeMap<>();
        topology.brokers().forEach(node -> node.rack().ifPresent(rack -> perRack.merge(rack, 1, Integer::sum)));
        return perRack.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(entry -> Map.of(entry.getKey(), entry.getValue()))
                .orElse(Map.of());
    }

    private void checkDurability() {
        Durability durability = topology.durability();
        checkReplicationFactor("default.replication.factor", durability.replicationFactor());
        checkReplicationFactor("offsets.topic.replication.factor", durability.internalReplicationFactor());
        checkMinIsr("min.insync.replicas", durability.minInSyncReplicas(), durability.replicationFactor());
        checkMinIsr(
                "transaction.state.log.min.isr", durability.internalMinIsr(), durability.internalReplicationFactor());
        if (durability.uncleanElection() == Durability.UncleanElection.ALLOWED) {
            findings.add(new DurabilityFinding.UncleanElectionAllowed());
        }
        if (durability.topicCreation() == Durability.TopicCreation.AUTOMATIC) {
            findings.add(new DurabilityFinding.AutomaticTopics());
        }
    }

    private void checkReplicationFactor(String key, int value) {
        int brokers = topology.brokers().size();
        if (value > brokers) {
            findings.add(new DurabilityFinding.ReplicationFactorAboveBrokers(key, value, brokers));
        }
        if (value < USUAL_REPLICAS) {
            findings.add(new DurabilityFinding.TooFewReplicas(key, value));
        }
    }

    private void checkMinIsr(String key, int minIsr, int replicas) {
        if (minIsr >= replicas && replicas > 1) {
            findings.add(new DurabilityFinding.MinIsrNotBelowReplicationFactor(key, minIsr, replicas));
        } else if (minIsr == 1 && replicas >= USUAL_REPLICAS) {
            findings.add(new DurabilityFinding.MinIsrOfOne(key));
        }
    }

    private void checkStorage() {
        List<Integer> ephemeral = topology.nodes().values().stream()
                .filter(node -> node.storage() == Storage.EPHEMERAL)
                .map(TopologyNode::nodeId)
                .toList();
        if (!ephemeral.isEmpty()) {
            findings.add(new NodeFinding.EphemeralStorage(ephemeral));
        }
    }

    /** Adds one finding that lists all declared properties with the given verdict, if there are any. */
    private void reportPropertiesWithVerdict(BrokerKeys.Verdict verdict, String reason) {
        Release release = topology.release();
        List<String> keys = topology.properties().keySet().stream()
                .filter(key -> BrokerKeys.judge(key, release.major(), release.minor()) == verdict)
                .map(key -> key
                        + BrokerKeys.suggestNearestKey(key)
                                .map(near -> " (did you mean " + near + "?)")
                                .orElse(""))
                .toList();
        if (!keys.isEmpty()) {
            findings.add(new PropertyFinding(
                    reason + String.join(", ", keys), "Check the spelling, because brokers ignore unknown keys."));
        }
    }

    /** A controller listener without a login needs this super user, but all nodes get the same list, so it holds for clients too. */
    private void checkAnonymousSuperUser() {
        List<String> listeners = topology.settingsOfNodes().stream()
                .filter(settings ->
                        !settings.getOrDefault("authorizer.class.name", "").isBlank())
                .filter(settings -> Stream.of(
                                settings.getOrDefault("super.users", "").split(";", -1))
                        .anyMatch(user -> user.strip().equals("User:ANONYMOUS")))
                .flatMap(settings -> OpenControllerListeners.brokerListenersWithoutLogin(settings).stream())
                .distinct()
                .toList();
        if (!listeners.isEmpty()) {
            findings.add(new PropertyFinding(
                    "User:ANONYMOUS is a super user, so anyone who connects without a login to "
                            + Text.plural(listeners.size(), "listener ", "listeners ") + Text.and(listeners)
                            + " may change ACLs and configs or delete topics",
                    "For a new cluster, require a login or a certificate on the controller and replication listeners, and"
                            + " name the nodes' principals instead. In a running one, the nodes may depend on that super"
                            + " user, so follow docs/controller-security.md#protect-the-controller-listener."));
        }
    }

    private void checkExternalListeners() {
        for (Listener listener : topology.listeners()) {
            if (listener.network().equals(Listener.INTERNAL)) {
                continue;
            }
            if (!listener.usesTls()) {
                findings.add(new NodeFinding.UnencryptedListener(listener.name(), listener.network()));
            }
            List<Integer> unreachableBrokers = topology.brokers().stream()
                    .filter(node -> node.host(listener.network()).isEmpty())
                    .map(TopologyNode::nodeId)
                    .toList();
            if (!unreachableBrokers.isEmpty()) {
                findings.add(new NodeFinding.UnreachableBrokers(listener.network(), unreachableBrokers));
            }
        }
    }
}
