// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

import io.quorate.health.group.GroupStatus;

/**
 * Recognizes for {@link GroupWindow} a consumer that keeps crashing on a quiet topic. Whenever a member is back, the small lag would
 * otherwise pass for transaction markers.
 */
final class CrashLoop {
    /** Members that stay this long no longer crash: five minutes with the monitor's default. */
    private static final int POLLS_UNTIL_STABLE = 30;

    private int stops;
    private int pollsSinceStopped;

    /**
     * Records one poll, and returns the verdict. An OK becomes STALLED if the group has stopped at least twice without progress.
     *
     * @param progressed whether the group has committed, or has nothing to read
     */
    PartitionVerdict recordPollAndAdjust(PartitionVerdict verdict, boolean progressed) {
        if (progressed) {
            stops = 0;
        } else if (verdict.status() == GroupStatus.STOPPED) {
            // Consecutive polls with the status STOPPED count as one stop.
            stops += stops == 0 || pollsSinceStopped > 0 ? 1 : 0;
            pollsSinceStopped = 0;
        } else if (verdict.status() != GroupStatus.UNKNOWN && ++pollsSinceStopped > POLLS_UNTIL_STABLE) {
            stops = 0;
        }
        return stops > 1 && verdict.status() == GroupStatus.OK
                ? new PartitionVerdict(
                        GroupStatus.STALLED, "has lag, and has stopped " + stops + " times without a commit")
                : verdict;
    }
}
