// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.ProgressTracker;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.NodeStep;
import java.util.List;

/**
 * The ways in which a roll ends at a node that has rejoined the cluster, and then failed a check. The check that failed chooses one, and
 * throws what {@link #prepareEndOfRoll} returns. In each case the restart is not recorded as done, so the next call does not skip the node.
 */
enum FailedRestart {
    /** {@link NodeRevert} gives the node its previous release and settings back, if that is safe. */
    REVERT,
    /**
     * The node keeps running, and the next call checks it again. It restarts the node only if {@link RestartHistory} finds that necessary.
     */
    CHECK_AGAIN;

    /** Returns the exception to throw. Unless the node is to be reverted, it first marks the node as failed with {@code summary}. */
    RuntimeException prepareEndOfRoll(ProgressTracker tracker, NodeStep step, String summary, List<String> reasons) {
        if (this == REVERT) {
            return new NodeFailedException(List.of(step), reasons);
        }
        tracker.markFailed(step.nodeId(), summary);
        return RunStoppedException.blockedAt(step.nodeId(), Problem.Kind.FAILED, reasons);
    }
}
