// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.upgrade.internal.roll.Soak;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The coordinator's settings for a run. Without a {@code canarySoak}, {@link Soak} decides. With a {@code fixedSnapshotWait} of zero,
 * a rollback is blocked if the lifecycle does not report metadata snapshots.
 */
public record RunSettings(
        Duration stopTimeout,
        Duration nodeTimeout,
        Duration gateTimeout,
        Duration leadersTimeout,
        PollSettings polling,
        Duration coolDown,
        Optional<Duration> canarySoak,
        boolean needsApproval,
        Duration snapshotWait,
        Duration fixedSnapshotWait,
        TaskRunner runner) {
    /** Runs a task for each node of a wave. */
    public interface TaskRunner {
        /** Runs all to their end, in parallel or not, and throws what the first one threw. */
        void all(List<Runnable> tasks);
    }
}
