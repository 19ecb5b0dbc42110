// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.error.KafkaOperationException;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** A read whose caller cannot continue without the value has failed. Callers know it as a {@link KafkaOperationException}. */
public final class ReadFailedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    public ReadFailedException(String what, String reason, @Nullable Throwable cause) {
        super("Could not read " + what + ": " + reason, cause);
    }

    /** Returns what a read returns, and translates its error. */
    public static <V> V orThrow(String what, Supplier<V> read) {
        try {
            return read.get();
        } catch (KafkaException e) {
            throw new ReadFailedException(what, AdminErrors.gap(what, e).cause(), e);
        }
    }
}
