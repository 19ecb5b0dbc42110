// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static java.util.Objects.requireNonNull;

import io.quorate.observe.Live;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** A topic of a {@link CallSequence} and the records that were written to it. It uses only Kafka's own clients. */
final class SequenceTopic {
    private record Written(String value, TopicPartition partition, long offset, Instant time) {}

    final String name;

    private final Admin admin;
    private final Producer<String, String> producer;
    private final Instant yesterday = Time.system().now().minus(Duration.ofDays(1));
    private final List<Written> written = new ArrayList<>();
    private int recordCount;

    SequenceTopic(String name, Admin admin, Producer<String, String> producer) {
        this.name = name;
        this.admin = admin;
        this.producer = producer;
    }

    void create(int partitions) {
        Live.get(admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1)))
                .all());
        var _ = Live.until(this::exists, exists -> exists);
    }

    boolean exists() {
        return Live.get(admin.listTopics().names()).contains(name);
    }

    void delete() {
        Live.get(admin.deleteTopics(List.of(name)).all());
        var _ = Live.until(this::exists, exists -> !exists);
        written.clear();
    }

    /** Writes three rounds of records, each in requests of its own, so that a fetch which is already waiting gets only the first. */
    void write() {
        List<TopicPartition> partitions = partitions();
        for (int round = 0; round < 3; round++) {
            for (TopicPartition partition : partitions) {
                Instant time = yesterday.plusMillis(++recordCount);
                String value = "record " + recordCount + " in partition " + partition.partition();
                var record = new ProducerRecord<String, String>(
                        name, partition.partition(), time.toEpochMilli(), null, value);
                written.add(new Written(
                        value, partition, Live.get(producer.send(record)).offset(), time));
            }
        }
    }

    /** Returns the time of one of the latest records, so that a deletion before it often passes a group that lags. */
    Instant chooseRecentTime(Random random) {
        return written.get(written.size()
                        - 1
                        - random.nextInt(
                                Math.min(written.size(), 4 * partitions().size())))
                .time();
    }

    List<String> keptRecords() {
        Map<TopicPartition, Long> starts = startOffsets();
        return written.stream()
                .filter(record -> record.offset() >= requireNonNull(starts.get(record.partition())))
                .map(Written::value)
                .toList();
    }

    /** Whether a deletion before the time would pass the group's commit, or a partition in which it has none. */
    boolean hasUnreadRecordsBefore(Instant time, String groupId) {
        Map<TopicPartition, OffsetAndMetadata> commits = commits(groupId);
        return written.stream()
                .filter(record -> record.time().isBefore(time))
                .anyMatch(record -> commits.getOrDefault(record.partition(), new OffsetAndMetadata(0))
                                .offset()
                        <= record.offset());
    }

    Map<TopicPartition, OffsetAndMetadata> commits(String groupId) {
        return Live.get(admin.listConsumerGroupOffsets(groupId).partitionsToOffsetAndMetadata());
    }

    boolean hasEmptyPartition() {
        return startOffsets().entrySet().stream().anyMatch(endOffsets().entrySet()::contains);
    }

    List<TopicPartition> partitions() {
        return requireNonNull(Live.get(admin.describeTopics(List.of(name)).allTopicNames())
                        .get(name))
                .partitions()
                .stream()
                .map(partition -> new TopicPartition(name, partition.partition()))
                .toList();
    }

    Map<TopicPartition, Long> startOffsets() {
        return offsets(OffsetSpec.earliest());
    }

    Map<TopicPartition, Long> endOffsets() {
        return offsets(OffsetSpec.latest());
    }

    private Map<TopicPartition, Long> offsets(OffsetSpec spec) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        Live.get(admin.listOffsets(partitions().stream().collect(Collectors.toMap(partition -> partition, _ -> spec)))
                        .all())
                .forEach((partition, found) -> offsets.put(partition, found.offset()));
        return offsets;
    }
}
