// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.result.OperationResult;
import io.quorate.result.OperationResult.Changed;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTopic;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.apply.ReconcileResult;
import io.quorate.topic.apply.StartUpResult;
import io.quorate.topic.apply.TopicReconciler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreatePartitionsResult;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListGroupsResult;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real consumers that start at the end of a partition in which they have no offset, beside the calls that add partitions. */
abstract class AddedPartitionsCases {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @ParameterizedTest
    @EnumSource(
            value = GroupType.class,
            names = {"CLASSIC", "CONSUMER", "STREAMS"})
    void aStoppedGroupReadsTheFirstRecordsOfANewPartition(
            GroupType type, TestCluster cluster, @KafkaTopic String topic, @TempDir Path state) throws Exception {
        RealGroup group = groupThatHasRead(cluster, type, topic, state);
        Quorate quorate = Quorate.using(cluster.admin());

        assertThat(quorate.topicOperations().planPartitions(topic, 2).requiredConsents())
                .containsExactly(ordering(topic));
        TopicChanges plan = quorate.topicOperations().planPartitions(topic, 2, Risk.ORDERING);
        assertThat(plan.describe()).contains("group " + topic + " will be given offset 0");
        quorate.topics().applyPlan(plan).requireSuccess();

        write(cluster, topic, 1, 3, 6);
        group.receives(3, 6);
    }

    @Test
    void aGroupThatStartsAfterPlanningNeedsTheConsentAndTheTicketStillHolds(
            TestCluster cluster, @KafkaTopic String topic, @TempDir Path state) throws Exception {
        RealGroup group = new RealGroup(cluster, GroupType.CLASSIC, topic, topic, state);
        group.startAtZero(new TopicPartition(topic, 0));
        GroupChangesCases.commit(cluster, topic + "-stopped", new TopicPartition(topic, 0), 2);
        write(cluster, topic, 0, 0, 3);
        Quorate quorate = Quorate.using(cluster.admin());
        TopicChanges early = quorate.topicOperations().planPartitions(topic, 2, Risk.ORDERING);

        group.receives(0, 3, () -> {
            OperationResult refused = quorate.topics().applyPlan(early);
            assertThat(refused.problems()).extracting(Problem::kind).containsExactly(Problem.Kind.OUTDATED);
            assertThat(refused.describe()).contains("group " + topic + " cannot", "SKIPPED_RECORDS");
            assertThat(refused.changed()).isEqualTo(Changed.NOTHING);

            OperationResult direct = quorate.topics().apply(twoPartitions(topic), Mode.RECONCILE, ordering(topic));
            assertThat(direct.problems()).extracting(Problem::kind).containsExactly(Problem.Kind.NEEDS_CONSENT);
            assertThat(direct.describe()).contains("group " + topic + " cannot");
            assertThat(cluster.admin().describeTopics(List.of(topic)).allTopicNames())
                    .succeedsWithin(TIMEOUT)
                    .satisfies(topics -> assertThat(topics.values())
                            .allMatch(seen -> seen.partitions().size() == 1));

            var required = quorate.topicOperations().planPartitions(topic, 2).requiredConsents();
            assertThat(required)
                    .containsExactlyInAnyOrder(ordering(topic), new TopicConsent(topic, Risk.SKIPPED_RECORDS));
            TopicChanges consented = quorate.topicOperations().planPartitions(topic, 2, required);
            assertThat(consented.fingerprint()).isEqualTo(early.fingerprint());
            quorate.topics().applyPlan(consented).requireSuccess();
        });

        assertThat(commits(cluster, topic + "-stopped")).isEqualTo(Map.of(0, 2L, 1, 0L));
    }

