// SPDX-License-Identifier: Apache-2.0
package io.quorate.result.stale;

import io.quorate.observe.Live;
import io.quorate.result.stale.Cell.Batch;
import io.quorate.result.stale.Cell.Written;
import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Prepares the topics of {@link StalePlansIT}, causes their events and reads what is left, all with Kafka's own clients. */
final class Clients implements AutoCloseable {
    private final TestCluster cluster;
    private final Admin admin;

    Clients(TestCluster cluster) {
        this.cluster = cluster;
        this.admin = Admin.create(settings(Map.of("metadata.max.age.ms", 500)));
    }

    @Override
    public void close() {
        admin.close();
    }

    /** Creates the topics. The committed offsets are kept on a broker that never stops. */
    void createTopics(List<Cell> cells) {
        NewTopic offsets =
                new NewTopic("__consumer_offsets", Map.of(0, List.of(1))).configs(Map.of("cleanup.policy", "compact"));
        Live.get(admin.createTopics(List.of(offsets)).all());
        Live.get(admin.createTopics(cells.stream()
                        .map(cell -> newTopic(cell, cell.replicas()))
                        .toList())
                .all());
        awaitMetadata();
    }

    private static NewTopic newTopic(Cell cell, List<Integer> replicas) {
        return new NewTopic(cell.topic(), Map.of(0, replicas)).configs(Live.minIsr(cell.minIsr()));
    }

    /** Waits until each running broker has applied the metadata log as far as it goes now. */
    void awaitMetadata() {
        long end = Live.get(admin.describeMetadataQuorum().quorumInfo()).highWatermark();
        cluster.nodes().stream()
                .filter(node -> node.state() == NodeState.RUNNING)
                .forEach(node -> Live.until(
                        () -> node.metric("kafka.server:type=broker-metadata-metrics", "last-applied-record-offset"),
                        applied -> applied.orElse(-1) >= end - 1));
    }

    void awaitPartitions(List<Cell> cells, Predicate<TopicPartitionInfo> condition) {
        Live.until(
                () ->
                        Live.get(admin.describeTopics(
                                                cells.stream().map(Cell::topic).toList())
                                        .allTopicNames())
                                .values()
                                .stream()
                                .filter(topic -> !topic.partitions().stream().allMatch(condition))
                                .toList(),
                List::isEmpty);
        awaitMetadata();
    }

