// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.load.WorkloadException;
import java.time.Instant;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;

/**
 * Gives each check a range of {@link Ledger#IDS} ids. No other check has an id of the range, and neither has the output, so that rows of
 * earlier tests cannot stand in for lost items. Thread-safe.
 */
final class ItemIds {
    static final ItemIds OF_THIS_JVM = new ItemIds();

    private static final int RANGES = Integer.MAX_VALUE / Ledger.IDS - 1;

    /** Above the ids that {@link #reserveLowest} gives to a thousand checks, which a shared cluster may have seen too. */
    private static final int LOWEST_BY_CLOCK = 1_001 * Ledger.IDS;

    private static final int IDS_BY_CLOCK = Integer.MAX_VALUE - Ledger.IDS - LOWEST_BY_CLOCK;

    /** About nine days of the clock. The range right after a taken one would belong to a run that starts 100 seconds later. */
    private static final long DETOUR = 782_000_003;

    private final NavigableSet<Long> firstIds = new TreeSet<>();

    /** Returns the first id of the lowest free range, for a cluster that no earlier build has used. */
    int reserveLowest(Set<Long> inOutput) {
        return reserve(attempt -> (attempt + 1) * Ledger.IDS + 1, inOutput);
    }

    /**
     * Returns the first id of a range for a cluster that earlier builds may have used. The application may remember their ids although the
     * output does not show them. The first id grows by one each millisecond, which is the highest rate of items, and wraps after 23 days.
     */
    int reserveByClock(Instant now, Set<Long> inOutput) {
        return reserve(
                attempt -> LOWEST_BY_CLOCK + Math.floorMod(now.toEpochMilli() + attempt * DETOUR, IDS_BY_CLOCK),
                inOutput);
    }

    private synchronized int reserve(IntUnaryOperator firstIdOfAttempt, Set<Long> inOutput) {
        NavigableSet<Long> output = new TreeSet<>(inOutput);
        for (int attempt = 0; attempt < RANGES; attempt++) {
            long first = firstIdOfAttempt.applyAsInt(attempt);
            long end = first + Ledger.IDS;
            if (output.subSet(first, end).isEmpty()
                    && firstIds.subSet(first - Ledger.IDS, false, end, false).isEmpty()) {
                firstIds.add(first);
                return (int) first;
            }
        }
        throw new WorkloadException("The output has ids in every range that items could use. Empty it first.", null);
    }
}
