// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Helps a {@link BrokerLifecycle}, which stops and starts nodes, to reject calls from a process that no longer coordinates an upgrade. Each
 * process that takes over the upgrade gets a higher fencing token; see {@link Fence}. This class keeps the fencing tokens in memory only.
 * If possible, your implementation should also store each node's token alongside that node, so that fencing works across machines.
 *
 * <p>Thread-safe.
 */
public final class FenceGuard {
    private final Map<Integer, Fence> highest = new ConcurrentHashMap<>();

    /** Creates a guard with no recorded tokens. */
    public FenceGuard() {}

    /**
     * Verifies that the caller has not been fenced, and records its token.
     *
     * @param fence the caller's fencing token, and the id of its run (one execution of an upgrade)
     * @param nodeId the id of the node to change
     * @throws FencedException if this guard has already seen a higher token for the node, or the same token from another run
     */
    public void check(Fence fence, int nodeId) {
        Fence now = highest.merge(nodeId, fence, (before, next) -> next.token() > before.token() ? next : before);
        if (!now.equals(fence)) {
            throw new FencedException(nodeId, fence, now);
        }
    }
}
