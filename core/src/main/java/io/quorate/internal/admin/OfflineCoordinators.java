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

/**
 * Finds the group ids and transactional ids whose coordinator is offline, so that {@link GroupCalls} and {@link TransactionCalls} can fail
 * them without sending a request. {@code Admin} would look for such a coordinator without a pause until the call times out.
 *
 * <p>An id's coordinator is the leader of the partition of {@code __consumer_offsets} or {@code __transaction_state} that the id hashes to.
 * Each method needs one description of that topic, and the function that it returns answers from that description.
 */
final class OfflineCoordinators {
    private OfflineCoordinators() {}

    /** Returns a function that gives an error for each group id whose coordinator is offline. */
    static Function<String, Optional<KafkaException>> errorsForGroups(LeaderCalls leaders) {
        return errorsForIds(leaders, GroupCalls.OFFSETS_TOPIC);
    }

    /**
     * Returns a test of whether a group's coordinator can be looked up without harm: {@code __consumer_offsets} exists, or the principal
     * may not describe it, and the coordinator is not known to be offline. A lookup would create that topic if it is missing.
     */
    static Predicate<String> safeToLookUp(LeaderCalls leaders) {
        boolean topicExistsOrIsHidden = leaders.partitionCounts(Set.of(GroupCalls.OFFSETS_TOPIC)).gaps().stream()
                .allMatch(gap -> gap.category() == Gap.Category.DENIED);
        Function<String, Optional<KafkaException>> offlineError = errorsForIds(leaders, GroupCalls.OFFSETS_TOPIC);
        return groupId -> topicExistsOrIsHidden && offlineError.apply(groupId).isEmpty();
    }

    /** Returns a function that gives an error for each transactional id whose coordinator is offline. */
    static Function<String, Optional<KafkaException>> errorsForTransactions(AdminCalls calls) {
        return errorsForIds(calls.leaders(List.of()), "__transaction_state");
    }

    /** If the internal topic cannot be described, nothing is known about its leaders, and no id gets an error. */
    private static Function<String, Optional<KafkaException>> errorsForIds(LeaderCalls leaders, String internalTopic) {
        int partitionCount =
                leaders.partitionCounts(Set.of(internalTopic)).orElse(Map.of()).getOrDefault(internalTopic, 0);
        return id -> {
            if (partitionCount == 0) {
                return Optional.empty();
            }
            // The same mapping from an id to a partition as in the brokers.
            int hash = id.hashCode();
            TopicPartition partition =
                    new TopicPartition(internalTopic, hash == Integer.MIN_VALUE ? 0 : Math.abs(hash) % partitionCount);
            return leaders.errorIfNoLeader(partition)
                    .map(error -> new CoordinatorNotAvailableException(
                            "The coordinator of " + id + " is offline: " + error.getMessage()));
        };
    }
}