    @Test
    void aStartUpCheckMovesTheStoppedGroupAndGoesOnBesideTheRunningOne(
            TestCluster cluster, @KafkaTopic String topic, @TempDir Path state) throws Exception {
        RealGroup group = new RealGroup(cluster, GroupType.CLASSIC, topic, topic, state);
        group.startAtZero(new TopicPartition(topic, 0));
        GroupChangesCases.commit(cluster, topic + "-stopped", new TopicPartition(topic, 0), 2);
        write(cluster, topic, 0, 0, 3);

        group.receives(0, 3, () -> {
            StartUpResult started = Quorate.using(cluster.admin())
                    .topics()
                    .ensure(twoPartitions(topic), Mode.RECONCILE, TIMEOUT, ordering(topic));
            started.requireSuccess();
            assertThat(started.unverified()).extracting(Problem::subject).contains(new Subject.Group(topic));
        });

        assertThat(commits(cluster, topic + "-stopped")).isEqualTo(Map.of(0, 2L, 1, 0L));
    }

    @Test
    void aStartUpCheckWithNothingToGrowAsksForNoGroup(TestCluster cluster, @KafkaTopic String topic) {
        AtomicInteger listings = new AtomicInteger();
        try (Admin counting = new ForwardingAdmin(cluster.clientConfig()) {
            @Override
            public ListGroupsResult listGroups(ListGroupsOptions options) {
                listings.incrementAndGet();
                return super.listGroups(options);
            }
        }) {
            TopicReconciler topics = Quorate.using(counting).topics();
            topics.ensure(twoPartitions(topic), Mode.RECONCILE, TIMEOUT, ordering(topic))
                    .requireSuccess();
            assertThat(listings.getAndSet(0)).isPositive();

            topics.ensure(twoPartitions(topic), Mode.RECONCILE, TIMEOUT, ordering(topic))
                    .requireSuccess();
            assertThat(listings).hasValue(0);
        }
    }

    @Test
    void aGroupThatJoinsDuringTheWriteFailsTheResultAndItsRemedyWorks(
            TestCluster cluster, @KafkaTopic String topic, @TempDir Path state) throws Exception {
        RealGroup group = groupThatHasRead(cluster, GroupType.CLASSIC, topic, state);
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put("group.id", topic);
        config.put("enable.auto.commit", false);
        try (var member = new KafkaConsumer<>(config, new IntegerDeserializer(), new IntegerDeserializer());
                Admin overtaken = new ForwardingAdmin(cluster.clientConfig()) {
                    @Override
                    public CreatePartitionsResult createPartitions(
                            Map<String, NewPartitions> counts, CreatePartitionsOptions options) {
                        member.subscribe(List.of(topic));
                        assertThatCode(() -> Await.until(() -> {
                                    member.poll(Duration.ofMillis(50));
                                    assertThat(member.assignment()).isNotEmpty();
                                }))
                                .doesNotThrowAnyException();
                        return super.createPartitions(counts, options);
                    }
                }) {
            ReconcileResult result =
                    Quorate.using(overtaken).topics().apply(twoPartitions(topic), Mode.RECONCILE, ordering(topic));

            assertThat(result.changed()).isEqualTo(Changed.PART);
            assertThat(result.problems()).singleElement().satisfies(problem -> {
                assertThat(problem.kind()).isEqualTo(Problem.Kind.CONFLICT);
                assertThat(problem.subject()).isEqualTo(new Subject.Group(topic));
                assertThat(problem.message()).contains("earliest offset of partition 1 of topic " + topic);
            });
            assertThatThrownBy(result::throwIfViolated).hasMessageContaining("GROUPS_NOT_MOVED");
        }
        write(cluster, topic, 1, 3, 6);

        GroupChanges changes = Quorate.using(cluster.admin()).groupChanges();
        changes.apply(changes.plan(ResetRequest.builder(topic, new ResetTarget.Earliest())
                        .partitions(Set.of(new TopicPartition(topic, 1)))
                        .build()))
                .requireSuccess();
        group.receives(3, 6);
    }

