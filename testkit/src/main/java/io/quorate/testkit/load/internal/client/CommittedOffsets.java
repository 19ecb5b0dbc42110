// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.client;

import io.quorate.testkit.load.internal.history.LoadHistory;
import io.quorate.testkit.load.internal.history.PartitionHistory;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Checks whether the group's committed offsets have moved backwards, for the partitions of one consumer of a workload. It checks on every
 * assignment, because that is when a lost commit does harm. It also checks once a second, because the next commit would hide the loss.
 *
 * <p>A new coordinator may briefly return older offsets than its log holds, until its high watermark has caught up. A low offset is
 * therefore fetched again several times, and is a regression only if it stays low. Records that the consumer reads again because of such a
 * response count as redelivered.
 */
final class CommittedOffsets implements ConsumerRebalanceListener {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    /** Short, because the consumer does not read while it waits. An unavailable coordinator is asked again in a later check. */
    private static final Duration FETCH_TIMEOUT = Duration.ofMillis(500);

    private static final int MAX_FETCHES = 6;
    private static final Duration REFETCH_PAUSE = Duration.ofMillis(300);

    private final LoadContext context;
    private final String member;
    private final Consumer<byte[], byte[]> client;
    private long lastCheckNanos;

    CommittedOffsets(LoadContext context, String member, Consumer<byte[], byte[]> client) {
        this.context = context;
        this.member = member;
        this.client = client;
        this.lastCheckNanos = context.time().nanos();
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        checkForRegressions(partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        // Each batch is committed as soon as it is read, so there is nothing left to commit.
    }

    void checkIfDue() {
        if (context.time().nanos() - lastCheckNanos >= CHECK_INTERVAL.toNanos()) {
            checkForRegressions(client.assignment());
        }
    }

    private void checkForRegressions(Collection<TopicPartition> partitions) {
        try {
            checkForRegressions(context, client, partitions, FETCH_TIMEOUT);
        } catch (KafkaException e) {
            context.recordFailure(member, "reading committed offsets", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        lastCheckNanos = context.time().nanos();
    }

    /**
     * Fetches the committed offsets, and records them in the history, which counts the regressions. Each offset is compared with the
     * partition's floor (see {@code CommitLog}) from before the first request. Partitions added after the workload's start are ignored.
     */
    static void checkForRegressions(
            LoadContext context,
            Consumer<byte[], byte[]> client,
            Collection<TopicPartition> partitions,
            Duration timeout)
            throws InterruptedException {
        LoadHistory history = context.history();
        Set<TopicPartition> asked = new HashSet<>(partitions);
        asked.retainAll(history.allPartitions());
        if (asked.isEmpty()) {
            return;
        }
        Map<TopicPartition, Long> floors = new HashMap<>();
        asked.forEach(partition ->
                floors.put(partition, partitionHistory(history, partition).committedFloor()));
        Map<TopicPartition, OffsetAndMetadata> answer = client.committed(asked, timeout);
        for (int fetches = 1; fetches < MAX_FETCHES && isAnyBelowFloor(answer, floors); fetches++) {
            context.time().sleep(REFETCH_PAUSE);
            answer = client.committed(asked, timeout);
        }
        for (TopicPartition partition : asked) {
            partitionHistory(history, partition)
                    .recordFetchedCommit(floor(floors, partition), offset(answer, partition));
        }
    }

    private static boolean isAnyBelowFloor(
            Map<TopicPartition, OffsetAndMetadata> answer, Map<TopicPartition, Long> floors) {
        return floors.keySet().stream().anyMatch(partition -> offset(answer, partition) < floor(floors, partition));
    }

    /** Returns the committed offset, or -1 if the group has none. That is below every floor, so a lost offset is a regression too. */
    private static long offset(Map<TopicPartition, OffsetAndMetadata> answer, TopicPartition partition) {
        OffsetAndMetadata seen = answer.get(partition);
        return seen == null ? -1 : seen.offset();
    }

    private static long floor(Map<TopicPartition, Long> floors, TopicPartition partition) {
        return floors.getOrDefault(partition, 0L);
    }

    private static PartitionHistory partitionHistory(LoadHistory history, TopicPartition partition) {
        Integer index = history.index(partition);
        if (index == null) {
            throw new IllegalArgumentException(partition + " is not a partition of the workload");
        }
        return history.partition(index);
    }
}
