// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.client;

import java.time.Duration;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;

/** Closes the consumers that Quorate creates, with the {@code close} method that the kafka-clients on the class path has. */
public final class Consumers {
    private Consumers() {}

    /** Closes a consumer, which may take up to the timeout to leave its group. */
    @SuppressWarnings("deprecation") // the only way before 4.1
    public static void close(Consumer<?, ?> consumer, Duration timeout) {
        if (ClientFeature.CLOSE_OPTIONS.isAvailable()) {
            consumer.close(CloseOptions.timeout(timeout));
        } else {
            consumer.close(timeout);
        }
    }

    /** Closes a consumer that has no group. It gets a second to end its fetch sessions. */
    public static void close(Consumer<?, ?> consumer) {
        close(consumer, Duration.ofSeconds(1));
    }
}
