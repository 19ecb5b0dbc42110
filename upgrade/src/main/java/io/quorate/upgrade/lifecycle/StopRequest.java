// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import java.time.Duration;
import java.util.Objects;

/**
 * A request to stop a node's process. The request identifies the process, so that a retry cannot stop a process that was started later.
 *
 * @param startId the process to stop, as reported by {@link NodeStatus#startId()}
 * @param mode whether to shut the process down or kill it
 * @param timeout the maximum time to wait for the process to exit
 */
public record StopRequest(String startId, StopMode mode, Duration timeout) {
    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public StopRequest {
        Objects.requireNonNull(startId, "startId");
        Objects.requireNonNull(mode, "mode");
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("The stop timeout must be positive, found " + timeout + ".");
        }
    }
}
