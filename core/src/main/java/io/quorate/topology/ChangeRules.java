// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.cluster.Endpoint;
import io.quorate.internal.text.Hosts;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the reasons why a topology change is unsafe, each with its remedy. {@link TopologyChange#between} calls it before any step is
 * planned, and refuses the change if there is a reason. Otherwise the steps could split the quorum, or separate a node from its data.
 *
 * <p>This class checks the cluster as a whole and the added nodes. It also collects the problems that {@link RemainingNode} and
 * {@link AccessChangeCheck} find on existing nodes.
 */
final class ChangeRules {
    private final Predecessor before;
    private final ClusterTopology after;
    /** The ids of the controllers after the change. */
    private final Set<Integer> newVoters;

    private final List<String> problems = new ArrayList<>();

    ChangeRules(Predecessor before, ClusterTopology after) {
        this.before = before;
        this.after = after;
        this.newVoters = Predecessor.controllerIds(after);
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
        before.release().ifPresent(this::addReleaseProblem);
        if (after.quorum() != QuorumKind.ZOOKEEPER) {
            addQuorumProblems();
        }
        addTooFewBrokersProblem();
        for (TopologyNode node : after.nodes().values()) {
            FormerNode former = before.nodes().get(node.nodeId());
            if (former == null) {
                addAddressProblems(node);
            } else {
                problems.addAll(new RemainingNode(before, former, after, node).problems());
            }
        }
        // Retired nodes count too, because their clients move to the added ones.
        before.nodes().values().stream()
                .flatMap(former -> new AccessChangeCheck(before, former, after).problems.stream())
                .distinct()
                .forEach(problems::add);
        // This remedy declares the default listener, which is right only once the topology matches the running
        // listeners.
        if (problems.isEmpty()) {
            DefaultControllerListener.findProblemOfChange(before, after).ifPresent(problems::add);
        }
        return problems;
    }

    private void addReleaseProblem(Release running) {
        Release declared = after.release();
        if (running.major() != declared.major() || running.minor() != declared.minor()) {
            problems.add("the cluster runs Kafka " + running.major() + "." + running.minor() + ", not " + declared
                    + ": declare its release with release(...), and upgrade separately with Upgrades");
        }
    }

    /**
     * Checks the kind of quorum and its voters. Only a dynamic quorum can change its voters, and a static one can become dynamic from Kafka
     * 4.1.
     */
    private void addQuorumProblems() {
        boolean canBecomeDynamic = after.release().isAtLeast(4, 1);
        String brokersOnlyRemedy =
                "add brokers only, or upgrade to Kafka 4.1 or later, which can make the quorum dynamic";
        if (after.quorum() == QuorumKind.STATIC && before.quorum() == QuorumKind.DYNAMIC) {
            problems.add("the quorum is dynamic, and cannot become static again: declare quorum(QuorumKind.DYNAMIC)");
        } else if (after.quorum() == QuorumKind.STATIC && !newVoters.equals(before.voters())) {
            problems.add("a static quorum cannot change its voters from " + before.voters() + " to " + newVoters
                    + ", because two different majorities could each elect a leader: "
                    + (canBecomeDynamic
                            ? "declare quorum(QuorumKind.DYNAMIC), so that the change first makes it dynamic, or add"
                                    + " brokers only"
                            : brokersOnlyRemedy));
        } else if (after.quorum() != before.quorum() && !canBecomeDynamic) {
            problems.add("Kafka " + after.release() + " cannot make a static quorum dynamic: keep it static and "
                    + brokersOnlyRemedy);
        } else if (!newVoters.equals(before.voters())) {
            addVoterChangeProblems();
        }
    }

    /** Checks a changed set of voters, for a quorum that is dynamic or that the change makes dynamic first. */
    private void addVoterChangeProblems() {
        if (Collections.disjoint(newVoters, before.voters())) {
            problems.add("none of the voters " + before.voters() + " remains, so the new nodes could not find the"
                    + " quorum: keep one of them among three controllers, and retire it in a second change");
        } else if (newVoters.size() == 1) {
            problems.add("the quorum would lose its majority when the last retired controller stops: keep three"
                    + " controllers");
        } else if (newVoters.size() % 2 == 0) {
            problems.add("a durability plan reaches only an odd number of voters, because " + newVoters.size()
                    + " survive no more failures than " + (newVoters.size() - 1) + ": declare three or five"
                    + " controllers, and further nodes as brokers");
        }
        if (after.brokers().size() == 1) {
            problems.add("voters are changed by a durability plan, which needs two brokers: add a broker too");
        }
    }

    /** Adds a problem if the change retires a broker and leaves fewer brokers than the highest replication factor. */
    private void addTooFewBrokersProblem() {
        boolean retiresBroker = before.nodes().entrySet().stream()
                .anyMatch(node -> node.getValue().isBroker() && !after.nodes().containsKey(node.getKey()));
        int brokerCount = after.brokers().size();
        if (retiresBroker && brokerCount < before.replicas().highest()) {
            problems.add(Text.count(brokerCount, "broker") + " cannot hold topics with "
                    + before.replicas().highest() + " replicas: add a broker in the same change, or first lower their"
                    + " replication factors and min.insync.replicas, and use quorate.topology() as the predecessor");
        }
    }

    /**
     * Checks an added node against every existing node. It must not take an existing address, not even that of a retired node, which runs
     * until its replicas have moved. In Compose, a node's host also names its volume. Only the address of a node that is down may be
     * reused.
     */
    private void addAddressProblems(TopologyNode added) {
        for (Map.Entry<Integer, FormerNode> former : before.nodes().entrySet()) {
            Optional<Endpoint> sharedAddress = Predecessor.endpoints(after, added).values().stream()
                    .filter(own -> former.getValue().endpoints().values().stream()
                            .anyMatch(other -> TopologyComparison.sameEndpoint(own, other)))
                    .findFirst();
            addLoopbackProblem(added, former.getKey(), former.getValue());
            if (sharedAddress.isPresent() && !before.offline().contains(former.getKey())) {
                problems.add("node " + added.nodeId() + " would get the address " + sharedAddress.get() + " of node "
                        + former.getKey() + ": give it another one, or keep the id " + former.getKey()
                        + " if it is the same node");
            }
        }
    }

    /**
     * Adds a problem if an added node on another host could not reach an existing node, because that advertises a loopback address to
     * controllers or brokers. Kafka's sample file advertises localhost.
     */
    private void addLoopbackProblem(TopologyNode added, int formerId, FormerNode former) {
        Stream.concat(after.controllerListener().stream(), Stream.of(after.interBrokerListener()))
                .flatMap(listener -> Stream.ofNullable(former.endpoints().get(listener.name())))
                .filter(endpoint -> Hosts.isLoopback(endpoint.host()) && !Hosts.isLoopback(added.host()))
                .findFirst()
                .ifPresent(endpoint -> problems.add("node " + added.nodeId() + " on " + added.host()
                        + " could not reach node " + formerId + " at " + endpoint + ": first restart node " + formerId
                        + " with advertised.listeners that other hosts can reach, and declare that host"));
    }
}
