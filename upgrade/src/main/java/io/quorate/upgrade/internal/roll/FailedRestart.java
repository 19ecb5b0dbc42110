// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.List;

/** How a roll ends at a node that has rejoined, and then failed a check. Its restart is not journaled as done. */
enum FailedRestart {
    /** {@link NodeRevert} restores the node. */
    REVERT,
    /** The node keeps running, and the next call restarts it. */
    RESTART_ON_NEXT_CALL,
    /** The node keeps running, and the next call checks it again. */
    CHECK_AGAIN;

    RuntimeException end(RunContext context, Roll roll, NodeStep step, String summary, List<String> reasons) {
        if (this == REVERT) {
            return new NodeFailedException(List.of(step), reasons);
        }
        context.tracker().failed(step.nodeId(), summary);
        if (this == RESTART_ON_NEXT_CALL) {
            new NodeRestart(context, roll, step.nodeId()).intend();
        }
        return new RunStoppedException(Outcome.BLOCKED, reasons);
    }
}
