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
import io.quorate.upgrade.lifecycle.internal.StopPostponedException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Asks the lifecycle for the controlled shutdown of one node, and waits until its process has exited. {@link NodeRestart} calls it for
 * every stop, and the migration to stop its controllers.
 *
 * <p>A shutdown continues after the lifecycle's call has failed or timed out. So this class goes on waiting for the exit: a run that ended
 * at once would leave the node down when the shutdown completes.
 */
public final class NodeStop {
    /** A stop command that failed before its timeout may still have reached the node. */
    private static final Duration EXIT_WAIT_AFTER_EARLY_FAILURE = Duration.ofSeconds(10);

    private NodeStop() {}

    /** Stops the process with this start id. Returns empty once it has exited, or the lifecycle's error if it has still not exited. */
    public static Optional<LifecycleException> stopAndAwaitExit(RunContext context, int nodeId, String startId) {
        return stopAndAwaitExit(context, nodeId, startId, () -> false);
    }

    /**
     * Like the public method, but a stop that was postponed or may not have reached the host is repeated once, if the same process still runs and
     * {@code mayRepeat} agrees.
     */
    static Optional<LifecycleException> stopAndAwaitExit(
            RunContext context, int nodeId, String startId, BooleanSupplier mayRepeat) {
        Duration stopTimeout = context.settings().stopTimeout();
        Stopwatch sinceStopRequest = new Stopwatch(context.time());
        try {
            context.lifecycle()
                    .stop(
                            context.journal().fence(),
                            nodeId,
                            new StopRequest(startId, StopMode.CONTROLLED, stopTimeout));
            return Optional.empty();
        } catch (FencedException e) {
            throw e;
        } catch (LifecycleException e) {
            if (e.getCause() instanceof StopPostponedException) {
                return mayRepeat.getAsBoolean() ? stopAndAwaitExit(context, nodeId, startId) : Optional.of(e);
            }
            context.tracker().warn("The stop of node " + nodeId + " was not confirmed in time: " + e.getMessage());
            HostWait hostWait = new HostWait(context, nodeId);
            BooleanSupplier hasExited = () -> {
                NodeStatus status = hostWait.awaitKnownStatus("may have been left stopped");
                // A process with another start id shows that the old one has exited.
                return status.isStopped()
                        || (status.isRunning() && !status.startId().equals(Optional.of(startId)));
            };
            boolean isOutage = hostWait.mayBeHostOutage(e);
            if (isOutage && !hasExited.getAsBoolean() && mayRepeat.getAsBoolean()) {
                return stopAndAwaitExit(context, nodeId, startId);
            }
            // After an outage or a timeout a slow shutdown may be under way, so it gets the long wait.
            boolean exited = context.poller()
                    .timeout(
                            isOutage || sinceStopRequest.hasLasted(stopTimeout)
                                    ? context.settings().nodeTimeout()
                                    : EXIT_WAIT_AFTER_EARLY_FAILURE)
                    .until("the exit of a node", hasExited::getAsBoolean, gone -> gone)
                    .isMet();
            return exited ? Optional.empty() : Optional.of(e);
        }
    }
}
