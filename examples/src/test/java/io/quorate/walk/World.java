// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.quorate.architecture.Await;
import io.quorate.fixture.ClusterInUse;
import io.quorate.fixture.SmallDisks;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaRelease;
import io.quorate.tiered.RemoteStore;
import java.io.File;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The cluster of a walk, as Kafka's own clients see it. The walk may change and delete the topics whose names begin with "walk-". */
final class World implements AutoCloseable {
    static final List<Integer> BROKERS = List.of(1, 2, 3, 4, 5);
    static final String OWN = "walk-";
    static final String MIN_ISR = "min.insync.replicas";

    final ClusterChoice choice;
    final ClusterInUse inUse;
    final TestCluster cluster;
    final Admin admin;
    /** For each partition of the walk, the number in the record at each acknowledged offset. */
    final Map<TopicPartition, Map<Long, Long>> acknowledged = new ConcurrentHashMap<>();

    /** The small disks by path, if the cluster has them. */
    final Map<String, SmallDisks.Disk> disks = new TreeMap<>();
    /** The release whose features the cluster has. An upgrade changes it when it is finalized. */
    KafkaRelease release;

    private final SmallDisks files = SmallDisks.create();
    private final AtomicLong records = new AtomicLong();
    private int topics;
    private boolean keepsFiles;

    World(ClusterChoice choice) throws Exception {
        this.choice = choice;
        release = choice.release();
        if (choice.smallDisks()) {
            Runtime.getRuntime().addShutdownHook(new Thread(files::unmount));
            for (int broker : BROKERS) {
                Stream.of(1, 2)
                        .map(dir -> files.mount(broker, dir, 64))
                        .forEach(disk -> disks.put(disk.path().toString(), disk));
            }
        }
        var builder = choice.builder().directory(files.directory());
        if (choice.tiered()) {
            RemoteStore.properties(files.directory().resolve("remote"), release.toString(), 3)
                    .forEach(builder::property);
        }
        inUse = ClusterInUse.start(builder, List.of(1, 2, 3));
        cluster = inUse.cluster();
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.put("request.timeout.ms", 5000);
        admin = Admin.create(settings);
        if (choice.tiered()) {
            // Rule 1 reads these remote records after every step, and the local ones that follow them.
            for (TopicPartition partition : RemoteStore.fill(cluster, new NewTopic("tiered", 3, (short) 3), 3)) {
                acknowledged.put(partition, new ConcurrentHashMap<>(Map.of(0L, 0L, 1L, 1L, 2L, 2L)));
            }
        }
    }

    String newName() {
        return OWN + ++topics;
    }

    void create(String topic, int factor) throws Exception {
        NewTopic created = new NewTopic(topic, 3, (short) factor).configs(Map.of(MIN_ISR, String.valueOf(factor - 1)));
        admin.createTopics(List.of(created)).all().get();
    }

    /** Consents to the loss of a topic's records, and stops writing to it. */
    void giveUp(String topic) {
        acknowledged.keySet().removeIf(partition -> partition.topic().equals(topic));
    }

    void delete(String topic) throws Exception {
        giveUp(topic);
        admin.deleteTopics(List.of(topic)).all().get();
    }

    Producer<byte[], byte[]> producer() {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.putAll(Map.of("max.in.flight.requests.per.connection", 1, "max.block.ms", 10_000));
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Sends a record to each partition of the walk, and enough to an empty one that its copy takes a while. */
    List<Future<?>> write(Producer<byte[], byte[]> producer) {
        List<Future<?>> sent = new ArrayList<>();
        acknowledged.forEach((partition, offsets) -> {
            boolean empty = offsets.isEmpty();
            for (int i = empty ? 8 : 1; i > 0; i--) {
                long number = records.incrementAndGet();
                byte[] value =
                        ByteBuffer.allocate(empty ? 90_000 : 8).putLong(number).array();
                sent.add(producer.send(
                        new ProducerRecord<>(partition.topic(), partition.partition(), null, value),
                        (written, error) -> {
                            if (error == null && written.hasOffset()) {
                                offsets.put(written.offset(), number);
                            }
                        }));
            }
        });
        return sent;
    }

    /** Reads partitions from their start to their current end. */
    void read(Collection<TopicPartition> partitions, Consumer<ConsumerRecord<String, byte[]>> action) throws Exception {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.putAll(Map.of("fetch.max.wait.ms", 50, "auto.offset.reset", "earliest"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            Await.until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(action);
                ends.forEach((partition, end) ->
                        assertThat(consumer.position(partition)).isGreaterThanOrEqualTo(end));
            });
        }
    }

