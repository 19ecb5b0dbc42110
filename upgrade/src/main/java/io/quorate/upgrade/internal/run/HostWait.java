// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ProcessState;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.net.ConnectException;
import java.util.List;

/**
 * Waits for a host that does not respond between the stop and the start of its node, because a run that ended would leave the node down.
 * It does not wait for a platform that starts stopped nodes by itself.
 */
public record HostWait(RunContext context, int nodeId) {
    private static final int ATTEMPTS = 5;

    /** Whether a call may have failed only because the host was unreachable. A short outage may be over already. */
    public boolean isOutage(LifecycleException failure) {
        return isStartedByRun()
                && !(failure instanceof FencedException)
                && (failure.getCause() instanceof ConnectException || !isKnown(context.status(nodeId)));
    }

    /** The status of a node that has stopped. */
    public NodeStatus status() {
        return status("was left stopped");
    }

    /** Ends the run if the status stays unknown for the node timeout; {@code fate} then says what became of the node. */
    public NodeStatus status(String fate) {
        NodeStatus status = context.status(nodeId);
        if (isKnown(status) || !isStartedByRun()) {
            return status;
        }
        context.tracker().report("Waiting for the host of " + status.describe());
        status = context.poller()
                .timeout(context.settings().nodeTimeout())
                .until("the host of a node", () -> context.status(nodeId), HostWait::isKnown)
                .last();
        if (isKnown(status)) {
            return status;
        }
        context.tracker().failed(nodeId, fate);
        throw new RunStoppedException(
                Outcome.BLOCKED,
                List.of(
                        "Node " + nodeId + " " + fate + ": its status has been unknown for "
                                + Text.duration(context.settings().nodeTimeout()) + ".",
                        "Status of " + status.describe() + ".",
                        "Fix the lifecycle's access to it, then repeat the call, which starts it."));
    }

    /** Makes an idempotent change to the stopped node. A host that was rebooted meanwhile may run Kafka without that change. */
    public void update(Runnable change) {
        for (int attempt = 1; !succeeds(change, attempt); attempt++) {
            if (status().isRunning()) {
                context.tracker().failed(nodeId, "was started outside this run");
                throw new RunStoppedException(
                        Outcome.BLOCKED,
                        "Node " + nodeId + " was started outside this run while its host was unreachable, so its"
                                + " update may be incomplete. Repeat the call, which restarts it.");
            }
        }
    }

    public void start() {
        Runnable start = () -> context.lifecycle().start(context.journal().fence(), nodeId);
        for (int attempt = 1; !succeeds(start, attempt); attempt++) {
            if (status("was left stopped, unless an unconfirmed start reached its host")
                    .isRunning()) {
                return;
            }
        }
    }

    private boolean succeeds(Runnable call, int attempt) {
        try {
            call.run();
            return true;
        } catch (LifecycleException e) {
            if (attempt == ATTEMPTS || !isOutage(e)) {
                throw e;
            }
            return false;
        }
    }

    private boolean isStartedByRun() {
        return context.lifecycle().swapOrder() == SwapOrder.STOP_INSTALL_START;
    }

    private static boolean isKnown(NodeStatus status) {
        return status.state() != ProcessState.UNKNOWN;
    }
}
