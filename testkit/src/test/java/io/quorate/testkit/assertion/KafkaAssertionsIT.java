// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import static io.quorate.testkit.assertion.KafkaAssertions.assertThat;
import static io.quorate.testkit.assertion.KafkaAssertions.send;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Recovery;
import io.quorate.testkit.junit.KafkaTest;
import io.quorate.testkit.junit.KafkaTopic;
import io.quorate.testkit.load.Workload;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each assertion about a real cluster where it holds, and where it does not. */
@KafkaTest(nodes = 3, topics = "declared")
@Timeout(180)
class KafkaAssertionsIT {
    private static final Duration SHORT = Duration.ofMillis(100);

    private final ClusterAssert cluster;
    private final ClusterAssert impatient;

    KafkaAssertionsIT(TestCluster cluster) {
        this.cluster = assertThat(cluster);
        this.impatient = assertThat(cluster.admin()).within(SHORT);
    }

    @Test
    void aKilledBrokerIsMissedAndComesBack(TestCluster nodes) throws Exception {
        NewTopic placed = new NewTopic("placed", Map.of(0, List.of(2, 1, 3)));
        nodes.admin().createTopics(List.of(placed)).all().get(30, TimeUnit.SECONDS);
        cluster.hasBrokersOnline(1, 2, 3)
                .isFullyInSync()
                .hasNoOfflinePartitions()
                .hasNoOngoingReassignments();
        cluster.partition("placed", 0)
                .isLedBy(2)
                .hasReplicas(2, 1, 3)
                .hasInSyncReplicas(1, 2, 3)
                .isFullyInSync();
        cluster.quorum().hasVoters(1, 2, 3).hasVoterLagAtMost(1_000);
        assertThatThrownBy(() -> impatient.quorum().hasObservers(9)).hasMessageContaining("to have observers [9]");

        nodes.kill(2);
        cluster.within(Duration.ofSeconds(60)).hasBrokersOnline(1, 3).hasBrokersOffline(2);
        cluster.partition("placed", 0).isLedByAnyOf(1, 3).hasInSyncReplicas(1, 3);
        cluster.quorum().isLedByAnyOf(1, 3);
        QuorumAssert allDown = new ClusterAssert(nodes.admin(), Map::of, () -> Set.of(1, 2, 3))
                .within(SHORT)
                .quorum();
        assertThatThrownBy(() -> allDown.isLedByAnyOf(1, 3)).hasMessageContaining("stopped or paused");
        cluster.topic("placed").hasNoOfflinePartitions();
        assertThatThrownBy(() -> impatient.as("after the kill").hasBrokersOnline(1, 2, 3))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("[after the kill] Expected the online brokers to be [1, 2, 3]")
                .hasMessageContaining(") found")
                .hasMessageContaining("online brokers: [1, 3]");
        assertThatThrownBy(() -> impatient.isFullyInSync())
                .hasMessageContaining("placed-0: leader ")
                .hasMessageContaining("replicas [2, 1, 3], ISR [");
        assertThatThrownBy(() -> impatient.partition("placed", 0).isLedBy(2))
                .hasMessageContaining("Expected partition placed-0 to be led by one of [2]");
        assertThatThrownBy(() -> impatient.partition("placed", 0).isOffline())
                .hasMessageContaining("to have no leader");
        assertThatThrownBy(() -> impatient.topic("placed").isLedByPreferredLeaders())
                .hasMessageContaining("preferred leader");

        nodes.start(2);
        cluster.hasBrokersOnline(1, 2, 3).isFullyInSync();
    }

