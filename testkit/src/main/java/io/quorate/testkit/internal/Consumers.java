// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.internal;

import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaFuture;

/** Closes consumers and lists their groups with any supported kafka-clients. */
public final class Consumers {
    private Consumers() {}

    /** Lists the consumer groups, including those that only have commits. */
    @SuppressWarnings({"deprecation", "removal"}) // the only listing before 4.0
    public static KafkaFuture<List<String>> groupIds(Admin admin) {
        if (ClientFeature.GROUP_STATES.isAvailable()) {
            // Old brokers reject a request that filters by type.
            return admin.listGroups()
                    .valid()
                    .thenApply(all -> all.stream()
                            .filter(group -> group.protocol().isEmpty()
                                    || group.protocol().equals("consumer"))
                            .map(group -> group.groupId())
                            .toList());
        }
        return admin.listConsumerGroups()
                .valid()
                .thenApply(all -> all.stream().map(group -> group.groupId()).toList());
    }

    /**
     * Closes a consumer.
     *
     * @param consumer which one
     * @param atMost how long it may take to leave its group
     */
    @SuppressWarnings("deprecation") // the only way before 4.1
    public static void close(Consumer<?, ?> consumer, Duration atMost) {
        if (ClientFeature.CLOSE_OPTIONS.isAvailable()) {
            consumer.close(CloseOptions.timeout(atMost));
        } else {
            consumer.close(atMost);
        }
    }
}
