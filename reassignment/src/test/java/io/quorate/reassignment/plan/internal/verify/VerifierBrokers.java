// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.verify;

import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentGoal.AddBrokers;
import io.quorate.reassignment.plan.ReassignmentGoal.BalanceLeaders;
import io.quorate.reassignment.plan.ReassignmentGoal.ChangeReplicationFactor;
import io.quorate.reassignment.plan.ReassignmentGoal.Decommission;
import io.quorate.reassignment.plan.ReassignmentGoal.EmptyLogDir;
import io.quorate.reassignment.plan.ReassignmentGoal.EvacuateLeadership;
import io.quorate.reassignment.plan.ReassignmentGoal.EvenLogDirs;
import io.quorate.reassignment.plan.ReassignmentGoal.ExplicitTarget;
import io.quorate.reassignment.plan.ReassignmentGoal.MoveTopics;
import io.quorate.reassignment.plan.ReassignmentGoal.Rebalance;
import io.quorate.reassignment.plan.ReassignmentGoal.RelieveBrokers;
import io.quorate.reassignment.plan.ReassignmentGoal.RelieveDisks;
import io.quorate.reassignment.plan.ReassignmentGoal.RepairLogDirs;
import io.quorate.reassignment.plan.ReassignmentGoal.RepairRacks;
import io.quorate.reassignment.plan.ReassignmentGoal.ReplaceBroker;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.GoalRules;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Works out from a request what each broker may do, and how evenly replicas are spread over racks. {@link VerifierRules} and
 * {@link VerifierFigures} use it instead of the planner's {@code BrokerRoles}. Brokers are identified by node id, not by index.
 */
final class VerifierBrokers {
    private static final String NO_RACK = "no rack";

    private final Map<Integer, PlacementBroker> brokersById = new HashMap<>();
    private final Map<String, Integer> receiverCountByRack = new TreeMap<>();
    /** The brokers that the goal takes all replicas in scope off. */
    private final Set<Integer> leaving = new HashSet<>();

    private final Set<Integer> receiving = new HashSet<>();
    private final boolean offlineReplicasStay;
    private final double maxDiskUsage;
    private final boolean hasRacks;
    private final boolean hasSeveralRacks;

    VerifierBrokers(ReplicaMap before, ReassignmentRequest request) {
        ReassignmentGoal goal = request.goal();
        // The new brokers, for NEW_BROKERS_ONLY: those that the goal adds or, if it adds none, those without replicas.
        Set<Integer> arriving = new HashSet<>();
        switch (goal) {
            case Decommission decommission -> leaving.addAll(decommission.brokers());
            case ReplaceBroker replace -> {
                leaving.add(replace.broker());
                arriving.add(replace.replacement());
            }
            case AddBrokers add -> arriving.addAll(add.brokers());
            case MoveTopics move -> {
                before.brokers().forEach(broker -> leaving.add(broker.id()));
                leaving.removeAll(move.brokers());
            }
            case Rebalance _,
                    ChangeReplicationFactor _,
                    RelieveBrokers _,
                    RelieveDisks _,
                    EvenLogDirs _,
                    EmptyLogDir _,
                    RepairLogDirs _,
                    RepairRacks _,
                    BalanceLeaders _,
                    EvacuateLeadership _,
                    ExplicitTarget _ -> {}
        }
        if (arriving.isEmpty()) {
            before.loads().stream().filter(load -> load.replicas() == 0).forEach(load -> arriving.add(load.broker()));
        }
        boolean newBrokersOnly = request.movement() == MovementPolicy.NEW_BROKERS_ONLY;
        this.maxDiskUsage = goal instanceof RelieveDisks relieve ? relieve.maxDiskUsage() : 1;
        this.hasRacks = before.brokers().stream().anyMatch(broker -> broker.rack() != null);
        this.hasSeveralRacks = before.brokers().stream()
                        .map(PlacementBroker::rack)
                        .filter(Objects::nonNull)
                        .distinct()
                        .count()
                > 1;
        this.offlineReplicasStay = request.movement() != MovementPolicy.FULL_BALANCE
                || GoalRules.relieves(goal)
                || goal instanceof ExplicitTarget
                || goal instanceof ChangeReplicationFactor;
        for (PlacementBroker broker : before.brokers()) {
            brokersById.put(broker.id(), broker);
            // A receiver is available, not leaving, not excluded and, with NEW_BROKERS_ONLY, new. The last
            // condition does not apply to an explicit target.
            boolean receives = isAvailable(broker.id())
                    && !leaving.contains(broker.id())
                    && !request.excluded().contains(broker.id())
                    && (!newBrokersOnly || goal instanceof ExplicitTarget || arriving.contains(broker.id()));
            if (receives) {
                receiving.add(broker.id());
                receiverCountByRack.merge(rackOf(broker.id()), 1, Integer::sum);
            }
        }
    }

    boolean isAvailable(int node) {
        PlacementBroker broker = brokersById.get(node);
        return broker != null && broker.status() == PlacementBroker.Status.AVAILABLE;
    }

    /** Whether the broker is online, even if it accepts no replicas. */
    boolean isLive(int node) {
        PlacementBroker broker = brokersById.get(node);
        return broker != null && broker.status() != PlacementBroker.Status.OFFLINE;
    }

    boolean isLeaving(int node) {
        return leaving.contains(node);
    }

