// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.tickets;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.backup.ClusterBackup;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.testcluster.TestClusterMigration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** A cluster and one topic in it, for {@link EveryPlanIT}. It prepares, disturbs and reads them with Kafka's own clients. */
final class PlanScene {
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final TestCluster cluster;
    private final Quorate quorate;
    private final String topic;
    private final TopicPartition partition;
    private final Admin admin;
    private final TestClusterLifecycle lifecycle;
    private final Upgrades upgrades;
    private @Nullable ClusterBackup backup;
    private @Nullable TestClusterMigration rehearsal;

    PlanScene(TestCluster cluster, String topic) {
        this.cluster = cluster;
        this.quorate = Quorate.connector().callTimeout(Duration.ofSeconds(30)).connect(cluster.clientConfig());
        cluster.closeFirst(quorate);
        this.topic = topic;
        this.partition = new TopicPartition(topic, 0);
        this.admin = cluster.admin();
        this.lifecycle = new TestClusterLifecycle(cluster);
        this.upgrades =
                Upgrades.of(quorate, lifecycle, new MemoryUpgradeJournal()).canarySoak(Duration.ZERO);
    }

    Quorate quorate() {
        return quorate;
    }

    String topic() {
        return topic;
    }

    String clusterId() {
        return cluster.clusterId();
    }

    Upgrades upgrades() {
        return upgrades;
    }

    ClusterBackup backup() {
        return Objects.requireNonNull(backup);
    }

    ZooKeeperMigration migration() {
        if (rehearsal == null) {
            rehearsal = new TestClusterMigration(cluster, lifecycle, 1);
        }
        return rehearsal.using(upgrades);
    }

    /** Gives a plan of this kind something to change. */
    void prepare(PlanKind kind) throws Exception {
        createTopic(
                switch (kind) {
                    case ELECTION -> List.of(3, 2);
                    case MIGRATION -> List.of(1, 2);
                    default -> List.of(1);
                });
        switch (kind) {
            case ACCESS, POLICY -> setQuota(1e7);
            case RESTORE -> {
                setRetention("3600000");
                backup = quorate.backup();
                setRetention("7200000");
            }
            case RESET -> commit();
            case TRANSACTION -> openTransaction();
            case ELECTION -> {
                cluster.stop(2);
                awaitEveryBroker(() ->
                        assertThat(describe().partitions().getFirst().isr()).hasSize(1));
                cluster.stop(3);
                cluster.start(2);
                awaitEveryBroker(() ->
                        assertThat(describe().partitions().getFirst().leader()).isNull());
            }
            default -> {}
        }
    }

    /** Changes what a plan of this kind starts from. */
    void disturb(PlanKind kind) throws Exception {
        switch (kind) {
            case ACCESS -> setQuota(2e7);
            case RESTART, MIGRATION -> cluster.addNode(NodeSpec.broker(4));
            default -> {
                admin.deleteTopics(List.of(topic)).all().get();
                createTopic(List.of(1));
                if (kind == PlanKind.POLICY) {
                    setQuota(2e7);
                }
            }
        }
    }

    /** Everything that one of the plans changes. */
    List<Object> read() throws Exception {
        List<Object> state = new ArrayList<>();
        state.add(cluster.nodes().stream()
                .map(TestNode::pid)
                .filter(OptionalLong::isPresent)
                .toList());
        state.add(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get());
        if (admin.listTopics().names().get().contains(topic)) {
            TopicDescription description = describe();
            state.add(description.topicId());
            state.add(description.partitions().getFirst().replicas().toString());
            state.add(Optional.ofNullable(description.partitions().getFirst().leader()));
            state.add(List.of(config("cleanup.policy"), config("retention.ms")));
            if (description.partitions().getFirst().leader() != null) {
                state.add(admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                        .partitionResult(partition)
                        .get()
                        .offset());
                state.add(admin.listConsumerGroupOffsets(topic)
                        .partitionsToOffsetAndMetadata()
                        .get());
                state.add(
                        admin
                                .describeProducers(List.of(partition))
                                .partitionResult(partition)
                                .get()
                                .activeProducers()
                                .stream()
                                .anyMatch(producer ->
                                        producer.currentTransactionStartOffset().isPresent()));
            }
        }
        return state;
    }

    private void createTopic(List<Integer> replicas) throws Exception {
        Uuid id = admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas))))
                .topicId(topic)
                .get();
        awaitEveryBroker(() -> assertThat(describe().topicId()).isEqualTo(id));
        try (KafkaProducer<String, String> producer = producer(Map.of("enable.idempotence", "false"))) {
            producer.send(new ProducerRecord<>(topic, "key", "value")).get();
        }
    }

    private void commit() throws Exception {
        admin.alterConsumerGroupOffsets(topic, Map.of(partition, new OffsetAndMetadata(0)))
                .all()
                .get();
    }

    private void openTransaction() throws Exception {
        KafkaProducer<String, String> producer =
                producer(Map.of("transactional.id", topic, "transaction.timeout.ms", "600000"));
        cluster.closeFirst(() -> producer.close(Duration.ZERO));
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, "key", "open")).get();
    }

    private void setRetention(String millis) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry("retention.ms", millis), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                .all()
                .get();
        awaitEveryBroker(() -> assertThat(config("retention.ms")).isEqualTo(millis));
    }

    private void setQuota(double bytesPerSecond) throws Exception {
        var entity = new ClientQuotaEntity(Map.of("client-id", topic));
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        entity, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond)))))
                .all()
                .get();
        awaitEveryBroker(() -> assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                        .entities()
                        .get())
                .containsEntry(entity, Map.of("producer_byte_rate", bytesPerSecond)));
    }

    private TopicDescription describe() throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
    }

    private String config(String key) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin.describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .get(key)
                .value();
    }

    private KafkaProducer<String, String> producer(Map<String, String> furtherSettings) {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.putAll(furtherSettings);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    /** Each request goes to any broker, so the assertion must hold many times in a row. */
    private static void awaitEveryBroker(Await.Assertion assertion) throws Exception {
        Await.until(() -> {
            for (int request = 0; request < 12; request++) {
                assertion.check();
            }
        });
    }
}
