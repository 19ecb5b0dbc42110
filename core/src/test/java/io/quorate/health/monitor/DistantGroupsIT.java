// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static io.quorate.observe.Live.get;
import static io.quorate.observe.Live.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.health.TopicReadiness;
import io.quorate.health.TopicReadiness.Status;
import io.quorate.health.metrics.ClusterMetrics;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.Target;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With 200 groups on Kafka 2.8 and a round trip of 100 ms, one read of the groups takes about a minute. */
@Tag("full")
class DistantGroupsIT {
    private static final int GROUPS = 200;

    @Test
    void aWorkingTopicStaysUpAndADeadClusterIsNoticed() {
        try (TestCluster cluster = TestCluster.builder()
                        .version("2.8.2")
                        .layout(Layout.ZOOKEEPER)
                        .nodes(1)
                        .links()
                        .timeouts(Timeouts.KAFKA_DEFAULTS)
                        .start();
                var producer =
                        new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            get(cluster.admin()
                    .createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all());
            get(producer.send(new ProducerRecord<>("orders", "first")));
            var commit = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1));
            for (int group = 0; group < GROUPS; group++) {
                get(cluster.admin()
                        .alterConsumerGroupOffsets("reader-" + group, commit)
                        .all());
            }
            var _ = Faults.on(cluster).links(Target.node(1)).with(Peers.CLIENTS).slow(Duration.ofMillis(50));
            var registry = new SimpleMeterRegistry();
            try (HealthMonitor monitor = HealthMonitor.builder(cluster.clientConfig())
                            .topics(Set.of("orders"))
                            .start();
                    ClusterMetrics metrics = ClusterMetrics.builder(monitor).build()) {
                metrics.bindTo(registry);
                until(monitor::counters, counters -> counters.looks() > 0);
                var groups = until(
                        () -> {
                            get(producer.send(new ProducerRecord<>("orders", "a book")));
                            TopicReadiness readiness = monitor.topicReadiness().orElseThrow();
                            assertThat(readiness.status())
                                    .as(readiness.reason())
                                    .isEqualTo(Status.UP);
                            assertThat(registry.get("kafka.health.snapshot.age.seconds")
                                            .gauge()
                                            .value())
                                    .as("what KafkaHealthBlind tests")
                                    .isLessThan(60);
                            return monitor.latest().orElseThrow().groups();
                        },
                        seen -> seen.value().isPresent(),
                        Duration.ofMinutes(3),
                        String::valueOf);
                assertThat(groups.gaps()).isEmpty();
                assertThat(groups.orElse(Map.of())).hasSize(GROUPS);

                cluster.kill(1); // the next read of groups has started
                long polls = monitor.counters().looks();
                until(() -> monitor.topicReadiness().orElseThrow(), readiness -> readiness.status() == Status.DOWN);
                assertThat(monitor.counters().looks()).isLessThanOrEqualTo(polls + 2);
            }
        }
    }
}
