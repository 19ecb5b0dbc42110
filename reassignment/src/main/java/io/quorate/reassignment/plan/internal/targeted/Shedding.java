// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Moves a number of bytes off one broker or log dir, and tries to copy little more than that. {@link Relief} and {@link LogDirShares} call
 * it for each source that is above its limit. This class decides which replicas leave, and the caller decides where each one goes.
 *
 * <p>It also defines the gain below which {@code RelieveBrokers} and {@code EvenLogDirs} plan nothing ({@link #negligibleGain}).
 */
final class Shedding {
    /**
     * The part of the byte tolerance that is negligible. With the default tolerance of 5 %, that is 2 % of a source's movable bytes. The
     * Javadoc of {@code ReassignmentGoal} states this value to users.
     */
    static final double NEGLIGIBLE_PART_OF_TOLERANCE = 0.4;

    /** How often one call asks {@link Cover} for a choice, before it falls back to trying the replicas one by one. */
    private static final int MAX_COVER_ATTEMPTS = 16;

    private Shedding() {}

    /**
     * Offers replicas of one source to {@code tryMove} until enough bytes have left, or every replica has been offered once.
     *
     * <p>{@link Cover} does not know whether a replica will find a place. If some of its choice do not, it chooses again among the untried
     * replicas, for the bytes that still have to leave.
     *
     * @param replicas the caller's ids of the replicas that may leave, in ascending order of size
     * @param sizes their sizes in bytes, in the same order; all above 0
     * @param excessBytes how many bytes should leave
     * @param tryMove moves the replica with the given id if there is a place for it, and returns whether it did
     * @return the excess that remains; negative if more bytes left than had to
     */
    static long shedBytes(int[] replicas, long[] sizes, long excessBytes, IntPredicate tryMove) {
        // Indexes into replicas and sizes.
        int[] untried = IntStream.range(0, replicas.length).toArray();
        long movedBytes = 0;
        for (int attempt = 0;
                attempt < MAX_COVER_ATTEMPTS && movedBytes < excessBytes && untried.length > 0;
                attempt++) {
            boolean[] chosen = new Cover(sizesAt(sizes, untried), excessBytes - movedBytes).choose();
            // Offer the largest replica of the choice first.
            for (int i = chosen.length - 1; i >= 0; i--) {
                movedBytes += chosen[i] && tryMove.test(replicas[untried[i]]) ? sizes[untried[i]] : 0;
            }
            int[] offered = untried;
            untried = IntStream.range(0, chosen.length)
                    .filter(i -> !chosen[i])
                    .map(i -> offered[i])
                    .toArray();
        }
        // If the attempts are used up and an excess remains, offer the untried replicas, the smallest first.
        for (int i = 0; i < untried.length && movedBytes < excessBytes; i++) {
            movedBytes += tryMove.test(replicas[untried[i]]) ? sizes[untried[i]] : 0;
        }
        return excessBytes - movedBytes;
    }

    /**
     * The reduction of a source's excess, in bytes, that is too small to be worth a plan. A plan stops right at the limit, so without this
     * margin any traffic would give the next plan something to move.
     *
     * @param sizes the sizes of the source's movable replicas
     * @param tolerance the request's byte tolerance, as a fraction
     */
    static double negligibleGain(long[] sizes, double tolerance) {
        return NEGLIGIBLE_PART_OF_TOLERANCE * tolerance * Arrays.stream(sizes).sum();
    }

    private static long[] sizesAt(long[] sizes, int[] indexes) {
        return Arrays.stream(indexes).mapToLong(i -> sizes[i]).toArray();
    }
}
