// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import java.util.Arrays;

/**
 * Chooses replicas whose sizes add up to at least a required number of bytes, and to as little more as it can find. {@link Shedding} uses
 * the choice to decide what leaves a broker or log dir. {@link Relief} and {@link LogDirShares} report the lower bounds in the plan.
 *
 * <p>The smallest such sum is a subset-sum problem, which is NP-hard, so {@link #choose} is a heuristic:
 *
 * <ol>
 *   <li>From the largest replica to the smallest, take each one that does not exceed the bytes that are still missing.
 *   <li>If bytes are still missing, make the one correction that overshoots least: add a replica, or exchange a taken replica for a larger
 *       one.
 * </ol>
 *
 * <p>The choice reaches the required bytes whenever all replicas together do. It need not be the best one, but with many replicas of varied
 * sizes, step 1 leaves almost nothing missing. Step 1 is one pass. Step 2 makes one search, and at most one more for each taken replica.
 *
 * <h2>Example</h2>
 *
 * <p>The sizes are 20, 25, 40 and 70, and 63 bytes are required. Step 1 skips 70, takes 40, skips 25 and takes 20, so 3 bytes are missing.
 * Adding 25 would overshoot by 22, exchanging 40 for 70 by 27, and exchanging 20 for 25 by 2. The choice is therefore 25 and 40. The lower
 * bounds are 63 bytes and one replica, because 70 alone would be enough. {@code TargetedExamplesTest} runs this example.
 */
final class Cover {
    /** The size of each replica in bytes, in ascending order and all above 0. A replica is known by its index in this array. */
    private final long[] ascendingSizes;

    private final long requiredBytes;

    Cover(long[] ascendingSizes, long requiredBytes) {
        this.ascendingSizes = ascendingSizes;
        this.requiredBytes = requiredBytes;
    }

    /** Whether all replicas together reach the required bytes. */
    boolean exists() {
        return Arrays.stream(ascendingSizes).sum() >= requiredBytes;
    }

    /** The fewest replicas that reach the required bytes, found by taking the largest first; all replicas if they are not enough. */
    int countLowerBound() {
        int count = 0;
        long sum = 0;
        while (sum < requiredBytes && count < ascendingSizes.length) {
            sum += ascendingSizes[ascendingSizes.length - ++count];
        }
        return count;
    }

    /**
     * A lower bound on the bytes of any sufficient choice. It has at least the required bytes, and at least {@link #countLowerBound} replicas,
     * which cannot be smaller than that many of the smallest.
     */
    long bytesLowerBound() {
        return Math.max(
                requiredBytes,
                Arrays.stream(ascendingSizes, 0, countLowerBound()).sum());
    }

    /** Returns, for each index of the sizes, whether that replica is chosen. Chooses all replicas if they are not enough. */
    boolean[] choose() {
        boolean[] taken = new boolean[ascendingSizes.length];
        long missingBytes = requiredBytes;
        for (int i = ascendingSizes.length - 1; i >= 0; i--) {
            if (ascendingSizes[i] <= missingBytes) {
                taken[i] = true;
                missingBytes -= ascendingSizes[i];
            }
        }
        if (missingBytes <= 0) {
            return taken;
        }
        // Each replica that is left exceeds the missing bytes. The first candidate is to add the smallest of them (-1
        // if none is left), and to drop nothing.
        int toAdd = smallestUntakenAtLeast(taken, missingBytes);
        int toDrop = -1;
        // Try to exchange each taken replica for the smallest one that also covers the missing bytes. Stop early if a
        // correction is exact.
        for (int i = 0; i < taken.length && (toAdd < 0 || overshoot(toAdd, toDrop, missingBytes) > 0); i++) {
            if (taken[i]) {
                int replacement = smallestUntakenAtLeast(taken, ascendingSizes[i] + missingBytes);
                if (replacement >= 0
                        && (toAdd < 0
                                || overshoot(replacement, i, missingBytes) < overshoot(toAdd, toDrop, missingBytes))) {
                    toAdd = replacement;
                    toDrop = i;
                }
            }
        }
        if (toAdd >= 0) {
            taken[toAdd] = true;
        }
        if (toDrop >= 0) {
            taken[toDrop] = false;
        }
        return taken;
    }

    /** The bytes by which the choice would exceed the requirement after a correction. {@code toDrop} is -1 if nothing is dropped. */
    private long overshoot(int toAdd, int toDrop, long missingBytes) {
        return ascendingSizes[toAdd] - missingBytes - (toDrop < 0 ? 0 : ascendingSizes[toDrop]);
    }

    /** Returns the index of the smallest replica that is not taken and has at least {@code bytes}, or -1 if there is none. */
    private int smallestUntakenAtLeast(boolean[] taken, long bytes) {
        int low = 0;
        int high = ascendingSizes.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (ascendingSizes[middle] < bytes) {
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
