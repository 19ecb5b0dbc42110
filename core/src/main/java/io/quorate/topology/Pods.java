// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.Collections;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the Kubernetes pods of a topology's nodes, and recognizes such names in the addresses of a running cluster. It serves
 * {@link ClusterTopology#podNames}, {@link ClusterTopology#inPods} and topology changes. A pod's name decides its address and its volumes,
 * so a node that got another name would lose its data.
 */
final class Pods {
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,40}[a-z0-9])?");
    /** Matches the DNS name that {@link #host} builds. Group 1 is the pod, group 2 the name of the cluster, and group 3 the namespace. */
    private static final Pattern HOST =
            Pattern.compile("(([a-z0-9-]+)-(?:broker|node|controller)(?:-[a-z0-9-]+)?-\\d{1,9})"
                    + "\\.\\2-nodes\\.([a-z0-9-]+)\\.svc\\.cluster\\.local");

    /** A pod of generated manifests, as its DNS name describes it. */
    record Address(String pod, String namespace) {
        static Optional<Address> of(String host) {
            Matcher name = HOST.matcher(host);
            return name.matches() ? Optional.of(new Address(name.group(1), name.group(3))) : Optional.empty();
        }
    }

    private Pods() {}

    /**
     * Returns the pod of each node. In a new cluster, the nodes with the same roles and rack share a StatefulSet, and are numbered in the
     * order of their ids: {@code kafka-broker-a-0}, {@code kafka-broker-a-1}. After a change, a remaining node keeps its known pod, and any
     * other node gets a StatefulSet of its own: {@code kafka-broker-a-id14-0}.
     */
    static SortedMap<Integer, String> names(ClusterTopology topology) {
        Map<Integer, String> fixedPods = topology.fixedPods;
        Map<String, Integer> podsSoFarByStatefulSet = new HashMap<>();
        SortedMap<Integer, String> names = new TreeMap<>();
        topology.nodes().forEach((id, node) -> {
            String statefulSet = statefulSet(topology.name(), node);
            names.put(
                    id,
                    fixedPods == null
                            ? statefulSet + "-" + (podsSoFarByStatefulSet.merge(statefulSet, 1, Integer::sum) - 1)
                            : fixedPods.getOrDefault(id, statefulSet + "-id" + id + "-0"));
        });
        return Collections.unmodifiableSortedMap(names);
    }

    /** Returns whether a pod's name, with any ordinal, is one that the node could have got, either in a new cluster or as an added node. */
    static boolean isPossiblePodName(String pod, String cluster, TopologyNode node) {
        return pod.matches(Pattern.quote(statefulSet(cluster, node)) + "(-id" + node.nodeId() + ")?-\\d+");
    }

    /** Implements {@link ClusterTopology#inPods}. It refuses to give an existing node another namespace or host. */
    static ClusterTopology withPodHosts(ClusterTopology topology, String namespace) {
        Map<Integer, String> names = names(topology);
        ClusterTopologyBuilder builder = topology.toBuilder();
        builder.nodes.replaceAll(node -> {
            node.rack().ifPresent(Pods::requireValidRackLabel);
            String currentNamespace =
                    Address.of(node.host()).map(Address::namespace).orElse(namespace);
            if (!topology.isForNewCluster() && !currentNamespace.equals(namespace)) {
                throw new IllegalArgumentException(
                        "Node " + node.nodeId() + " runs in the namespace " + currentNamespace + ", not in " + namespace
                                + ", and its volumes cannot move. Set namespace(\"" + currentNamespace + "\").");
            }
            String host = host(topology.name(), new Address(names.getOrDefault(node.nodeId(), ""), namespace));
            GeneratedFileGuard.requireUnchangedHost(topology, node, host);
            return node.toBuilder().host(host).build();
        });
        return builder.build();
    }

    static String host(String cluster, Address address) {
        return address.pod() + "." + cluster + "-nodes." + address.namespace() + ".svc.cluster.local";
    }

    private static String statefulSet(String cluster, TopologyNode node) {
        String role = !node.isController() ? "broker" : node.isBroker() ? "node" : "controller";
        return cluster + "-" + role + node.rack().map(rack -> "-" + label(rack)).orElse("");
    }

    private static String label(String rack) {
        return rack.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    }

    private static void requireValidRackLabel(String rack) {
        if (!LABEL.matcher(label(rack)).matches()) {
            throw new IllegalArgumentException("Rack \"" + rack
                    + "\" cannot be used in a StatefulSet name: use letters and digits, at most 42 characters");
        }
    }
}
