// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The failures that a cluster tolerates. Results assume the worst combination of failed nodes, and describe the partition that is affected
 * most. This worst case is realistic, because a topic with enough partitions will have a partition with replicas on exactly the failed
 * nodes. The calculation assumes that topics use the defaults of the topology (the declared layout of the cluster), and that Kafka spreads
 * replicas over racks as evenly as the rack sizes allow.
 *
 * <ol>
 *   <li>Writes with {@code acks=all} continue while each partition keeps {@code min.insync.replicas} of its replicas. If a broker is lost,
 *       writes also need the controller quorum, because the quorum elects leaders and shrinks the ISR.
 *   <li>If the ISR was full before the failure, acknowledged records survive as long as one replica remains. Even if the ISR had shrunk,
 *       acknowledged records survive if fewer than {@code min.insync.replicas} replicas are lost.
 *   <li>The quorum is kept while more than half of the controllers are left.
 *   <li>Records need the metadata of their topics, so none are safe if every controller loses its disk. Empty controllers can erase
 *       the brokers' copies of the metadata log, from which only a person can restore it.
 * </ol>
 *
 * <p>Data is safe only if no controller votes with an empty disk. A dynamic quorum ensures that once its founding files are replaced by
 * those of {@link ClusterTopology#changeFrom}. A static quorum has no such protection. With either kind, the gate in generated Kubernetes
 * manifests and Compose files keeps an empty controller down until it can join without harm. With Compose, that holds only while the
 * controller keeps the second volume with its mark.
 *
 * <p>If some brokers have no rack, KRaft treats them as one more rack. They may really be in any rack, so the answer then assumes no
 * spread, and counts them as lost with each rack.
 *
 * <p>Kafka does not report the rack of a dedicated controller. For the topology of a running cluster, the table therefore says
 * {@code unknown} where the quorum depends on it, while {@code after(...)} and {@code rows()} assume that those controllers are outside the
 * lost rack. Declare the topology with their racks to get the full answer.
 */
public final class FailureTolerance {
    private static final int MAX_LOST_BROKERS_IN_TABLE = 3;
    private static final String ONLY_CONTROLLER =
            " Losing the only controller's disk loses every topic, unless a broker's copy of the"
                    + " metadata log is restored first (docs/on-call.md#controller-disks-are-lost).";

    private final ClusterTopology topology;
    private final RackSpread spread;
    private final int replicas;
    private final int minIsr;
    private final int controllers;

    private FailureTolerance(ClusterTopology topology) {
        this.topology = topology;
        int brokers = topology.brokers().size();
        // A topic with more replicas than brokers cannot be created, so assume at most one replica for each broker.
        this.replicas = Math.min(topology.durability().replicationFactor(), brokers);
        this.minIsr = Math.min(topology.durability().minInSyncReplicas(), replicas);
        this.spread = RackSpread.of(topology, replicas);
        this.controllers = topology.controllers().size();
    }

    static FailureTolerance of(ClusterTopology topology) {
        return new FailureTolerance(topology);
    }

    /**
     * Returns the worst-case outcome of a failure of the given size. A broker without a rack may be in any rack, so it is lost with each.
     * A dedicated controller without a rack, as in a topology that was read from a cluster, is assumed to be outside the lost racks.
     * {@link #table()} and {@link ClusterTopology#check()} say when the outcome depends on that.
     *
     * @param losses the number of brokers, controllers and racks that fail
     * @return the outcome
     */
    public Outcome after(Losses losses) {
        return after(losses, 0);
    }

    private Outcome after(Losses losses, int extraLostControllers) {
        // In the worst case, each lost broker or controller is a combined node, and so counts in both roles.
        int combined = (int)
                topology.controllers().stream().filter(TopologyNode::isBroker).count();
        RackLoss rack = worstRackLoss(losses.racks());
        int lostReplicas =
                Math.min(replicas, rack.replicas + losses.brokers() + Math.min(losses.controllers(), combined));
        int lostControllers =
                Math.min(controllers, rack.controllers + losses.controllers() + Math.min(losses.brokers(), combined));
        boolean brokersLost = losses.brokers() > 0 || rack.brokers > 0 || (losses.controllers() > 0 && combined > 0);
        return outcome(lostReplicas, lostControllers + extraLostControllers, brokersLost);
    }

    /**
     * Returns a finding that names the dedicated controllers without a rack, if the quorum survives these losses only as long as those
     * are outside the lost racks.
     */
    Optional<UnknownControllerRacks> unknownRacks(Losses losses) {
        List<Integer> controllersWithoutRack = topology.controllers().stream()
                .filter(node -> node.rack().isEmpty() && !node.isBroker())
                .map(TopologyNode::nodeId)
                .toList();
        boolean decidesQuorum = losses.racks() > 0
                && topology.racks().size() > 1
                && after(losses).quorumKept()
                && !after(losses, controllersWithoutRack.size()).quorumKept();
        return decidesQuorum ? Optional.of(new UnknownControllerRacks(controllersWithoutRack)) : Optional.empty();
    }

    /**
     * Returns the outcome of losing the given nodes.
     *
     * @param nodeIds the nodes
     * @return the outcome for the partition that is affected most
     * @throws IllegalArgumentException if one of them is not in the topology
     */
    public Outcome losing(Collection<Integer> nodeIds) {
        Set<Integer> lost = new TreeSet<>(nodeIds);
        lost.forEach(topology::node);
        Map<String, Integer> perRack = new TreeMap<>();
        topology.brokers().stream()
                .filter(node -> lost.contains(node.nodeId()))
                .forEach(node -> perRack.merge(spread.rackOf(node), 1, Integer::sum));
        int lostControllers = (int) topology.controllers().stream()
                .filter(node -> lost.contains(node.nodeId()))
                .count();
        return outcome(spread.maxReplicasOnLostBrokers(perRack), lostControllers, !perRack.isEmpty());
    }

    private Outcome outcome(int lostReplicas, int lostControllers, boolean brokersLost) {
        boolean quorum = topology.quorum() == QuorumKind.ZOOKEEPER || controllers - lostControllers > controllers / 2;
        boolean writes = replicas - lostReplicas >= minIsr && (quorum || !brokersLost);
        boolean isMetadataLost = controllers > 0 && lostControllers >= controllers;
        DataSafety data = isMetadataLost || lostReplicas >= replicas
                ? DataSafety.ON_LOST_NODES
                : lostReplicas < minIsr ? DataSafety.SAFE : DataSafety.SAFE_IF_ISR_WAS_FULL;
        return new Outcome(writes ? Outcome.Writes.ACCEPTED : Outcome.Writes.REFUSED, data, quorum);
    }

    private record RackLoss(int replicas, int controllers, int brokers) {}

    /**
     * Returns the most replicas of one partition, controllers and brokers that are lost with the given number of racks. Each maximum is
     * found separately, so they may come from different racks. The brokers without a rack are lost too, with all their roles.
     */
    private RackLoss worstRackLoss(int count) {
        List<String> racks = List.copyOf(topology.racks());
        Map<String, Integer> brokers = new TreeMap<>();
        List<Integer> voters = new ArrayList<>();
        for (String rack : racks) {
            brokers.put(rack, countInRack(topology.brokers(), rack));
            voters.add(countInRack(topology.controllers(), rack));
        }
        int lostVoters = voters.stream()
                .sorted(Comparator.reverseOrder())
                .limit(count)
                .mapToInt(Integer::intValue)
                .sum();
        int lostBrokers = brokers.values().stream()
                .sorted(Comparator.reverseOrder())
                .limit(count)
                .mapToInt(Integer::intValue)
                .sum();
        List<TopologyNode> withoutRack = topology.brokers().stream()
                .filter(node -> count > 0 && node.rack().isEmpty())
                .toList();
        return new RackLoss(
                spread.maxReplicasInLostRacks(count, brokers) + withoutRack.size(),
                lostVoters
                        + (int) withoutRack.stream()
                                .filter(TopologyNode::isController)
                                .count(),
                lostBrokers + withoutRack.size());
    }

    private static int countInRack(List<TopologyNode> nodes, String rack) {
        return (int) nodes.stream()
                .filter(node -> node.rack().filter(rack::equals).isPresent())
                .count();
    }

    /** {@return a separate outcome for each of these losses, in order: 1 to 3 brokers, 1 or 2 dedicated controllers, and one rack} */
    public Map<Losses, Outcome> rows() {
        Map<Losses, Outcome> rows = new LinkedHashMap<>();
        int brokers = topology.brokers().size();
        for (int count = 1; count <= Math.min(MAX_LOST_BROKERS_IN_TABLE, brokers); count++) {
            rows.put(Losses.brokers(count), after(Losses.brokers(count)));
        }
        boolean hasDedicatedControllers = topology.controllers().stream().anyMatch(node -> !node.isBroker());
        for (int count = 1; hasDedicatedControllers && count <= Math.min(2, controllers); count++) {
            rows.put(Losses.controllers(count), after(Losses.controllers(count)));
        }
        if (topology.racks().size() > 1) {
            rows.put(Losses.racks(1), after(Losses.racks(1)));
        }
        return rows;
    }

    /** {@return how many brokers may be lost while every write continues; 0 or more} */
    public int brokersForWrites() {
        return maxLostBrokersWhile(count -> after(Losses.brokers(count)).writes() == Outcome.Writes.ACCEPTED);
    }

    /** {@return how many brokers can lose their disks without the loss of acknowledged records, even if the ISR had shrunk; 0 or more} */
    public int brokersForData() {
        return maxLostBrokersWhile(count -> after(Losses.brokers(count)).data() == DataSafety.SAFE);
    }

    /** {@return how many controllers may be lost while the quorum keeps a majority; 0 or more} */
    public int controllersForQuorum() {
        return Math.max(0, (controllers - 1) / 2);
    }

    /** Returns how many brokers can be lost before the condition, which is tested with 1, 2 and so on, first fails. */
    private int maxLostBrokersWhile(java.util.function.IntPredicate holds) {
        int count = 0;
        while (count < topology.brokers().size() && holds.test(count + 1)) {
            count++;
        }
        return count;
    }

    /** {@return the tolerance as a sentence} */
    public String describe() {
        String racks = topology.racks().size() < 2
                ? ""
                : " If a rack is lost, " + after(Losses.racks(1)).describe() + "."
                        + unknownRacks(Losses.racks(1))
                                .map(found -> " However, " + found.message() + ".")
                                .orElse("");
        return "Writes tolerate " + Text.count(brokersForWrites(), "broker failure")
                + "; acknowledged data survives " + Text.count(brokersForData(), "lost broker")
                + " (including disks) at any time, and "
                + maxLostBrokersWhile(count -> after(Losses.brokers(count)).data() != DataSafety.ON_LOST_NODES)
                + " if every ISR was full"
                + (controllers == 0
                        ? ""
                        : "; the quorum tolerates " + Text.count(controllersForQuorum(), "controller failure"))
                + "."
                + (controllers == 1 ? ONLY_CONTROLLER : "") + racks
                + dataSafetyCondition().map(text -> " " + text).orElse("");
    }

    /**
     * Returns the condition under which the statements about data hold for this kind of quorum. A controller that votes with an empty disk
     * can elect a leader that lacks committed metadata, such as a topic.
     */
    private Optional<String> dataSafetyCondition() {
        return switch (topology.quorum()) {
            case STATIC ->
                Optional.of("A static quorum lets an empty disk vote, so data is safe only if a controller"
                                + " that lost its disk stays down until the others have a leader and have caught up.")
                        .filter(_ -> topology.controllers().size() > 1);
            case DYNAMIC ->
                Optional.of(
                        "Data is safe only if the founding format command is replaced after the first"
                                + " start, by that of changeFrom(quorate.topology()).topology(), or if the controllers run from"
                                + " generated files that have the format gate, and with Compose also keep the volume with their mark.");
            case ZOOKEEPER -> Optional.empty();
        };
    }

    /** {@return the tolerance as a text table for a runbook; the table is also valid Markdown} */
    public String table() {
        StringBuilder text = new StringBuilder(tableRow(
                "lost", "writes", "data safe without the lost disks", "quorum", "with one broker already down"));
        text.append("|---|---|---|---|---|\n");
        rows().forEach((losses, outcome) -> {
            Losses degraded = losses.withOneBrokerDown();
            text.append(tableRow(
                    losses.describe(),
                    describeWrites(losses),
                    outcome.data().describe(),
                    describeQuorum(losses),
                    "writes " + describeWrites(degraded) + "; "
                            + describeDataSafety(after(degraded).data()) + "; quorum " + describeQuorum(degraded)));
        });
        unknownRacks(Losses.racks(1)).ifPresent(found -> text.append("\nNote that " + found.message() + ".\n"));
        return text + dataSafetyCondition().map(words -> "\n" + words + "\n").orElse("");
    }

    String describeWrites(Losses losses) {
        String accepted = unknownRacks(losses).isPresent() ? "accepted if the quorum survives" : "accepted";
        return after(losses).writes() == Outcome.Writes.ACCEPTED ? accepted : "refused";
    }

    String describeQuorum(Losses losses) {
        String kept = unknownRacks(losses).isPresent() ? "unknown" : "kept";
        return after(losses).quorumKept() ? kept : "lost";
    }

    private static String describeDataSafety(DataSafety data) {
        return switch (data) {
            case SAFE -> "data safe";
            case SAFE_IF_ISR_WAS_FULL -> "data safe if every ISR was full";
            case ON_LOST_NODES -> "some data only on the lost disks";
        };
    }

    private static String tableRow(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
