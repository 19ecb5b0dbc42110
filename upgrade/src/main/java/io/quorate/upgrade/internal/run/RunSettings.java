// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The options from the coordinator's builder, which documents them in full. They apply to every call of that coordinator.
 *
 * @param stopTimeout how long a node may take to stop
 * @param nodeTimeout how long a started node may take to rejoin the cluster, and an unreachable host to respond again
 * @param gateTimeout how long to wait until a node may stop; also the limit of most other waits for the cluster
 * @param leadersTimeout how long to wait for a broker to lead its preferred partitions again
 * @param polling how often to poll
 * @param coolDown the pause after each wave
 * @param canarySoak a fixed soak for the first node of each role; if empty, {@code Soak} decides
 * @param needsApproval whether to wait for the operator after the first node of each role
 * @param snapshotWait how long a rollback waits for metadata snapshots after it has lowered a feature level
 * @param fixedSnapshotWait how long it waits instead if the lifecycle does not report snapshots; zero blocks such a rollback
 * @param runner runs the restarts of a wave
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
        /** Runs the tasks, in parallel or not, until all have ended. Throws the exception of the first task that failed. */
        void runAll(List<Runnable> tasks);
    }
}
