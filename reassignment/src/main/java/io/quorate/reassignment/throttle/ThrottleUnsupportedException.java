// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.throttle;

import io.quorate.error.KafkaOperationException;
import org.jspecify.annotations.Nullable;

/** The brokers do not support incremental config changes, which a throttle needs. Nothing was changed. */
public final class ThrottleUnsupportedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param cause the client's exception, or {@code null}
     */
    public ThrottleUnsupportedException(@Nullable Throwable cause) {
        super(
                "Cannot set a replication throttle: the brokers do not support incremental config changes (KIP-339,"
                        + " Kafka 2.3), and a full replacement could overwrite changes by other clients. Upgrade the brokers,"
                        + " or run without a throttle.",
                cause);
    }
}
