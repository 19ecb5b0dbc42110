// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

import io.quorate.health.group.GroupStatus;
import io.quorate.health.group.LagTime;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Derives a group's status in one partition from the last ten polls, which {@link GroupWindow} adds. The rules are those of Burrow, with
 * three differences:
 *
 * <ul>
 *   <li>A group that had read everything, or all but transaction markers, is not stalled while the log is idle. Nor is it stalled just
 *       after a write, because it has had no time to commit.
 *   <li>A stall lasts until the group commits again, even if the log becomes idle again.
 *   <li>Whether the lag shrinks is judged from commit to commit, by {@link LagTrend}.
 * </ul>
 */
final class PartitionWindow {
    static final int WINDOW_POLLS = 10;

    /** The largest lag that may consist only of transaction markers. Consumers never receive those, so such a lag can stay. */
    static final long MAX_MARKER_LAG = 100;

    private final long[] commits = new long[WINDOW_POLLS];
    private final long[] lags = new long[WINDOW_POLLS];
    private EndHistory ends = new EndHistory();
    private int polls;
    private LagTrend trend = new LagTrend();
    private long lastEnd;

    /** Null unless the commit went backwards and the group has not caught up since. */
    private @Nullable Rewind rewind;

    /** {@code formerLag} is the lag at the last commit before the rewind. A group that always runs behind gets no nearer than that. */
    private record Rewind(long toOffset, long formerLag) {}

    /** The lag and the log end offset at the poll that first observed the current commit. */
    private long lagAtCommit;

    private long endAtCommit;

    /** The polls since the commit last changed at which the log end was beyond {@code endAtCommit}. */
    private int pollsSinceWritten;

    /** The consecutive polls at which the group had lag and the commit had not changed. */
    private int pollsWaiting;

    /** The log start at the last poll if it was after the commit, or else 0. */
    private long startAfterCommit;

    private boolean lostRecords;

    /** Whether a poll has shown the group without lag, which never happens if it commits the last offset instead of the next one. */
    private boolean hasReachedEnd;

    /**
     * Records one poll.
     *
     * @param lag the offsets that the group can still read
     * @param lost the offsets between the commit and the log start, which were deleted; 0 if the commit is within the log
     */
    void add(long commit, long lag, long lost, long millis) {
        long end = commit + lost + lag;
        pollsWaiting = polls == 0 || commit != commits[polls - 1] || lag == 0 ? 0 : pollsWaiting + 1;
        if (polls > 0) {
            resetIfCommitWentBack(commit, end);
        }
        if (polls == 0 || commit != commits[polls - 1]) {
            lagAtCommit = lag;
            endAtCommit = end;
            pollsSinceWritten = 0;
        } else if (end > endAtCommit) {
            pollsSinceWritten++;
        }
        push(commit, lag);
        trend.add(commit, end);
        // A final transaction marker may remain unread.
        if (rewind != null
                && (lag == 0 || trend.hasJustCaughtUp() || (advancedIn(1) && lag <= Math.max(1, rewind.formerLag())))) {
            rewind = null;
        }
        hasReachedEnd |= lag == 0 && commit > 0;
        lastEnd = end;
        ends.add(end, millis);
        // A commit can stay below the start of an empty log forever. After the first poll, a loss therefore counts only
        // if the log start (commit + lost) has moved.
        lostRecords = polls == 1
                ? lost > MAX_MARKER_LAG && lag > 0
                : commit + lost > startAfterCommit && moreThanMarkers(lost, commit + lost);
        startAfterCommit = lost > 0 ? commit + lost : 0;
    }

    /**
     * Whether the deleted offsets were probably records rather than transaction markers. A single offset never counts, and a few count only
     * if the group had a backlog or was stalled.
     */
    private boolean moreThanMarkers(long lost, long start) {
        // The group had a backlog if its lag at the last commit was too large to be markers, or if it committed
        // recently and the log already reached beyond its new start then.
        boolean backlog = lagAtCommit > MAX_MARKER_LAG || (advancedIn(WINDOW_POLLS) && endAtCommit > start);
        return lost > MAX_MARKER_LAG || (lost > 1 && (backlog || pollsSinceWritten >= WINDOW_POLLS - 1));
    }

    /** Whether the last poll found newly deleted records that the group had not committed. */
    boolean lostRecords() {
        return lostRecords;
    }

