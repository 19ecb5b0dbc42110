// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Gap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;

/** Finds ids whose coordinator is offline. {@code Admin} would look for it without a pause until the call times out. */
final class Coordinators {
    private static final String OFFSETS = "__consumer_offsets";

    private Coordinators() {}

    static Function<String, Optional<KafkaException>> ofGroups(AdminCalls calls) {
        return of(calls.leaders(List.of()), OFFSETS);
    }

    static Predicate<String> mayExist(AdminCalls calls) {
        LeaderCalls leaders = calls.leaders(List.of());
        boolean hasTopic =
                leaders.partitionCounts(Set.of(OFFSETS)).gaps().stream().allMatch(gap -> gap.kind() == Gap.Kind.DENIED);
        Function<String, Optional<KafkaException>> offline = of(leaders, OFFSETS);
        return groupId -> hasTopic && offline.apply(groupId).isEmpty();
    }

    static Function<String, Optional<KafkaException>> ofTransactions(AdminCalls calls) {
        return of(calls.leaders(List.of()), "__transaction_state");
    }

    /** If the topic cannot be described, no id is held back. */
    private static Function<String, Optional<KafkaException>> of(LeaderCalls leaders, String topic) {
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
