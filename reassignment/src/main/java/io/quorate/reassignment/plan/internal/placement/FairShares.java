// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.reassignment.plan.MovementPolicy;
import java.util.Arrays;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Computes each broker's share of a load by water-filling: the most even loads, in proportion to capacity, that the racks allow. The count,
 * byte and spread placements call it to learn what to aim for. It moves no replica.
 *
 * <p>The total divided by the number of brokers is often out of reach. For example, if each partition needs a replica in each of two racks,
 * each rack holds half of the load, however few brokers it has. The shares therefore respect two kinds of limits:
 *
 * <ul>
 *   <li>Each broker has a minimum load, which is its frozen and locked replicas. It also has a maximum: its current load if it cannot
 *       receive, and otherwise the broker cap when replicas are counted. With {@code NEW_BROKERS_ONLY}, the old brokers count as
 *       receivers here.
 *   <li>Each set of brokers has a maximum, because a partition has at most one replica on a broker and is spread over racks
 *       ({@link BrokerSetLimits}).
 * </ul>
 *
 * <h2>Steps</h2>
 *
 * <p>At a given <em>level</em>, a broker's load is the level times its capacity, but within its minimum and maximum. Think of water that
 * rises in all brokers at once, each as wide as its capacity.
 *
 * <ol>
 *   <li>Find, by bisection, the highest level at which no set of brokers exceeds its maximum.
 *   <li>The set that would exceed it just above that level is full. Fix the shares of its brokers at this level. They form a pool.
 *   <li>Repeat with the other brokers, whose level rises further, until all shares are fixed.
 * </ol>
 *
 * <p>This takes one pass over the slots, and 81 searches for an overfull set for each pool.
 *
 * <h2>Example</h2>
 *
 * <p>In the cluster of the package description, brokers 0 to 2 are in one rack, and brokers 3 and 4 in the other. Brokers 0 and 3 each hold
 * a frozen replica. Four more partitions need a replica in each rack, so each rack can hold 4 + 1 = 5. Broker 4 leaves, so its maximum is
 * 0. {@code PlacementExamplesTest} checks the result.
 *
 * <pre>{@code
 *                      load of broker
 * pool  level     0     1     2     3     4     outcome
 * 0     5/3       5/3   5/3   5/3   5/3   0     brokers 0 to 2 hold 5, so their rack is full: fix their shares
 * 1     5         5/3   5/3   5/3   5     0     broker 3 holds 5, so its rack is full: fix its share
 * 2     highest   5/3   5/3   5/3   5     0     broker 4 stays at its maximum, so no further set fills up: fix all remaining shares
 * }</pre>
 *
 * <h2>Guarantee</h2>
 *
 * <p>The limits of the sets form a polymatroid, and the shares are its lexicographically most even point (Fujishige 1980), so no placement
 * is more even. A broker's band is its share rounded down and up. The limits also form a flow network with whole capacities, so a placement
 * within all bands exists whenever the shares can be met. The shares ignore the topic cap and free disk space, which can put a band out of
 * reach.
 */
public final class FairShares {
    /** How many times the search for a level halves its interval. */
    private static final int BISECTION_STEPS = 80;

    /** A share within this many replicas of a whole number counts as that number, so that the bisection's error does not widen a band. */
    private static final double ROUNDING_TOLERANCE = 1e-5;

    private final PlacementTask task;

    /** Collects the result. For a weighted quantity, only the shares and pools are filled in. */
    private final Bands bands;

    /**
     * Returns the load of one replica of a partition, scaled so that the average is about 1. Null if each replica counts as 1. All loads in
     * this class have that unit.
     */
    private final @Nullable IntToDoubleFunction weightOf;

    /** Indexed by broker: the load of its frozen replicas. */
    private final double[] frozenLoad;

    /** Indexed by broker: the load that cannot leave it, which is its frozen replicas and locked leaders. */
    private final double[] minLoad;

