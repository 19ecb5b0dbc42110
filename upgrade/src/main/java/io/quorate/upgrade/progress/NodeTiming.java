// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.progress;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.Names;
import java.time.Duration;
import java.time.Instant;

/**
 * How long a node's turn took.
 *
 * @param nodeId the node
 * @param roll which roll it was, for example {@code BINARIES}
 * @param began when its stop began
 * @param stop from there until its process was gone
 * @param rejoin from then until it was back in every ISR: install, start, recovery
 * @param settle from then until the end of its turn: leaders, cooling down
 */
public record NodeTiming(int nodeId, String roll, Instant began, Duration stop, Duration rejoin, Duration settle) {
    /** {@return the times in words for people} */
    public String describe() {
        return "node " + nodeId + " (" + Names.of(roll) + "): stopped in " + Text.elapsedTenths(stop) + ", in sync "
                + Text.elapsedTenths(rejoin) + " later, settled " + Text.elapsedTenths(settle) + " after that";
    }
}
