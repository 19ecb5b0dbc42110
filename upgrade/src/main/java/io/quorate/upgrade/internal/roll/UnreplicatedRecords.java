// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps the repair of a running broker with {@link LostFollowers} from discarding acknowledged records. If a partition has eligible leader
 * replicas, Kafka elects one of them when the broker stops, and the broker later truncates what only it has.
 *
 * <p>Such a partition is under its min ISR, so it rejects writes with {@code acks=all}. If its log grows all the same, producers with
 * {@code acks=1} or {@code acks=0} are writing. Records from before the followers left the ISR are no evidence, because they may be
 * unacknowledged writes with {@code acks=all}, whose producers need the repair. Nor is the growth of an internal topic: Kafka's
 * coordinators append to it under the min ISR too, but acknowledge only what has been replicated.
 *
 * <p>The first log sizes are kept in the journal's doubt about the broker, so that a later call also sees what was written in between.
 *
 * @param context the run
 * @param leader the restarted broker
 */
record UnreplicatedRecords(RunContext context, int leader) {

    /** Precedes a partition's name in the key of its first log size. The text is stored in journals. */
    private static final String SIZE_KEY_PREFIX = "logSize:";

    /** Journals the log size of each partition that has just become exposed, and forgets those that no longer are. */
    void trackLogSizes(ClusterState state) {
        if (!new LostFollowers(context, leader).isInDoubt()
                || state.topics().value().isEmpty()) {
            return;
        }
        Set<TopicPartition> exposed = exposedPartitions(state);
        Map<String, String> journaled = journaledSizes();
        Map<String, String> sizes = new HashMap<>(journaled);
        sizes.keySet()
                .retainAll(exposed.stream().map(UnreplicatedRecords::sizeKey).collect(Collectors.toSet()));
        if (sizes.size() < exposed.size()) {
            readLogSizes(exposed)
                    .forEach((partition, size) -> sizes.putIfAbsent(sizeKey(partition), String.valueOf(size)));
        }
        if (!sizes.equals(journaled)) {
            context.journal().recordIntent(JournalKey.followers(leader), sizes);
        }
    }

    /** Returns why the broker must keep running, with the remedy. Empty if no log is seen to have grown, or the loss has consent. */
    Optional<String> obstacleToStop(ClusterState state) {
        Map<String, String> firstSizes = journaledSizes();
        LossConsent consent = new LossConsent(context.plan(), context.journal());
        if (firstSizes.isEmpty() || consent.hasNewReason()) {
            return Optional.empty();
        }
        Set<String> topics = new TreeSet<>();
        readLogSizes(exposedPartitions(state)).forEach((partition, size) -> {
            String firstSize = firstSizes.get(sizeKey(partition));
            if (firstSize != null && size > Long.parseLong(firstSize)) {
                topics.add(partition.topic());
            }
        });
        if (topics.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("Broker " + leader + " was not stopped, because it has the only copy of records that were"
                + " written to " + Text.named("topic", topics) + " with acks=1 or acks=0. Kafka would elect an eligible"
                + " leader replica that lacks them. To keep them, let the followers reach the broker again. Or change"
                + " min.insync.replicas of those topics and change it back, so that Kafka waits for this broker. Then "
                + context.adviceOnNextCall()
                + " With override(PreflightCheck.DATA_LOSS, reason) in the plan, the next call stops it and loses those records."
                + consent.adviceOnNewReason());
    }

    /** The partitions of clients' topics in which the broker is the only in-sync replica, and another replica is eligible to succeed it. */
    private Set<TopicPartition> exposedPartitions(ClusterState state) {
        Set<String> internalTopics = state.topics().orElse(Map.of()).values().stream()
                .filter(Topic::isInternal)
                .map(Topic::name)
                .collect(Collectors.toSet());
        return new LostFollowers(context, leader)
                .ledPartitions(state).entrySet().stream()
                        .filter(led -> led.getValue().isr().size() == 1
                                && !led.getValue().elr().isEmpty())
                        .map(Map.Entry::getKey)
                        .filter(partition -> !internalTopics.contains(partition.topic()))
                        .collect(Collectors.toSet());
    }

    private Map<TopicPartition, Long> readLogSizes(Set<TopicPartition> partitions) {
        Map<TopicPartition, Long> sizes =
                new HashMap<>(context.gateway().logSizes(leader).orElse(Map.of()));
        sizes.keySet().retainAll(partitions);
        return sizes;
    }

    private Map<String, String> journaledSizes() {
        Map<String, String> sizes = new HashMap<>(
                context.journal().intent(JournalKey.followers(leader)).orElse(Map.of()));
        sizes.keySet().removeIf(key -> !key.startsWith(SIZE_KEY_PREFIX));
        return sizes;
    }

    private static String sizeKey(TopicPartition partition) {
        return SIZE_KEY_PREFIX + partition;
    }
}
