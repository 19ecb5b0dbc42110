// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.ReassignmentExecutor;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application is restarted in a loop while its cluster is changed. */
@Tag("full")
class StartsDuringOperationsIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String TOPIC = "orders";

    @Test
    void everyStartSucceedsDuringOneToThreeAScaleOutAndARollingRestart() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .property("replica.fetch.backoff.ms", "50")
                .start()) {
            Quorate quorate = Quorate.using(cluster.admin());
            Reassignments moves = Reassignments.of(quorate);
            NewTopic original = new NewTopic(TOPIC, 4, (short) 1);
            assertThat(SpringApplication.withStarter(cluster.clientConfig(), original, Map.of())
                            .text())
                    .isEmpty();
            fill(cluster);

            whileRestarting(cluster, original, Map.of(), () -> {
                cluster.addNode(NodeSpec.combined(2));
                cluster.addNode(NodeSpec.combined(3));
                try (var run = moves.start(moves.plan(DurabilityPolicy.builder().build()))) {
                    run.await(LIMIT).requireSuccess();
                }
            });

            NewTopic durable = new NewTopic(TOPIC, 4, (short) 3);
            Map<String, Object> strict = Map.of("quorate.startup.on-drift", "fail");
            whileRestarting(cluster, durable, strict, () -> {
                cluster.addNode(NodeSpec.broker(4));
                var executor = ReassignmentExecutor.builder(quorate)
                        .throttle(DataRate.ofMegabytesPerSecond(2))
                        .build();
                try (var run = executor.start(moves.plan(new ReassignmentGoal.AddBrokers(Set.of(4))))) {
                    run.await(LIMIT).requireSuccess();
                }
            });

            whileRestarting(cluster, durable, strict, () -> {
                Upgrades upgrades = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal());
                try (var run =
                        upgrades.start(upgrades.plan(UpgradeRequest.restart().build()))) {
                    run.await(LIMIT).requireSuccess();
                }
            });
        }
    }

    /** Enough that a throttled move takes seconds. */
    private static void fill(TestCluster cluster) {
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int record = 0; record < 64; record++) {
                var _ = producer.send(new ProducerRecord<>(TOPIC, record % 4, null, new byte[250_000]));
            }
        }
    }

    private static void whileRestarting(
            TestCluster cluster, NewTopic topic, Map<String, Object> properties, Runnable operation) throws Exception {
        Map<String, Object> client = cluster.clientConfig();
        List<Result> starts = new CopyOnWriteArrayList<>();
        ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
        var running = loop.scheduleWithFixedDelay(
                () -> starts.add(SpringApplication.withStarter(client, topic, properties)),
                0,
                250,
                TimeUnit.MILLISECONDS);
        try {
            operation.run();
            assertThat(running.isDone()).as("the loop ended").isFalse();
        } finally {
            loop.shutdown();
            assertThat(loop.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        }
        Matrix.log("# " + starts.size() + " starts of an application during an operation");
        assertThat(starts)
                .hasSizeGreaterThan(1)
                .allSatisfy(start -> assertThat(start.text()).isEmpty());
    }
}
