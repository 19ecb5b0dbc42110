// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.error.KafkaOperationException;
import org.jspecify.annotations.Nullable;

/** Thrown when a ZooKeeper read or write fails. */
public final class ZooKeeperException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message the operation that failed, what was observed, and the remedy
     * @param cause the cause, or {@code null}
     */
    public ZooKeeperException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
