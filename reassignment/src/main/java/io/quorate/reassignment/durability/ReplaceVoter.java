// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import org.apache.kafka.common.Uuid;

/**
 * Makes a controller with a new disk a voter again. Its voter entry still names the lost metadata log directory. Once the controller has
 * caught up, that entry is removed and a new one is added (KIP-853, Kafka 3.9).
 *
 * @param successor the controller with its new disk
 * @param replaced the id of the old metadata log directory
 */
public record ReplaceVoter(DurabilityStep.AddVoter successor, Uuid replaced) implements DurabilityStep {
    @Override
    public String describe() {
        return "Replace the voter entry of controller " + successor.nodeId()
                + " once its new disk has caught up: metadata log directory " + successor.directoryId() + " instead of "
                + replaced;
    }

    @Override
    public <R> R accept(Handler<R> handler) {
        return handler.replaceVoter(this);
    }
}
