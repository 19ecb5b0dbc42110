// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * A step that unregisters a permanently removed broker. If the node is a voter, the step also removes the node from the quorum's voters.
 * The step first waits until a majority of the other voters is caught up, because the removal could otherwise end the quorum.
 * From Kafka 4.4, the step then unregisters the controller. If a voter stays registered, the result lists that as {@code unverified()}.
 *
 * @param nodeId the node
 * @param voter the directory id under which the node is listed as a voter; empty if the node is not a voter
 */
public record ForgetNode(int nodeId, Optional<Uuid> voter) implements DurabilityStep {
    @Override
    public String describe() {
        return "Unregister retired node " + nodeId
                + (voter.isPresent() ? ", and remove it from the quorum's voters" : "");
    }
}
