// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Adapts a declared topology to the existing cluster, as the first step of {@link TopologyChange#between}. The result is the topology after
 * the change, from which the new files are generated. On its own, a topology describes a new cluster and assigns racks and pods by
 * position, so adding or removing one node could move the others away from their volumes.
 *
 * <p>Remaining nodes keep their pods, and also their racks where {@code spreadOver} chose those. The result also records the existing
 * voters and each node's {@link Origin}, and is no longer {@linkplain ClusterTopology#isForNewCluster for a new cluster}.
 */
final class SuccessorTopology {
    private SuccessorTopology() {}

    static ClusterTopology of(Predecessor before, ClusterTopology declared) {
        ClusterTopologyBuilder builder = declared.toBuilder();
        if (declared.durabilityDerived) {
            // Makes the builder derive the durability again, from the new number of brokers.
            builder.durability = null;
        }
        Map<Integer, String> pods = new HashMap<>();
        before.nodes().forEach((id, former) -> former.pod().ifPresent(pod -> pods.put(id, pod)));
        pods.keySet().retainAll(declared.nodes().keySet());
        builder.fixedPods = Map.copyOf(pods);
        builder.existingVoters = before.voters().stream()
                .filter(id -> declared.nodes().containsKey(id))
                .collect(Collectors.toUnmodifiableSet());
        builder.controllersBypassingLoginBefore = DefaultControllerListener.bypassingLoginBefore(before, declared);
        builder.nodes.clear();
        builder.nodes.addAll(nodesWithFinalRacks(before, declared));
        builder.nodes.replaceAll(node -> node.withOrigin(before.origin(node)));
        // If the cluster runs from generated Kubernetes manifests, the host of every node is the DNS name of its pod.
        before.namespace().ifPresent(namespace -> {
            Map<Integer, String> names = builder.build().podNames();
            builder.nodes.replaceAll(node -> node.toBuilder()
                    .host(Pods.host(
                            declared.name(), new Pods.Address(names.getOrDefault(node.nodeId(), ""), namespace)))
                    .build());
        });
        return builder.build();
    }

    /**
     * Returns the declared nodes with their final racks. Only a rack that {@code spreadOver} chose is replaced: by the node's current rack
     * if that is known, and otherwise by the candidate with the fewest nodes of its role.
     */
    private static List<TopologyNode> nodesWithFinalRacks(Predecessor before, ClusterTopology declared) {
        List<TopologyNode> placed = new ArrayList<>();
        List<TopologyNode> unplaced = new ArrayList<>();
        for (TopologyNode node : declared.nodes().values()) {
            List<String> candidateRacks = declared.rackChoices.get(node.nodeId());
            if (candidateRacks == null) {
                placed.add(node);
                continue;
            }
            Optional.ofNullable(before.nodes().get(node.nodeId()))
                    .flatMap(former -> former.rack().or(() -> rackOfPod(former, declared.name(), node, candidateRacks)))
                    .ifPresentOrElse(rack -> placed.add(inRack(node, rack)), () -> unplaced.add(node));
        }
        for (TopologyNode node : unplaced) {
            // Of equally full racks, min takes the first, as spreadOver does.
            String emptiest = declared.rackChoices.getOrDefault(node.nodeId(), List.of()).stream()
                    .min(Comparator.comparingLong(rack -> countPeersInRack(placed, node, rack)))
                    .orElseThrow();
            placed.add(inRack(node, emptiest));
        }
        return placed;
    }

    /**
     * Returns the candidate rack that the name of the node's pod contains. Kafka itself does not report the rack of a dedicated controller.
     */
    private static Optional<String> rackOfPod(
            FormerNode former, String cluster, TopologyNode node, List<String> candidateRacks) {
        return former.pod()
                .flatMap(pod -> candidateRacks.stream()
                        .filter(rack -> Pods.isPossiblePodName(pod, cluster, inRack(node, rack)))
                        .findFirst());
    }

    /** Counts the placed nodes in a rack that share the node's role. A combined node is compared with the controllers. */
    private static long countPeersInRack(List<TopologyNode> placed, TopologyNode node, String rack) {
        return placed.stream()
                .filter(other -> other.rack().equals(Optional.of(rack)))
                .filter(other -> node.isController() ? other.isController() : other.isBroker())
                .count();
    }

    private static TopologyNode inRack(TopologyNode node, String rack) {
        return node.toBuilder().rack(rack).build();
    }
}