    /** If the commit went backwards, empties the window and records whether the group was rewound. */
    private void resetIfCommitWentBack(long commit, long end) {
        if (commit >= commits[polls - 1]) {
            return;
        }
        // If the log end went back too, the topic was recreated, which is not a rewind.
        if (end >= lastEnd) {
            rewind = new Rewind(commit, rewind == null ? lagAtCommit : rewind.formerLag());
        } else {
            rewind = null;
            ends = new EndHistory();
        }
        trend = new LagTrend();
        polls = 0;
    }

    private void push(long commit, long lag) {
        if (polls == WINDOW_POLLS) {
            System.arraycopy(commits, 1, commits, 0, WINDOW_POLLS - 1);
            System.arraycopy(lags, 1, lags, 0, WINDOW_POLLS - 1);
            polls--;
        }
        commits[polls] = commit;
        lags[polls] = lag;
        polls++;
    }

    LagTime behind(long nowMillis) {
        return lag() == 0 ? LagTime.NONE : ends.age(lastEnd - lag(), nowMillis);
    }

    long lag() {
        return lags[polls - 1];
    }

    /** Whether the commit has advanced within this many polls. */
    boolean advancedIn(int lastPolls) {
        int from = Math.max(0, polls - 1 - lastPolls);
        return commits[polls - 1] > commits[from];
    }

    /**
     * Returns the status in this partition.
     *
     * @param allowedPolls for how many polls an unchanged commit is not a stall, because the group commits at checkpoints; 0 if it does not
     * @param holdsRecords whether the lag is known to be more than transaction markers
     */
    PartitionVerdict verdict(int allowedPolls, boolean holdsRecords) {
        PartitionVerdict verdict = verdict(holdsRecords);
        if (verdict.status() == GroupStatus.STALLED && allowedPolls > 0 && pollsWaiting <= allowedPolls) {
            verdict = trend.direction() == LagTrend.Direction.DOES_NOT_CATCH_UP
                    ? lagging()
                    : new PartitionVerdict(GroupStatus.OK, "commits at intervals, and has a lag of " + lag());
        }
        return rewind == null || verdict.status() == GroupStatus.STALLED
                ? verdict
                : new PartitionVerdict(
                        GroupStatus.REWOUND,
                        "was rewound to offset " + rewind.toOffset() + " and has a lag of " + lag());
    }

    private PartitionVerdict verdict(boolean holdsRecords) {
        long commit = commits[polls - 1];
        boolean advanced = commit > commits[0];
        if (hadNoLag() || (advanced && trend.direction() == LagTrend.Direction.KEEPS_UP)) {
            return new PartitionVerdict(GroupStatus.OK, "is keeping up");
        }
        if (pollsSinceWritten >= WINDOW_POLLS - 1) {
            return new PartitionVerdict(
                    GroupStatus.STALLED,
                    "has been stuck at offset " + commit + " for " + pollsSinceWritten
                            + " polls since new records arrived, with a lag of " + lag());
        }
        if (polls < WINDOW_POLLS) {
            return new PartitionVerdict(
                    GroupStatus.UNKNOWN, "has been observed for only " + polls + " of " + WINDOW_POLLS + " polls");
        }
        if (advanced) {
            return trend.direction() == LagTrend.Direction.UNKNOWN
                    ? new PartitionVerdict(
                            GroupStatus.UNKNOWN, "has a lag of " + lag() + ", and was seen to commit only once")
                    : lagging();
        }
        // The commit has not changed in the whole window, and nothing was written for at least part of it.
        return lagAtCommit > MAX_MARKER_LAG || (holdsRecords && (lag() > 1 || hasReachedEnd))
                ? new PartitionVerdict(
                        GroupStatus.STALLED,
                        "is stuck at offset " + commit + " with a lag of " + lag()
                                + ", including records from before its last commit")
                : new PartitionVerdict(GroupStatus.OK, "has a lag of only " + lag() + ", and traffic is low");
    }

    private PartitionVerdict lagging() {
        return new PartitionVerdict(
                GroupStatus.LAGGING,
                "is consuming, but its lag of " + lag() + " has not shrunk over its recent commits");
    }

    private boolean hadNoLag() {
        return Arrays.stream(lags, 0, polls).anyMatch(lag -> lag == 0);
    }
}
