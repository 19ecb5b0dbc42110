// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.observe;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.ConsumerGroups;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ListingVisibility;
import io.quorate.internal.text.Text;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the consumer of a {@link CutoverObserver} from overwriting the committed offsets of an application. A consumer does not reveal
 * whether it commits automatically, so the guard looks at its group. An instance belongs to one observation.
 */
final class ConsumerGroupGuard {
    private static final Logger LOGGER = LoggerFactory.getLogger(CutoverObserver.class);

    /** What the consumers of observers have committed. It is static because programs build a new observer for each repeated check. */
    private static final Map<GroupPosition, Long> COMMITS_OF_OBSERVERS = new ConcurrentHashMap<>();

    private final AdminCalls calls;
    private final Duration timeout;
    private final String clusterId;
    private final Consumer<byte[], byte[]> consumer;
    private final String groupId;

    private record GroupPosition(String clusterId, String groupId, TopicPartition partition) {}

    private ConsumerGroupGuard(
            AdminCalls calls, Duration timeout, String clusterId, Consumer<byte[], byte[]> consumer, String groupId) {
        this.calls = calls;
        this.timeout = timeout;
        this.clusterId = clusterId;
        this.consumer = consumer;
        this.groupId = groupId;
    }

    /**
     * Refuses a consumer whose group is in use, and warns of any other group. Returns a guard only if the group is known to have no commits
     * of others, so that those are never remembered as an observer's.
     */
    static Optional<ConsumerGroupGuard> check(
            AdminCalls calls, Duration timeout, String clusterId, Consumer<byte[], byte[]> consumer) {
        Optional<ConsumerGroupGuard> guard =
                groupId(consumer).map(id -> new ConsumerGroupGuard(calls, timeout, clusterId, consumer, id));
        return guard.filter(ConsumerGroupGuard::checkGroup);
    }

    static Optional<String> groupId(Consumer<byte[], byte[]> consumer) {
        try {
            return Optional.ofNullable(consumer.groupMetadata()).map(ConsumerGroupMetadata::groupId);
        } catch (InvalidGroupIdException | UnsupportedOperationException withoutGroup) {
            return Optional.empty();
        }
    }

    static String warning(String groupId) {
        return "The consumer of the cutover observer has group.id=" + Text.printable(groupId)
                + ". Unless it has enable.auto.commit=false, it can commit the positions of the sampled records,"
                + " so that this group skips or repeats records. Create the consumer without group.id and"
                + " enable.auto.commit. If an application uses the group, check its committed offsets.";
    }

    /** Returns whether the group's committed offsets are known. */
    private boolean checkGroup() {
        Observed<ConsumerGroup> group = ConsumerGroups.builder(calls.admin())
                .callTimeout(timeout)
                .build()
                .observe(groupId);
        group.value().ifPresent(this::refuseIfInUse);
        LOGGER.warn(warning(groupId));
        return group.value()
                .map(found -> found.partitions().value().isPresent())
                .orElseGet(() -> group.gaps().stream().allMatch(gap -> gap.category() == Gap.Category.VANISHED));
    }

    private void refuseIfInUse(ConsumerGroup group) {
        int members = group.members().orElse(0);
        List<TopicPartition> committedByOthers = group.partitions().orElse(Map.of()).entrySet().stream()
                .filter(one -> one.getValue()
                        .commit()
                        .filter(commit -> commit.offset() != COMMITS_OF_OBSERVERS.getOrDefault(key(one.getKey()), -1L))
                        .isPresent())
                .map(Map.Entry::getKey)
                .toList();
        if (members > 0 || !committedByOthers.isEmpty()) {
            throw new IllegalArgumentException(
                    "The cutover observer read no records, because its consumer has group.id="
                            + Text.printable(groupId) + ", and that group has "
                            + (members > 0
                                    ? Text.count(members, "member")
                                    : "committed offsets in " + Text.count(committedByOthers.size(), "partition")
                                            + ", such as " + committedByOthers.getFirst())
                            + ". Auto-commit would store the observer's positions, so that the group skips or repeats records."
                            + " Create the consumer without group.id and enable.auto.commit. If it has enable.auto.commit=false,"
                            + " you can call assumeConsumerDoesNotCommit() on the observer's builder instead.");
        }
    }

    /**
     * Remembers what the consumer has committed in the partitions that it read, so that the check can be repeated. It asks the consumer,
     * whose request follows any automatic commit that is still under way.
     */
    void rememberCommits(Set<TopicPartition> partitions) {
        // In a cluster without groups, the consumer's request would create __consumer_offsets.
        if (partitions.isEmpty()
                || Thread.currentThread().isInterrupted()
                || new ListingVisibility(calls).hasNoGroups()) {
            return;
        }
        try {
            consumer.committed(partitions, timeout).forEach((partition, commit) -> {
                if (commit != null) {
                    COMMITS_OF_OBSERVERS.put(key(partition), commit.offset());
                }
            });
        } catch (KafkaException e) {
            LOGGER.debug("Could not read what the consumer of the cutover observer has committed", e);
        }
    }

    private GroupPosition key(TopicPartition partition) {
        return new GroupPosition(clusterId, groupId, partition);
    }
}