    Set<String> topics() throws Exception {
        return new TreeSet<>(admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get());
    }

    List<String> ownTopics() throws Exception {
        return topics().stream().filter(topic -> topic.startsWith(OWN)).toList();
    }

    Map<TopicPartition, TopicPartitionInfo> partitions() throws Exception {
        Map<TopicPartition, TopicPartitionInfo> all = new TreeMap<>(Comparator.comparing(TopicPartition::toString));
        admin.describeTopics(topics())
                .allTopicNames()
                .get()
                .forEach((name, topic) ->
                        topic.partitions().forEach(info -> all.put(new TopicPartition(name, info.partition()), info)));
        return all;
    }

    Map<TopicPartition, List<Integer>> replicas() throws Exception {
        Map<TopicPartition, List<Integer>> all = new LinkedHashMap<>();
        partitions()
                .forEach((name, info) ->
                        all.put(name, info.replicas().stream().map(Node::id).toList()));
        return all;
    }

    List<List<Integer>> replicas(String topic) throws Exception {
        return replicas().entrySet().stream()
                .filter(one -> one.getKey().topic().equals(topic))
                .map(Map.Entry::getValue)
                .toList();
    }

    Map<String, LogDirDescription> logDirs(int broker) throws Exception {
        return new TreeMap<>(
                admin.describeLogDirs(List.of(broker)).allDescriptions().get().getOrDefault(broker, Map.of()));
    }

    /** With ZooKeeper, a broker keeps a replica that left while it was offline, and before Kafka 3.4.1 also a cancelled copy. */
    Set<TopicPartition> strays(int broker) throws Exception {
        Map<TopicPartition, List<Integer>> assigned = replicas();
        return logDirs(broker).values().stream()
                .flatMap(dir -> dir.replicaInfos().keySet().stream())
                .filter(name -> choice.zooKeeper()
                        && !assigned.getOrDefault(name, List.of()).contains(broker))
                .collect(Collectors.toSet());
    }

    /** The partitions that are being copied between brokers or log dirs. */
    Set<TopicPartition> moving() throws Exception {
        Set<TopicPartition> all = new HashSet<>();
        if (release.isAtLeast(2, 4)) {
            all.addAll(admin.listPartitionReassignments().reassignments().get().keySet());
        }
        for (int broker : BROKERS) {
            logDirs(broker)
                    .values()
                    .forEach(dir -> dir.replicaInfos().entrySet().stream()
                            .filter(replica -> replica.getValue().isFuture())
                            .forEach(replica -> all.add(replica.getKey())));
        }
        return all;
    }

