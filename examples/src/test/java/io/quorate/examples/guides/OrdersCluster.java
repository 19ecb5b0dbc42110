// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.deploy.ServerProperties;
import io.quorate.deploy.StorageFormat;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A cluster that runs from generated files, with records and commits that Kafka's own clients write and check. */
final class OrdersCluster implements AutoCloseable {
    private static final String START = "\"$KAFKA_HOME/bin/kafka-server-start.sh\" server.properties";
    private static final List<TopicPartition> ORDERS =
            IntStream.range(0, 3).mapToObj(i -> new TopicPartition("orders", i)).toList();
    // One for each partition of the offsets topic.
    private static final List<String> GROUPS = List.of("shop-0", "shop-1", "shop-2");

    /** A node that is in both lists is a combined node. */
    record Layout(String release, QuorumKind quorum, List<Integer> controllers, List<Integer> brokers) {
        List<Integer> nodes() {
            return Stream.concat(controllers.stream(), brokers.stream())
                    .distinct()
                    .toList();
        }
    }

    final Layout layout;
    final Hosts hosts;
    private final Admin admin;
    private final List<String> acknowledged = new ArrayList<>();
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = new HashMap<>();

    OrdersCluster(Path directory, Layout layout) {
        this.layout = layout;
        hosts = new Hosts(directory, layout.release(), START);
        admin = Admin.create(Map.of(
                "bootstrap.servers",
                servers(),
                "metadata.max.age.ms",
                1000,
                "request.timeout.ms",
                10_000,
                "default.api.timeout.ms",
                20_000));
    }

    /** Starts the cluster, replaces its founding settings as the topology guide demands, and fills it. */
    void found() throws Exception {
        ClusterTopology topology = topology();
        writeSettings(topology);
        for (int id : layout.nodes()) {
            String format =
                    StorageFormat.of(topology, id, "server.properties").shell("$KAFKA_HOME/bin/kafka-storage.sh");
            hosts.node(id).start(format + " && " + START);
        }
        awaitBrokers(layout.brokers());
        try (Quorate quorate = Quorate.connect(servers())) {
            writeSettings(topology.changeFrom(quorate.topology()).topology());
        }
        lengthenMetadataLog();
        createTopic("orders");
        write();
        awaitWhole();
    }

    /** As in any older cluster, the topics are then beyond the end of an empty controller's log. */
    private void lengthenMetadataLog() throws Exception {
        var rate = List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 1e6));
        admin.alterClientQuotas(IntStream.range(0, 500)
                        .mapToObj(i -> new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "till-" + i)))
                        .map(client -> new ClientQuotaAlteration(client, rate))
                        .toList())
                .all()
                .get();
    }

    void createTopic(String name) throws Exception {
        admin.createTopics(List.of(new NewTopic(
                        name, ORDERS.size(), (short) layout.brokers().size())))
                .all()
                .get();
        awaitWhole();
    }

    /** Adds records to each partition, and advances each group. */
    void write() throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", servers()),
                new StringSerializer(),
                new StringSerializer())) {
            for (int i = 0; i < 60; i++) {
                String value = "order " + acknowledged.size();
                var stored = producer.send(new ProducerRecord<>("orders", i % ORDERS.size(), "key", value))
                        .get();
                acknowledged.add(describe(stored.partition(), stored.offset(), value));
            }
        }
        for (String group : GROUPS) {
            int offset = acknowledged.size() / ORDERS.size() - GROUPS.indexOf(group);
            var offsets = ORDERS.stream()
                    .collect(Collectors.toMap(name -> name, name -> new OffsetAndMetadata(offset - name.partition())));
            try (var consumer = consumer(group)) {
                consumer.commitSync(offsets, Await.LIMIT);
            }
            commits.put(group, offsets);
        }
    }

    void assertEveryRecordAndCommit() throws Exception {
        List<String> read = new ArrayList<>();
        try (var consumer = consumer("audit")) {
            consumer.assign(ORDERS);
            consumer.seekToBeginning(ORDERS);
            Await.until(() -> {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> read.add(describe(record.partition(), record.offset(), record.value())));
                assertThat(read).containsExactlyInAnyOrderElementsOf(acknowledged);
            });
        }
        for (String group : GROUPS) {
            try (var consumer = consumer(group)) {
                assertThat(consumer.committed(Set.copyOf(ORDERS), Await.LIMIT))
                        .as(group)
                        .isEqualTo(commits.get(group));
            }
        }
    }

    /** Waits until every controller votes, every node has fetched metadata that is newer than this call, and every replica is in sync. */
    void awaitWhole() throws Exception {
        long since = System.currentTimeMillis();
        Await.until(() -> {
            QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
            assertThat(caughtUp(quorum.voters(), since)).containsExactlyInAnyOrderElementsOf(layout.controllers());
            assertThat(caughtUp(quorum.observers(), since))
                    .containsExactlyInAnyOrderElementsOf(layout.brokers().stream()
                            .filter(id -> !layout.controllers().contains(id))
                            .toList());
        });
        awaitBrokers(layout.brokers());
        Await.until(() -> assertThat(partitions()).isNotEmpty().allSatisfy(partition -> {
            assertThat(partition.leader()).isIn(partition.isr());
            assertThat(partition.isr()).map(Node::id).containsExactlyInAnyOrderElementsOf(layout.brokers());
        }));
    }

    private static List<Integer> caughtUp(List<QuorumInfo.ReplicaState> replicas, long since) {
        return replicas.stream()
                .filter(replica -> replica.lastCaughtUpTimestamp().orElse(0) > since)
                .map(QuorumInfo.ReplicaState::replicaId)
                .toList();
    }

    void awaitBrokers(List<Integer> online) throws Exception {
        hosts.awaitBrokers(online.toArray(Integer[]::new));
    }

    List<TopicPartitionInfo> partitions() throws Exception {
        Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        return admin.describeTopics(topics).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    int activeController() throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }

    List<Path> strays(int broker) throws IOException {
        try (Stream<Path> files = Files.list(hosts.data(broker))) {
            return files.filter(file -> file.toString().endsWith("-stray")).toList();
        }
    }

    String servers() {
        return layout.brokers().stream().map(hosts::address).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        try {
            admin.close(Duration.ZERO);
        } finally {
            hosts.close();
        }
    }

    private KafkaConsumer<String, String> consumer(String group) {
        return new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", servers(), "group.id", group, "enable.auto.commit", false),
                new StringDeserializer(),
                new StringDeserializer());
    }

    private static String describe(int partition, long offset, String value) {
        return partition + "@" + offset + ": " + value;
    }

    private void writeSettings(ClusterTopology topology) throws IOException {
        for (int id : layout.nodes()) {
            hosts.write(id, "server.properties", ServerProperties.file(topology, id));
        }
    }

    private ClusterTopology topology() {
        ClusterTopologyBuilder builder = ClusterTopology.builder(OwnFiles.CLUSTER_ID)
                .release(layout.release())
                .quorum(layout.quorum())
                .property("offsets.topic.num.partitions", "3");
        layout.nodes().stream().map(this::node).forEach(builder::node);
        return builder.build();
    }

    private TopologyNode node(int id) {
        boolean isBroker = layout.brokers().contains(id);
        if (isBroker && layout.controllers().contains(id)) {
            return hosts.combined(id);
        }
        String listener = isBroker ? "CLIENT" : "CONTROLLER";
        return (isBroker ? TopologyNode.broker(id) : TopologyNode.controller(id))
                .host("127.0.0.1")
                .bindAddress("127.0.0.1")
                .port(listener, hosts.port(id, listener))
                .logDir(hosts.data(id).toString())
                .build();
    }
}
