// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import java.time.Duration;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;

/** Closes consumers of any supported kafka-clients. */
public final class Consumers {
    private Consumers() {}

    /** Closes a consumer, which may take that long to leave its group. */
    @SuppressWarnings("deprecation") // the only way before 4.1
    public static void close(Consumer<?, ?> consumer, Duration atMost) {
        if (ClientFeature.CLOSE_OPTIONS.isAvailable()) {
            consumer.close(CloseOptions.timeout(atMost));
        } else {
            consumer.close(atMost);
        }
    }

    /** Closes a consumer without a group, also on an interrupted thread. */
    public static void closeReader(Consumer<?, ?> consumer) {
        boolean interrupted = Thread.interrupted();
        try {
            close(consumer, Duration.ofSeconds(1));
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
