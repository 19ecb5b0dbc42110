// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.client;

import io.quorate.testkit.internal.Consumers;
import io.quorate.testkit.internal.HighWatermarks;
import io.quorate.testkit.load.PassageReport;
import io.quorate.testkit.load.WorkloadException;
import io.quorate.testkit.load.internal.history.LoadHistory;
import io.quorate.testkit.load.internal.history.PartitionHistory;
import io.quorate.testkit.load.internal.history.RecordCodec;
import io.quorate.testkit.load.internal.judge.PassageJudge;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Reads the output topic to which an application copies the records of a stopped workload, and passes each record to a
 * {@link PassageJudge}. {@code Workload.judgePassage} uses it.
 *
 * <p>It first reads until the application's group has committed past all acknowledged input records, and then on to the high watermarks
 * that the output has at that moment, which includes waiting for open transactions to end. If the deadline passes in either step, the
 * report is incomplete.
 */
public final class PassageReader {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private final LoadHistory history;
    private final PassageJudge judge;
    private final Time time;
    private final long deadline;

    /** Where the output ended once the input was committed; empty until then. It is read once, because the output may keep growing. */
    private Map<TopicPartition, Long> outputEnds = Map.of();

    public PassageReader(LoadHistory history, List<RecordCodec> codecs, Time time, Duration atMost) {
        this.history = history;
        this.judge = new PassageJudge(history, codecs);
        this.time = time;
        this.deadline = time.nanos() + atMost.toNanos();
    }

    /** Reads and judges the output. The config has the application's group id to fetch its offsets, but the consumer does not join. */
    public PassageReport read(Map<String, Object> config, String topic) throws InterruptedException {
        Consumer<byte[], byte[]> client = new KafkaConsumer<>(config);
        try {
            List<TopicPartition> partitions = awaitPartitions(client, topic);
            if (partitions.isEmpty()) {
                return judge.report(List.of("topic " + topic + " was not found"));
            }
            client.assign(partitions);
            client.seekToBeginning(partitions);
            List<String> behind = describeUncommittedInput(client);
            while (!behind.isEmpty() && !isPastDeadline()) {
                poll(client);
                behind = describeUncommittedInput(client);
            }
            if (!behind.isEmpty()) {
                return judge.report(behind);
            }
            List<String> unread = describeUnreadOutput(client, config, partitions);
            while (!unread.isEmpty() && !isPastDeadline()) {
                poll(client);
                unread = describeUnreadOutput(client, config, partitions);
            }
            return judge.report(unread);
        } finally {
            Consumers.close(client, CALL_TIMEOUT);
        }
    }

    private boolean isPastDeadline() {
        return time.nanos() - deadline >= 0;
    }

    private List<TopicPartition> awaitPartitions(Consumer<byte[], byte[]> client, String topic)
            throws InterruptedException {
        while (true) {
            try {
                List<TopicPartition> found = client.partitionsFor(topic, CALL_TIMEOUT).stream()
                        .map(info -> new TopicPartition(topic, info.partition()))
                        .toList();
                if (!found.isEmpty() || isPastDeadline()) {
                    return found;
                }
            } catch (KafkaException e) {
                throwUnlessRetriable(e);
            }
            time.sleep(LoadContext.BACKOFF);
        }
    }

    private void poll(Consumer<byte[], byte[]> client) {
        for (ConsumerRecord<byte[], byte[]> one : client.poll(POLL)) {
            judge.judgeOutputRecord(new TopicPartition(one.topic(), one.partition()), one.offset(), one.value());
        }
    }

    /** Describes each input partition whose acknowledged records the application has not all committed, or a retriable failure. */
    private List<String> describeUncommittedInput(Consumer<byte[], byte[]> client) {
        Set<TopicPartition> sources = history.allPartitions();
        Map<TopicPartition, OffsetAndMetadata> committed;
        try {
            committed = client.committed(sources, CALL_TIMEOUT);
        } catch (KafkaException e) {
            throwUnlessRetriable(e);
            return List.of(
                    "the committed offsets of group " + client.groupMetadata().groupId() + " could not be read: " + e);
        }
        List<String> behind = new ArrayList<>();
        for (PartitionHistory source : history.partitions()) {
            long end = PassageJudge.acknowledgedEndOffset(source);
            OffsetAndMetadata seen = committed.get(source.partition());
            // An end of 0 means that no acknowledged record was read in this partition: nothing to wait for.
            if (end > 0 && (seen == null || seen.offset() < end)) {
                behind.add(
                        "group %s has committed %s of %s, which has acknowledged records up to offset %s: is the application running?"
                                .formatted(
                                        client.groupMetadata().groupId(),
                                        seen == null ? "nothing" : "offset " + seen.offset(),
                                        source.partition(),
                                        end - 1));
            }
        }
        return behind;
    }

    private List<String> describeUnreadOutput(
            Consumer<byte[], byte[]> client, Map<String, Object> config, List<TopicPartition> partitions) {
        try {
            if (!outputEnds.keySet().containsAll(partitions)) {
                outputEnds = HighWatermarks.read(config, partitions, CALL_TIMEOUT);
            }
            List<String> unread = new ArrayList<>();
            for (TopicPartition partition : partitions) {
                long position = client.position(partition, CALL_TIMEOUT);
                if (position < outputEnds.getOrDefault(partition, Long.MAX_VALUE)) {
                    unread.add("%s was read up to offset %s of %s: an open transaction may hold back the rest"
                            .formatted(partition, position, outputEnds.get(partition)));
                }
            }
            return unread;
        } catch (KafkaException e) {
            throwUnlessRetriable(e);
            return List.of("the end offsets of " + partitions + " could not be read: " + e);
        }
    }

    private static void throwUnlessRetriable(KafkaException e) {
        if (!(e instanceof RetriableException)) {
            throw new WorkloadException("Did not verify the output of an application: " + e, e);
        }
    }
}
