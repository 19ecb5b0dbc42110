// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ProcessState;
import io.quorate.upgrade.lifecycle.SwapOrder;
import java.net.ConnectException;
import java.util.List;

/**
 * Waits for a host that becomes unreachable between the stop and the start of its node, and repeats the lifecycle call that failed. Without
 * that, a short network outage would end the run and leave the node down. Restarts and reverts update and start their nodes through this
 * class.
 *
 * <p>It neither waits nor repeats calls on a platform that starts stopped nodes by itself, such as Kubernetes.
 */
public record HostWait(RunContext context, int nodeId) {
    private static final int MAX_ATTEMPTS = 5;

    /**
     * Whether a call may have failed only because the host was unreachable: the connection failed, or the node's status is unknown now. The
     * first covers a short outage that is already over. Always false on a platform that starts stopped nodes by itself.
     */
    public boolean mayBeHostOutage(LifecycleException failure) {
        return runMustStartNode()
                && !(failure instanceof FencedException)
                && (failure.getCause() instanceof ConnectException || !isKnown(context.status(nodeId)));
    }

    /** {@link #awaitKnownStatus(String)} for a node that is known to have stopped. */
    public NodeStatus awaitKnownStatus() {
        return awaitKnownStatus("was left stopped");
    }

    /**
     * Waits until the host reports the node's status, and ends the run if it stays unknown for the node timeout. On a platform that starts
     * stopped nodes by itself, returns even an unknown status at once.
     *
     * @param consequence completes "Node 1 ..." in the message of the timeout, for example "was left stopped"
     */
    public NodeStatus awaitKnownStatus(String consequence) {
        NodeStatus status = context.status(nodeId);
        if (isKnown(status) || !runMustStartNode()) {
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
        context.tracker().markFailed(nodeId, consequence);
        throw RunStoppedException.blockedAt(
                nodeId,
                Problem.Kind.UNREACHABLE,
                List.of(
                        "Node " + nodeId + " " + consequence + ": its status has been unknown for "
                                + Text.duration(context.settings().nodeTimeout()) + ".",
                        "Status of " + status.describe() + ".",
                        "Fix the lifecycle's access to it, then repeat the call, which starts it."));
    }

    /**
     * Makes a change to the stopped node, and repeats it after an outage of the host, so the change must be idempotent. Ends the run if the
     * node is running after the outage: a host that was rebooted may have started Kafka without the change.
     */
    public void updateWithRetries(Runnable change) {
        for (int attempt = 1; !tryCall(change, attempt); attempt++) {
            if (awaitKnownStatus().isRunning()) {
                context.tracker().markFailed(nodeId, "was started outside this run");
                throw RunStoppedException.blockedAt(
                        nodeId,
                        Problem.Kind.CONFLICT,
                        "Node " + nodeId + " was started outside this run while its host was unreachable, so its"
                                + " update may be incomplete. Repeat the call, which restarts it.");
            }
        }
    }

    /** Starts the node, and repeats the call after an outage of the host unless the node is running by then. */
    public void startWithRetries() {
        Runnable start = () -> context.lifecycle().start(context.journal().fence(), nodeId);
        for (int attempt = 1; !tryCall(start, attempt); attempt++) {
            // Wait for the host. The failed call may have reached it all the same.
            if (awaitKnownStatus("was left stopped, unless an unconfirmed start reached its host")
                    .isRunning()) {
                return;
            }
        }
    }

    /** Returns false if the call failed in an outage and may be repeated. Throws any other failure, and that of the last attempt. */
    private boolean tryCall(Runnable call, int attempt) {
        try {
            call.run();
            return true;
        } catch (LifecycleException e) {
            if (attempt == MAX_ATTEMPTS || !mayBeHostOutage(e)) {
                throw e;
            }
            return false;
        }
    }

    private boolean runMustStartNode() {
        return context.lifecycle().swapOrder() == SwapOrder.STOP_INSTALL_START;
    }

    private static boolean isKnown(NodeStatus status) {
        return status.state() != ProcessState.UNKNOWN;
    }
}
