// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.TopologyNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The nodes that are pods of one StatefulSet.
 *
 * @param pods the nodes by ordinal, without a gap
 */
record StatefulSet(String name, SortedMap<Integer, TopologyNode> pods) {
    /** Each pod gets a label with the name, a hyphen and a hash of up to 10 characters, and a label's value may have 63. */
    private static final int MAX_NAME_LENGTH = 52;

    StatefulSet {
        if (name.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException("The StatefulSet " + name + " has a name of " + name.length()
                    + " characters, and Kubernetes may create no pods if it has more than " + MAX_NAME_LENGTH
                    + ". Give the cluster a shorter name(...), or its nodes shorter racks. A running cluster must keep its"
                    + " name: add the node without a rack, or in a manifest of your own.");
        }
        for (int ordinal = pods.firstKey(); ordinal < pods.lastKey(); ordinal++) {
            if (!pods.containsKey(ordinal)) {
                List<TopologyNode> nodes = List.copyOf(pods.values());
                throw new IllegalArgumentException(
                        "Cannot retire the pod " + name + "-" + ordinal
                                + ": a StatefulSet can lose only its first or last pods. Retire node "
                                + nodes.getFirst().nodeId() + " or node "
                                + nodes.getLast().nodeId()
                                + " instead. To replace a broken disk, keep the node, and delete its volume claim and its pod.");
            }
        }
    }

    /** Returns the StatefulSets of a topology, in the order of their names. */
    static List<StatefulSet> of(ClusterTopology topology) {
        Map<String, SortedMap<Integer, TopologyNode>> sets = new TreeMap<>();
        topology.podNames().forEach((id, pod) -> {
            int hyphen = pod.lastIndexOf('-');
            sets.computeIfAbsent(pod.substring(0, hyphen), name -> new TreeMap<>())
                    .put(Integer.valueOf(pod.substring(hyphen + 1)), topology.node(id));
        });
        return sets.entrySet().stream()
                .map(set -> new StatefulSet(set.getKey(), set.getValue()))
                .toList();
    }

    TopologyNode first() {
        return pods.values().iterator().next();
    }

    /** Returns the zone that its pods must run in. Pods that began without a rack have volumes in any zone, so they get none. */
    Optional<String> zone(String cluster) {
        String suffix = name.substring(Math.min(cluster.length(), name.length()));
        // A suffix that has only the role, as in "-broker" or "-broker-id14", marks a set that began without a rack.
        return first().rack().filter(rack -> !suffix.matches("-[a-z]+(-id" + first().nodeId() + ")?"));
    }
}
