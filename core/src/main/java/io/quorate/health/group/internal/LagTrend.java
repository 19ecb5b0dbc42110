// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Tells {@link PartitionWindow} whether a group keeps up in one partition, judged from commit to commit. The polls in between say nothing:
 * there the lag always grows, and each commit lowers it.
 *
 * <p>A commit happens at an unknown time between two polls, so its lag is known only within bounds, and input comes in bursts. One lower lag
 * therefore proves little. The trend turns only if the lags at the commits of a whole window lie clear of those of an earlier window, however
 * long that takes.
 */
final class LagTrend {
    enum Direction {
        UNKNOWN,
        KEEPS_UP,
        DOES_NOT_CATCH_UP
    }

    /** The bounds of the lag at a commit, from the log ends at the polls before and after it. */
    private record Commit(long poll, long minLag, long maxLag) {}

    /** The commits since the group last caught up, as far back as is needed to span a window. A group that keeps up has none. */
    private final List<Commit> commits = new ArrayList<>();

    private long poll;
    private long lastOffset;
    private long lastEnd;
    private long endBeforeLastCommit;

    /** The last poll that showed that the group had caught up, or 0 if there is none. */
    private long caughtUpAt;

    private boolean rising;

    /** While the lag rises, the highest level that it has kept for a window. Otherwise the lowest that it has stayed under for a window. */
    private long turningPoint = Long.MAX_VALUE;

    /** Records one poll. */
    void add(long offset, long end) {
        poll++;
        boolean committed = poll > 1 && offset > lastOffset;
        // On a busy topic no poll finds a lag of 0. But a group that gets to the log end at any time between two
        // commits has read everything that was there before the first of them.
        if (offset >= end || (committed && offset >= endBeforeLastCommit)) {
            caughtUpAt = poll;
            commits.clear();
            rising = false;
            turningPoint = Long.MAX_VALUE;
        } else if (committed) {
            if (commits.isEmpty() && end == endBeforeLastCommit) {
                // Nothing was written since the previous offset was seen, so its lag is known although its commit is
                // not.
                commits.add(new Commit(poll - 1, end - lastOffset, end - lastOffset));
            }
            addCommit(new Commit(poll, lastEnd - offset, end - offset));
        }
        if (poll == 1 || offset >= end) {
            endBeforeLastCommit = end;
        } else if (committed) {
            endBeforeLastCommit = lastEnd;
        }
        lastOffset = offset;
        lastEnd = end;
    }

    private void addCommit(Commit commit) {
        commits.add(commit);
        long windowStart = poll - PartitionWindow.WINDOW_POLLS;
        while (commits.size() > 2 && commits.get(1).poll() <= windowStart) {
            commits.removeFirst();
        }
        if (commits.getFirst().poll() > windowStart) {
            return;
        }
        long lowest = commits.stream().mapToLong(Commit::minLag).min().orElseThrow();
        long highest = commits.stream().mapToLong(Commit::maxLag).max().orElseThrow();
        if (rising ? commit.maxLag() < turningPoint : lowest > turningPoint) {
            rising = !rising;
            turningPoint = rising ? lowest : highest;
        } else {
            turningPoint = rising ? Math.max(turningPoint, lowest) : Math.min(turningPoint, highest);
        }
    }

    /** Whether the last poll showed that the group has caught up. */
    boolean hasJustCaughtUp() {
        return caughtUpAt == poll;
    }

    /** Returns the direction at the last commit, however long ago that was. */
    Direction direction() {
        if (caughtUpAt > 0
                && (commits.isEmpty() || commits.getLast().poll() - caughtUpAt < PartitionWindow.WINDOW_POLLS)) {
            return Direction.KEEPS_UP;
        }
        if (caughtUpAt == 0 && commits.size() < 2) {
            return Direction.UNKNOWN;
        }
        boolean hasShrunk = IntStream.range(1, commits.size())
                .anyMatch(i -> commits.get(i).maxLag() < commits.get(i - 1).maxLag());
        return hasShrunk && !rising ? Direction.KEEPS_UP : Direction.DOES_NOT_CATCH_UP;
    }
}
