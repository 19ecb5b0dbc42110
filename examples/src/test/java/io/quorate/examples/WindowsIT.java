// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static io.quorate.testkit.assertion.KafkaAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.delivery.DeliveryCheck;
import io.quorate.testkit.delivery.DeliveryFault;
import io.quorate.testkit.delivery.TestApplication;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.junit.KafkaTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A developer's first jobs, with the brokers on Windows too. {@code .ci/wine} runs them. None deletes a replica, because of KAFKA-1194. */
@Tag("full")
@Timeout(600)
@EnabledOnOs(OS.WINDOWS)
@KafkaTest(
        topics = {"events", "orders", "invoices"},
        partitions = 1,
        properties = "min.insync.replicas=2")
class WindowsIT {
    @Test
    void aKilledBrokerStopsNoWriteAndComesBack(TestCluster cluster, Faults faults, Producer<String, String> producer)
            throws Exception {
        producer.send(new ProducerRecord<>("events", "before")).get();
        faults.kill(Target.node(2));

        assertThat(producer.send(new ProducerRecord<>("events", "after")).get().offset())
                .isOne();

        faults.undo();
        assertThat(cluster).topic("events").isFullyInSync();
    }

    @Test
    void aDeliveryCheckCrashesAnApplicationAndRestartsBrokers(TestCluster cluster) {
        DeliveryCheck.on(cluster)
                .application(TestApplication.of(Shop.class).args(cluster.bootstrapServers()))
                .inputTopic("orders", item -> "" + item.id())
                .outputTopic("invoices", ConsumerRecord::value)
                .itemsPerSecond(5)
                .faults(DeliveryFault.KILL_LEADER, DeliveryFault.ROLLING_RESTART, DeliveryFault.RESTART_APPLICATION)
                .run()
                .assertAtLeastOnce()
                .assertOrderedByKey();
    }

    @Test
    void aMoveIsResumedFromItsJournal(TestCluster cluster, Producer<String, String> producer, @TempDir Path journal)
            throws Exception {
        Admin admin = cluster.admin();
        admin.createTopics(List.of(new NewTopic("moved", Map.of(0, List.of(1, 2)))))
                .all()
                .get();
        for (int i = 0; i < 60; i++) {
            producer.send(new ProducerRecord<>("moved", "x".repeat(500_000))).get();
        }
        try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            CountDownLatch copying = new CountDownLatch(1);
            Reassignments moves = Reassignments.of(quorate)
                    .journal(FileJournal.in(journal))
                    .throttle(DataRate.ofMegabytesPerSecond(1))
                    .listener(event -> {
                        if (event instanceof ReassignmentEvent.Advanced advanced
                                && advanced.progress().count(MoveState.IN_FLIGHT) > 0) {
                            copying.countDown();
                        }
                    });
            var goal = new ReassignmentGoal.ExplicitTarget(List.of(TargetReplicas.of("moved", 0, List.of(1, 2, 3))));
            try (ReassignmentExecution run = moves.start(moves.plan(goal))) {
                assertThat(copying.await(1, TimeUnit.MINUTES)).as("%s", run).isTrue();
            }
        }
        assertThat(admin.listPartitionReassignments().reassignments().get())
                .containsOnlyKeys(new TopicPartition("moved", 0));

        try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Reassignments.of(quorate)
                    .journal(FileJournal.in(journal))
                    .throttle(DataRate.ofMegabytesPerSecond(50))
                    .resume()
                    .orElseThrow()
                    .await(Duration.ofMinutes(3))
                    .requireSuccess();
        }

        assertThat(cluster)
                .topic("moved")
                .hasReplicationFactor(3)
                .isFullyInSync()
                .hasConfig("follower.replication.throttled.replicas", "");
    }

    /** Copies orders to invoices until it is killed. */
    public static final class Shop {
        private Shop() {}

        public static void main(String[] arguments) throws Exception {
            Map<String, Object> config =
                    Map.of("bootstrap.servers", arguments[0], "group.id", "shop", "auto.offset.reset", "earliest");
            try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
                    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                consumer.subscribe(List.of("orders"));
                for (int poll = 0; poll < 10_000; poll++) {
                    for (var order : consumer.poll(Duration.ofSeconds(1))) {
                        producer.send(new ProducerRecord<>("invoices", order.key(), order.value()))
                                .get();
                    }
                }
            }
        }
    }
}
