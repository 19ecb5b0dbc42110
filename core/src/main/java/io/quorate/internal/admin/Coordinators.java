// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;

/** Finds ids whose coordinator is offline. {@code Admin} would look for it without a pause until the call times out. */
final class Coordinators {
    private Coordinators() {}

    static Function<String, Optional<KafkaException>> ofGroups(AdminCalls calls) {
        return of(calls, "__consumer_offsets");
    }

    static Function<String, Optional<KafkaException>> ofTransactions(AdminCalls calls) {
        return of(calls, "__transaction_state");
    }

    /** If the topic cannot be described, no id is held back. */
    private static Function<String, Optional<KafkaException>> of(AdminCalls calls, String topic) {
        LeaderCalls leaders = calls.leaders(List.of());
        int partitions = leaders.partitionCounts(Set.of(topic)).orElse(Map.of()).getOrDefault(topic, 0);
        return id -> {
            if (partitions == 0) {
                return Optional.empty();
            }
            int hash = id.hashCode();
            TopicPartition partition =
                    new TopicPartition(topic, hash == Integer.MIN_VALUE ? 0 : Math.abs(hash) % partitions);
            return leaders.obstacle(partition)
                    .map(error -> new CoordinatorNotAvailableException(
                            "The coordinator of " + id + " is offline: " + error.getMessage()));
        };
    }
}
