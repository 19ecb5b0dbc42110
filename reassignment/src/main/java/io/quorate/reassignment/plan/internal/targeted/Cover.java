// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import java.util.Arrays;

/**
 * Which of some replicas to take so that they hold at least a number of bytes, and no more than that takes.
 *
 * <p>To find the least sum is the knapsack problem. This takes what fits from large to small, and covers the rest by one more
 * replica, or by a larger one in the place of one that was taken, whichever is less: with many replicas the rest is next to
 * nothing. {@link #leastBytes} and {@link #leastCount} hold for any choice.
 */
final class Cover {
    private final long[] ascending;
    private final long wanted;

    /** Takes sizes in ascending order, all above 0. */
    Cover(long[] ascending, long wanted) {
        this.ascending = ascending;
        this.wanted = wanted;
    }

    /** Whether all of them together are enough. */
    boolean exists() {
        return Arrays.stream(ascending).sum() >= wanted;
    }

    /** No choice has fewer replicas: so many of the largest are needed. */
    int leastCount() {
        int count = 0;
        long sum = 0;
        while (sum < wanted && count < ascending.length) {
            sum += ascending[ascending.length - ++count];
        }
        return count;
    }

    /** No choice has fewer bytes: what is wanted, and so many replicas as are needed at their smallest. */
    long leastBytes() {
        return Math.max(wanted, Arrays.stream(ascending, 0, leastCount()).sum());
    }

    /** Returns which to take, by their place. */
    boolean[] choose() {
        boolean[] taken = new boolean[ascending.length];
        long rest = wanted;
        for (int i = ascending.length - 1; i >= 0; i--) {
            if (ascending[i] <= rest) {
                taken[i] = true;
                rest -= ascending[i];
            }
        }
        if (rest <= 0) {
            return taken;
        }
        int add = next(taken, rest);
        int drop = -1;
        for (int i = 0; i < taken.length && (add < 0 || excess(add, drop, rest) > 0); i++) {
            if (taken[i]) {
                int other = next(taken, ascending[i] + rest);
                if (other >= 0 && (add < 0 || excess(other, i, rest) < excess(add, drop, rest))) {
                    add = other;
                    drop = i;
                }
            }
        }
        if (add >= 0) {
            taken[add] = true;
        }
        if (drop >= 0) {
            taken[drop] = false;
        }
        return taken;
    }

    private long excess(int add, int drop, long rest) {
        return ascending[add] - rest - (drop < 0 ? 0 : ascending[drop]);
    }

    /** The smallest that is not taken and has at least so many bytes, or -1. */
    private int next(boolean[] taken, long bytes) {
        int low = 0;
        int high = ascending.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (ascending[middle] < bytes) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        while (low < taken.length && taken[low]) {
            low++;
        }
        return low < taken.length ? low : -1;
    }
}