    /** What is set on a topic or broker, by keys such as "orders retention.ms" and "3 num.io.threads". */
    Map<String, String> configs() throws Exception {
        List<ConfigResource> resources = new ArrayList<>();
        BROKERS.forEach(id -> resources.add(new ConfigResource(ConfigResource.Type.BROKER, id.toString())));
        topics().forEach(topic -> resources.add(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
        Map<String, String> all = new TreeMap<>();
        admin.describeConfigs(resources)
                .all()
                .get()
                .forEach((resource, config) -> config.entries().stream()
                        .filter(entry -> entry.source().name().endsWith(resource.type() + "_CONFIG"))
                        .forEach(
                                entry -> all.put(resource.name() + " " + entry.name(), String.valueOf(entry.value()))));
        return all;
    }

    /** Whether the late broker would delete the old records. A dynamic retention overrides its file. */
    boolean lateBrokerDeletes(Map<String, String> configs) {
        // A broker that is applying a value reports its source first.
        String millis = configs.getOrDefault(ClusterChoice.LATE_BROKER + " log.retention.ms", "null");
        Duration retention = millis.equals("null")
                ? Duration.ofHours(choice.retentionHours())
                : Duration.ofMillis(Long.parseLong(millis));
        return retention.toDays() <= 10;
    }

    void alterBroker(int broker, AlterConfigOp.OpType type, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(broker)),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), type))))
                .all()
                .get();
    }

    SmallDisks.Disk disk(String logDir) {
        return Objects.requireNonNull(disks.get(logDir));
    }

    Map<TopicPartition, Long> commits(String group) throws Exception {
        return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, commit -> commit.getValue().offset()));
    }

    /** Waits until every node has the metadata of now. */
    void awaitMetadata() throws Exception {
        if (choice.zooKeeper()) {
            // A broker's session can still expire in the 2 s that it takes to reconnect after a freeze.
            for (int broker : BROKERS) {
                Await.until(() -> assertThat(BrokerMetadata.readsFromZooKeeper(cluster.node(broker)))
                        .as("ZooKeeper session of broker %d", broker)
                        .isTrue());
            }
            // The controller is one of the brokers.
            Await.until(() -> {
                Set<String> first = BrokerMetadata.of(cluster.node(1));
                for (int broker : BROKERS) {
                    assertThat(BrokerMetadata.of(cluster.node(broker)))
                            .contains("broker " + broker)
                            .hasSameElementsAs(first);
                }
            });
            return;
        }
        AtomicLong end = new AtomicLong(-1);
        Await.until(() -> {
            QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
            end.compareAndSet(-1, quorum.highWatermark());
            // After an upgrade to 3.9, an observer is also listed without its directory id for a while.
            assertThat(Stream.concat(quorum.voters().stream(), quorum.observers().stream()))
                    .filteredOn(node -> node.logEndOffset() > end.get())
                    .map(QuorumInfo.ReplicaState::replicaId)
                    .containsAll(BROKERS);
            // A broker answers from what it has applied, not fetched. It reports that offset as the epoch of its
            // features.
            for (int broker : BROKERS) {
                var features = admin.describeFeatures(new DescribeFeaturesOptions().nodeId(broker))
                        .featureMetadata()
                        .get();
                assertThat(features.finalizedFeaturesEpoch().orElse(-1L))
                        .as("applied by broker %d", broker)
                        .isGreaterThanOrEqualTo(end.get() - 1);
            }
        });
    }

    /** The brokers that list more topics than the controller, because their ZooKeeper session expired before they heard of a deletion. */
    Set<Integer> brokersWithDeletedTopics() throws Exception {
        Set<Integer> stale = new TreeSet<>();
        Await.until(() -> {
            stale.clear();
            int controller = Optional.ofNullable(
                            admin.describeCluster().controller().get())
                    .map(Node::id)
                    .orElse(-1);
            assertThat(BROKERS).contains(controller);
            Set<String> current = BrokerMetadata.of(cluster.node(controller));
            for (int broker : BROKERS) {
                var node = cluster.node(broker);
                Set<String> cached = BrokerMetadata.of(node);
                assertThat(current).contains("broker " + broker).isSubsetOf(cached);
                if (!cached.equals(current)
                        && contentOf(node.logFile().toFile()).contains("Session expired.")) {
                    stale.add(broker);
                }
            }
            assertThat(BrokerMetadata.of(cluster.node(controller))).isEqualTo(current);
        });
        return stale;
    }

    /** Waits until every broker is online and in sync, and nothing moves. */
    void settle() throws Exception {
        awaitMetadata(); // a broker that was frozen still shows the cluster as whole
        Await.until(() -> {
            assertThat(admin.describeCluster().nodes().get()).hasSameSizeAs(BROKERS);
            assertThat(moving()).as("copies").isEmpty();
            assertThat(partitions().entrySet())
                    .filteredOn(one -> one.getValue().isr().size()
                            < one.getValue().replicas().size())
                    .as("out of sync")
                    .isEmpty();
        });
        awaitMetadata();
    }

    static long racks(Collection<Integer> brokers) {
        return brokers.stream().map(id -> id % 3).distinct().count();
    }

    static boolean isSpread(List<Integer> replicas) {
        return racks(replicas) == Math.min(replicas.size(), racks(BROKERS));
    }

    void keepFiles() {
        keepsFiles = true;
    }

    /** The documented remedy for a broker whose ZooKeeper session expired while it was creating a replica. */
    void deleteOrphanedDirectories() {
        for (int broker : BROKERS) {
            var node = cluster.node(broker);
            if (contentOf(node.logFile().toFile()).contains("Session expired for /config/topics/")) {
                node.logDirs().stream()
                        .flatMap(logDir -> Stream.of(logDir.toFile().listFiles(File::isDirectory)))
                        .filter(File::delete) // keeps a directory that has files
                        .forEach(orphan -> System.out.println("Deleted the empty directory " + orphan));
            }
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        try {
            if (keepsFiles) {
                cluster.close(); // the final check could wait long for a broken cluster
            } else {
                inUse.close();
                files.close();
            }
        } finally {
            files.unmount();
        }
    }
}