    boolean mayReceive(int node) {
        return receiving.contains(node);
    }

    /** Whether the broker may keep no replica that can move: the goal empties it, or it is offline and the request moves such replicas. */
    boolean mustGiveUpReplicas(int node) {
        return isLeaving(node) || (!isLive(node) && !offlineReplicasStay);
    }

    /**
     * The bytes that the broker's uncordoned log dirs can take together until they are full, or reach the limit of {@code RelieveDisks};
     * {@code Long.MAX_VALUE} if no log dir reports its free space.
     */
    long usableBytes(int node) {
        PlacementBroker broker = brokersById.get(node);
        if (broker == null
                || broker.logDirs().stream().noneMatch(dir -> dir.usableBytes().isPresent())) {
            return Long.MAX_VALUE;
        }
        return broker.logDirs().stream()
                .filter(dir -> !dir.cordoned())
                .mapToLong(dir -> Math.max(
                        0,
                        dir.usableBytes().orElse(0)
                                - (long) ((1 - maxDiskUsage) * dir.totalBytes().orElse(0))))
                .sum();
    }

    /** How many of a partition's replicas must change their rack for an even spread; 0 if they are spread as evenly as possible. */
    int rackExcess(List<Integer> replicas) {
        return rackExcess(replicas, replicas.size());
    }

    /**
     * How many of these replicas must be replaced in another rack so that {@code replicationFactor} replicas are spread as evenly as
     * possible. Replicas that are dropped anyway, because there are more than {@code replicationFactor}, do not count.
     *
     * <p>The even spread is found by water-filling. A rack can hold one replica for each of its brokers that may receive one or already has
     * one. The level is the highest number of replicas per rack, each rack limited to what it can hold, that needs no more than
     * {@code replicationFactor} replicas. The remainder lets that many racks hold one more. Replicas beyond that are the excess.
     *
     * <p>For example, take three replicas in the racks a, a and b, and two brokers in each rack. With the racks a, b and c, the level is 1
     * and nothing remains, so the excess is 1. With only a and b, the level is 1 and one rack may hold a second replica, so the excess is
     * 0. {@code VerifierExamplesTest} runs both cases.
     */
    int rackExcess(List<Integer> replicas, int replicationFactor) {
        Map<String, Integer> replicasByRack = new TreeMap<>();
        Map<String, Integer> maxReplicasByRack = new TreeMap<>(receiverCountByRack);
        for (int node : replicas) {
            replicasByRack.merge(rackOf(node), 1, Integer::sum);
            maxReplicasByRack.merge(rackOf(node), mayReceive(node) ? 0 : 1, Integer::sum);
        }
        int level = 0;
        while (level < replicationFactor && replicasUpToLevel(maxReplicasByRack, level + 1) <= replicationFactor) {
            level++;
        }
        int racksAboveLevel = Math.max(0, replicationFactor - replicasUpToLevel(maxReplicasByRack, level));
        int staying = 0;
        for (int count : replicasByRack.values()) {
            staying += Math.min(count, level);
            if (count > level && racksAboveLevel > 0) {
                racksAboveLevel--;
                staying++;
            }
        }
        return Math.max(0, Math.min(replicas.size(), replicationFactor) - staying);
    }

    /** How many pairs of these replicas share a rack; 0 if the cluster has only one rack. */
    int pairsInOneRack(List<Integer> replicas) {
        if (!hasSeveralRacks) {
            return 0;
        }
        Map<String, Integer> replicasByRack = new HashMap<>();
        int pairs = 0;
        for (int node : replicas) {
            pairs += replicasByRack.merge(rackOf(node), 1, Integer::sum) - 1;
        }
        return pairs;
    }

    List<String> racksOf(List<Integer> replicas) {
        return replicas.stream().map(this::rackOf).toList();
    }

    /** The number of replicas that the racks hold together if none holds more than {@code level}. */
    private static int replicasUpToLevel(Map<String, Integer> maxReplicasByRack, int level) {
        return maxReplicasByRack.values().stream()
                .mapToInt(brokers -> Math.min(brokers, level))
                .sum();
    }

    /**
     * Brokers without a rack count as one rack. The exception is an offline broker that keeps its replicas in a cluster with racks: its
     * rack may only be unknown, so it counts as a rack of its own.
     */
    private String rackOf(int node) {
        PlacementBroker broker = brokersById.get(node);
        String fallbackRack =
                hasRacks && !isLive(node) && !mustGiveUpReplicas(node) ? "the unknown rack of " + node : NO_RACK;
        return broker == null || broker.rack() == null ? fallbackRack : broker.rack();
    }

    /** Whether the goal only reorders replicas, takes them from the caller, or chooses freely which ones relieve a broker or a disk. */
    static boolean forcesNoReplicaOff(ReassignmentGoal goal) {
        return switch (goal) {
            case BalanceLeaders _,
                    EvacuateLeadership _,
                    ExplicitTarget _,
                    RelieveBrokers _,
                    RelieveDisks _,
                    EvenLogDirs _,
                    EmptyLogDir _ -> true;
            case Rebalance _,
                    AddBrokers _,
                    Decommission _,
                    ReplaceBroker _,
                    MoveTopics _,
                    ChangeReplicationFactor _,
                    RepairLogDirs _,
                    RepairRacks _ -> false;
        };
    }
}
