// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The cluster forgets a node that is gone for good: as a broker, and as a voter of the quorum.
 *
 * @param nodeId the node
 * @param voter the id of the metadata log directory that it votes with; empty if it does not vote
 */
public record ForgetNode(int nodeId, Optional<Uuid> voter) implements DurabilityStep {
    @Override
    public String describe() {
        return "Unregister retired node " + nodeId
                + (voter.isPresent() ? ", and remove it from the quorum's voters" : "");
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.forgetNode(this);
    }
}
