// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.progress;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.DisplayNames;
import java.time.Duration;
import java.time.Instant;

/**
 * The timing of one node's restart.
 *
 * @param nodeId the node
 * @param roll the {@linkplain io.quorate.upgrade.plan.Roll.Purpose purpose} of the rolling restart, as the name of the enum constant, for
 *     example {@code BINARIES}
 * @param began when the node began to stop
 * @param stop the time from {@code began} until the process exited
 * @param rejoin the time from the exit until the node rejoined every ISR, including installation, startup and recovery
 * @param settle the time from rejoining until the restart was complete. This includes moving leadership back to the node and monitoring the
 *     node afterwards
 */
public record NodeTiming(int nodeId, String roll, Instant began, Duration stop, Duration rejoin, Duration settle) {
    /** {@return the times as human-readable text} */
    public String describe() {
        return "node " + nodeId + " (" + DisplayNames.of(roll) + "): stopped in " + Text.elapsedTenths(stop)
                + ", in sync " + Text.elapsedTenths(rejoin) + " later, settled " + Text.elapsedTenths(settle)
                + " after that";
    }
}
