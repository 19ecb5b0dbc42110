// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Knows how much load any set of brokers can hold, and finds the set that given loads overfill most. {@link FairShares} asks it at each
 * step of its bisection. Frozen partitions are left out of both the limits and the loads.
 *
 * <h2>The limit of a set</h2>
 *
 * <p>A partition has at most one replica on a broker. An even spread ({@link RackSpread}) gives each rack up to L replicas, the level, and
 * puts E extra replicas into different racks. A set with b(g) brokers in rack g therefore holds at most this much of N partitions that have
 * the same replication factor:
 *
 * <pre>{@code
 * N * (sum over all racks g of min(b(g), L)  +  min(E, number of racks g with b(g) > L))
 * }</pre>
 *
 * <p>The limit is the sum of this over all factors. The term in parentheses is the rank function of a matroid, so the sum is that of a
 * polymatroid. The <em>excess</em> of a set is its load minus its limit.
 *
 * <p>For example, 6 partitions with 3 replicas on 2 racks of 3 brokers have L = 1 and E = 1. One broker holds at most 6 replicas, a whole
 * rack 12, and two brokers of each rack together 18. With loads of 5, 5, 5 in one rack and 1, 1, 1 in the other, the worst set is the first
 * rack, with an excess of 3. {@code PlacementExamplesTest} checks this.
 *
 * <h2>The search</h2>
 *
 * <p>There are too many sets to try. Only the second minimum in the formula ties the racks together, so the search tries each <em>case</em>
 * of which side of it applies to each factor ({@link ExtraReplicaCases}). Within a case the racks are independent, and the worst k brokers of a
 * rack are its k most loaded ones, so it is enough to try each k. After sorting, a search costs cases x brokers x factors steps.
 */
public final class BrokerSetLimits {
    /**
     * An excess up to this many replicas counts as none. It is far below one replica divided among all brokers, and far above the rounding
     * error of the sums.
     */
    static final double EXCESS_TOLERANCE = 1e-6;

    /** Indexed by broker: its rack. */
    private final int[] rackOf;

    /** Indexed by rack: its brokers. Each search sorts them by descending load. */
    private final Integer[][] brokersOfRack;

    /**
     * Indexed by factor index, which counts the replication factors in use in ascending order: the summed weight of the partitions with
     * that factor, N in the formula.
     */
    private final double[] weight;

    /** Indexed by factor index: the replicas that an even spread gives each rack, L in the formula. */
    private final int[] level;

    /** Indexed by factor index: the number of racks that hold one replica more than the level, E in the formula. */
    private final int[] extraReplicas;

    /** The cases to try. Each is indexed by factor index: true if the second minimum is E, and false if it is the number of racks. */
    private final List<boolean[]> cases;

    /** Indexed by broker: whether it is in the set that the last search found. */
    private final boolean[] inWorstSet;

    private double maxExcess;

    /**
     * Computes the even spread of each replication factor in use.
     *
     * @param weightByFactor indexed by replication factor: the number, or the summed weight, of the partitions that have it
     * @param holdersInRack indexed by rack: how many of its brokers can hold replicas
     */
    BrokerSetLimits(PlacementTask task, double[] weightByFactor, int[] holdersInRack) {
        this.rackOf = task.rackOf;
        this.brokersOfRack = new Integer[task.rackCount][];
        for (int rack = 0; rack < task.rackCount; rack++) {
            int thisRack = rack;
            brokersOfRack[rack] = IntStream.range(0, rackOf.length)
                    .filter(broker -> rackOf[broker] == thisRack)
                    .boxed()
                    .toArray(Integer[]::new);
        }
        int[] factors = IntStream.range(1, weightByFactor.length)
                .filter(factor -> weightByFactor[factor] > 0)
                .toArray();
        this.weight = new double[factors.length];
        this.level = new int[factors.length];
        this.extraReplicas = new int[factors.length];
        RackSpread spread = new RackSpread(task);
        for (int i = 0; i < factors.length; i++) {
            weight[i] = weightByFactor[factors[i]];
            spread.computeForFactor(holdersInRack, factors[i]);
            level[i] = spread.level();
            extraReplicas[i] = spread.extraReplicas();
        }
        this.cases = ExtraReplicaCases.listCases(level, extraReplicas, holdersInRack);
        this.inWorstSet = new boolean[rackOf.length];
    }

    /**
     * Returns the largest excess of any set, or 0 if no set is overfull, and records that set for {@link #isInWorstSet}.
     *
     * @param load indexed by broker: the load that it would hold
     */
    double findMaxExcess(double[] load) {
        for (Integer[] brokers : brokersOfRack) {
            Arrays.sort(brokers, Comparator.comparingDouble(broker -> -load[broker]));
        }
        maxExcess = 0;
        Arrays.fill(inWorstSet, false);
        for (boolean[] limitedByExtras : cases) {
            double caseExcess = 0;
            for (int i = 0; i < limitedByExtras.length; i++) {
                // Where E is the limit, it counts once for the whole set. Otherwise each rack counts its own extra.
                caseExcess -= limitedByExtras[i] ? weight[i] * extraReplicas[i] : 0;
            }
            int[] chosenInRack = new int[brokersOfRack.length];
            for (int rack = 0; rack < brokersOfRack.length; rack++) {
                caseExcess += chooseWorstBrokersOfRack(rack, load, limitedByExtras, chosenInRack);
            }
            if (caseExcess > maxExcess) {
                maxExcess = caseExcess;
                recordWorstSet(chosenInRack);
            }
        }
        return maxExcess;
    }

    /**
     * Finds how many of a rack's most loaded brokers add the most excess in one case. Stores that number in {@code chosenInRack}, and
     * returns their excess, which is 0 if it is best to choose none.
     */
    private double chooseWorstBrokersOfRack(int rack, double[] load, boolean[] limitedByExtras, int[] chosenInRack) {
        double rackExcess = 0;
        double chosenLoad = 0;
        for (int count = 1; count <= brokersOfRack[rack].length; count++) {
            chosenLoad += load[brokersOfRack[rack][count - 1]];
            double room = 0;
            for (int i = 0; i < weight.length; i++) {
                room += weight[i] * (Math.min(count, level[i]) + (count > level[i] && !limitedByExtras[i] ? 1 : 0));
            }
            if (chosenLoad - room > rackExcess) {
                rackExcess = chosenLoad - room;
                chosenInRack[rack] = count;
            }
        }
        return rackExcess;
    }

    private void recordWorstSet(int[] chosenInRack) {
        Arrays.fill(inWorstSet, false);
        for (int rack = 0; rack < chosenInRack.length; rack++) {
            for (int i = 0; i < chosenInRack[rack]; i++) {
                inWorstSet[brokersOfRack[rack][i]] = true;
            }
        }
    }

    /** Returns whether a broker is in the set that the last search found. The set is empty if none was overfull. */
    boolean isInWorstSet(int broker) {
        return inWorstSet[broker];
    }
}
