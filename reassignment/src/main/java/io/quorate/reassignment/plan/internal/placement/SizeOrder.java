// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.reassignment.plan.ReplicaMap;
import java.util.function.IntToDoubleFunction;

/**
 * Sorts the partitions by ascending size. The package {@code totals} uses the order to move small partitions where it has a choice, and to
 * fill the holes of large ones first. The package {@code spread} sorts by another amount.
 *
 * <p>It is a least-significant-digit radix sort with three passes, so it takes linear time. Sizes are compared as floats, so two that
 * differ by less than a millionth may count as equal. Equal sizes keep the order of their partitions, and an unknown size counts as 0.
 */
public final class SizeOrder {
    /** The bits that one pass sorts by. Three passes cover the 32 bits of a float. */
    private static final int DIGIT_BITS = 11;

    private static final int DIGIT_MASK = (1 << DIGIT_BITS) - 1;

    private SizeOrder() {}

    /** Returns all partitions in ascending order of their bytes. */
    public static int[] smallestFirst(ReplicaMap cluster) {
        return smallestFirst(cluster.partitionCount(), cluster::size);
    }

    /** Returns all partitions in ascending order of any amount. */
    public static int[] smallestFirst(int partitionCount, IntToDoubleFunction size) {
        int[] keys = new int[partitionCount];
        int[] order = new int[partitionCount];
        for (int partition = 0; partition < partitionCount; partition++) {
            // The bit patterns of non-negative floats have the same order as their values.
            keys[partition] = Float.floatToIntBits((float) Math.max(0, size.applyAsDouble(partition)));
            order[partition] = partition;
        }
        int[] nextOrder = new int[partitionCount];
        for (int shift = 0; shift < Integer.SIZE; shift += DIGIT_BITS) {
            int[] bucketStart = new int[DIGIT_MASK + 2];
            for (int key : keys) {
                bucketStart[((key >>> shift) & DIGIT_MASK) + 1]++;
            }
            for (int i = 0; i < DIGIT_MASK; i++) {
                bucketStart[i + 1] += bucketStart[i];
            }
            for (int partition : order) {
                nextOrder[bucketStart[(keys[partition] >>> shift) & DIGIT_MASK]++] = partition;
            }
            int[] swap = order;
            order = nextOrder;
            nextOrder = swap;
        }
        return order;
    }
}
