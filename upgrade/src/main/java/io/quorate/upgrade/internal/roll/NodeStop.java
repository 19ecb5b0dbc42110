// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.internal.run.HostWait;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.Stopwatch;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.StopMode;
import io.quorate.upgrade.lifecycle.StopRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A controlled shutdown. It continues after its timeout, so the run waits for it: a run that ended would leave the node down. */
public final class NodeStop {
    /** A stop command that failed early may still have reached the node. */
    private static final Duration AFTER_FAILED_STOP = Duration.ofSeconds(10);

    private NodeStop() {}

    /** Returns the lifecycle's error if the process has still not ended. */
    public static Optional<LifecycleException> perform(RunContext context, int nodeId, String startId) {
        return perform(context, nodeId, startId, () -> false);
    }

    /** A stop that may not have reached the host is repeated once, if the same process still runs and {@code mayRepeat} agrees. */
    static Optional<LifecycleException> perform(
            RunContext context, int nodeId, String startId, BooleanSupplier mayRepeat) {
        Duration timeout = context.settings().stopTimeout();
        Stopwatch waited = new Stopwatch(context.time());
        try {
            context.lifecycle()
                    .stop(context.journal().fence(), nodeId, new StopRequest(startId, StopMode.CONTROLLED, timeout));
            return Optional.empty();
        } catch (FencedException e) {
            throw e;
        } catch (LifecycleException e) {
            context.tracker().warn("The stop of node " + nodeId + " was not confirmed in time: " + e.getMessage());
            HostWait host = new HostWait(context, nodeId);
            BooleanSupplier hasExited = () -> {
                NodeStatus now = host.status("may have been left stopped");
                return now.isStopped() || (now.isRunning() && !now.startId().equals(Optional.of(startId)));
            };
            boolean isOutage = host.isOutage(e);
            if (isOutage && !hasExited.getAsBoolean() && mayRepeat.getAsBoolean()) {
                return perform(context, nodeId, startId);
            }
            boolean exited = context.poller()
                    .timeout(
                            isOutage || waited.hasLasted(timeout)
                                    ? context.settings().nodeTimeout()
                                    : AFTER_FAILED_STOP)
                    .until("the exit of a node", hasExited::getAsBoolean, gone -> gone)
                    .isMet();
            return exited ? Optional.empty() : Optional.of(e);
        }
    }
}