    @Test
    void groupsThatCannotBeReadNeedTheConsentUnlessThePlanKnewThem(TestCluster cluster, @KafkaTopic String topic)
            throws Exception {
        GroupChangesCases.commit(cluster, topic, new TopicPartition(topic, 0), 0);
        TopicChanges informed =
                Quorate.using(cluster.admin()).topicOperations().planPartitions(topic, 2, Risk.ORDERING);
        Admin closed = Admin.create(cluster.clientConfig());
        closed.close();
        try (Admin withoutListing = new ForwardingAdmin(cluster.clientConfig()) {
            @Override
            public ListGroupsResult listGroups(ListGroupsOptions options) {
                return closed.listGroups(options);
            }
        }) {
            Quorate quorate = Quorate.using(withoutListing);
            TopicChanges blind = quorate.topicOperations().planPartitions(topic, 2, Risk.ORDERING);
            assertThat(blind.steps()).isEmpty();
            assertThat(blind.requiredConsents()).containsExactly(new TopicConsent(topic, Risk.SKIPPED_RECORDS));
            assertThat(blind.describe()).contains("not all groups could be read");
            TopicChanges consented =
                    quorate.topicOperations().planPartitions(topic, 2, Risk.ORDERING, Risk.SKIPPED_RECORDS);
            assertThat(consented.steps()).hasSize(1);
            assertThat(consented.unverified()).isNotEmpty();

            OperationResult result = quorate.topics().applyPlan(informed);
            result.requireSuccess();
            assertThat(result.unverified()).isNotEmpty();
        }
        assertThat(commits(cluster, topic)).isEqualTo(Map.of(0, 0L, 1, 0L));
    }

    @Test
    void aStoppedShareGroupNeedsTheConsent(TestCluster cluster, @KafkaTopic String topic, @TempDir Path state)
            throws Exception {
        RealGroup group = groupThatHasRead(cluster, GroupType.SHARE, topic, state);
        Quorate quorate = Quorate.using(cluster.admin());

        assertThat(quorate.topicOperations()
                        .planPartitions(topic, 2, Risk.ORDERING)
                        .requiredConsents())
                .containsExactly(new TopicConsent(topic, Risk.SKIPPED_RECORDS));
        quorate.topics()
                .applyPlan(quorate.topicOperations().planPartitions(topic, 2, Risk.ORDERING, Risk.SKIPPED_RECORDS))
                .requireSuccess();
        write(cluster, topic, 1, 3, 6);

        GroupChanges changes = quorate.groupChanges();
        changes.apply(changes.plan(ResetRequest.builder(topic, new ResetTarget.Earliest())
                        .partitions(Set.of(new TopicPartition(topic, 1)))
                        .build()))
                .requireSuccess();
        group.receives(3, 6);
    }

    /** Returns a stopped group that is named after the topic, and has read its three records. */
    private static RealGroup groupThatHasRead(TestCluster cluster, GroupType type, String topic, Path state)
            throws Exception {
        RealGroup group = new RealGroup(cluster, type, topic, topic, state);
        // A broker lists a new topic before it creates the log, and tells its coordinators only after that. So write
        // first.
        write(cluster, topic, 0, 0, 3);
        group.startAtZero(new TopicPartition(topic, 0));
        group.receives(0, 3);
        return group;
    }

    private static void write(TestCluster cluster, String topic, int partition, int from, int until) throws Exception {
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new IntegerSerializer(), new IntegerSerializer())) {
            for (int value = from; value < until; value++) {
                producer.send(new ProducerRecord<>(topic, partition, value, value))
                        .get();
            }
        }
    }

    private static Map<Integer, Long> commits(TestCluster cluster, String group) throws Exception {
        return cluster.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().entrySet().stream()
                .collect(Collectors.toMap(
                        commit -> commit.getKey().partition(),
                        commit -> commit.getValue().offset()));
    }

    private static TopicPolicies twoPartitions(String topic) {
        return TopicPolicies.builder()
                .topic(TopicPolicy.named(topic).partitions(2).build())
                .build();
    }

    private static TopicConsent ordering(String topic) {
        return new TopicConsent(topic, Risk.ORDERING);
    }
}
