// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.cutover.Evidence;
import io.quorate.backup.cutover.internal.SeenLog;
import io.quorate.backup.cutover.observe.CutoverObserver;
import io.quorate.client.AuditReport;
import io.quorate.client.ClientAudit;
import io.quorate.client.ClientRole;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.health.group.GroupStatus;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.observe.Live;
import io.quorate.records.RecordQuery;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListGroupsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class ConsumerGroupsIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA =
            TestClusterExtension.of(TestCluster.builder().nodes(1));

    private static Live live;

    private final TestCluster cluster = KAFKA.cluster();

    @BeforeAll
    static void connect() {
        live = new Live(KAFKA.cluster());
    }

    @AfterAll
    static void disconnect() {
        live.close();
    }

    @Test
    void plansWarnOfAJobWithoutMembers() {
        records("rates", 1);
        commitWithoutMembers("pricing", "rates", 1);
        try (Quorate quorate = Quorate.connect(cluster.bootstrapServers())) {
            assertThat(quorate.topicDeletion().plan("rates").describe()).contains("group pricing", "without a group");
            var reset = quorate.groupChanges()
                    .plan(ResetRequest.builder("pricing", new ResetTarget.Earliest())
                            .build());
            assertThat(reset.isExecutable()).isTrue();
            assertThat(reset.notes()).singleElement().asString().contains("overwrite", "checkpoint");
        }
    }

    @Test
    void aMarkerIsNoLagButOneRecordIs() {
        records("marked", 1);
        records("unmarked", 2);
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put("transactional.id", "marking");
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            Live.get(producer.send(new ProducerRecord<>("marked", 0, System.currentTimeMillis() - 1, "key", "value")));
            producer.commitTransaction();
        }
        commitWithoutMembers("job-idle", "marked", 2);
        commitWithoutMembers("job-dead", "marked", 1);
        commitWithoutMembers("job-plain", "unmarked", 1);
        try (var monitor = HealthMonitor.builder(cluster.clientConfig())
                .pollInterval(Duration.ofMillis(100))
                .start()) {
            Live.awaitGroupReads(monitor, 6);
            assertThat(monitor.latest().orElseThrow().groups().orElse(Map.of()))
                    .extractingByKeys("job-idle", "job-dead", "job-plain")
                    .extracting(group -> group.status())
                    .containsExactly(GroupStatus.OK, GroupStatus.STOPPED, GroupStatus.STOPPED);
        }
    }

    @Test
    void theStatusOfAGroupWithMembersFollowsWhatWaitsInItsLogs() {
        List<String> topics = List.of("wait-idempotent", "wait-plain", "wait-marker", "wait-uncommitted", "wait-empty");
        topics.forEach(topic -> live.topic(topic, List.of(List.of(1), List.of(1)), Map.of()));
        Map<String, Object> plainConfig = new HashMap<>(cluster.clientConfig());
        plainConfig.put("enable.idempotence", false);
        Map<String, Object> transactionalConfig = new HashMap<>(cluster.clientConfig());
        transactionalConfig.put("transactional.id", "wait");
        List<KafkaConsumer<String, String>> members = new ArrayList<>();
        try (var idempotent =
                        new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer());
                var plain = new KafkaProducer<>(plainConfig, new StringSerializer(), new StringSerializer());
                var transactional =
                        new KafkaProducer<>(transactionalConfig, new StringSerializer(), new StringSerializer())) {
            transactional.initTransactions();
            transactional.beginTransaction();
            for (int i = 0; i < 2; i++) {
                Live.get(idempotent.send(new ProducerRecord<>("wait-idempotent", 0, "key", "value")));
                Live.get(plain.send(new ProducerRecord<>("wait-plain", 0, "key", "value")));
                Live.get(transactional.send(new ProducerRecord<>("wait-marker", 0, "key", "value")));
            }
            for (String topic : topics) {
                commitWithoutMembers(topic, topic, topic.equals("wait-marker") ? 2 : 0);
                Map<String, Object> config = new HashMap<>(cluster.clientConfig());
                config.putAll(Map.of("group.id", topic, "enable.auto.commit", false));
                members.add(new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer()));
                members.getLast().subscribe(List.of(topic));
            }
            Live.until(
                    () -> {
                        members.forEach(member -> member.poll(Duration.ofMillis(20)));
                        return members.stream()
                                .noneMatch(member -> member.assignment().isEmpty());
                    },
                    assigned -> assigned);
            try (var monitor = HealthMonitor.builder(cluster.clientConfig())
                    .groups(topics::contains)
                    .pollInterval(Duration.ofMillis(100))
                    .start()) {
                Live.awaitGroupReads(monitor, 2);
                transactional.commitTransaction();
                Live.get(idempotent.send(new ProducerRecord<>("wait-uncommitted", 1, "key", "value")));
                Live.awaitGroupReads(monitor, 20);

                assertThat(monitor.latest()
                                .orElseThrow()
                                .groups()
                                .orElse(Map.of())
                                .values())
                        .extracting(group -> group.groupId() + " " + group.status() + " "
                                + group.maxLag().orElse(-1))
                        .containsExactly(
                                "wait-empty OK 0",
                                "wait-idempotent STALLED 2",
                                "wait-marker OK 0",
                                "wait-plain STALLED 2",
                                "wait-uncommitted STALLED -1");
            }
        } finally {
            members.forEach(KafkaConsumer::close);
        }
    }

    private static void commitWithoutMembers(String group, String topic, long offset) {
        Live.get(live.admin()
                .alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                .all());
    }

    @Test
    void everyWayOfBeingBehindIsToldApart() {
        records("behind", 10);
        records("expired", 10);
        TopicPartition behind = new TopicPartition("behind", 0);
        TopicPartition expired = new TopicPartition("expired", 0);
        Map<TopicPartition, OffsetAndMetadata> commits = Map.of(
                behind, new OffsetAndMetadata(3, Optional.of(0), "by hand"),
                expired, new OffsetAndMetadata(3));
        Live.get(live.admin().alterConsumerGroupOffsets("late", commits).all());
        Live.get(live.admin()
                .deleteRecords(Map.of(expired, RecordsToDelete.beforeOffset(5)))
                .all());

        ConsumerGroup late =
                observe("late").value().orElseThrow().values().iterator().next();
        assertThat(late.groupId()).isEqualTo("late");
        assertThat(late.type()).isEqualTo(GroupType.CLASSIC);
        assertThat(late.phase()).isEqualTo(GroupPhase.EMPTY);
        assertThat(late.members()).hasValue(0);
        assertThat(late.partitions().value().orElseThrow())
                .containsEntry(
                        behind,
                        new GroupPartition(
                                Optional.of(new CommittedOffset(3, Optional.of(0), "by hand")),
                                new PartitionLag.Lag(7)))
                .containsEntry(
                        expired,
                        new GroupPartition(
                                Optional.of(new CommittedOffset(3, Optional.empty(), "")),
                                new PartitionLag.BelowLogStart(2, 5)));
    }

    @Test
    void aGroupThatCommitsAndPurgesWhileItIsReadHasLostNothing() {
        assertThat(purging("purged", 1, 15)
                        .groups()
                        .observe("purged")
                        .value()
                        .orElseThrow()
                        .partitions()
                        .orElse(Map.of())
                        .values())
                .extracting(GroupPartition::lag)
                .containsExactly(new PartitionLag.Lag(5));
        assertThat(purging("overtaken", 1, 12)
                        .groups()
                        .observe("overtaken")
                        .value()
                        .orElseThrow()
                        .partitions()
                        .orElse(Map.of())
                        .values())
                .extracting(GroupPartition::lag)
                .containsExactly(new PartitionLag.BelowLogStart(3, 5));
    }

    /** To the group coordinator, an open transaction looks like a committed one whose marker has not arrived. */
    @Test
    void aPendingTransactionalCommitProvesNoLossUntilItIsAborted() {
        records("pending", 20);
        TopicPartition partition = new TopicPartition("pending", 0);
        commit(partition, 3);
        Live.get(live.admin()
                .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(15)))
                .all());
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.put("transactional.id", "pending");
        settings.put("group.id", "pending");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            Runnable begin = () -> {
                producer.beginTransaction();
                producer.sendOffsetsToTransaction(
                        Map.of(partition, new OffsetAndMetadata(15)), consumer.groupMetadata());
            };
            producer.initTransactions();
            begin.run();
            assertThat(lag(live.admin(), partition)).isInstanceOf(PartitionLag.EndUnknown.class);

            producer.abortTransaction();
            // A consumer waits for the marker.
            assertThat(consumer.committed(Set.of(partition))).containsValue(new OffsetAndMetadata(3));
            assertThat(lag(live.admin(), partition)).isEqualTo(new PartitionLag.BelowLogStart(12, 5));

            begin.run();
            AtomicInteger fetches = new AtomicInteger();
            Admin late = (Admin) Proxy.newProxyInstance(
                    Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("listConsumerGroupOffsets") && fetches.incrementAndGet() == 4) {
                            producer.commitTransaction();
                            assertThat(consumer.committed(Set.of(partition))).containsValue(new OffsetAndMetadata(15));
                        }
                        return method.invoke(live.admin(), arguments);
                    });
            assertThat(lag(late, partition)).isEqualTo(new PartitionLag.Lag(5));
        }
    }

    private static PartitionLag lag(Admin admin, TopicPartition partition) {
        ConsumerGroup group =
                Quorate.using(admin).groups().observe(partition.topic()).value().orElseThrow();
        return Objects.requireNonNull(group.partitions().orElse(Map.of()).get(partition))
                .lag();
    }

    @Test
    void aResetPlanSeesTheCommitThatPrecededAPurge() {
        ResetPlan plan = purging("exported", 1, 15)
                .groupChanges()
                .plan(ResetRequest.builder("exported", new ResetTarget.Current())
                        .build());

        assertThat(plan.changes()).extracting(OffsetChange::to).containsExactly(15L);
        assertThat(plan.describe()).doesNotContain("outside the log");
    }

    @Test
    void aBackupSavesTheCommitThatPrecededAPurge() {
        var groups = purging("backed-up", 1, 15).backup().groups().orElse(Map.of());

        assertThat(Objects.requireNonNull(groups.get("backed-up"))
                        .offsets()
                        .orElse(Map.of())
                        .values())
                .singleElement()
                .satisfies(offset -> {
                    assertThat(offset.commit().offset()).isEqualTo(15);
                    assertThat(offset.recordTime()).isPresent();
                });
    }

    @Test
    void aBackupHasTheGroupThatASlowListingMissed() {
        records("failed-over", 5);
        AtomicInteger listings = new AtomicInteger();
        Admin slow = (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(live.admin(), arguments);
                    if (result instanceof ListGroupsResult listing && listings.incrementAndGet() == 1) {
                        // The group reaches a broker that has answered, while another broker is late.
                        Live.get(listing.all());
                        commit(new TopicPartition("failed-over", 0), 3);
                        Thread.sleep(1100);
                    }
                    return result;
                });

        assertThat(Quorate.using(slow).backup().groups().orElse(Map.of())).containsKey("failed-over");
    }

    @Test
    void aBackupHasTheGroupThatAQuickListingMissed() {
        records("handed-over", 5);
        TopicPartition partition = new TopicPartition("handed-over", 0);
        commit(partition, 3);
        AtomicInteger listings = new AtomicInteger();
        Admin missing = (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("listGroups") && listings.incrementAndGet() == 1) {
                        // As during a leader change, the brokers leave the group out, and report no error.
                        return live.admin()
                                .listGroups(ListGroupsOptions.forShareGroups().inGroupStates(Set.of(GroupState.DEAD)));
                    }
                    return method.invoke(live.admin(), arguments);
                });

        var groups = Quorate.using(missing).backup().groups().orElse(Map.of());

        assertThat(groups)
                .hasEntrySatisfying(
                        "handed-over",
                        group -> assertThat(group.offsets().orElse(Map.of()))
                                .hasEntrySatisfying(
                                        partition,
                                        offset -> assertThat(offset.commit().offset())
                                                .isEqualTo(3)));
    }

    @Test
    void aGroupThatComesAndGoesDuringABackupLeavesNoGap() {
        records("short-lived", 5);
        AtomicInteger listings = new AtomicInteger();
        Admin busy = (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("listGroups") || listings.incrementAndGet() == 1) {
                        return method.invoke(live.admin(), arguments);
                    }
                    commit(new TopicPartition("short-lived", 0), 3);
                    ListGroupsResult listing = (ListGroupsResult) method.invoke(live.admin(), arguments);
                    Live.get(listing.all());
                    Live.get(live.admin()
                            .deleteConsumerGroups(Set.of("short-lived"))
                            .all());
                    return listing;
                });

        var backup = Quorate.using(busy).backup();

        assertThat(listings).hasValueGreaterThan(1);
        assertThat(backup.gaps()).noneMatch(gap -> gap.subject().text().contains("short-lived"));
        assertThat(backup.groups().orElseThrow()).doesNotContainKey("short-lived");
    }

    @Test
    void aCutoverCheckSeesTheCommitThatPrecededAPurge() {
        var seen = CutoverObserver.builder(purging("moved", 2, 15).admin())
                .topics("moved"::equals)
                .groups("moved"::equals)
                .settle(Duration.ofMillis(1))
                .build()
                .observe();

        TopicPartition partition = new TopicPartition("moved", 0);
        SeenLog log = Objects.requireNonNull(
                Evidence.of(seen).logs().partitions().orElse(Map.of()).get(partition));
        ConsumerGroup group =
                Objects.requireNonNull(seen.groups().orElse(Map.of()).get("moved"));
        assertThat(group.partitions().orElse(Map.of()).values())
                .singleElement()
                .satisfies(
                        one -> assertThat(one.commit().orElseThrow().offset()).isBetween(log.start(), log.end()));
    }

    @Test
    void theSavedTimeOfAGroupAtTheEndSkipsNoRecordThatArrivesDuringTheBackup() {
        records("growing", 5);
        TopicPartition partition = new TopicPartition("growing", 0);
        commit(partition, 5);
        Quorate quorate = before(OffsetSpec.MaxTimestampSpec.class, partition, 1, () -> {
            live.produce("growing", 1, Live.LONG_ENOUGH);
            live.produce("growing", 1, Live.LONG_ENOUGH);
        });

        var group = Objects.requireNonNull(
                quorate.backup().groups().orElse(Map.of()).get("growing"));

        var saved = Objects.requireNonNull(group.offsets().orElse(Map.of()).get(partition));
        OffsetSpec byTime =
                OffsetSpec.forTimestamp(saved.recordTime().orElseThrow().toEpochMilli());
        assertThat(Live.get(live.admin().listOffsets(Map.of(partition, byTime)).partitionResult(partition))
                        .offset())
                .isBetween(0L, 5L);
    }

    /** A group is at offset 3 of 20. Just before the nth request for the log start, it commits, and 15 records are deleted. */
    private Quorate purging(String name, int nth, long commit) {
        records(name, 20);
        TopicPartition partition = new TopicPartition(name, 0);
        commit(partition, 3);
        return before(OffsetSpec.EarliestSpec.class, partition, nth, () -> {
            commit(partition, commit);
            Live.get(live.admin()
                    .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(15)))
                    .all());
        });
    }

    /** Commits for the group that is named like the topic. */
    private static void commit(TopicPartition partition, long offset) {
        Live.get(live.admin()
                .alterConsumerGroupOffsets(partition.topic(), Map.of(partition, new OffsetAndMetadata(offset)))
                .all());
    }

    private static Quorate before(
            Class<? extends OffsetSpec> request, TopicPartition partition, int nth, Runnable action) {
        AtomicInteger requests = new AtomicInteger();
        return Quorate.using((Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("listOffsets")
                            && request.isInstance(((Map<?, ?>) arguments[0]).get(partition))
                            && requests.incrementAndGet() == nth) {
                        action.run();
                    }
                    return method.invoke(live.admin(), arguments);
                }));
    }

    @Test
    void aCommitBeyondTheEndIsNotALagOfZero() {
        records("shortened", 100);
        TopicPartition partition = new TopicPartition("shortened", 0);
        Live.get(live.admin()
                .alterConsumerGroupOffsets("ahead", Map.of(partition, new OffsetAndMetadata(900)))
                .all());

        assertThat(observe("ahead").value().orElseThrow()).hasEntrySatisfying("ahead", group -> {
            assertThat(group.partitions().value().orElseThrow().values())
                    .extracting(GroupPartition::lag)
                    .containsExactly(new PartitionLag.BeyondLogEnd(800));
            assertThat(group.lag().orElseThrow().isExact()).isFalse();
        });
    }

    @Test
    void aTransactionTimeoutIsComparedWithTheDefaultLimitOfTheBrokers() {
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.putAll(Map.of("transactional.id", "slow", "transaction.timeout.ms", 3_600_000));

        AuditReport report = ClientAudit.builder(ClientRole.PRODUCER)
                .cluster(live.observe())
                .build()
                .audit(config);

        assertThat(report.describe()).contains("the brokers allow transaction.max.timeout.ms=900000");
    }

    @Test
    void aPartitionThatIsAssignedAndHasNoCommitHasNoLagOfZero() {
        records("unread", 5);
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put("group.id", "reader");
        config.put("group.protocol", "consumer");
        config.put("enable.auto.commit", false);
        config.put("auto.offset.reset", "earliest");
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of("unread"));
            for (int polls = 0; polls < 300 && consumer.assignment().isEmpty(); polls++) {
                consumer.poll(Duration.ofMillis(200));
            }

            Map<String, ConsumerGroup> seen = observe("reader").value().orElseThrow();

            assertThat(seen).hasEntrySatisfying("reader", reader -> {
                assertThat(reader.type()).isEqualTo(GroupType.CONSUMER);
                assertThat(reader.members()).hasValue(1);
                assertThat(reader.partitions().value().orElseThrow())
                        .containsOnly(Map.entry(
                                new TopicPartition("unread", 0),
                                new GroupPartition(Optional.empty(), new PartitionLag.NoCommit())));
            });
        }
    }

    @Test
    void aPartitionThatIsNotThereHasAnUnknownEndAndHoldsUpNoOther() {
        records("kept", 4);
        TopicPartition gone = new TopicPartition("never-there", 0);
        TopicPartition kept = new TopicPartition("kept", 0);
        Live.get(live.admin()
                .alterConsumerGroupOffsets("orphan", Map.of(kept, new OffsetAndMetadata(4)))
                .all());

        LogRanges ends = LogRanges.ask(new AdminCalls(live.admin(), Live.CALL).leaders(List.of()), Set.of(kept, gone));

        assertThat(ends.lag(kept, 4)).isEqualTo(new PartitionLag.Lag(0));
        assertThat(ends.lag(gone, 4))
                .isInstanceOfSatisfying(
                        PartitionLag.EndUnknown.class,
                        unknown -> assertThat(unknown.gap().category())
                                .isIn(Gap.Category.VANISHED, Gap.Category.UNREACHABLE));
    }

    @Test
    void aBackupOfARealClusterIsTheSameAfterItWasWrittenAndRead(@TempDir Path directory) {
        records("saved", 2);
        TopicPartition saved = new TopicPartition("saved", 0);
        Live.get(live.admin()
                .alterConsumerGroupOffsets("saver", Map.of(saved, new OffsetAndMetadata(2)))
                .all());
        ClusterBackup backup = ClusterBackup.of(live.observe("saved"), observe("saver"));

        Path file = directory.resolve("backup.json");
        backup.writeTo(file);

        assertThat(ClusterBackup.readFrom(file)).isEqualTo(backup);
        assertThat(backup.groups().isComplete()).isTrue();
        assertThat(backup.topics().value().orElseThrow()).containsKey("saved").doesNotContainKey("__consumer_offsets");
        assertThat(backup.configs(ConfigScope.TOPIC).value().orElseThrow())
                .containsEntry("saved", ConfigBackup.of(Map.of("min.insync.replicas", "1")));
        assertThat(backup.groups().value().orElseThrow())
                .hasEntrySatisfying(
                        "saver",
                        saver -> assertThat(saver.offsets().value().orElseThrow())
                                .containsOnlyKeys(saved));
    }

    private void records(String topic, int count) {
        live.topic(topic, List.of(List.of(1)), Live.minIsr(1));
        live.produce(topic, count, Live.LONG_ENOUGH);
    }

    @Test
    void recordsAreSentAndReadWithoutAGroup() {
        String topic = "sent";
        records(topic, 1);
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.put("group.id", "of-the-application");
        try (Quorate quorate = Quorate.connect(settings)) {
            quorate.records().send(topic, "k", "first").requireSuccess();
            quorate.records().send(topic, "k", "second").requireSuccess();

            assertThat(quorate.records().last(RecordQuery.text(topic), 1).records())
                    .extracting(ConsumerRecord::value)
                    .containsExactly("second");
        }
        assertThat(Live.get(cluster.admin().listGroups().all()).toString()).doesNotContain("of-the-application");
    }

    private static Observed<Map<String, ConsumerGroup>> observe(String groupId) {
        return ConsumerGroups.builder(live.admin())
                .callTimeout(Live.CALL)
                .groups(groupId::equals)
                .build()
                .observe();
    }
}