    /** Indexed by broker: the most load that it may have. */
    private final double[] maxLoad;

    /** Indexed by broker: whether it belongs to a pool already, so that its share no longer rises with the level. */
    private final boolean[] isShareFixed;

    private final BrokerSetLimits setLimits;

    /** The load of all partitions at their target factors, including the frozen ones. */
    private double totalLoad;

    private FairShares(ReplicaSlots slots, @Nullable IntToDoubleFunction weightOf) {
        this.task = slots.task;
        this.weightOf = weightOf;
        this.bands = new Bands(task.brokerCount());
        this.frozenLoad = new double[task.brokerCount()];
        this.minLoad = new double[task.brokerCount()];
        this.maxLoad = new double[task.brokerCount()];
        this.isShareFixed = new boolean[task.brokerCount()];
        this.setLimits = computeLoadLimits(slots);
    }

    /** Returns each broker's share of the replicas, with its band and its pool. */
    public static Bands replicaCountBands(ReplicaSlots slots) {
        FairShares shares = new FairShares(slots, null);
        shares.fillToEvenLevel();
        shares.roundSharesToBands();
        return shares.bands;
    }

    /**
     * Returns the shares of another quantity, such as bytes, indexed by broker and in the unit of that quantity. The amounts are scaled to
     * average replicas for the search, so that the same tolerances apply.
     *
     * @param amountPerReplica returns, for a partition, how much each of its replicas adds to a broker
     */
    public static double[] weightedShares(ReplicaSlots slots, IntToDoubleFunction amountPerReplica) {
        double totalAmount = 0;
        for (int partition = 0; partition < slots.task.cluster.partitionCount(); partition++) {
            totalAmount += amountPerReplica.applyAsDouble(partition) * slots.task.targetFactor[partition];
        }
        double average = totalAmount > 0 ? totalAmount / slots.slotCount() : 1;
        FairShares shares = new FairShares(slots, partition -> amountPerReplica.applyAsDouble(partition) / average);
        shares.fillToEvenLevel();
        // If the total is 0, all shares must be exactly 0, but the bisection leaves a small error.
        double unit = totalAmount > 0 ? average : 0;
        return Arrays.stream(shares.bands.share).map(share -> share * unit).toArray();
    }

