// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A broker that clients still reach, but its cluster does not, answers fetches without records or errors. */
@Tag("full")
@Timeout(600)
class IsolatedBrokerIT {
    /** Less than the five minutes after which a consumer with Kafka's defaults recovers. */
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    @Test
    void aConsumerWithThePresetFindsTheNewLeader() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .links()
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(PATIENCE)
                .property("min.insync.replicas", "2")
                .property("offsets.topic.num.partitions", "1")
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .node(NodeSpec.broker(3))
                .start()) {
            // The coordinator is on another broker, because its loss would trigger a refresh, too.
            cluster.admin()
                    .createTopics(List.of(
                            new NewTopic(
                                    "orders", Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2))),
                            new NewTopic("__consumer_offsets", Map.of(0, List.of(1, 2)))))
                    .all()
                    .get();
            ClientConfig preset = ConsumerPreset.zeroLoss(
                            cluster.bootstrapServers(), "billing-1", "billing", OffsetReset.earliest())
                    .build();
            try (var consumer =
                    new KafkaConsumer<>(preset.asMap(), new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of("orders"));
                write(cluster, "before");
                assertThat(read(consumer)).hasSize(3).containsOnly("before");

                cluster.closeFirst(Faults.on(cluster)
                        .links(Target.node(3))
                        .with(Peers.BROKERS, Peers.CONTROLLERS)
                        .cut());
                write(cluster, "after");
                assertThat(read(consumer)).hasSize(3).containsOnly("after");
            }
        }
    }

    private static void write(TestCluster cluster, String value) throws Exception {
        var first = cluster.node(1).clientEndpoint().orElseThrow();
        ClientConfig preset = ProducerPreset.zeroLoss(first.host() + ":" + first.port(), "shop")
                .build();
        try (var producer = new KafkaProducer<>(preset.asMap(), new StringSerializer(), new StringSerializer())) {
            for (int partition = 0; partition < 3; partition++) {
                producer.send(new ProducerRecord<>("orders", partition, "key", value))
                        .get();
            }
        }
    }

    private static List<String> read(Consumer<String, String> consumer) {
        List<String> values = new ArrayList<>();
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (values.size() < 3 && System.nanoTime() < deadline) {
            consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
        }
        return values;
    }
}
