// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.problem.Problem;

/**
 * Thrown when another process has taken over as the coordinator of the upgrade. The requested operation, such as stopping a broker, was
 * refused and left the node unchanged. The caller must stop immediately.
 */
public final class FencedException extends LifecycleException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param nodeId the node id
     * @param caller the run id and fencing token of the rejected caller
     * @param owner the run id and fencing token of the current coordinator
     */
    public FencedException(int nodeId, Fence caller, Fence owner) {
        super(
                nodeId,
                Problem.Kind.CONFLICT,
                "Refused to change node " + nodeId + " for run " + caller + ": run " + owner
                        + " has taken over. Stop this coordinator; the other one continues.",
                null);
    }
}
