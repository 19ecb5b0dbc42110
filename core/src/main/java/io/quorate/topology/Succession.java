// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Gives the nodes of a declared topology the racks and pods that they have in its predecessor. */
final class Succession {
    private Succession() {}

    static ClusterTopology of(Predecessor before, ClusterTopology declared) {
        ClusterTopologyBuilder builder = declared.toBuilder();
        if (declared.durabilityDerived) {
            builder.durability = null;
        }
        Map<Integer, String> pods = new HashMap<>();
        before.nodes().forEach((id, former) -> former.pod().ifPresent(pod -> pods.put(id, pod)));
        pods.keySet().retainAll(declared.nodes().keySet());
        builder.fixedPods = Map.copyOf(pods);
        builder.existingVoters = before.voters().stream()
                .filter(id -> declared.nodes().containsKey(id))
                .collect(Collectors.toUnmodifiableSet());
        builder.nodes.clear();
        builder.nodes.addAll(withRacks(before, declared));
        builder.nodes.replaceAll(node -> node.withOrigin(before.origin(node)));
        before.namespace().ifPresent(namespace -> {
            Map<Integer, String> names = builder.build().podNames();
            builder.nodes.replaceAll(node -> node.toBuilder()
                    .host(Pods.host(
                            declared.name(), new Pods.Address(names.getOrDefault(node.nodeId(), ""), namespace)))
                    .build());
        });
        return builder.build();
    }

    private static List<TopologyNode> withRacks(Predecessor before, ClusterTopology declared) {
        List<TopologyNode> placed = new ArrayList<>();
        List<TopologyNode> open = new ArrayList<>();
        for (TopologyNode node : declared.nodes().values()) {
            List<String> choices = declared.rackChoices.get(node.nodeId());
            if (choices == null) {
                placed.add(node);
                continue;
            }
            Optional.ofNullable(before.nodes().get(node.nodeId()))
                    .flatMap(former -> former.rack().or(() -> rackOfPod(former, declared.name(), node, choices)))
                    .ifPresentOrElse(rack -> placed.add(inRack(node, rack)), () -> open.add(node));
        }
        for (TopologyNode node : open) {
            // Of equally full racks, min takes the first, as spreadOver does.
            String emptiest = declared.rackChoices.getOrDefault(node.nodeId(), List.of()).stream()
                    .min(Comparator.comparingLong(rack -> peers(placed, node, rack)))
                    .orElseThrow();
            placed.add(inRack(node, emptiest));
        }
        return placed;
    }

    /** Kafka does not know the rack of a dedicated controller, but the name of its pod has it. */
    private static Optional<String> rackOfPod(
            FormerNode former, String cluster, TopologyNode node, List<String> choices) {
        return former.pod().flatMap(pod -> choices.stream()
                .filter(rack -> Pods.fits(pod, cluster, inRack(node, rack)))
                .findFirst());
    }

    private static long peers(List<TopologyNode> placed, TopologyNode node, String rack) {
        return placed.stream()
                .filter(other -> other.rack().equals(Optional.of(rack)))
                .filter(other -> node.isController() ? other.isController() : other.isBroker())
                .count();
    }

    private static TopologyNode inRack(TopologyNode node, String rack) {
        return node.toBuilder().rack(rack).build();
    }
}
