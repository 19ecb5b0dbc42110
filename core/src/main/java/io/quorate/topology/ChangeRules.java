// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.cluster.Endpoint;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the reasons why the cluster as a whole cannot be changed safely, each with the way that works. */
final class ChangeRules {
    private final Predecessor before;
    private final ClusterTopology after;
    private final Set<Integer> controllers;
    private final List<String> problems = new ArrayList<>();

    ChangeRules(Predecessor before, ClusterTopology after) {
        this.before = before;
        this.after = after;
        this.controllers = Predecessor.voters(after);
    }

    List<String> problems() {
        if (!before.clusterId().equals(after.clusterId())) {
            return List.of("the cluster id is " + before.clusterId() + ", not " + after.clusterId()
                    + ": an id never changes, so declare the existing one");
        }
        if ((before.quorum() == QuorumKind.ZOOKEEPER) != (after.quorum() == QuorumKind.ZOOKEEPER)) {
            return List.of("new files cannot move a cluster between ZooKeeper and KRaft: migrate it with"
                    + " Upgrades.migration, and then use quorate.topology() as the predecessor");
        }
        before.declared()
                .filter(declared -> !declared.name().equals(after.name()))
                .ifPresent(declared -> problems.add("the cluster is named " + declared.name() + ", not " + after.name()
                        + ": the names of its volumes depend on that, so keep it"));
        before.release().ifPresent(this::release);
        if (after.quorum() != QuorumKind.ZOOKEEPER) {
            quorum();
        }
        brokers();
        for (TopologyNode node : after.nodes().values()) {
            FormerNode former = before.nodes().get(node.nodeId());
            if (former == null) {
                addresses(node);
            } else {
                problems.addAll(new RemainingNode(before, former, after, node).problems());
            }
        }
        // Retired nodes count too, because their clients move to the added ones.
        before.nodes().values().stream()
                .flatMap(former -> new AccessSettings(before, former, after).problems.stream())
                .distinct()
                .forEach(problems::add);
        return problems;
    }

    private void release(Release running) {
        Release declared = after.release();
        if (running.major() != declared.major() || running.minor() != declared.minor()) {
            problems.add("the cluster runs Kafka " + running.major() + "." + running.minor() + ", not " + declared
                    + ": declare its release with release(...), and upgrade separately with Upgrades");
        }
    }

    private void quorum() {
        boolean canBecomeDynamic = after.release().isAtLeast(4, 1);
        String brokersOnly = "add brokers only, or upgrade to Kafka 4.1 or later, which can make the quorum dynamic";
        if (after.quorum() == QuorumKind.STATIC && before.quorum() == QuorumKind.DYNAMIC) {
            problems.add("the quorum is dynamic, and cannot become static again: declare quorum(QuorumKind.DYNAMIC)");
        } else if (after.quorum() == QuorumKind.STATIC && !controllers.equals(before.voters())) {
            problems.add("a static quorum cannot change its voters from " + before.voters() + " to " + controllers
                    + ", because two different majorities could each elect a leader: "
                    + (canBecomeDynamic
                            ? "declare quorum(QuorumKind.DYNAMIC), so that the change first makes it dynamic, or add"
                                    + " brokers only"
                            : brokersOnly));
        } else if (after.quorum() != before.quorum() && !canBecomeDynamic) {
            problems.add("Kafka " + after.release() + " cannot make a static quorum dynamic: keep it static and "
                    + brokersOnly);
        } else if (!controllers.equals(before.voters())) {
            voters();
        }
    }

    private void voters() {
        if (Collections.disjoint(controllers, before.voters())) {
            problems.add("none of the voters " + before.voters() + " remains, so the new nodes could not find the"
                    + " quorum: keep one of them among three controllers, and retire it in a second change");
        } else if (controllers.size() == 1) {
            problems.add("the quorum would lose its majority when the last retired controller stops: keep three"
                    + " controllers");
        } else if (controllers.size() % 2 == 0) {
            problems.add("a durability plan reaches only an odd number of voters, because " + controllers.size()
                    + " survive no more failures than " + (controllers.size() - 1) + ": declare three or five"
                    + " controllers, and further nodes as brokers");
        }
        if (after.brokers().size() == 1) {
            problems.add("voters are changed by a durability plan, which needs two brokers: add a broker too");
        }
    }

    private void brokers() {
        boolean retiresBroker = before.nodes().entrySet().stream()
                .anyMatch(node -> node.getValue().isBroker() && !after.nodes().containsKey(node.getKey()));
        int remaining = after.brokers().size();
        if (retiresBroker && remaining < before.replicas().highest()) {
            problems.add(Text.count(remaining, "broker") + " cannot hold topics with "
                    + before.replicas().highest() + " replicas: add a broker in the same change, or first lower their"
                    + " replication factors and min.insync.replicas, and use quorate.topology() as the predecessor");
        }
    }

    /** A retired node runs until its replicas have moved. In Compose, its host also names its volume. */
    private void addresses(TopologyNode added) {
        for (Map.Entry<Integer, FormerNode> former : before.nodes().entrySet()) {
            Optional<Endpoint> shared = Predecessor.endpoints(after, added).values().stream()
                    .filter(own -> former.getValue().endpoints().values().stream()
                            .anyMatch(other -> TopologyComparison.same(own, other)))
                    .findFirst();
            isolated(added, former.getKey(), former.getValue());
            if (shared.isPresent() && !before.offline().contains(former.getKey())) {
                problems.add("node " + added.nodeId() + " would get the address " + shared.get() + " of node "
                        + former.getKey() + ": give it another one, or keep the id " + former.getKey()
                        + " if it is the same node");
            }
        }
    }

    /** Kafka's sample file advertises localhost. */
    private void isolated(TopologyNode added, int id, FormerNode former) {
        Stream.concat(after.controllerListener().stream(), Stream.of(after.interBrokerListener()))
                .flatMap(listener -> Stream.ofNullable(former.endpoints().get(listener.name())))
                .filter(endpoint -> isLoopback(endpoint.host()) && !isLoopback(added.host()))
                .findFirst()
                .ifPresent(endpoint -> problems.add("node " + added.nodeId() + " on " + added.host()
                        + " could not reach node " + id + " at " + endpoint + ": first restart node " + id
                        + " with advertised.listeners that other hosts can reach, and declare that host"));
    }

    private static boolean isLoopback(String host) {
        return host.matches("localhost|127(\\.\\d+){3}|\\[?::1]?");
    }
}
