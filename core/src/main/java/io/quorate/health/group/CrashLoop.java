// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group;

/** Recognizes a crash loop on a quiet topic, where a small lag would pass for transaction markers whenever a member is back. */
final class CrashLoop {
    /** Members that stay this long no longer crash: five minutes with the monitor's default. */
    private static final int POLLS = 30;

    private int stops;
    private int pollsSinceStopped;

    /** Call once for each poll. {@code progressed}: the group has committed, or has nothing to read. */
    PartitionVerdict addTo(PartitionVerdict verdict, boolean progressed) {
        if (progressed) {
            stops = 0;
        } else if (verdict.status() == GroupStatus.STOPPED) {
            stops += stops == 0 || pollsSinceStopped > 0 ? 1 : 0;
            pollsSinceStopped = 0;
        } else if (verdict.status() != GroupStatus.UNKNOWN && ++pollsSinceStopped > POLLS) {
            stops = 0;
        }
        return stops > 1 && verdict.status() == GroupStatus.OK
                ? new PartitionVerdict(
                        GroupStatus.STALLED, "has lag, and has stopped " + stops + " times without a commit")
                : verdict;
    }
}