    /** Without a quorum, the surviving broker goes on listing the others as online, leading and in sync. */
    @Test
    void aNodeThatIsDownNeverCountsWhileKafkaStillListsIt(TestCluster nodes) throws Exception {
        NewTopic stale = new NewTopic("stale", Map.of(0, List.of(2, 1, 3)));
        nodes.admin().createTopics(List.of(stale)).all().get(30, TimeUnit.SECONDS);
        cluster.hasBrokersOnline(1, 2, 3).isFullyInSync().partition("stale", 0).isLedBy(2);

        nodes.kill(2, 3);
        try {
            // This client knows nothing of the kill, so it shows what Kafka reports.
            try (Admin other = Admin.create(nodes.clientConfig())) {
                assertThat(other)
                        .hasBrokersOnline(1, 2, 3)
                        .partition("stale", 0)
                        .isLedBy(2)
                        .isFullyInSync();
            }
            for (ClusterAssert knowing : List.of(assertThat(nodes).within(Duration.ZERO), impatient)) {
                assertThat(List.<ThrowingCallable>of(
                                () -> knowing.hasBrokersOnline(1, 2, 3),
                                knowing::isFullyInSync,
                                knowing::hasNoOfflinePartitions,
                                knowing.topic("stale")::isFullyInSync,
                                knowing.topic("stale")::hasNoOfflinePartitions,
                                knowing.topic("stale")::isLedByPreferredLeaders,
                                knowing.partition("stale", 0)::isFullyInSync,
                                () -> knowing.partition("stale", 0).isLedBy(2),
                                () -> knowing.partition("stale", 0).hasInSyncReplicas(1, 2, 3),
                                // These two wait until Kafka has noticed.
                                knowing.partition("stale", 0)::isOffline,
                                () -> knowing.partition("stale", 0).hasInSyncReplicas(1)))
                        .allSatisfy(assertion -> assertThatThrownBy(assertion)
                                .hasMessageContaining("neither online, leading nor in sync: [2, 3]"));
                knowing.partition("stale", 0).hasReplicas(2, 1, 3);
            }
        } finally {
            nodes.start(2, 3);
        }
        cluster.within(Duration.ofSeconds(60)).hasBrokersOnline(1, 2, 3).isFullyInSync();
    }

    @Test
    @Tag("full")
    void aPausedNodeIsDownUntilItIsResumedOrStartedAgain(TestCluster nodes) throws Exception {
        int leader = nodes.admin()
                .describeMetadataQuorum()
                .quorumInfo()
                .get(30, TimeUnit.SECONDS)
                .leaderId();
        int follower = leader % 3 + 1;
        Map<String, Object> controllers = Map.of(
                "bootstrap.controllers",
                nodes.node(leader).controllerEndpoint().orElseThrow().address());
        try (Admin ofLeader = Admin.create(controllers)) {
            // The shared client might wait for the paused node.
            QuorumAssert quorum = new ClusterAssert(ofLeader, Map::of, nodes::stoppedOrPausedNodes).quorum();
            quorum.hasVoterLagAtMost(1_000);
            nodes.pause(follower);
            assertThat(nodes.stoppedOrPausedNodes()).containsExactly(follower);
            assertThat(Recovery.of(nodes).missing()).containsExactly("node " + follower + " is paused");
            quorum.hasVoters(1, 2, 3).isLedBy(leader);
            assertThatThrownBy(() -> quorum.within(SHORT).hasVoterLagAtMost(1_000))
                    .hasMessageContaining("stopped or paused");
        } finally {
            nodes.resume(follower);
        }
        assertThat(nodes.stoppedOrPausedNodes()).isEmpty();

        nodes.pause(follower);
        nodes.kill(follower);
        nodes.start(follower);
        cluster.hasBrokersOnline(1, 2, 3).isFullyInSync();
    }

    @Test
    void onlyRecordsAreLagInATransactionalTopic(TestCluster nodes, @KafkaTopic String orders) throws Exception {
        TopicPartition partition = new TopicPartition(orders, 0);
        GroupAssert patient = cluster.group(orders);
        GroupAssert hasty = cluster.group(orders).within(SHORT);
        Map<String, Object> config = new HashMap<>(nodes.clientConfig());
        config.put("transactional.id", orders);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            // The records get the offsets 0, 2 and 4, and each is followed by a marker.
            for (int record = 0; record < 3; record++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(orders, "committed")).get();
                producer.commitTransaction();
            }
            commit(nodes, partition, 1);
            patient.hasLagAtMost(2);
            assertThatThrownBy(() -> hasty.hasLagAtMost(1)).hasMessageContaining("committed 1, end 6, lag 2");
            commit(nodes, partition, 5);
            patient.hasNoLag();
            assertThatThrownBy(() -> impatient.group(orders).hasNoLag())
                    .hasMessageContainingAll("committed 5, end 6, lag 1", "use assertThat(TestCluster)");

