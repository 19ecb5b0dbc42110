// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Lists the cases that {@link BrokerSetLimits} must try in its search for an overfull set of brokers. It runs once, when that class is created.
 *
 * <p>For a replication factor with level L and E extra replicas, a set holds min(E, R) extra replicas of each partition. R is the number of
 * racks in which the set has more than L brokers. A <em>case</em> says for each factor whether it is <em>limited by its extras</em>, which
 * means that R is at least E.
 *
 * <p>To try all combinations would double the work with each factor, but most of them cannot occur. R depends only on the level, so the
 * factors of one level become limited in the order of their E. Also, R cannot grow with the level, so the choice for one level bounds the
 * next. With r racks and n levels there are at most (r + n choose n) cases, however many factors there are.
 *
 * <p>For example, on three racks of two brokers, factors 4 and 5 both have level 1, with E = 1 and E = 2. There are three cases: both are
 * limited (R is 2 or 3), only factor 4 is (R is 1), or neither is (R is 0). {@code PlacementExamplesTest} checks this.
 */
final class ExtraReplicaCases {
    /**
     * The most cases that are listed, which is more than any cluster needs whose partitions have a handful of replicas. Beyond it, some
     * overfull sets are missed, so the shares can be too even to be reached. The set of all brokers is always covered, by the first case.
     */
    private static final int MAX_CASES = 4096;

    /** Indexed by the factor index of {@link BrokerSetLimits}: the factor's level, L. */
    private final int[] level;

    /** Indexed by factor index: the factor's extra replicas, E. */
    private final int[] extraReplicas;

    /** Indexed by the depth of the recursion: a level, in ascending order. */
    private final int[] distinctLevels;

    /**
     * Indexed by depth: the distinct values of E at that level, ascending. Values that need no case of their own are left out: 0, and those
     * that R cannot exceed.
     */
    private final int[][] thresholds;

    /** Indexed by factor index: the case that is being built. */
    private final boolean[] limitedByExtras;

    private final List<boolean[]> cases = new ArrayList<>();

    private ExtraReplicaCases(int[] level, int[] extraReplicas, int[] holdersInRack) {
        this.level = level;
        this.extraReplicas = extraReplicas;
        this.distinctLevels = Arrays.stream(level).distinct().sorted().toArray();
        this.thresholds = new int[distinctLevels.length][];
        for (int depth = 0; depth < distinctLevels.length; depth++) {
            int thisLevel = distinctLevels[depth];
            long racksAboveLevel = Arrays.stream(holdersInRack)
                    .filter(holders -> holders > thisLevel)
                    .count();
            thresholds[depth] = IntStream.range(0, level.length)
                    .filter(i -> level[i] == thisLevel && extraReplicas[i] > 0 && extraReplicas[i] < racksAboveLevel)
                    .map(i -> extraReplicas[i])
                    .distinct()
                    .sorted()
                    .toArray();
        }
        this.limitedByExtras = new boolean[level.length];
        addCases(0, Integer.MAX_VALUE);
    }

    /**
     * Returns the cases. Each is indexed by factor index, and says whether that factor is limited by its extras.
     *
     * @param level indexed by factor index: the replicas that an even spread gives each rack
     * @param extraReplicas indexed by factor index: the number of racks that hold one more
     * @param holdersInRack indexed by rack: how many of its brokers can hold replicas
     */
    static List<boolean[]> listCases(int[] level, int[] extraReplicas, int[] holdersInRack) {
        return new ExtraReplicaCases(level, extraReplicas, holdersInRack).cases;
    }

    /**
     * Adds the cases for the levels from {@code depth} on, given that R is at most {@code maxRacks}. Each round of the loop takes one range
     * of R between two thresholds, from the highest range to the lowest.
     */
    private void addCases(int depth, int maxRacks) {
        if (depth == distinctLevels.length) {
            cases.add(limitedByExtras.clone());
            return;
        }
        for (int i = thresholds[depth].length; i >= 0 && cases.size() < MAX_CASES; i--) {
            int minRacks = i == 0 ? 0 : thresholds[depth][i - 1];
            if (minRacks <= maxRacks) {
                markLimitedFactors(distinctLevels[depth], minRacks);
                addCases(
                        depth + 1,
                        i == thresholds[depth].length ? maxRacks : Math.min(maxRacks, thresholds[depth][i] - 1));
            }
        }
    }

    private void markLimitedFactors(int thisLevel, int minRacks) {
        for (int i = 0; i < level.length; i++) {
            if (level[i] == thisLevel) {
                limitedByExtras[i] = extraReplicas[i] <= minRacks;
            }
        }
    }
}
