// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.backup.cutover.Evidence;
import io.quorate.backup.cutover.SeenCluster;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.junit.TestClusterExtension;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the observer learns about the ends of logs, and which consumers it refuses. Broker 1 leads every partition, and 2 follows. */
@Tag("full")
class CutoverObserverIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .timeouts(Timeouts.KAFKA_DEFAULTS)
            .links()
            .node(NodeSpec.combined(1))
            .node(NodeSpec.broker(2)));

    private final TestCluster cluster = KAFKA.cluster();
    private final long now = System.currentTimeMillis();

    @Test
    void theEndsOfIdleLogsAreConfirmedWithEveryKindOfConsumer() {
        create("idle-empty");
        write(create("idle-plain"), "all", now);
        TopicPartition purged = create("idle-purged");
        write(purged, "all", now);
        Live.get(cluster.admin()
                .deleteRecords(Map.of(purged, RecordsToDelete.beforeOffset(1)))
                .all());
        TopicPartition transactional = create("idle-transactional");
        try (var producer = producer(Map.of("transactional.id", "idle"))) {
            producer.initTransactions();
            producer.beginTransaction();
            Live.get(producer.send(new ProducerRecord<>(transactional.topic(), "key", "committed")));
            producer.commitTransaction();
            producer.beginTransaction();
            Live.get(producer.send(new ProducerRecord<>(transactional.topic(), "key", "aborted")));
            producer.abortTransaction();
        }
        awaitEnd(transactional, 4);

        for (Map<String, String> settings : List.of(
                Map.of("auto.offset.reset", "latest"),
                Map.of("auto.offset.reset", "earliest"),
                Map.of("auto.offset.reset", "none"),
                Map.of("auto.offset.reset", "by_duration:PT0S"),
                Map.of("group.protocol", "consumer"))) {
            try (var consumer = consumer(settings)) {
                SeenCluster seen = observer(consumer, "idle-").build().observe();

                assertThat(Evidence.of(seen).logs().partitions().orElseThrow()).hasSize(4);
                assertThat(Evidence.of(seen).unconfirmedEnds())
                        .as("%s", settings)
                        .isEmpty();
                assertThat(Evidence.of(seen).samples().gaps())
                        .as("%s", settings)
                        .isEmpty();
            }
        }
    }

    @Test
    void recordsThatWaitForAFollowerAreNoticedWhateverTheirTimestamps() {
        TopicPartition newer = create("stalled-newer");
        TopicPartition older = create("stalled-older");
        TopicPartition first = create("stalled-first");
        TopicPartition quiet = create("stalled-quiet");
        List.of(newer, older, quiet).forEach(partition -> write(partition, "all", now));

        try (var consumer = consumer(Map.of())) {
            try (Faults faults = Faults.on(cluster)) {
                faults.links(Target.node(2)).with(Peers.BROKERS).cut();
                write(newer, "1", now + 1);
                write(older, "1", now - 1);
                write(first, "1", now);

                SeenCluster seen = observer(consumer, "stalled-")
                        .callTimeout(Duration.ofSeconds(5))
                        .build()
                        .observe();

                assertThat(Evidence.of(seen).unconfirmedEnds()).containsOnlyKeys(newer, older, first);
            }
            Map.of(newer, 2, older, 2, first, 1).forEach(this::awaitEnd);

            assertThat(Evidence.of(observer(consumer, "stalled-").build().observe())
                            .unconfirmedEnds())
                    .isEmpty();
        }
    }

    @Test
    void aConsumerWhoseGroupHasCommitsIsRefusedUnlessItIsSaidNotToCommit() {
        TopicPartition partition = create("billed");
        write(partition, "all", now);
        commit("billing", partition, 0);

        try (var consumer = consumer(Map.of("group.id", "billing", "enable.auto.commit", "false"))) {
            SeenCluster seen = observer(consumer, "billed")
                    .assumeConsumerDoesNotCommit()
                    .build()
                    .observe();
            assertThat(Evidence.of(seen).samples().orElseThrow()).isNotEmpty();
        }
        try (var consumer = consumer(Map.of("group.id", "billing", "auto.commit.interval.ms", "0"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(observer(consumer, "billed").build()::observe)
                    .withMessageContainingAll("group.id=billing", "assumeConsumerDoesNotCommit()");
        }

        assertThat(commits("billing")).containsExactly(Map.entry(partition, new OffsetAndMetadata(0)));
    }

    @Test
    void aConsumerWhoseGroupIsUnusedIsRefusedAndLeavesNoCommit() {
        TopicPartition partition = create("unread");
        write(partition, "all", now);
        // A group that nobody uses, in a cluster whose coordinators are ready.
        commit("neighbour", partition, 0);

        for (String protocol : List.of("classic", "consumer")) {
            try (var consumer = consumer(
                    Map.of("group.id", "unused", "group.protocol", protocol, "auto.commit.interval.ms", "0"))) {
                assertThatIllegalArgumentException()
                        .isThrownBy(observer(consumer, "unread").build()::observe)
                        .withMessageContainingAll("group.id=unused", "without group.id");
            }
        }

        assertThat(commits("unused")).isEmpty();
    }

    private CutoverObserver.Builder observer(KafkaConsumer<byte[], byte[]> consumer, String prefix) {
        return CutoverObserver.builder(cluster.admin())
                .consumer(consumer)
                .topics(topic -> topic.startsWith(prefix))
                .settle(Duration.ofMillis(1));
    }

    private TopicPartition create(String topic) {
        NewTopic created = new NewTopic(topic, Map.of(0, List.of(1, 2))).configs(Live.minIsr(1));
        Live.get(cluster.admin().createTopics(List.of(created)).all());
        TopicPartition partition = new TopicPartition(topic, 0);
        awaitEnd(partition, 0);
        return partition;
    }

    private void awaitEnd(TopicPartition partition, int end) {
        try (var consumer = consumer(Map.of())) {
            Live.until(() -> consumer.endOffsets(List.of(partition)), Map.of(partition, (long) end)::equals);
        }
    }

    private void write(TopicPartition partition, String acks, long timestamp) {
        try (var producer = producer(Map.of("acks", acks, "enable.idempotence", "false"))) {
            Live.get(producer.send(new ProducerRecord<>(partition.topic(), 0, timestamp, "key", "value")));
        }
    }

    private void commit(String group, TopicPartition partition, long offset) {
        Live.get(cluster.admin()
                .alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset)))
                .all());
    }

    private Map<TopicPartition, OffsetAndMetadata> commits(String group) {
        return Live.get(cluster.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
    }

    private KafkaProducer<String, String> producer(Map<String, String> settings) {
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.putAll(settings);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<byte[], byte[]> consumer(Map<String, String> settings) {
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.putAll(Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", 20));
        config.putAll(settings);
        return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }
}
