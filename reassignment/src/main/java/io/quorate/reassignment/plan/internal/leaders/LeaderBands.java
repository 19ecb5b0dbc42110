// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.leaders;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Computes how many partitions each broker should lead: its band, from the floor to the ceiling of its share. {@link LeaderBalance} creates
 * the bands, and {@link LeaderFlow} tries to reach them.
 *
 * <p>A broker's share is its part, by weight, of the leaderships of its pool. At first, all brokers form one pool. If a flow fails,
 * {@link LeaderBalance} calls {@link #splitPools}: the brokers where the surplus is stuck become a new pool, and the others stay in the old
 * one. No order of the replicas lets the stuck brokers together lead fewer partitions, so the best result is that each pool is even in
 * itself.
 */
final class LeaderBands {
    /** Shares are computed in floating point. A share that is this close to a whole number counts as that number. */
    private static final double EPSILON = 1e-9;

    /** By broker index: the weight, to which its share is proportional; 0 if it may not lead. */
    private final double[] weight;

    /** By broker index: the number of its pool, from 0. */
    private final int[] pool;

    /** By broker index: the fewest partitions that it should lead. */
    private final int[] low;

    /** By broker index: the most partitions that it should lead. */
    private final int[] high;

    /** By pool: the leaderships that are left when each of its brokers has the low end of its band. */
    private int[] remainder = {};

    private int poolCount = 1;

    LeaderBands(double[] weight, int[] leaderCounts) {
        this.weight = weight;
        this.pool = new int[weight.length];
        this.low = new int[weight.length];
        this.high = new int[weight.length];
        computeBands(leaderCounts);
    }

    int poolCount() {
        return poolCount;
    }

    int pool(int broker) {
        return pool[broker];
    }

    int low(int broker) {
        return low[broker];
    }

    /** How many leaderships a broker may have above the low end of its band: 0 if its share is a whole number, and otherwise 1. */
    int width(int broker) {
        return high[broker] - low[broker];
    }

    /** How many brokers of a pool must end at the high end of their bands, one above the low end. */
    int remainder(int ofPool) {
        return remainder[ofPool];
    }

    /**
     * Moves the stuck brokers of each pool into a new pool, and computes all bands again from the current counts, which are indexed by
     * broker.
     */
    void splitPools(IntPredicate stuck, int[] leaderCounts) {
        // By old pool: the new pool of its stuck brokers. 0 stands for none yet, because no new pool has that number.
        int[] newPoolOf = new int[poolCount];
        int poolCountBefore = poolCount;
        for (int broker = 0; broker < pool.length; broker++) {
            if (stuck.test(broker)) {
                int oldPool = pool[broker];
                if (newPoolOf[oldPool] == 0) {
                    newPoolOf[oldPool] = poolCount++;
                }
                pool[broker] = newPoolOf[oldPool];
            }
        }
        if (poolCount > poolCountBefore) {
            computeBands(leaderCounts);
        }
    }

    private void computeBands(int[] leaderCounts) {
        long[] unassigned = new long[poolCount];
        double[] poolWeight = new double[poolCount];
        for (int broker = 0; broker < pool.length; broker++) {
            unassigned[pool[broker]] += leaderCounts[broker];
            poolWeight[pool[broker]] += weight[broker];
        }
        long[] poolTotal = unassigned.clone();
        for (int broker = 0; broker < pool.length; broker++) {
            double share = weight[broker] > 0 ? poolTotal[pool[broker]] * weight[broker] / poolWeight[pool[broker]] : 0;
            low[broker] = (int) Math.floor(share + EPSILON);
            high[broker] = (int) Math.ceil(share - EPSILON);
            unassigned[pool[broker]] -= low[broker];
        }
        remainder = Arrays.stream(unassigned).mapToInt(Math::toIntExact).toArray();
    }
}
