// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Broker 4, the only in-sync replica, is lost for good. Broker 2 stopped early, and broker 3 has newer records. */
@Tag("full")
class LostBrokerElectionIT {
    private static final List<String> NAMED = List.of("moving", "leaving", "orphaned");

    @Test
    void theNewerLogIsElectedAlsoIfItIsSmallerOrMovingOrABrokerIsUnregistered() {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .node(NodeSpec.broker(3))
                        .node(NodeSpec.broker(4))
                        .property("broker.session.timeout.ms", "9000")
                        .property("min.insync.replicas", "1")
                        .property("log.retention.check.interval.ms", "1000")
                        .property("log.initial.task.delay.ms", "100")
                        .start();
                Live live = new Live(cluster)) {
            loseBrokerFour(cluster, live);
            Admin admin = cluster.admin();
            Elections elections = Quorate.connector()
                    .callTimeout(Live.LONG_ENOUGH)
                    .using(admin)
                    .elections();

            ElectionPlan plan = Live.until(
                    () -> elections.planUnclean(Set.of(first("trimmed"))),
                    seen -> seen.describe().contains("has newer records than"));
            assertThat(size(admin, 3)).isLessThan(size(admin, 2));
            elect(elections, plan, "trimmed");
            assertThat(end(admin, "trimmed")).isEqualTo(530);

            move(admin, "moving", List.of(2, 3, 1));
            move(admin, "leaving", List.of(2, 1));
            live.awaitEverywhere(state -> Stream.of("moving", "leaving")
                    .filter(topic -> Live.partition(state, topic).replicas().size() < 4)
                    .toList());
            elect(elections, elections.planUnclean(Map.of(first("moving"), 3)), "moving");
            elect(elections, elections.planUnclean(Map.of(first("leaving"), 3)), "leaving");
            Live.get(admin.unregisterBroker(4).all());
            elect(elections, elections.planUnclean(Map.of(first("orphaned"), 3)), "orphaned");

            Map.of("moving", List.of(2, 3, 1), "leaving", List.of(2, 1), "orphaned", List.of(2, 3))
                    .forEach((topic, target) -> Live.until(() -> replicas(admin, topic), target::equals));
            NAMED.forEach(topic -> assertThat(end(admin, topic)).as(topic).isEqualTo(50));
        }
    }

    private static void loseBrokerFour(TestCluster cluster, Live live) {
        NewTopic trimmed = new NewTopic("trimmed", Map.of(0, List.of(2, 3, 4)))
                .configs(Map.of("retention.bytes", "1048576", "segment.bytes", "1048576"));
        Live.get(live.admin()
                .createTopics(Stream.concat(
                                Stream.of(trimmed),
                                NAMED.stream().map(name -> new NewTopic(name, Map.of(0, List.of(2, 3, 4)))))
                        .toList())
                .all());
        live.awaitEverywhere(Live.settled("trimmed", "moving", "leaving", "orphaned"));
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            send(producer, "trimmed", 190);
            cluster.stop(2);
            live.awaitEverywhere(Live.offline(2));
            send(producer, "trimmed", 340);
            NAMED.forEach(topic -> send(producer, topic, 50));
        }
        Live.until(() -> size(live.admin(), 3), bytes -> bytes < 1_800_000);
        for (int broker : List.of(3, 4)) {
            cluster.stop(broker);
            live.awaitEverywhere(Live.offline(broker));
        }
        cluster.start(2, 3);
        live.awaitEverywhere(ClusterConditions.brokersOnline(Set.of(1, 2, 3)));
    }

    private static void elect(Elections elections, ElectionPlan plan, String topic) {
        ElectionResult result = elections.apply(plan, Set.of(new TopicConsent(topic, Risk.DATA_LOSS)));
        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(result.elected()).isEqualTo(Map.of(first(topic), 3));
    }

    private static void send(Producer<byte[], byte[]> producer, String topic, int count) {
        for (int i = 0; i < count; i++) {
            Live.get(producer.send(new ProducerRecord<>(topic, new byte[10_000])));
        }
    }

    private static void move(Admin admin, String topic, List<Integer> target) {
        Live.get(admin.alterPartitionReassignments(
                        Map.of(first(topic), Optional.of(new NewPartitionReassignment(target))))
                .all());
    }

    private static List<Integer> replicas(Admin admin, String topic) {
        return Live.get(admin.describeTopics(List.of(topic)).allTopicNames()).values().stream()
                .flatMap(found -> found.partitions().getFirst().replicas().stream())
                .map(Node::id)
                .toList();
    }

    private static long size(Admin admin, int broker) {
        return Live.get(admin.describeLogDirs(List.of(broker)).allDescriptions()).values().stream()
                .flatMap(dirs -> dirs.values().stream())
                .flatMap(dir -> Stream.ofNullable(dir.replicaInfos().get(first("trimmed"))))
                .mapToLong(replica -> replica.size())
                .sum();
    }

    private static long end(Admin admin, String topic) {
        return Live.get(admin.listOffsets(Map.of(first(topic), OffsetSpec.latest()))
                        .partitionResult(first(topic)))
                .offset();
    }

    private static TopicPartition first(String topic) {
        return new TopicPartition(topic, 0);
    }
}