    /** Writes one batch to each topic. Records from before the planning are an hour old, unless the producer is to keep running. */
    void write(List<Cell> cells, Batch batch) {
        // A batch after the planning is long enough to pass the planned offsets of a log that was truncated or
        // recreated.
        int count = batch == Batch.AFTER_PLANNING ? Cell.RECORDS_AT_PLANNING + 2 : Cell.RECORDS_PER_BATCH;
        Map<String, Object> settings = settings(Map.of(
                "acks",
                batch == Batch.AFTER_PLANNING ? "1" : "all",
                "enable.idempotence",
                false,
                "max.in.flight.requests.per.connection",
                1));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (Cell cell : cells) {
                boolean isNew = batch == Batch.AFTER_PLANNING;
                int partition = isNew && cell.event() == Event.MORE_PARTITIONS ? 1 : 0;
                long time = Instant.now()
                        .minus(Duration.ofHours(isNew || cell.event() == Event.TRAFFIC ? 0 : 1))
                        .toEpochMilli();
                var sent = IntStream.range(0, count)
                        .mapToObj(i -> producer.send(
                                new ProducerRecord<>(cell.topic(), partition, time, "key", batch + " " + i)))
                        .toList();
                producer.flush();
                for (int i = 0; i < count; i++) {
                    cell.records()
                            .add(new Written(
                                    batch, partition, Live.get(sent.get(i)).offset(), batch + " " + i));
                }
            }
        }
    }

    void commit(Cell cell, String group, long offset) {
        Live.get(admin.alterConsumerGroupOffsets(group, Map.of(cell.partition(), new OffsetAndMetadata(offset)))
                .all());
        if (!cell.readers().contains(group)) {
            cell.readers().add(group);
        }
    }

    void deleteGroup(Cell cell) {
        Live.get(admin.deleteConsumerGroups(List.of(cell.group())).all());
    }

    void setUncleanElection(Cell cell, String value) {
        AlterConfigOp set = new AlterConfigOp(new ConfigEntry(Kind.UNCLEAN, value), AlterConfigOp.OpType.SET);
        Live.get(admin.incrementalAlterConfigs(Map.of(resource(cell), List.of(set)))
                .all());
    }

    /** Causes what the failures of the brokers have not caused already. */
    void causeEvents(List<Cell> cells) {
        cells.forEach(this::causeEvent);
        awaitMetadata();
        Set<Event> withWrites = Set.of(
                Event.TRAFFIC,
                Event.MORE_PARTITIONS,
                Event.RECREATED,
                Event.NEW_WRITER,
                Event.WRITER_BELOW_MIN_ISR,
                Event.UNCLEAN_ELECTION);
        write(cells.stream().filter(cell -> withWrites.contains(cell.event())).toList(), Batch.AFTER_PLANNING);
    }

    private void causeEvent(Cell cell) {
        List<Integer> steadyBrokers = Event.NOTHING.replicas();
        switch (cell.event()) {
            case TRAFFIC -> commit(cell, cell.topic() + "-follower", Cell.COMMITTED_OFFSET + 1);
            case LAGGING_NEW_READER -> commit(cell, cell.topic() + "-newcomer", 1);
            case CAUGHT_UP_NEW_READER -> commit(cell, cell.topic() + "-newcomer", Cell.RECORDS_AT_PLANNING);
            case MORE_PARTITIONS ->
                Live.get(admin.createPartitions(
                                Map.of(cell.topic(), NewPartitions.increaseTo(2, List.of(steadyBrokers))))
                        .all());
            case RECREATED -> {
                Live.get(admin.deleteTopics(List.of(cell.topic())).all());
                Live.get(admin.createTopics(List.of(newTopic(cell, steadyBrokers)))
                        .all());
                cell.records().clear();
            }
            case UNCLEAN_ELECTION -> {
                Live.get(admin.electLeaders(ElectionType.UNCLEAN, Set.of(cell.partition()))
                        .all());
                cell.records().removeIf(record -> record.batch() == Batch.MISSED_BY_BROKER_3);
            }
            default -> {}
        }
    }

    Uuid topicId(Cell cell) {
        return describe(cell).orElseThrow().topicId();
    }

    /** Returns what a plan of this cell's kind would change, so that two readings tell whether it has written anything. */
    Object readTarget(Cell cell) {
        return switch (cell.kind()) {
            case TOPIC_DELETION -> describe(cell).map(TopicDescription::topicId);
            case ELECTION -> Optional.ofNullable(firstPartition(cell).leader()).map(Node::id);
            case RESET_TO_EARLIEST, RESET_TO_LATEST, RESTORE_OF_OFFSETS -> commits(cell);
            case PURGE -> List.of(commits(cell), cell.event() == Event.OFFLINE ? "offline" : logStart(cell));
            default ->
                Live.get(admin.describeConfigs(List.of(resource(cell))).all()).get(resource(cell)).entries().stream()
                        .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
        };
    }

    private long logStart(Cell cell) {
        return Live.get(admin.listOffsets(Map.of(cell.partition(), OffsetSpec.earliest()))
                        .partitionResult(cell.partition()))
                .offset();
    }

    private Map<Integer, Long> commits(Cell cell) {
        Map<Integer, Long> commits = new TreeMap<>();
        Live.get(admin.listConsumerGroupOffsets(cell.group()).partitionsToOffsetAndMetadata())
                .forEach((partition, commit) -> commits.put(partition.partition(), commit.offset()));
        return commits;
    }

    private TopicPartitionInfo firstPartition(Cell cell) {
        return describe(cell).orElseThrow().partitions().getFirst();
    }

    Optional<TopicDescription> describe(Cell cell) {
        try {
            return Optional.of(
                    Live.get(admin.describeTopics(List.of(cell.topic())).allTopicNames())
                            .get(cell.topic()));
        } catch (UnknownTopicOrPartitionException deleted) {
            return Optional.empty();
        }
    }

    /** Returns the values that are still in these topics, by topic. */
    Map<String, Set<String>> consumeFromTheStart(List<Cell> cells) {
        return consume(cells, Map.of("auto.offset.reset", "earliest"));
    }

    /** Returns the values that the cell's group receives with Kafka's default {@code auto.offset.reset}. */
    Set<String> consumeAsGroup(Cell cell) {
        return consume(List.of(cell), Map.of("group.id", cell.group())).getOrDefault(cell.topic(), Set.of());
    }

    private Map<String, Set<String>> consume(List<Cell> cells, Map<String, Object> overrides) {
        List<TopicPartition> partitions = cells.stream()
                .flatMap(cell -> describe(cell).stream())
                .flatMap(topic ->
                        topic.partitions().stream().map(one -> new TopicPartition(topic.name(), one.partition())))
                .toList();
        Map<String, Object> settings = settings(overrides);
        settings.putAll(Map.of("enable.auto.commit", false, "fetch.max.wait.ms", 50));
        Map<String, Set<String>> values = new HashMap<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            Live.until(
                    () -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> values.computeIfAbsent(record.topic(), topic -> new HashSet<>())
                                        .add(record.value()));
                        return partitions.stream()
                                .filter(one -> consumer.position(one) < ends.get(one))
                                .toList();
                    },
                    List::isEmpty);
        }
        return values;
    }

    private static ConfigResource resource(Cell cell) {
        return new ConfigResource(ConfigResource.Type.TOPIC, cell.topic());
    }

    private Map<String, Object> settings(Map<String, Object> overrides) {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.putAll(overrides);
        return settings;
    }
}
