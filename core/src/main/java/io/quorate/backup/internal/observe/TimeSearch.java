// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import java.util.OptionalLong;

/**
 * Finds the time of the record at an offset by asking which is the first offset that is not older than some time. Brokers
 * answer that from their time index; no record is read, and nobody needs to be allowed to read any.
 *
 * <p>The first offset at or after a time never falls when the time rises, whatever the order of timestamps in the log. So the
 * highest time whose first offset is not beyond the one looked for can be bisected. It is the highest timestamp of the
 * records up to there.
 *
 * <p>Each question costs a round trip, so the first ones guess that records arrived at a steady rate.
 */
final class TimeSearch {
    private static final int GUESSES = 8;

    /** The oldest record, the guesses, the 63 bits of a time, and the round that finds nothing left to ask. */
    static final int MOST_ROUNDS = 1 + GUESSES + 63 + 1;

    private final long offset;
    /** The lower bound: the highest time known to lead to an offset at or before the wanted one; -1 until there is one. */
    private long lowerTime;
    /** The exclusive upper bound of the timestamp that is searched for. */
    private long upperTime;

    private long lowerOffset;
    private long upperOffset;
    private int answers;

    /**
     * Starts a search.
     *
     * @param offset the offset whose record's time is looked for; in the log, and not its end
     * @param highest the record with the highest timestamp of the log
     */
    TimeSearch(long offset, LogOffsets.Found highest) {
        this.offset = offset;
        this.lowerTime = -1;
        this.upperTime = highest.timestamp() + 1;
        this.upperOffset = highest.offset() + 1;
    }

    /** Returns the time to ask for next; empty if the answer is known. */
    OptionalLong next() {
        long width = upperTime - lowerTime;
        if (width <= 1) {
            return OptionalLong.empty();
        }
        // Aims between the record and the one before it, because the answer is the next record.
        double share = (offset - lowerOffset - 0.5) / Math.max(0.5, upperOffset - lowerOffset - 0.5);
        // First ask for time 0, which finds the oldest record. Then interpolate GUESSES times, and then bisect.
        long step = answers == 0 ? 1 : answers <= GUESSES ? Math.round(share * (double) width) : width / 2;
        return OptionalLong.of(lowerTime + Math.max(1, Math.min(width - 1, step)));
    }

    /** Learns from the first record that is not older than the time that was asked for. */
    void answered(long asked, LogOffsets.Found first) {
        answers++;
        if (first.offset() < 0 || first.offset() > offset) {
            // The time was too late: no record is that new (a negative offset), or only one after the wanted offset.
            upperTime = asked;
            upperOffset = first.offset() < 0 ? upperOffset : first.offset();
        } else if (first.offset() == offset) {
            // Everything before is older, so its own time is the highest up to it.
            lowerTime = first.timestamp();
            upperTime = lowerTime + 1;
        } else {
            lowerTime = Math.max(asked, first.timestamp());
            lowerOffset = first.offset();
        }
    }

    /** Returns the time; empty if no record up to the offset has one. */
    OptionalLong found() {
        return lowerTime < 0 ? OptionalLong.empty() : OptionalLong.of(lowerTime);
    }
}
