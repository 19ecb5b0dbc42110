// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.throttle;

import static io.quorate.reassignment.internal.throttle.SimulatedConfigs.broker;
import static io.quorate.reassignment.internal.throttle.SimulatedConfigs.topic;
import static io.quorate.reassignment.internal.throttle.ThrottleGateway.FOLLOWER_RATE;
import static io.quorate.reassignment.internal.throttle.ThrottleGateway.FOLLOWER_REPLICAS;
import static io.quorate.reassignment.internal.throttle.ThrottleGateway.LEADER_RATE;
import static io.quorate.reassignment.internal.throttle.ThrottleGateway.LEADER_REPLICAS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.ReleasedFile;
import io.quorate.internal.context.FeatureContext;
import io.quorate.reassignment.Everywhere;
import io.quorate.reassignment.internal.throttle.AdminThrottleGateway;
import io.quorate.reassignment.internal.throttle.ConfigChange;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.journal.ReassignmentJournal;
import io.quorate.reassignment.journal.TopicJournal;
import io.quorate.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A released version was killed while it moved replicas: its journal says which throttles were there before. */
public abstract class ReleasedRunCases {
    protected abstract TestCluster cluster();

    private static final String PLAN = "cc3ddfe237816fd0119fc547afb4b68e";
    private static final String JOURNAL = "released-journal";
    private static final ConfigResource ORDERS = topic("orders");
    private static final Map<String, String> SLOW = Map.of(LEADER_RATE, "1000000", FOLLOWER_RATE, "1000000");

    @TempDir
    private Path directory;

    @Test
    void itsThrottlesAreTakenBackFromEitherJournal() throws Exception {
        TestCluster cluster = cluster();
        Everywhere.create(cluster.admin(), new NewTopic("orders", 2, (short) 3));
        Everywhere.create(
                cluster.admin(),
                new NewTopic(JOURNAL, 1, (short) 3)
                        .configs(Map.of("cleanup.policy", "compact", "min.insync.replicas", "2")));
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (String line : ReleasedFile.of("76c3d39/reassignment-journal-topic.txt")
                    .text()
                    .lines()
                    .toList()) {
                String[] record = line.split("\t", 2);
                producer.send(new ProducerRecord<>(JOURNAL, record[0], record[1]))
                        .get();
            }
        }

        assertTakenBack(
                cluster,
                FileJournal.in(
                        ReleasedFile.of("76c3d39/reassignment-journal-killed").copyTo(directory)));
        assertTakenBack(
                cluster,
                TopicJournal.builder(cluster.clientConfig()).topic(JOURNAL).build());
    }

    private static void assertTakenBack(TestCluster cluster, ReassignmentJournal journal) {
        assertThat(journal.unfinished(cluster.clusterId())).containsExactly(PLAN);
        Map<ConfigResource, Map<String, String>> left = Map.of(
                broker(1),
                SLOW,
                broker(2),
                SLOW,
                broker(3),
                SLOW,
                ORDERS,
                Map.of(LEADER_REPLICAS, "0:1,0:2,1:1,1:2", FOLLOWER_REPLICAS, "0:9,0:3,1:3"));
        Map<ConfigResource, Map<String, ConfigChange>> changes = new HashMap<>();
        left.forEach((resource, configs) -> configs.forEach((key, value) ->
                changes.computeIfAbsent(resource, _ -> new HashMap<>()).put(key, ConfigChange.set(value))));
        ThrottleGateway gateway = new AdminThrottleGateway(
                FeatureContext.withDefaults(cluster.admin()).withCallTimeout(Duration.ofSeconds(30)));
        assertThat(gateway.alter(changes)).isEmpty();
        await(cluster, gateway, left);

        Map<String, ThrottleStatus> restored = ThrottleJanitor.of(
                        Quorate.connector().callTimeout(Duration.ofSeconds(30)).using(cluster.admin()))
                .restore(journal);

        assertThat(restored).containsOnlyKeys(PLAN);
        assertThat(restored.values()).allMatch(ThrottleStatus::isComplete);
        await(
                cluster,
                gateway,
                Map.of(
                        broker(1),
                        Map.of(LEADER_RATE, "77000000"),
                        broker(2),
                        Map.of(),
                        broker(3),
                        Map.of(),
                        ORDERS,
                        Map.of(FOLLOWER_REPLICAS, "0:9")));
    }

    private static void await(
            TestCluster cluster, ThrottleGateway gateway, Map<ConfigResource, Map<String, String>> expected) {
        Everywhere.await(cluster.admin(), state -> {
            Map<ConfigResource, Map<String, String>> found =
                    new HashMap<>(gateway.read(expected.keySet()).found());
            expected.keySet().forEach(resource -> found.putIfAbsent(resource, Map.of()));
            return found.equals(expected) ? List.of() : List.of("configs are " + found);
        });
    }
}