            producer.beginTransaction();
            producer.send(new ProducerRecord<>(orders, "open, and then aborted"))
                    .get();
            assertThatThrownBy(hasty::hasNoLag).hasMessageContaining("committed 5, end 7, lag 1");
            producer.abortTransaction();
            patient.hasNoLag();
        }

        long unread = send(nodes, orders, "deleted before it was read").offset();
        nodes.admin()
                .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(unread + 1)))
                .all()
                .get(30, TimeUnit.SECONDS);
        assertThatThrownBy(hasty::hasNoLag).hasMessageContaining("committed 5, end 9, lag 4");
    }

    /** The group is named after the topic. */
    private static void commit(TestCluster nodes, TopicPartition partition, long offset) throws Exception {
        nodes.admin()
                .alterConsumerGroupOffsets(partition.topic(), Map.of(partition, new OffsetAndMetadata(offset)))
                .all()
                .get(60, TimeUnit.SECONDS);
    }

    @Test
    void aTopicIsLookedAt(@KafkaTopic(partitions = 2, properties = "retention.ms=60000") String orders) {
        cluster.topic(orders)
                .exists()
                .hasPartitions(2)
                .hasReplicationFactor(3)
                .isFullyInSync()
                .isLedByPreferredLeaders()
                .hasConfig("retention.ms", "60000");
        cluster.topic("nowhere").doesNotExist();
        assertThatThrownBy(() -> impatient.topic("nowhere").exists()).hasMessageContaining("no such topic");
        assertThatThrownBy(() -> impatient.topic(orders).doesNotExist()).hasMessageContaining(orders + "-1: leader");
        assertThatThrownBy(() -> impatient.topic(orders).hasPartitions(3)).hasMessageContaining("3 partitions");
        assertThatThrownBy(() -> impatient.topic(orders).hasReplicationFactor(2))
                .hasMessageContaining("replication factor 2");
        assertThatThrownBy(() -> impatient.topic(orders).hasConfig("retention.ms", "1"))
                .hasMessageContaining("retention.ms=60000");
        assertThatThrownBy(() -> impatient.partition(orders, 7).isFullyInSync())
                .hasMessageContaining("no such partition");
    }

    @Test
    void recordsAreSentAndAwaited(TestCluster nodes, @KafkaTopic String numbers) {
        cluster.topic("declared").hasPartitions(2).hasReplicationFactor(3).hasRecordCount(0);
        send(nodes, new ProducerRecord<>("declared", 1, "alice", "a book"));
        send(nodes, new ProducerRecord<>("declared", 0, "bob", null));
        assertThat(send(nodes, numbers, 7L).offset()).isZero();

        cluster.topic("declared")
                .containsValues("a book")
                .containsRecord("bob", null)
                .hasRecordCount(2);
        assertThat(cluster.topic("declared").awaitRecords(1))
                .extracting(ConsumerRecord::key)
                .containsExactly("bob", "alice");
        assertThat(cluster.topic(numbers).awaitRecords(1, new StringDeserializer(), new LongDeserializer()))
                .extracting(ConsumerRecord::value)
                .containsExactly(7L);
        TopicAssert declared = assertThat(nodes).within(SHORT).topic("declared");
        assertThatThrownBy(() -> declared.containsValues("a book", "a book"))
                .hasMessageContaining("Expected topic declared to contain the values [\"a book\", \"a book\"]")
                .hasMessageContaining("2 records:")
                .hasMessageContaining("partition 1, offset 0: key \"alice\", value \"a book\"");
        assertThatThrownBy(() -> declared.containsRecord("bob", "a book"))
                .hasMessageContaining("key \"bob\", value null");
        assertThatThrownBy(() -> declared.hasRecordCount(1)).hasMessageContaining("exactly 1 record");
        assertThatThrownBy(() -> declared.awaitRecords(3)).hasMessageContaining("at least 3 records");
    }

    @Test
    void aMistakeInSendingOrAwaitingNeverPasses(TestCluster nodes) {
        assertThatThrownBy(() -> assertThat(nodes).within(SHORT).topic("typo").hasRecordCount(0))
                .hasMessageContaining("no such topic; existing topics: ");
        assertThatThrownBy(() -> RecordSender.send(nodes, new ProducerRecord<>("typo", "a book"), SHORT))
                .hasMessageContaining("Expected topic typo to exist");
        assertThatThrownBy(() -> send(nodes, "declared", List.of())).hasMessageContaining("no built-in serializer");
        assertThatThrownBy(() -> cluster.topic("declared").awaitRecords(0)).hasMessageContaining("at least 1, found 0");
        assertThatThrownBy(() -> cluster.topic("declared").containsValues()).hasMessageContaining("at least one value");
        assertThatThrownBy(() -> cluster.group("any").isAssigned()).hasMessageContaining("at least one topic");
        assertThatThrownBy(() -> impatient.topic("declared").awaitRecords(1))
                .hasMessageContaining("An Admin cannot read");
    }

    @Test
    void aGroupIsLookedAt(
            TestCluster nodes,
            @KafkaTopic String orders,
            Producer<String, String> producer,
            Consumer<String, String> consumer)
            throws Exception {
        String group = consumer.groupMetadata().groupId();
        // The first question of any group makes the topic of their offsets, which may take longer than one look waits.
        nodes.admin().listConsumerGroupOffsets(group).all().get(60, TimeUnit.SECONDS);
        assertThatThrownBy(() -> impatient.group(group).hasNoLag()).hasMessageContaining("no committed offset");
        for (int record = 0; record < 5; record++) {
            producer.send(new ProducerRecord<>(orders, "record " + record)).get();
        }
        assertThatThrownBy(() -> impatient.group("typo").hasMembers(0)).hasMessageContaining("no such consumer group");
        consumer.subscribe(List.of(orders));
        int read = 0;
        for (int polls = 0; polls < 300 && read < 5; polls++) {
            read += consumer.poll(Duration.ofMillis(200)).count();
        }
        consumer.commitSync();
        cluster.group(group).isStable().hasMembers(1).hasNoLag().hasCommitted(orders, 0, 5);
        cluster.group(group).isAssigned(orders);
        assertThatThrownBy(() -> impatient.group(group).isAssigned(orders, "declared"))
                .hasMessageContaining("to be stable and assigned all partitions of " + orders + ", declared")
                .hasMessageContaining("unassigned: [declared-0, declared-1]");
        assertThatThrownBy(() -> impatient.group(group).isAssigned("typo")).hasMessageContaining("typo: no such topic");
        assertThatThrownBy(() -> impatient.group("typo").isAssigned(orders))
                .hasMessageContaining("no such consumer group; existing consumer groups: ");
        producer.send(new ProducerRecord<>(orders, "one more")).get();
        cluster.group(group).hasLagAtMost(1);
        assertThatThrownBy(() -> impatient.group(group).hasNoLag())
                .hasMessageContaining(orders + "-0: committed 5, end 6, lag 1");
        assertThatThrownBy(() -> impatient.group(group).hasMembers(2)).hasMessageContaining("state Stable");
        consumer.unsubscribe();
        cluster.group(group).isEmpty();
    }

    @Test
    void anAssignedPartitionWithoutACommitLagsOnlyIfItHasRecords(TestCluster nodes, Consumer<String, String> consumer)
            throws Exception {
        String topic = "partly-committed";
        TopicPartition read = new TopicPartition(topic, 0);
        TopicPartition emptied = new TopicPartition(topic, 1);
        TopicPartition aborted = new TopicPartition(topic, 2);
        TopicPartition stuck = new TopicPartition(topic, 3);
        nodes.admin()
                .createTopics(List.of(new NewTopic(topic, 4, (short) 3)))
                .all()
                .get(30, TimeUnit.SECONDS);
        send(nodes, new ProducerRecord<>(topic, read.partition(), "key", "read"));
        send(nodes, new ProducerRecord<>(topic, emptied.partition(), "key", "deleted"));
        nodes.admin()
                .deleteRecords(Map.of(emptied, RecordsToDelete.beforeOffset(1)))
                .all()
                .get(30, TimeUnit.SECONDS);
        String group = consumer.groupMetadata().groupId();
        consumer.subscribe(List.of(topic));
        for (int polls = 0; polls < 300 && consumer.assignment().isEmpty(); polls++) {
            consumer.poll(Duration.ofMillis(200));
        }
        consumer.commitSync(Map.of(read, new OffsetAndMetadata(1)));
        assertThat(nodes.admin()).group(group).isAssigned(topic).hasNoLag();

        Map<String, Object> config = new HashMap<>(nodes.clientConfig());
        config.put("transactional.id", topic);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, aborted.partition(), "key", "aborted"))
                    .get();
            assertThatThrownBy(() -> cluster.group(group).within(SHORT).hasNoLag())
                    .hasMessageContaining(aborted + ": no committed offset");
            producer.abortTransaction();
        }
        cluster.group(group).hasNoLag();

        send(nodes, new ProducerRecord<>(topic, stuck.partition(), "key", "waiting"));
        String waiting = stuck + ": no committed offset, start 0, end 1, lag 1";
        assertThatThrownBy(() -> cluster.group(group).within(SHORT).hasNoLag()).hasMessageContaining(waiting);
        assertThatThrownBy(() -> impatient.group(group).hasNoLag())
                .hasMessageContainingAll(waiting, "assert hasCommitted for the others");
        assertThatThrownBy(() -> impatient.group(group).hasCommitted(topic, stuck.partition(), 0))
                .isInstanceOf(AssertionError.class);
        cluster.group(group).hasLagAtMost(1);

        // The first member does not poll, so the rebalance that the second one starts cannot end.
        config.remove("transactional.id");
        config.put("group.id", group);
        config.put("enable.auto.commit", false);
        try (var second = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            second.subscribe(List.of(topic));
            for (int polls = 0; polls < 300 && countMembers(nodes, group) < 2; polls++) {
                second.poll(Duration.ofMillis(100));
            }
            cluster.group(group).hasMembers(2);
            assertThatThrownBy(() -> impatient.group(group).hasNoLag()).hasMessageContaining(waiting);
            cluster.group(group).hasLagAtMost(1);
            consumer.commitSync(Map.of(stuck, new OffsetAndMetadata(1)));
            cluster.group(group).hasNoLag();
            consumer.unsubscribe();
        }
    }

    private static int countMembers(TestCluster nodes, String group) throws Exception {
        return nodes.admin()
                .describeConsumerGroups(List.of(group))
                .all()
                .get(30, TimeUnit.SECONDS)
                .values()
                .iterator()
                .next()
                .members()
                .size();
    }

    @Test
    void aReportThatIsNotAsExpectedIsShownWhole(Workload workload) {
        var report = workload.stop(Duration.ofSeconds(60));
        assertThat(report).isComplete().lostNothing().corruptedNothing().hasNoAbortedReads();
        assertThat(report).deliveredWithin(Duration.ofMinutes(1)).wasUnavailableAtMost("start", Duration.ofMinutes(1));
        assertThatThrownBy(() -> assertThat(report).hasLostRecords())
                .hasMessageContaining("Expected lost records, but found none")
                .hasMessageContaining("acknowledged / lost / duplicated / reordered");
        assertThatThrownBy(() -> assertThat(report).wasUnavailableAtMost(Duration.ZERO))
                .hasMessageContaining("without an acknowledgement for longer than 0 ms");
        assertThatThrownBy(() -> assertThat(report).acknowledgedAtLeast(1_000_000_000))
                .hasMessageContaining("at least 1000000000");
    }
}
