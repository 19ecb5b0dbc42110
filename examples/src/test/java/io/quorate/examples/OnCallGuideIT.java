// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Follows the on-call guide from top to bottom after broker 4 is lost for good, judged by Kafka's own clients. */
@Tag("full")
@Isolated("reads what the guide prints")
@Timeout(400)
class OnCallGuideIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition AUDIT = new TopicPartition("audit", 0);
    private static final String OFFSETS = "__consumer_offsets";
    private static final int BILLING = Math.abs("billing".hashCode() % 2);
    private static final TopicPartition LOST = new TopicPartition(OFFSETS, 1 - BILLING);

    @Test
    void theGuideEndsEachOutage() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .node(NodeSpec.broker(3))
                        .node(NodeSpec.broker(4))
                        .property("broker.session.timeout.ms", "9000")
                        .property("offsets.topic.num.partitions", "1")
                        .property("min.insync.replicas", "1")
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Admin admin = cluster.admin();
            loseBrokerFour(cluster);
            assertThat(printed(() -> OnCallGuide.checkHealth(quorate)))
                    .contains("brokers-missing", "partitions-offline", "partitions-under-min-isr");

            OnCallGuide.electALeader(quorate);
            assertThat(end(admin, AUDIT)).as("what broker 3 had").isEqualTo(2);

            assertThatThrownBy(() -> send(cluster, ORDERS, "rejected", Map.of("retries", "0")))
                    .hasCauseInstanceOf(NotEnoughReplicasException.class);
            OnCallGuide.lowerMinIsr(quorate);
            assertThat(send(cluster, ORDERS, "accepted", Map.of())).isEqualTo(2);

            OnCallGuide.removeTheBroker(quorate);
            await(() -> state(admin, ORDERS).isr().size() == 2
                    && state(admin, AUDIT).isr().size() == 3);
            await(() ->
                    admin
                            .describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                            .nodes()
                            .get()
                            .stream()
                            .noneMatch(node -> node.id() == 4));

            assertThat(printed(() -> OnCallGuide.showTheRecord(quorate))).contains("offset = 1", "value = poison");
            assertThat(committed(admin)).isEqualTo(1);
            OnCallGuide.skipTheRecord(quorate, 1);
            assertThat(committed(admin)).isEqualTo(2);
        }
    }

    @Test
    void theGuideRestoresCommitsAndTheQuorumAfterACombinedNodeIsLost() throws Exception {
        try (TestCluster cluster = threeCombinedNodes();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            loseNodeFour(cluster);
            restoreCommits(cluster.admin(), quorate);
            restoreTheQuorum(cluster, quorate);
        }
    }

    static TestCluster threeCombinedNodes() {
        return TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.combined(2))
                .node(NodeSpec.combined(4))
                .property("broker.session.timeout.ms", "9000")
                .property("offsets.topic.num.partitions", "2")
                .property("min.insync.replicas", "2")
                .start();
    }

    /** The commits of billing are left below min ISR, and the other partition of their topic loses its only replica. */
    static void loseNodeFour(TestCluster cluster) throws Exception {
        Admin admin = cluster.admin();
        admin.createTopics(List.of(
                        new NewTopic(OFFSETS, Map.of(BILLING, List.of(1, 4), LOST.partition(), List.of(1, 4))),
                        new NewTopic("orders", Map.of(0, List.of(1, 2)))))
                .all()
                .get();
        await(() -> end(admin, ORDERS) == 0);
        send(cluster, ORDERS, "fine", Map.of());
        send(cluster, ORDERS, "poison", Map.of());
        admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(1)))
                .all()
                .get();
        admin.alterPartitionReassignments(Map.of(LOST, Optional.of(new NewPartitionReassignment(List.of(4)))))
                .all()
                .get();
        await(() -> state(admin, LOST).replicas().size() == 1);
        cluster.stop(4);
        await(() -> admin.describeCluster().nodes().get().size() == 2);
    }

    static void restoreCommits(Admin admin, Quorate quorate) throws Exception {
        await(() -> quorate.health().describe().contains("quorum-degraded"));
        assertThat(printed(() -> OnCallGuide.checkHealth(quorate)))
                .contains("cannot commit offsets", "DurabilityPolicy that retires", "Start broker 4 first")
                .doesNotContain("Broker 1 is running");
        assertThatThrownBy(() -> OnCallGuide.skipTheRecord(quorate, 1))
                .hasMessageContainingAll("1 more may still be reset", "The outcome is unknown");
        assertThat(committed(admin)).isEqualTo(1);

        ConfigUpdate lower = ConfigUpdate.of(Configs.topic(OFFSETS)).set("min.insync.replicas", "1");
        assertThat(quorate.configs().plan(lower).risks()).contains(Risk.DATA_LOSS);
        assertThat(quorate.elections().planUnclean(Set.of(LOST)).describe()).contains("brokers [4]", "restarts empty");
        var elected = quorate.elections()
                .apply(
                        quorate.elections().planUnclean(Map.of(LOST, 2)),
                        Set.of(new TopicConsent(OFFSETS, Risk.DATA_LOSS)));
        elected.requireSuccess();
        assertThat(elected.describe()).contains("cannot commit offsets");
        await(() -> !quorate.configs().plan(lower).risks().contains(Risk.DATA_LOSS));
        quorate.configs().apply(quorate.configs().plan(lower), Risk.DURABILITY).requireSuccess();
        // Another commit of the group, which is acknowledged only after the one that timed out.
        admin.alterConsumerGroupOffsets("billing", Map.of(LOST, new OffsetAndMetadata(0)))
                .all()
                .get();
        assertThat(committed(admin)).as("the reset that timed out").isEqualTo(2);
    }

    static void restoreTheQuorum(TestCluster cluster, Quorate quorate) throws Exception {
        OnCallGuide.removeTheBroker(quorate);
        cluster.addNode(NodeSpec.combined(5));
        OnCallGuide.replaceTheVoter(quorate);
        assertThat(cluster.admin().describeMetadataQuorum().quorumInfo().get().voters())
                .map(voter -> voter.replicaId())
                .containsExactlyInAnyOrder(1, 2, 5);
    }

    /** Of the three records in audit, broker 2 has one and broker 3 has two. */
    private static void loseBrokerFour(TestCluster cluster) throws Exception {
        Admin admin = cluster.admin();
        admin.createTopics(List.of(
                        new NewTopic("__consumer_offsets", Map.of(0, List.of(1))),
                        new NewTopic("audit", Map.of(0, List.of(2, 3, 4))),
                        new NewTopic("orders", Map.of(0, List.of(1, 4))).configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
        await(() -> end(admin, ORDERS) == 0 && end(admin, AUDIT) == 0);
        send(cluster, ORDERS, "fine", Map.of());
        send(cluster, ORDERS, "poison", Map.of());
        admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(1)))
                .all()
                .get();
        for (int broker : List.of(2, 3, 4)) {
            send(cluster, AUDIT, "before broker " + broker + " stops", Map.of());
            cluster.stop(broker);
        }
        cluster.start(2, 3);
        await(() -> admin.describeCluster().nodes().get().stream()
                .map(Node::id)
                .sorted()
                .toList()
                .equals(List.of(1, 2, 3)));
    }

    private static long send(TestCluster cluster, TopicPartition to, String value, Map<String, String> more)
            throws Exception {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.putAll(more);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(to.topic(), value)).get().offset();
        }
    }

    private static TopicPartitionInfo state(Admin admin, TopicPartition name) throws Exception {
        var topics = admin.describeTopics(List.of(name.topic())).allTopicNames().get();
        return Objects.requireNonNull(topics.get(name.topic())).partitions().get(name.partition());
    }

    private static long end(Admin admin, TopicPartition name) throws Exception {
        return admin.listOffsets(Map.of(name, OffsetSpec.latest()))
                .partitionResult(name)
                .get()
                .offset();
    }

    private static long committed(Admin admin) throws Exception {
        var commits = admin.listConsumerGroupOffsets("billing")
                .partitionsToOffsetAndMetadata()
                .get();
        return Objects.requireNonNull(commits.get(ORDERS)).offset();
    }

    static String printed(Runnable step) {
        PrintStream console = System.out;
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        System.setOut(new PrintStream(text, true, StandardCharsets.UTF_8));
        try {
            step.run();
        } finally {
            System.setOut(console);
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    /** Brokers learn of a change a moment after the controller. The test's timeout ends the wait. */
    static void await(Callable<Boolean> condition) throws Exception {
        while (!holds(condition)) {
            Thread.sleep(100);
        }
    }

    private static boolean holds(Callable<Boolean> condition) throws Exception {
        try {
            return condition.call();
        } catch (ExecutionException notYet) {
            return false;
        }
    }
}
