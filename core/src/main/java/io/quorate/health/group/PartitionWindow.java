// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group;

/**
 * The last looks at a group in one partition. The rules are those of Burrow, with two differences. A log in which nothing
 * was written is no stall, and one that has just been written to is none yet: a group that had read everything, or all but
 * the markers of transactions, has had no time to commit. And a stall lasts until the group continues, also when the log
 * rests again.
 */
final class PartitionWindow {
    static final int LOOKS = 10;

    /** Markers of transactions that no consumer gets; a group that has read everything may stay that far behind. */
    static final long MARKERS = 100;

    private final long[] commits = new long[LOOKS];
    private final long[] lags = new long[LOOKS];
    private final EndHistory ends = new EndHistory();
    private int looks;
    private boolean rewound;
    private long lastEnd;

    /** At the last commit: how far behind it was, and where the log ended. */
    private long lagAtCommit;

    private long endAtCommit;

    /** How many looks since then found the log longer. */
    private int looksSinceWritten;

    /** How many looks since then found something to read. */
    private int looksWaiting;

    /** The log start at the last poll if it was after the commit, or else 0. */
    private long startAfterCommit;

    private boolean lostRecords;

    void add(long commit, long lag, long lost, long millis) {
        long end = commit + lost + lag;
        looksWaiting = looks == 0 || commit != commits[looks - 1] || lag == 0 ? 0 : looksWaiting + 1;
        if (looks > 0) {
            compare(commit, end);
        }
        if (looks == 0 || commit != commits[looks - 1]) {
            lagAtCommit = lag;
            endAtCommit = end;
            looksSinceWritten = 0;
        } else if (end > endAtCommit) {
            looksSinceWritten++;
        }
        push(commit, lag);
        if (lag == 0 || (rewound && looks == LOOKS)) {
            rewound = false;
        }
        lastEnd = end;
        ends.add(end, millis);
        // A commit can stay below the start of an empty log for ever, so only a start that moves is news.
        lostRecords = looks == 1
                ? lost > MARKERS && lag > 0
                : commit + lost > startAfterCommit && moreThanMarkers(lost, commit + lost);
        startAfterCommit = lost > 0 ? commit + lost : 0;
    }

    /** A few deleted offsets count as records only if the group had a backlog, or was stalled. */
    private boolean moreThanMarkers(long lost, long start) {
        boolean backlog = lagAtCommit > MARKERS || (advancedIn(LOOKS) && endAtCommit > start);
        return lost > MARKERS || (lost > 1 && (backlog || looksSinceWritten >= LOOKS - 1));
    }

    /** Whether the last poll found newly deleted records that the group had not committed. */
    boolean lostRecords() {
        return lostRecords;
    }

    private void compare(long commit, long end) {
        if (commit >= commits[looks - 1]) {
            return;
        }
        // Only a topic that was made again goes back on both sides.
        rewound = end >= lastEnd;
        looks = 0;
    }

    private void push(long commit, long lag) {
        if (looks == LOOKS) {
            System.arraycopy(commits, 1, commits, 0, LOOKS - 1);
            System.arraycopy(lags, 1, lags, 0, LOOKS - 1);
            looks--;
        }
        commits[looks] = commit;
        lags[looks] = lag;
        looks++;
    }

    LagTime behind(long nowMillis) {
        return lag() == 0 ? LagTime.NONE : ends.age(lastEnd - lag(), nowMillis);
    }

    long lag() {
        return lags[looks - 1];
    }

    /** Whether it went on in the last so many looks. */
    boolean advancedIn(int lastLooks) {
        int from = Math.max(0, looks - 1 - lastLooks);
        return commits[looks - 1] > commits[from];
    }

    /** {@code patience}: for how many looks a commit that stays is no stall, because the group commits at checkpoints. */
    PartitionVerdict verdict(int patience) {
        PartitionVerdict verdict = verdict();
        return verdict.status() == GroupStatus.STALLED && patience > 0 && looksWaiting <= patience
                ? new PartitionVerdict(GroupStatus.OK, "commits at intervals, and has a lag of " + lag())
                : verdict;
    }

    private PartitionVerdict verdict() {
        long commit = commits[looks - 1];
        if (rewound) {
            return new PartitionVerdict(
                    GroupStatus.REWOUND, "was rewound to offset " + commit + " and has a lag of " + lag());
        }
        if (hasCaughtUpOrComesNearer()) {
            return new PartitionVerdict(GroupStatus.OK, "is keeping up");
        }
        if (looksSinceWritten >= LOOKS - 1) {
            return new PartitionVerdict(
                    GroupStatus.STALLED,
                    "has been stuck at offset " + commit + " for " + looksSinceWritten
                            + " polls since new records arrived, with a lag of " + lag());
        }
        if (looks < LOOKS) {
            return new PartitionVerdict(
                    GroupStatus.UNKNOWN, "has been observed for only " + looks + " of " + LOOKS + " polls");
        }
        if (commit > commits[0]) {
            return new PartitionVerdict(
                    GroupStatus.LAGGING,
                    "is consuming, but its lag of " + lag() + " has not shrunk in " + LOOKS + " polls");
        }
        return lagAtCommit > MARKERS
                ? new PartitionVerdict(
                        GroupStatus.STALLED,
                        "is stuck at offset " + commit + " with a lag of " + lag()
                                + ", including records from before its last commit")
                : new PartitionVerdict(GroupStatus.OK, "has a lag of only " + lag() + ", and traffic is low");
    }

    private boolean hasCaughtUpOrComesNearer() {
        for (int i = 0; i < looks; i++) {
            boolean nearer = i > 0 && lags[i] < lags[i - 1] && commits[i] > commits[i - 1];
            if (lags[i] == 0 || nearer) {
                return true;
            }
        }
        return false;
    }
}
