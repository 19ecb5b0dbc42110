// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.cluster.Gap;
import io.quorate.fixture.Requests;
import io.quorate.observe.Live;
import io.quorate.result.OperationFailedException;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTopic;
import io.quorate.time.Time;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Resets and deletions of groups. Each test reads and changes only groups and topics of its own, so it can share a cluster. */
abstract class GroupChangesCases {
    /** Of yesterday: older records would soon be deleted, and brokers refuse those of the future. */
    private static final Instant NOON =
            Time.system().now().truncatedTo(ChronoUnit.DAYS).minus(Duration.ofHours(12));

    @Test
    void everyTargetMovesTheCommitToWhereThePlanSaid(TestCluster cluster, @KafkaTopic String topic) throws Exception {
        write(cluster, topic, 10);
        TopicPartition partition = new TopicPartition(topic, 0);
        delete(cluster, partition, 2);
        Map<ResetTarget, Long> targets = new HashMap<>();
        targets.put(new ResetTarget.Earliest(), 2L);
        targets.put(new ResetTarget.Latest(), 10L);
        targets.put(new ResetTarget.Offset(7), 7L);
        targets.put(new ResetTarget.Shift(-1), 4L);
        targets.put(new ResetTarget.Current(), 5L);
        targets.put(new ResetTarget.Timestamp(NOON.plusSeconds(6)), 6L);
        // For Kafka's protocol, this would be the newest record.
        targets.put(new ResetTarget.Timestamp(Instant.ofEpochMilli(-3)), 2L);
        targets.put(ResetTarget.fromBackup(Map.of(partition, new CommittedOffset(3, Optional.of(0), ""))), 3L);
        GroupChanges groups = Quorate.using(cluster.admin()).groupChanges();

        for (Map.Entry<ResetTarget, Long> one : targets.entrySet()) {
            String group = topic + "-" + one.getValue();
            commit(cluster, group, partition, 5);

            ResetPlan plan =
                    groups.plan(ResetRequest.builder(group, one.getKey()).build());
            assertThat(committed(cluster, group)).as("a plan changes nothing").containsEntry(partition, 5L);
            groups.apply(plan).requireSuccess();

            assertThat(committed(cluster, group)).as(plan.describe()).containsEntry(partition, one.getValue());
        }
    }

