// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.Eventually;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.testkit.load.PassageReport;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The judges of an application's output do not take an open transaction for the end of that output. */
@Tag("full")
class OpenTransactionIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @RegisterExtension
    static final TestClusterExtension KAFKA =
            TestClusterExtension.of(TestCluster.builder().nodes(1));

    private final TestCluster cluster = KAFKA.cluster();

    @Test
    void copiesAreUnverifiedUntilTheTransactionBeforeThemEnds() throws Exception {
        create("in");
        create("out");
        try (Workload workload = Workload.builder(cluster.clientConfig())
                        .topics("in")
                        .producer(ProducerSpec.idempotent("writer"))
                        .start();
                Producer<byte[], byte[]> blocker = openTransactionIn("out")) {
            workload.awaitTraffic(LIMIT);
            workload.stop(LIMIT).throwIfNotClean();
            copyAndCommit(new TopicPartition("in", 0), "out", "copier");

            PassageReport blocked = workload.judgePassage("copier", "out", Duration.ofSeconds(2));
            assertThat(blocked.faults().lost()).isZero();
            assertThat(blocked.unverified()).isPositive().isEqualTo(blocked.acknowledged());
            assertThat(blocked.describe()).contains("out-0", "open transaction");

            blocker.abortTransaction();
            workload.judgePassage("copier", "out", LIMIT).throwIfNotClean();
        }
    }

    @Test
    void anOutputTopicSkipsEarlierItemsAndIsUnreadUntilTheTransactionEnds() throws Exception {
        create("items");
        try (Producer<byte[], byte[]> blocker = openTransactionIn("items");
                Producer<byte[], byte[]> application = producer(cluster.clientConfig());
                Output output = Output.union(List.of(new TopicOutput(
                        cluster.clientConfig(), "items", item -> new String(item.value(), StandardCharsets.UTF_8))))) {
            application.send(item("items", 1)).get();
            assertThat(output.read().entries()).isEmpty();
            application.send(item("items", 2)).get();

            output.markEnd();
            assertThat(output.read().entries()).isEmpty();
            assertThat(output.describeUnread()).contains("items-0", "open transaction");

            blocker.abortTransaction();
            Eventually.within(
                    60,
                    () -> !output.read().entries().isEmpty()
                            && output.describeUnread().isEmpty());
            assertThat(output.read().entries()).extracting(Output.Entry::id).containsExactly(2L);
        }
    }

    @Test
    void aMissingItemIsLostOnlyIfNoOpenTransactionCanHideIt() throws Exception {
        create("shipped");
        create("rejected");

        assertThat(checkApplicationThatDropsAnItem(() -> {}).lost()).hasSize(1);

        List<Producer<byte[], byte[]>> blockers = new ArrayList<>();
        try {
            assertThatThrownBy(() -> checkApplicationThatDropsAnItem(() -> blockers.add(openTransactionIn("rejected"))))
                    .hasMessageContaining("Cannot tell")
                    .hasMessageContaining("rejected-0");
        } finally {
            blockers.forEach(Producer::close);
        }
    }

    private DeliveryReport checkApplicationThatDropsAnItem(DeliveryCheck.Hook duringFault) {
        AtomicBoolean dropsNextItem = new AtomicBoolean();
        try (Producer<byte[], byte[]> application = producer(cluster.clientConfig())) {
            return DeliveryCheck.on(cluster)
                    .input(next -> {
                        if (!dropsNextItem.getAndSet(false)) {
                            application.send(item("shipped", next.id())).get();
                        }
                    })
                    .outputTopic("shipped", ConsumerRecord::value)
                    .outputTopic("rejected", ConsumerRecord::value)
                    .faults()
                    .dependency("database", duringFault, () -> dropsNextItem.set(true))
                    .faultDuration(Duration.ofSeconds(1))
                    .settleTime(Duration.ofSeconds(1))
                    .timeout(Duration.ofSeconds(10))
                    .missingTimeout(Duration.ZERO)
                    .run();
        }
    }

    private void create(String topic) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                .all()
                .get();
    }

    private Producer<byte[], byte[]> openTransactionIn(String topic) throws Exception {
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put("transactional.id", "blocker-of-" + topic);
        config.put("transaction.timeout.ms", 600_000);
        Producer<byte[], byte[]> producer = producer(config);
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(item(topic, 0)).get();
        return producer;
    }

    private void copyAndCommit(TopicPartition from, String to, String group) throws Exception {
        try (Producer<byte[], byte[]> producer = producer(cluster.clientConfig());
                Consumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                        cluster.clientConfig(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(from));
            consumer.seek(from, 0);
            long end = consumer.endOffsets(List.of(from)).getOrDefault(from, 0L);
            Eventually.within(60, () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(read -> {
                    var unused = producer.send(new ProducerRecord<>(to, read.value()));
                });
                return consumer.position(from) >= end;
            });
            producer.flush();
            cluster.admin()
                    .alterConsumerGroupOffsets(group, Map.of(from, new OffsetAndMetadata(end)))
                    .all()
                    .get();
        }
    }

    private static ProducerRecord<byte[], byte[]> item(String topic, int id) {
        return new ProducerRecord<>(topic, String.valueOf(id).getBytes(StandardCharsets.UTF_8));
    }

    private static Producer<byte[], byte[]> producer(Map<String, Object> config) {
        return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }
}
