// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sees with Kafka's own clients whether a cluster is whole, and still has each record that it has acknowledged. */
final class ClusterWitness implements AutoCloseable {
    private static final TopicPartition PARTITION = new TopicPartition("witness", 0);

    private final Map<String, Object> settings;
    private final Admin admin;
    private final List<String> acknowledged = new ArrayList<>();

    ClusterWitness(Map<String, Object> settings) {
        this.settings = settings;
        this.admin = Admin.create(settings);
    }

    Admin admin() {
        return admin;
    }

    QuorumInfo quorum() throws ExecutionException, InterruptedException {
        return admin.describeMetadataQuorum().quorumInfo().get();
    }

    /** The directory id of each voter; with a static quorum, they are all zero. */
    Map<Integer, Uuid> voters() throws ExecutionException, InterruptedException {
        return quorum().voters().stream()
                .collect(Collectors.toMap(
                        QuorumInfo.ReplicaState::replicaId, QuorumInfo.ReplicaState::replicaDirectoryId));
    }

    void awaitBrokers(Set<Integer> nodeIds) throws InterruptedException {
        await("brokers " + nodeIds, () -> admin.describeCluster().nodes().get().size() == nodeIds.size());
    }

    /** Waits until exactly these nodes vote and follow the leader, and the ISR is full. Then adds a record, and reads them all. */
    void assertWhole(Set<Integer> nodeIds) throws Exception {
        awaitBrokers(nodeIds);
        if (acknowledged.isEmpty()) {
            admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 3)))
                    .all()
                    .get();
        }
        long written = quorum().highWatermark();
        await(
                "voters " + nodeIds,
                () -> quorum().voters().stream()
                        .filter(voter -> voter.logEndOffset() > written)
                        .map(QuorumInfo.ReplicaState::replicaId)
                        .collect(Collectors.toSet())
                        .equals(nodeIds));
        await(
                "a full ISR",
                () -> admin.describeTopics(List.of(PARTITION.topic())).allTopicNames().get().values().stream()
                        .allMatch(topic -> topic.partitions().getFirst().isr().size() == 3));
        String value = "record " + acknowledged.size();
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(PARTITION.topic(), value)).get();
        }
        acknowledged.add(value);
        assertThat(readUpTo(value)).isEqualTo(acknowledged);
    }

    private List<String> readUpTo(String last) throws InterruptedException {
        List<String> values = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seekToBeginning(List.of(PARTITION));
            ControlPlane.await(last, () -> {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
                return values.contains(last);
            });
        }
        return values;
    }

    /** A cluster that does not answer yet does not meet the condition. */
    static void await(String what, Callable<Boolean> condition) throws InterruptedException {
        ControlPlane.await(what, () -> {
            try {
                return condition.call();
            } catch (Exception e) {
                if (e.getCause() instanceof RetriableException) {
                    return false;
                }
                throw new IllegalStateException("Cannot wait for " + what, e);
            }
        });
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
