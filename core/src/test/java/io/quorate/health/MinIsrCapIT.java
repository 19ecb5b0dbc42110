// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Quorate;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A topic with one replica and {@code min.insync.replicas=2}, on each side of the release that caps the value. */
@Tag("full")
class MinIsrCapIT {
    @ParameterizedTest
    @CsvSource({"3.6.2,COMBINED", "3.6.2,ZOOKEEPER", "3.7.2,COMBINED", "3.7.2,ZOOKEEPER"})
    void healthAndReadinessAgreeWithAProducer(String release, Layout layout) {
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .layout(layout)
                        .version(release)
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            NewTopic orders = new NewTopic("orders", 1, (short) 1).configs(Map.of("min.insync.replicas", "2"));
            Live.get(cluster.admin().createTopics(List.of(orders)).all());
            Live.until(
                    quorate::observe, state -> state.minInSyncReplicas("orders").isPresent());
            Live.get(cluster.admin()
                    .listOffsets(Map.of(new TopicPartition("orders", 0), OffsetSpec.latest()))
                    .all());
            boolean writable = accepts(cluster);
            var expected = writable ? TopicReadiness.Status.UP : TopicReadiness.Status.DOWN;

            assertThat(writable).isEqualTo(release.startsWith("3.7"));
            assertThat(quorate.health().status() == HealthStatus.CRITICAL).isEqualTo(!writable);
            assertThat(quorate.observe().describe().contains("1 under min.insync.replicas"))
                    .isEqualTo(!writable);
            assertThat(TopicReadiness.of(Set.of("orders"), quorate.observe()).status())
                    .isEqualTo(expected);
            try (HealthMonitor monitor = HealthMonitor.builder(cluster.clientConfig())
                    .topics(Set.of("orders"))
                    .start()) {
                assertThat(Live.until(
                                monitor::topicReadiness,
                                seen -> seen.stream().anyMatch(read -> read.status() != TopicReadiness.Status.UNKNOWN)))
                        .map(TopicReadiness::status)
                        .contains(expected);
            }
        }
    }

    private static boolean accepts(TestCluster cluster) {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.putAll(Map.of("acks", "all", "retries", "0", "enable.idempotence", "false"));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            Throwable failure = catchThrowable(
                    () -> producer.send(new ProducerRecord<>("orders", "value")).get());
            if (failure != null) {
                assertThat(failure).hasCauseInstanceOf(NotEnoughReplicasException.class);
            }
            return failure == null;
        }
    }
}
