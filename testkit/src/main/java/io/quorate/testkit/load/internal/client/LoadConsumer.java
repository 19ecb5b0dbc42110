// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.client;

import io.quorate.testkit.internal.Consumers;
import io.quorate.testkit.load.internal.history.RecordCodec;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * One consumer thread of a workload's group. It polls, records what it read in the history, and then commits. A client that cannot continue
 * is replaced, and the new client starts at the group's committed offsets.
 */
public final class LoadConsumer implements Runnable {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private final LoadContext context;
    private final String name;
    private final Map<String, Object> config;
    private final Set<String> topics;

    public LoadConsumer(LoadContext context, String name, Map<String, Object> config, Set<String> topics) {
        this.context = context;
        this.name = name;
        this.config = Map.copyOf(config);
        this.topics = Set.copyOf(topics);
    }

    public String name() {
        return name;
    }

    @Override
    public void run() {
        try {
            while (context.isReading()) {
                consumeWithNewClient();
                if (context.isReading()) {
                    context.time().sleep(LoadContext.BACKOFF);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            context.recordFailure(name, "reading", e);
        }
    }

    private void consumeWithNewClient() {
        Consumer<byte[], byte[]> client = null;
        try {
            client = new KafkaConsumer<>(config);
            CommittedOffsets committed = new CommittedOffsets(context, name, client);
            client.subscribe(topics, committed);
            while (context.isReading() && !Thread.currentThread().isInterrupted()) {
                pollAndCommit(client);
                committed.checkIfDue();
            }
        } catch (KafkaException | IllegalStateException e) {
            context.recordFailure(name, "reading (the client was replaced)", e);
        } finally {
            if (client != null) {
                close(client);
            }
        }
    }

    private void close(Consumer<byte[], byte[]> client) {
        try {
            Consumers.close(client, CALL_TIMEOUT);
        } catch (KafkaException e) {
            context.recordFailure(name, "close", e);
        }
    }

    private void pollAndCommit(Consumer<byte[], byte[]> client) {
        if (context.isReadingPaused()) {
            client.pause(client.assignment());
        } else if (!client.paused().isEmpty()) {
            client.resume(client.paused());
        }
        ConsumerRecords<byte[], byte[]> records = client.poll(POLL);
        long now = context.time().nanos();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            recordDelivery(record, now);
        }
        for (TopicPartition partition : client.assignment()) {
            recordPosition(client, partition);
        }
        if (!records.isEmpty()) {
            commit(client, records);
        }
    }

    private void recordDelivery(ConsumerRecord<byte[], byte[]> record, long now) {
        // There is no index for a partition that was added after the start. Such a partition is not verified.
        Integer index = context.history().index(new TopicPartition(record.topic(), record.partition()));
        if (index == null) {
            return;
        }
        RecordCodec.Decoded decoded = context.codec(index).decode(record.value());
        context.history().recordRead(index, record.offset(), decoded);
        if (decoded.isOwn()) {
            context.recordDelivery(index, decoded.stamp().sentNanos(), now);
        }
    }

    private void recordPosition(Consumer<byte[], byte[]> client, TopicPartition partition) {
        Integer index = context.history().index(partition);
        if (index == null) {
            return;
        }
        try {
            // The client knows its position without a request once it has fetched from the partition. Otherwise this
            // call may time out, and is repeated after the next poll.
            long position = client.position(partition, Duration.ofMillis(1));
            context.history().partition(index).recordPosition(position, client.currentLag(partition));
        } catch (TimeoutException e) {
            // Keep the old position. It can only delay the finding that the partition was read to its end.
            return;
        }
    }

    private void commit(Consumer<byte[], byte[]> client, ConsumerRecords<byte[], byte[]> records) {
        try {
            // Commit the position, not the last record's offset + 1: the position also skips transaction markers.
            Map<TopicPartition, OffsetAndMetadata> ends = records.partitions().stream()
                    .collect(Collectors.toMap(one -> one, one -> new OffsetAndMetadata(client.position(one))));
            client.commitSync(ends, CALL_TIMEOUT);
            ends.forEach((partition, next) -> {
                Integer index = context.history().index(partition);
                if (index != null) {
                    context.history().partition(index).recordCommit(next.offset());
                }
            });
        } catch (CommitFailedException | RebalanceInProgressException e) {
            // The partitions have moved or are about to: the next owner reads these records again.
            context.recordFailure(name, "commit", e);
        } catch (KafkaException e) {
            if (!(e instanceof RetriableException)) {
                throw e;
            }
            context.recordFailure(name, "commit", e);
        }
    }
}
