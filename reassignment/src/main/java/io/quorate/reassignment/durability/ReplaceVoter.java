// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import org.apache.kafka.common.Uuid;

/**
 * A controller that got a new disk votes again: its seat in the quorum is kept for the old one, which never comes back. That is removed,
 * once the new one has caught up, and the new one is added (KIP-853, Kafka 3.9).
 *
 * @param successor the controller with its new disk
 * @param replaced the id of the metadata log directory that votes no more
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