    @Test
    void aResetOfAWholeTopicIsStaleOnlyIfItWouldMissRecordsInANewPartition(
            TestCluster cluster, @KafkaTopic String topic) throws Exception {
        write(cluster, topic, 10);
        TopicPartition first = new TopicPartition(topic, 0);
        TopicPartition added = new TopicPartition(topic, 1);
        GroupChanges groups = Quorate.using(cluster.admin()).groupChanges();
        Map<String, ResetPlan> plans = new HashMap<>();
        for (String name : List.of("early", "whole", "named", "commits", "skip", "rewind")) {
            commit(cluster, topic + name, first, 5);
            var request = ResetRequest.builder(
                    topic + name, name.equals("skip") ? new ResetTarget.Latest() : new ResetTarget.Earliest());
            if (name.equals("named")) {
                request.partitions(Set.of(first));
            } else if (!name.equals("commits")) {
                request.topics(Set.of(topic));
            }
            plans.put(name, groups.plan(request.build()));
        }
        cluster.admin()
                .createPartitions(Map.of(topic, NewPartitions.increaseTo(2)))
                .all()
                .get();
        ResetRequest again = requireNonNull(plans.get("whole")).request();
        Live.until(() -> groups.plan(again), plan -> plan.changes().size() == 2);

        ResetResult whileEmpty = groups.apply(requireNonNull(plans.get("early")));
        assertThat(whileEmpty.isSuccess()).as(whileEmpty.describe()).isTrue();
        assertThat(whileEmpty.describe()).contains("does not include them: " + added);

        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, 1, "key", "value")).get();
        }
        commit(cluster, topic + "skip", added, 1);
        commit(cluster, topic + "rewind", added, 1);
        for (String name : List.of("named", "commits", "skip")) {
            ResetResult result = groups.apply(requireNonNull(plans.get(name)));
            assertThat(result.isSuccess()).as(result.describe()).isTrue();
            assertThat(result.describe().contains(added.toString())).as(name).isEqualTo(name.equals("commits"));
        }
        ResetPlan whole = requireNonNull(plans.get("whole"));
        for (ResetPlan stale :
                List.of(whole, groups.restorePlan(whole.toJson()), requireNonNull(plans.get("rewind")))) {
            assertThat(groups.apply(stale).describe()).contains("MOVED_SINCE " + added, "plan again");
            assertThat(committed(cluster, stale.request().groupId())).containsEntry(first, 5L);
        }
        groups.apply(groups.plan(again)).requireSuccess();
        assertThat(committed(cluster, topic + "whole")).isEqualTo(Map.of(first, 0L, added, 0L));
    }

    @Test
    void manyGroupsShareTheirReads(TestCluster cluster, @KafkaTopic String topic) throws Exception {
        write(cluster, topic, 10);
        TopicPartition partition = new TopicPartition(topic, 0);
        Map<String, ResetTarget> targets = new HashMap<>();
        for (int number = 0; number < 60; number++) {
            commit(cluster, topic + number, partition, 5);
            targets.put(topic + number, new ResetTarget.Timestamp(NOON.plusSeconds(number % 2)));
        }

        try (Admin admin = Admin.create(cluster.clientConfig())) {
            GroupChanges groups = Quorate.using(admin).groupChanges();
            groups.applyAll(groups.planAll(targets)).requireSuccess();

            assertThat(Requests.sentBy(admin) / 60).isBetween(2L, 10L);
        }
        for (int number = 0; number < 60; number++) {
            assertThat(committed(cluster, topic + number)).containsEntry(partition, number % 2L);
        }
    }

    @Test
    void clampedResetsAreAppliedTogetherAndUndoneFromAnExport(
            TestCluster cluster, @KafkaTopic(partitions = 2) String topic, @TempDir Path directory) throws Exception {
        write(cluster, topic, 10);
        TopicPartition partition = new TopicPartition(topic, 0);
        String behind = topic + "-behind";
        String ahead = topic + "-ahead";
        commit(cluster, behind, partition, 2);
        commit(cluster, ahead, partition, 8);
        GroupChanges groups = Quorate.using(cluster.admin()).groupChanges();
        ResetTarget current = new ResetTarget.Current();
        Path file = Files.writeString(
                directory.resolve("before.csv"),
                OffsetsCsv.of(groups.planAll(Map.of(behind, current, ahead, current))));
        assertThat(Files.readAllLines(file))
                .containsExactlyInAnyOrder(behind + "," + topic + ",0,2", ahead + "," + topic + ",0,8");
        List<ResetPlan> plans = Stream.of(behind, ahead)
                .map(group -> groups.plan(ResetRequest.builder(group, new ResetTarget.Shift(5))
                        .outOfRange(ResetRequest.OutOfRange.CLAMP)
                        .build()))
                .toList();

        groups.applyAll(plans).requireSuccess();

        assertThat(committed(cluster, behind)).containsEntry(partition, 7L);
        assertThat(committed(cluster, ahead)).containsEntry(partition, 10L);

        groups.applyAll(groups.planAll(OffsetsCsv.read(file))).requireSuccess();

        assertThat(committed(cluster, behind)).containsEntry(partition, 2L);
        assertThat(committed(cluster, ahead)).containsEntry(partition, 8L);
    }

    @Test
    void whatAGroupDoesWhileOthersAreResetRefusesItAlone(TestCluster cluster, @KafkaTopic String topic)
            throws Exception {
        write(cluster, topic, 10);
        TopicPartition partition = new TopicPartition(topic, 0);
        Map<String, ResetTarget> targets = new HashMap<>();
        for (String name : List.of("-first", "-joined", "-moved", "-quiet")) {
            commit(cluster, topic + name, partition, 5);
            targets.put(topic + name, new ResetTarget.Earliest());
        }
        List<KafkaConsumer<String, String>> members = new ArrayList<>();
        List<Object> written = new ArrayList<>();
        Admin admin = (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("alterConsumerGroupOffsets")) {
                        if (written.isEmpty()) {
                            members.add(member(cluster, topic + "-joined", topic, "one"));
                            commit(cluster, topic + "-moved", partition, 7);
                        }
                        written.add(arguments[0]);
                    }
                    return method.invoke(cluster.admin(), arguments);
                });
        GroupChanges groups = Quorate.connector()
                .callTimeout(Duration.ofMinutes(1))
                .using(admin)
                .groupChanges();

        try {
            assertThat(groups.applyAll(groups.planAll(targets)).isSuccess()).isFalse();
        } finally {
            members.forEach(KafkaConsumer::close);
        }
        assertThat(written).containsExactly(topic + "-first", topic + "-quiet");
        assertThat(committed(cluster, topic + "-quiet")).containsEntry(partition, 0L);
    }

    @Test
    void partitionsWithoutACommitAreNamedInLagAndResets(TestCluster cluster, @KafkaTopic(partitions = 2) String topic)
            throws Exception {
        String group = topic + "-group";
        commit(cluster, group, new TopicPartition(topic, 0), 0);

        LagSum lag = Objects.requireNonNull(ConsumerGroups.builder(cluster.admin())
                        .groups(group::equals)
                        .build()
                        .observe()
                        .value()
                        .orElseThrow()
                        .get(group))
                .lag()
                .orElseThrow();
        ResetPlan plan = Quorate.using(cluster.admin())
                .groupChanges()
                .plan(ResetRequest.builder(group, new ResetTarget.Ago(Duration.ofHours(1)))
                        .build());

        assertThat(lag).isEqualTo(new LagSum(0, 0, 1, 0, 0));
        assertThat(plan.problems()).isEmpty();
        assertThat(plan.describe()).contains("not reset, because the group has no committed offset", topic + "-1");
    }

    @Test
    void whatAResetMustNotDoIsRefusedAndNothingIsWritten(TestCluster cluster, @KafkaTopic String topic)
            throws Exception {
        write(cluster, topic, 10);
        TopicPartition partition = new TopicPartition(topic, 0);
        String group = topic + "-group";
        GroupChanges groups = Quorate.using(cluster.admin()).groupChanges();
        ResetRequest shift = ResetRequest.builder(group, new ResetTarget.Shift(1))
                .topics(Set.of(topic))
                .build();
        ResetRequest earliest = ResetRequest.builder(group, new ResetTarget.Earliest())
                .topics(Set.of(topic))
                .build();

        assertThat(kinds(groups.plan(shift)))
                .containsExactlyInAnyOrder(ResetProblem.Category.GROUP_MISSING, ResetProblem.Category.NO_COMMIT);
        assertThat(groups.apply(groups.plan(earliest)).problems())
                .extracting(ResetProblem::category)
                .containsExactly(ResetProblem.Category.GROUP_MISSING);
        assertThat(committed(cluster, group)).isEmpty();

        commit(cluster, group, partition, 5);
        assertThat(kinds(groups.plan(
                        ResetRequest.builder(group, new ResetTarget.Offset(11)).build())))
                .containsExactly(ResetProblem.Category.OUT_OF_RANGE);
        assertThat(kinds(groups.plan(ResetRequest.builder(group, new ResetTarget.Timestamp(NOON.plusSeconds(99)))
                        .build())))
                .containsExactly(ResetProblem.Category.AFTER_LAST_RECORD);
        ResetPlan old = groups.plan(earliest);
        commit(cluster, group, partition, 6);
        assertThatThrownBy(() -> groups.apply(old).requireSuccess())
                .isInstanceOf(OperationFailedException.class)
                .hasMessageContaining("has changed from 5 to 6");
        assertThat(committed(cluster, group)).containsEntry(partition, 6L);
    }

    @Test
    void aGroupWithMembersIsLeftAlone(TestCluster cluster, @KafkaTopic String topic) throws Exception {
        write(cluster, topic, 3);
        String group = topic + "-busy";
        GroupChanges groups = Quorate.using(cluster.admin()).groupChanges();
        TopicPartition partition = new TopicPartition(topic, 0);
        commit(cluster, group, partition, 1);
        ResetPlan before = groups.plan(
                ResetRequest.builder(group, new ResetTarget.Latest()).build());
        assertThat(before.problems()).isEmpty();

        try (KafkaConsumer<String, String> member = member(cluster, group, topic)) {
            assertThat(groups.apply(before).problems())
                    .extracting(ResetProblem::category)
                    .containsExactly(ResetProblem.Category.GROUP_NOT_EMPTY);
            assertThat(groups.deleteGroups(Set.of(group)))
                    .singleElement()
                    .satisfies(gap -> assertThat(gap.describe()).contains("NotEmpty"));
            assertThat(groups.deleteOffsets(group, Set.of(partition))).hasSize(1);
            assertThat(committed(cluster, group)).containsEntry(partition, 1L);

            Map<String, ListedGroup> listed =
                    Quorate.using(cluster.admin()).groups().list().value().orElseThrow();
            assertThat(listed).containsKey(group);
            GroupDescription described = ConsumerGroups.builder(cluster.admin())
                    .groups(group::equals)
                    .build()
                    .observeMembers()
                    .orElse(Map.of())
                    .values()
                    .iterator()
                    .next()
                    .value()
                    .orElseThrow();
            assertThat(described.phase()).isEqualTo(GroupPhase.STABLE);
            assertThat(described.members()).singleElement().satisfies(one -> {
                assertThat(one.instanceId()).hasValue("machine-7");
                assertThat(one.assignment()).containsExactly(partition);
            });
            assertThat(member.assignment()).isNotEmpty();
        }

        // A static member stays when its client goes, until it is removed.
        assertThat(groups.removeMembers(group, Set.of("machine-7"), "the machine is gone"))
                .isEmpty();
        assertThat(groups.removeMembers(group, Set.of("machine-8"), "never there"))
                .hasSize(1);
        assertThat(groups.deleteGroups(Set.of(group, "never-there")))
                .extracting(unread -> unread.subject().text())
                .containsExactly("group never-there");
        assertThat(committed(cluster, group)).isEmpty();
    }

    @Test
    void allMembersAreRemovedAtOnceThoseWhoseClientsAreGoneToo(
            TestCluster cluster, @KafkaTopic(partitions = 2) String topic) throws Exception {
        String group = topic + "-static";
        GroupChanges groups = Quorate.using(cluster.admin()).groupChanges();
        try (KafkaConsumer<String, String> first = member(cluster, group, topic, "machine-1")) {
            // Joins while the first one asks, which alone lets the group settle.
            KafkaConsumer<String, String> second = newMember(cluster, group, "machine-2");
            try (second) {
                second.subscribe(List.of(topic));
                for (int polls = 0; polls < 300 && second.assignment().isEmpty(); polls++) {
                    first.poll(Duration.ofMillis(100));
                    second.poll(Duration.ofMillis(100));
                }
                assertThat(second.assignment()).hasSize(1);
            }
        }
        // Static members stay when their clients go, and keep the group from being deleted.
        assertThat(groups.deleteGroups(Set.of(group))).hasSize(1);

        assertThat(groups.evictAllMembers(group, "the machines are gone").problems())
                .isEmpty();
        assertThat(groups.evictAllMembers(group, "nobody is left").problems()).isEmpty();

        assertThat(groups.deleteGroups(Set.of(group))).isEmpty();
    }

    @Test
    void membersOfAGroupThatIsNotThereAreAGap(TestCluster cluster) {
        GroupChanges groups = Quorate.using(cluster.admin()).groupChanges();

        assertThat(groups.evictAllMembers("never-there", "a test").problems())
                .singleElement()
                .isInstanceOfSatisfying(Gap.class, gap -> {
                    assertThat(gap.subject().text()).isEqualTo("members of group never-there");
                    assertThat(gap.category()).isEqualTo(Gap.Category.VANISHED);
                });
    }

    @Test
    void commitsAreDeletedOneByOne(TestCluster cluster, @KafkaTopic(partitions = 2) String topic) throws Exception {
        String group = topic + "-group";
        TopicPartition kept = new TopicPartition(topic, 0);
        TopicPartition deleted = new TopicPartition(topic, 1);
        commit(cluster, group, kept, 0);
        commit(cluster, group, deleted, 0);

        assertThat(Quorate.using(cluster.admin()).groupChanges().deleteOffsets(group, Set.of(deleted)))
                .isEmpty();

        assertThat(committed(cluster, group)).containsOnlyKeys(kept);
    }

    @Test
    void readersOfCommittedRecordsEndWhereTheOldestTransactionBegins(TestCluster cluster, @KafkaTopic String topic)
            throws Exception {
        write(cluster, topic, 4);
        TopicPartition partition = new TopicPartition(topic, 0);
        commit(cluster, topic + "-committed", partition, 4);
        commit(cluster, topic + "-all", partition, 4);
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put("transactional.id", topic);
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "open")).get(60, TimeUnit.SECONDS);

            Map<String, ConsumerGroup> seen = ConsumerGroups.builder(cluster.admin())
                    .groups(id -> id.startsWith(topic))
                    .readCommitted(id -> id.endsWith("-committed"))
                    .build()
                    .observe()
                    .value()
                    .orElseThrow();

            assertThat(seen)
                    .hasEntrySatisfying(
                            topic + "-committed",
                            group -> assertThat(group.lag()).hasValue(new LagSum(0, 0, 0, 0, 0)))
                    .hasEntrySatisfying(
                            topic + "-all", group -> assertThat(group.lag()).hasValue(new LagSum(1, 0, 0, 0, 0)));
            producer.abortTransaction();
        }
    }

    static KafkaConsumer<String, String> member(TestCluster cluster, String group, String topic) {
        return member(cluster, group, topic, "machine-7");
    }

    private static KafkaConsumer<String, String> newMember(TestCluster cluster, String group, String instance) {
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put("group.id", group);
        config.put("group.instance.id", instance);
        config.put("enable.auto.commit", false);
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    private static KafkaConsumer<String, String> member(
            TestCluster cluster, String group, String topic, String instance) {
        KafkaConsumer<String, String> consumer = newMember(cluster, group, instance);
        consumer.subscribe(List.of(topic));
        for (int polls = 0; polls < 300 && consumer.assignment().isEmpty(); polls++) {
            consumer.poll(Duration.ofMillis(200));
        }
        return consumer;
    }

    /** One record a second, from noon on. */
    static void write(TestCluster cluster, String topic, int records) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            List<Future<?>> sent = new ArrayList<>();
            for (int i = 0; i < records; i++) {
                sent.add(producer.send(
                        new ProducerRecord<>(topic, 0, NOON.plusSeconds(i).toEpochMilli(), null, "record-" + i)));
            }
            for (Future<?> one : sent) {
                one.get(60, TimeUnit.SECONDS);
            }
        }
    }

    private static void delete(TestCluster cluster, TopicPartition partition, long before) throws Exception {
        cluster.admin()
                .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(before)))
                .all()
                .get(60, TimeUnit.SECONDS);
    }

    static void commit(TestCluster cluster, String group, TopicPartition partition, long offset) throws Exception {
        cluster.admin()
                .alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset)))
                .all()
                .get(60, TimeUnit.SECONDS);
    }

    static Map<TopicPartition, Long> committed(TestCluster cluster, String group) throws Exception {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        Admin admin = cluster.admin();
        admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get(60, TimeUnit.SECONDS)
                .forEach((partition, commit) -> offsets.put(partition, commit.offset()));
        return offsets;
    }

    private static List<ResetProblem.Category> kinds(ResetPlan plan) {
        return plan.problems().stream().map(ResetProblem::category).toList();
    }
}
