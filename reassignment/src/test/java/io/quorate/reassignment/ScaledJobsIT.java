// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.fixture.SmallDisks;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Jobs with the proportions of terabytes, under writes. */
@Tag("full")
class ScaledJobsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    @Test
    void oneBrokerGrowsToThreeOnDisksThatAreThreeQuartersFull() throws Exception {
        try (SmallDisks disks = SmallDisks.create()) {
            List<SmallDisks.Disk> all = List.of(disks.mount(1, 400), disks.mount(2, 400), disks.mount(3, 400));
            try (TestCluster cluster = Brokers.builder()
                            .nodes(1)
                            .quorum(Quorum.DYNAMIC)
                            .directory(disks.directory())
                            .start();
                    Quorate quorate = Quorate.connect(cluster.clientConfig())) {
                KafkaBugsIT.create(cluster, "events", List.of(1), 270);
                KafkaBugsIT.create(cluster, "orders", List.of(1), 45);
                cluster.addNode(NodeSpec.combined(2));
                cluster.addNode(NodeSpec.combined(3));
                assertThat(all.getFirst().usage()).isGreaterThan(0.75);
                Reassignments moves = Reassignments.of(quorate)
                        .throttle(DataRate.ofMegabytesPerSecond(50))
                        .journal(FileJournal.in(disks.directory().resolve("journal")));

                whileWriting(
                        cluster,
                        List.of("events", "orders"),
                        () -> moves.start(moves.plan(DurabilityPolicy.builder().build()))
                                .await(PATIENCE)
                                .requireSuccess());

                assertInSync(cluster, List.of("events", "orders"), 1, 2, 3);
                assertThat(all).allMatch(disk -> disk.usage() > 0.75);
            }
        }
    }

    /** Together, the copies and the in-sync followers would need 4 MB/s just to keep up. */
    @Test
    void twentyBusyPartitionsArriveUnderAThrottleThatTheyCannotShare() throws Exception {
        try (TestCluster cluster = Brokers.withOneController(KafkaDistribution.CURRENT, 3)
                .property("min.insync.replicas", "1")
                .property("replication.quota.window.num", "2")
                .property("log.segment.bytes", "1048576")
                .property("log.retention.bytes", "7000000")
                .property("log.retention.check.interval.ms", "1000")
                .property("log.initial.task.delay.ms", "100")
                .start()) {
            List<String> topics =
                    IntStream.range(0, 20).mapToObj(i -> "busy-" + i).toList();
            for (String topic : topics) {
                KafkaBugsIT.create(cluster, topic, List.of(1, 2), 7);
            }
            Reassignments moves =
                    Reassignments.of(Quorate.using(cluster.admin())).throttle(DataRate.ofMegabytesPerSecond(3));

            whileWriting(
                    cluster,
                    topics,
                    () -> moves.start(moves.plan(ReassignmentGoal.replaceBroker(2, 3)))
                            .await(PATIENCE)
                            .requireSuccess());

            assertInSync(cluster, topics, 1, 3);
        }
    }

    /** Writes 100 kB a second to each topic. */
    private static void whileWriting(TestCluster cluster, List<String> topics, Runnable job) throws Exception {
        ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
        Queue<Future<RecordMetadata>> sent = new ConcurrentLinkedQueue<>();
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            var writing = clock.scheduleAtFixedRate(
                    () -> topics.forEach(
                            topic -> sent.add(producer.send(new ProducerRecord<>(topic, new byte[50_000])))),
                    0,
                    500,
                    TimeUnit.MILLISECONDS);
            job.run();
            assertThat(writing.cancel(false)).as("the producer still writes").isTrue();
            for (Future<RecordMetadata> record : sent) {
                record.get();
            }
        } finally {
            clock.shutdownNow();
        }
    }

    private static void assertInSync(TestCluster cluster, List<String> topics, Integer... brokers) throws Exception {
        Await.until(() -> assertThat(cluster.admin()
                        .describeTopics(topics)
                        .allTopicNames()
                        .get()
                        .values())
                .allSatisfy(topic -> assertThat(topic.partitions().getFirst().isr())
                        .map(Node::id)
                        .containsExactlyInAnyOrder(brokers)));
    }
}
