// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import org.apache.kafka.common.Uuid;

/**
 * Restores a controller as a voter after its disk has been replaced. The controller's voter entry still names the lost metadata log
 * directory. Once the controller has caught up, that entry is removed and an entry for the new directory is added (KIP-853, Kafka 3.9 or
 * later).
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
}
