// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

/** Thrown when another coordinator has taken over. The node was not changed, and the caller must stop immediately. */
public final class FencedException extends LifecycleException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param nodeId the node id
     * @param caller the fence of the rejected caller
     * @param owner the fence of the current owner
     */
    public FencedException(int nodeId, Fence caller, Fence owner) {
        super(
                nodeId,
                "Refused to change node " + nodeId + " for run " + caller + ": run " + owner
                        + " has taken over. Stop this coordinator; the other one continues.",
                null);
    }
}
