// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

import io.quorate.group.internal.UncommittedLog;
import io.quorate.health.group.GroupStatus;
import io.quorate.internal.text.Text;

/**
 * Derives for {@link GroupWindow} the status in a partition that a member owns, and in which the group has no committed offset. Records
 * from before the first poll prove no stall, because the member may have started at the log end. Later ones must lead to a commit.
 */
final class UncommittedWindow {
    static final PartitionVerdict LAG_UNKNOWN =
            new PartitionVerdict(GroupStatus.UNKNOWN, "has no committed offset, so its lag is unknown");

    private long firstEnd = Long.MAX_VALUE;
    private boolean wasEmpty;
    private int pollsSinceWritten;

    /**
     * Records one poll, and returns the status.
     *
     * @param holdsRecords whether the new offsets are known to be more than transaction markers
     */
    PartitionVerdict recordPollAndJudge(UncommittedLog log, boolean holdsRecords) {
        if (log.end() <= firstEnd || log.isEmpty()) {
            firstEnd = log.end();
            wasEmpty = log.isEmpty();
            pollsSinceWritten = 0;
        } else if (pollsSinceWritten < PartitionWindow.WINDOW_POLLS) {
            pollsSinceWritten++;
        }
        boolean commitIsDue = pollsSinceWritten == PartitionWindow.WINDOW_POLLS;
        if (wasEmpty && !commitIsDue) {
            return new PartitionVerdict(GroupStatus.OK, "is keeping up");
        }
        long written = log.end() - firstEnd;
        return commitIsDue && (holdsRecords || written > PartitionWindow.MAX_MARKER_LAG)
                ? new PartitionVerdict(
                        GroupStatus.STALLED,
                        "has no committed offset, although a member owns it and its log has grown by "
                                + Text.count(written, "offset"))
                : LAG_UNKNOWN;
    }
}
