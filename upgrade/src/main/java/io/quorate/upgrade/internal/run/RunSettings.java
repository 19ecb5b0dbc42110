// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.upgrade.internal.roll.Soak;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What a run is told by the one who starts it, beside the plan. */
public record RunSettings(
        Timeouts timeouts, PollSettings polling, Pauses pauses, SnapshotWait snapshotWait, TaskRunner runner) {
    /** Runs a task for each node of a wave. */
    public interface TaskRunner {
        /** Runs all to their end, in parallel or not, and throws what the first one threw. */
        void all(List<Runnable> tasks);
    }

    /** Whether an approval is needed after the first node of each role. */
    public enum Approval {
        NOT_NEEDED,
        NEEDED
    }

    /** How long things may take. */
    public record Timeouts(Duration stop, Duration node, Duration gate, Duration leaders) {}

    /** What follows a node's restart. Without a {@code canarySoak}, {@link Soak} decides. */
    public record Pauses(Duration coolDown, Optional<Duration> canarySoak, Approval approval) {}

    /** How long to wait for metadata snapshots: where they can be seen, and where they cannot; zero: refuse then. */
    public record SnapshotWait(Duration seen, Duration unseen) {}
}
