// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.time.Time;
import io.quorate.upgrade.internal.run.PollSettings;
import io.quorate.upgrade.internal.run.Stopwatch;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.NodeStep;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Fails a node whose process exits, or is replaced, after it has rejoined the cluster. The {@link NodeFailedException} leads to a revert.
 *
 * <p>{@link NodeRoller} creates it when {@link NodeReadiness} has passed. It is checked during the waits of the {@link FollowerCheck} and
 * the {@link Soak}, and once more before the restart is recorded as done. A node may exit as soon as it has to lead, and a supervisor may
 * start it again before Kafka notices, so the cluster's metadata alone could miss the crash.
 */
final class ProcessWatch {
    private final BrokerLifecycle lifecycle;
    private final PollSettings polling;
    private final List<NodeStep> steps;
    private final Map<Integer, NodeStatus> rejoinedStatuses;
    private final Stopwatch sinceCheck;

    ProcessWatch(
            BrokerLifecycle lifecycle,
            PollSettings polling,
            Time time,
            List<NodeStep> steps,
            Map<Integer, NodeStatus> rejoinedStatuses) {
        this.lifecycle = lifecycle;
        this.polling = polling;
        this.steps = steps;
        this.rejoinedStatuses = new HashMap<>(rejoinedStatuses);
        this.sinceCheck = new Stopwatch(time);
    }

    /**
     * Checks only at intervals, so that a wait can call it at every poll. Each question to the lifecycle may need a connection to the
     * node's host.
     */
    void requireStillRunningIfDue() {
        if (sinceCheck.restartIfDue(polling.longestPause().multipliedBy(2))) {
            requireStillRunning();
        }
    }

    /** Throws if a node is stopped or runs as another process. A status that is unknown passes. */
    void requireStillRunning() {
        for (NodeStep step : steps) {
            NodeStatus current = lifecycle.status(step.nodeId());
            // Compare with the first status that showed the node running. The one at its rejoin may have been unknown.
            NodeStatus rejoined =
                    rejoinedStatuses.merge(step.nodeId(), current, (known, later) -> known.isRunning() ? known : later);
            if (current.isStopped() || (current.isRunning() && isAnotherProcess(rejoined, current))) {
                throw new NodeFailedException(
                        List.of(step),
                        List.of("Node " + step.nodeId() + " rejoined and then exited unexpectedly"
                                + (current.isRunning() ? ", and was started again outside this run. " : ". ")
                                + ServerLog.explainFailure(lifecycle, step.nodeId())));
            }
        }
    }

    /**
     * Also compares exit codes: a pod keeps its start id when the kubelet restarts its container, but then reports how the previous one
     * exited.
     */
    private static boolean isAnotherProcess(NodeStatus rejoined, NodeStatus current) {
        return !current.startId().equals(rejoined.startId())
                || (current.exitCode().isPresent() && !current.exitCode().equals(rejoined.exitCode()));
    }
}