    /** Fills in the total load and each broker's frozen, minimum and maximum load, and returns the limits of the sets of brokers. */
    private BrokerSetLimits computeLoadLimits(ReplicaSlots slots) {
        // Indexed by replication factor: the summed weight of the partitions that have it and are not frozen.
        double[] weightByFactor = new double[1];
        double[] currentLoad = new double[maxLoad.length];
        for (int partition = 0; partition < task.cluster.partitionCount(); partition++) {
            int factor = task.targetFactor[partition];
            double weight = weightOf == null ? 1 : weightOf.applyAsDouble(partition);
            for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                if (slots.currentBroker(slot) != ReplicaSlots.NONE) {
                    currentLoad[slots.currentBroker(slot)] += weight;
                }
            }
            totalLoad += factor * weight;
            if (factor >= weightByFactor.length) {
                weightByFactor = Arrays.copyOf(weightByFactor, factor + 1);
            }
            if (!task.frozen.get(partition)) {
                weightByFactor[factor] += weight;
                if (task.locksLeader(partition)) {
                    minLoad[task.cluster.brokerAt(task.cluster.firstSlot(partition))] += weight;
                }
                continue;
            }
            for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                minLoad[slots.currentBroker(slot)] += weight;
                frozenLoad[slots.currentBroker(slot)] += weight;
            }
        }
        // With NEW_BROKERS_ONLY, a new broker's share is what it would get if the old brokers could receive too.
        boolean keepersCountAsReceivers = task.request.movement() == MovementPolicy.NEW_BROKERS_ONLY;
        int[] holdersInRack = new int[task.rackCount];
        for (int broker = 0; broker < maxLoad.length; broker++) {
            boolean canGain = task.receives[broker] || (keepersCountAsReceivers && task.keeps[broker]);
            double brokerLoad = currentLoad[broker];
            double cap = weightOf == null ? task.brokerCap : Double.MAX_VALUE;
            maxLoad[broker] = canGain ? Math.max(cap, minLoad[broker]) : brokerLoad;
            // A broker that cannot gain still counts for its rack if it holds more than its minimum.
            holdersInRack[task.rackOf[broker]] += canGain || brokerLoad > minLoad[broker] ? 1 : 0;
        }
        return new BrokerSetLimits(task, weightByFactor, holdersInRack);
    }

    /** Fixes all shares, one pool in each round, from the lowest level to the highest. */
    private void fillToEvenLevel() {
        int unfixedBrokers = task.brokerCount();
        for (int pool = 0; unfixedBrokers > 0; pool++) {
            double feasibleLevel = 0;
            double upperLevel = levelUpperBound();
            for (int i = 0; i < BISECTION_STEPS; i++) {
                double middle = (feasibleLevel + upperLevel) / 2;
                if (setLimits.findMaxExcess(movableLoadsAt(middle)) > BrokerSetLimits.EXCESS_TOLERANCE) {
                    upperLevel = middle;
                } else {
                    feasibleLevel = middle;
                }
            }
            // This last search also records which set is overfull just above the feasible level. If none is, even the
            // highest level fits: all remaining brokers are at their maximum, and form the last pool.
            boolean noSetIsFull =
                    setLimits.findMaxExcess(movableLoadsAt(upperLevel)) <= BrokerSetLimits.EXCESS_TOLERANCE;
            unfixedBrokers -= fixSharesOfPool(pool, noSetIsFull ? upperLevel : feasibleLevel, noSetIsFull);
        }
    }

    /** Returns a level at which even the smallest broker would hold more than the total load. */
    private double levelUpperBound() {
        double smallest = Double.MAX_VALUE;
        for (double capacity : task.capacity) {
            smallest = Math.min(smallest, capacity);
        }
        return (totalLoad + 1) / smallest;
    }

    /**
     * Returns each broker's load at a level, or its share if that is fixed. Frozen replicas are subtracted, because the limits of the sets
     * cover only the other partitions.
     */
    private double[] movableLoadsAt(double level) {
        double[] movableLoad = new double[maxLoad.length];
        for (int broker = 0; broker < movableLoad.length; broker++) {
            double share = isShareFixed[broker] ? bands.share[broker] : shareAt(broker, level);
            movableLoad[broker] = Math.max(0, share - frozenLoad[broker]);
        }
        return movableLoad;
    }

    private double shareAt(int broker, double level) {
        return Math.max(minLoad[broker], Math.min(maxLoad[broker], level * task.capacity[broker]));
    }

    /**
     * Fixes the shares of the set that the last search found overfull, or of all remaining brokers, and returns how many it fixed. If that
     * set has no unfixed broker, it fixes all remaining ones, so that each round makes progress.
     */
    private int fixSharesOfPool(int pool, double level, boolean allRemaining) {
        int fixedBrokers = 0;
        for (int broker = 0; broker < maxLoad.length; broker++) {
            if (!isShareFixed[broker] && (allRemaining || setLimits.isInWorstSet(broker))) {
                isShareFixed[broker] = true;
                bands.share[broker] = shareAt(broker, level);
                bands.poolOf[broker] = pool;
                fixedBrokers++;
            }
        }
        return fixedBrokers == 0 ? fixSharesOfPool(pool, level, true) : fixedBrokers;
    }

    private void roundSharesToBands() {
        for (int broker = 0; broker < minLoad.length; broker++) {
            bands.low[broker] = (int) Math.floor(bands.share[broker] + ROUNDING_TOLERANCE);
            bands.high[broker] = (int) Math.ceil(bands.share[broker] - ROUNDING_TOLERANCE);
        }
    }
}
