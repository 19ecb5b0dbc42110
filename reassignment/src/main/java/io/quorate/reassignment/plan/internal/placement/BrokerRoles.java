// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.reassignment.plan.BrokerLoad;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Derives from a request which brokers keep and receive replicas, and each broker's rack, capacity and substitute. {@link PlacementTask}
 * calls it once and takes over the arrays, which are described there. The static methods also serve the code that explains and runs a plan.
 *
 * <ul>
 *   <li>A broker <em>keeps</em> its replicas unless the goal makes it leave, or it is offline and the policy is
 *       {@link MovementPolicy#FULL_BALANCE}. With other policies an offline broker keeps them, because it may only be restarting. It also
 *       keeps them with any policy if the goal relieves brokers or changes replication factors. A broker that keeps its replicas may
 *       still give up some of them for balance or for racks.
 *   <li>A broker <em>receives</em> if it keeps, is {@code AVAILABLE}, and is not excluded by the request. With
 *       {@link MovementPolicy#NEW_BROKERS_ONLY}, it must also be new.
 * </ul>
 */
public final class BrokerRoles {
    /**
     * A broker whose disk size differs from the median by less than this fraction gets capacity 1. Disks of one nominal size differ a
     * little between file systems and vendors.
     */
    private static final double SAME_SIZE_TOLERANCE = 0.03;

    private final int[] rackOf;
    private final boolean[] keeps;
    private final boolean[] receives;
    private final double[] capacity;
    private final int[] substituteOf;
    private int rackCount = 1;

    private BrokerRoles(int brokerCount) {
        this.rackOf = new int[brokerCount];
        this.keeps = new boolean[brokerCount];
        this.receives = new boolean[brokerCount];
        this.capacity = new double[brokerCount];
        this.substituteOf = new int[brokerCount];
        Arrays.fill(substituteOf, -1);
    }

    public static BrokerRoles of(ReplicaMap cluster, ReassignmentRequest request) {
        List<PlacementBroker> brokers = cluster.brokers();
        BrokerRoles roles = new BrokerRoles(brokers.size());
        Set<Integer> leavingNodeIds = leavingNodeIds(cluster, request.goal());
        boolean onlyNewReceive = request.movement() == MovementPolicy.NEW_BROKERS_ONLY;
        Set<Integer> newNodeIds = onlyNewReceive ? newNodeIds(cluster, request.goal()) : Set.of();
        double[] capacities = capacities(cluster, request);
        boolean offlineBrokersKeep = request.movement() != MovementPolicy.FULL_BALANCE
                || GoalRules.relieves(request.goal())
                || request.goal() instanceof ReassignmentGoal.ChangeReplicationFactor;
        for (int i = 0; i < brokers.size(); i++) {
            PlacementBroker broker = brokers.get(i);
            boolean offline = broker.status() == PlacementBroker.Status.OFFLINE;
            roles.keeps[i] = !leavingNodeIds.contains(broker.id()) && (!offline || offlineBrokersKeep);
            roles.receives[i] = roles.keeps[i]
                    && broker.status() == PlacementBroker.Status.AVAILABLE
                    && !request.excluded().contains(broker.id())
                    && (!onlyNewReceive || newNodeIds.contains(broker.id()));
            roles.capacity[i] = capacities[i];
        }
        if (request.goal() instanceof ReassignmentGoal.ReplaceBroker replace) {
            roles.substituteOf[cluster.brokerIndex(replace.broker())] = cluster.brokerIndex(replace.replacement());
        }
        if (request.racks() != RackRule.IGNORE) {
            roles.numberRacks(brokers);
        }
        return roles;
    }

    /**
     * Returns the capacities, indexed by broker. If the request or the cluster gives any capacity, or no disk size is known, these are the
     * given capacities. Otherwise each is the broker's disk size divided by the median size, or 1 if its size is unknown.
     */
    public static double[] capacities(ReplicaMap cluster, ReassignmentRequest request) {
        List<PlacementBroker> brokers = cluster.brokers();
        double[] sizes =
                brokers.stream().mapToDouble(BrokerRoles::effectiveDiskBytes).toArray();
        double[] sortedKnownSizes =
                Arrays.stream(sizes).filter(size -> size > 0).sorted().toArray();
        if (sortedKnownSizes.length == 0
                || !request.capacities().isEmpty()
                || brokers.stream().anyMatch(broker -> broker.capacity() != 1)) {
            return brokers.stream()
                    .mapToDouble(broker -> request.capacities().getOrDefault(broker.id(), broker.capacity()))
                    .toArray();
        }
        return Arrays.stream(sizes)
                .map(size -> size / sortedKnownSizes[sortedKnownSizes.length / 2])
                .map(ratio -> ratio == 0 || Math.abs(ratio - 1) < SAME_SIZE_TOLERANCE ? 1 : ratio)
                .toArray();
    }

    /**
     * Returns the size of the smallest log dir times the number of log dirs, because a broker gives each the same number of replicas.
     * Returns 0 if a size is unknown.
     */
    private static double effectiveDiskBytes(PlacementBroker broker) {
        return broker.logDirs().size()
                * broker.logDirs().stream()
                        .mapToDouble(dir -> dir.totalBytes().orElse(0))
                        .min()
                        .orElse(0);
    }

    /**
     * Returns the node ids of the brokers that must give up all replicas in scope. For {@code MoveTopics}, these are all but its targets.
     */
    public static Set<Integer> leavingNodeIds(ReplicaMap cluster, ReassignmentGoal goal) {
        if (goal instanceof ReassignmentGoal.MoveTopics move) {
            return cluster.brokers().stream()
                    .map(PlacementBroker::id)
                    .filter(id -> !move.brokers().contains(id))
                    .collect(Collectors.toSet());
        }
        return GoalBrokers.of(goal).removed();
    }

    /** Returns the node ids of the brokers that the goal adds. For a goal that adds none, returns those that hold no replica. */
    public static Set<Integer> newNodeIds(ReplicaMap cluster, ReassignmentGoal goal) {
        Set<Integer> added = GoalBrokers.of(goal).added();
        if (!added.isEmpty()) {
            return added;
        }
        return cluster.loads().stream()
                .filter(load -> load.replicas() == 0)
                .map(BrokerLoad::broker)
                .collect(Collectors.toSet());
    }

    /** Numbers the racks in the order of their names. Brokers without a rack form one rack together, with the exception below. */
    private void numberRacks(List<PlacementBroker> brokers) {
        boolean hasRacks = brokers.stream().anyMatch(broker -> broker.rack() != null);
        TreeMap<String, Integer> rackIndexByName = new TreeMap<>();
        String[] rackNameOf = new String[rackOf.length];
        for (int i = 0; i < rackOf.length; i++) {
            // An offline broker may report no rack although it has one. If it keeps its replicas, it gets its own rack.
            // If all such brokers counted as one rack, the plan would move their replicas apart.
            boolean rackMayBeUnknown =
                    hasRacks && keeps[i] && brokers.get(i).status() == PlacementBroker.Status.OFFLINE;
            rackNameOf[i] = Objects.requireNonNullElse(brokers.get(i).rack(), rackMayBeUnknown ? "\0" + i : "");
            rackIndexByName.put(rackNameOf[i], 0);
        }
        int nextRack = 0;
        for (var name : rackIndexByName.entrySet()) {
            name.setValue(nextRack++);
        }
        for (int i = 0; i < rackOf.length; i++) {
            rackOf[i] = rackIndexByName.getOrDefault(rackNameOf[i], 0);
        }
        rackCount = Math.max(1, nextRack);
    }

    public int[] rackOf() {
        return rackOf;
    }

    public int rackCount() {
        return rackCount;
    }

    boolean[] keeps() {
        return keeps;
    }

    boolean[] receives() {
        return receives;
    }

    double[] capacity() {
        return capacity;
    }

    int[] substituteOf() {
        return substituteOf;
    }
}
