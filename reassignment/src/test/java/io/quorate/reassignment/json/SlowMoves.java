// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import io.quorate.cluster.Partition;
import io.quorate.reassignment.Everywhere;
import io.quorate.testkit.cluster.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Somebody else's three reassignments of topic {@code held} from broker 1 to broker 2, which a throttle holds up for minutes. */
final class SlowMoves implements AutoCloseable {
    private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "held");
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "2");
    private static final String RATE = "follower.replication.throttled.rate";
    private static final String REPLICAS = "follower.replication.throttled.replicas";

    private final TestCluster cluster;
    private final Admin admin;

    SlowMoves(TestCluster cluster) {
        this.cluster = cluster;
        this.admin = cluster.admin();
    }

    void start() throws ExecutionException, InterruptedException {
        setRate(AlterConfigOp.OpType.SET);
        Everywhere.create(
                admin,
                new NewTopic("held", Map.of(0, List.of(1), 1, List.of(1), 2, List.of(1)))
                        .configs(Map.of(REPLICAS, "0:2,1:2,2:2", "min.insync.replicas", "1")));
        // A throttled follower still fetches 1 MB of each partition in every quota window, 11 s.
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (var sent : IntStream.range(0, 45)
                    .mapToObj(i -> producer.send(new ProducerRecord<>("held", i % 3, null, new byte[600_000])))
                    .toList()) {
                sent.get();
            }
        }
        Everywhere.await(admin, state -> isThrottled() ? List.of() : List.of("no throttle yet"));
        admin.alterPartitionReassignments(Map.of(
                        new TopicPartition("held", 0), Optional.of(new NewPartitionReassignment(List.of(2))),
                        new TopicPartition("held", 1), Optional.of(new NewPartitionReassignment(List.of(1, 2))),
                        new TopicPartition("held", 2), Optional.of(new NewPartitionReassignment(List.of(2)))))
                .all()
                .get();
        Everywhere.await(
                admin,
                state -> state.topic("held").stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(partition -> !partition.replicas().contains(2))
                        .map(Partition::toString)
                        .toList());
    }

    boolean isThrottled() {
        return "1".equals(value(BROKER, RATE)) && "0:2,1:2,2:2".equals(value(TOPIC, REPLICAS));
    }

    @Override
    public void close() {
        admin.deleteTopics(List.of("held"))
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        setRate(AlterConfigOp.OpType.DELETE);
        Everywhere.await(
                admin,
                state -> state.topic("held").isEmpty() && !"1".equals(value(BROKER, RATE))
                        ? List.of()
                        : List.of("the topic or its throttle is still there"));
    }

    private String value(ConfigResource resource, String key) {
        return admin
                .describeConfigs(List.of(resource))
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .values()
                .stream()
                .flatMap(config -> Stream.ofNullable(config.get(key)))
                .map(entry -> String.valueOf(entry.value()))
                .collect(Collectors.joining());
    }

    private void setRate(AlterConfigOp.OpType operation) {
        admin.incrementalAlterConfigs(Map.of(BROKER, List.of(new AlterConfigOp(new ConfigEntry(RATE, "1"), operation))))
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }
}
