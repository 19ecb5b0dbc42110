// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.plan.OffsetRestore;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.cluster.Observed;
import io.quorate.health.group.GroupHealth;
import io.quorate.health.group.internal.GroupWindows;
import io.quorate.result.Consent;
import io.quorate.result.OperationResult;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Takes a group of each type through the calls that read or change groups. Each record's value is its original offset. */
@Tag("full")
@KafkaTest(
        nodes = 1,
        properties = {
            "group.consumer.min.heartbeat.interval.ms=200",
            "group.consumer.heartbeat.interval.ms=200",
            "group.consumer.assignment.interval.ms=0",
            "group.share.min.heartbeat.interval.ms=200",
            "group.share.heartbeat.interval.ms=200",
            "group.share.assignment.interval.ms=0",
            "group.streams.min.heartbeat.interval.ms=200",
            "group.streams.heartbeat.interval.ms=200",
            "group.streams.assignment.interval.ms=0",
            "group.streams.initial.rebalance.delay.ms=0"
        })
class EveryGroupTypeIT {

    @ParameterizedTest
    @EnumSource(names = {"CLASSIC", "CONSUMER", "SHARE", "STREAMS"})
    void aGroupKeepsItsPlace(GroupType type, TestCluster cluster, @TempDir Path directory) throws Exception {
        try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Steps steps =
                    new Steps(quorate, new RealGroup(cluster, type, "workers-" + type, "jobs-" + type, directory));
            steps.isCreatedAndSeen();
            steps.isRestoredAfterFinishedRecordsExpired();
            steps.isReset();
            steps.losesOnlyTheNamedCommits();
            steps.losesUnreadRecordsVisibly();
            steps.isRestoredByTimestamp();
        }
    }

    private static final class Steps {
        private final Instant firstRecordAt = Instant.now().minusSeconds(3600);
        private final Quorate quorate;
        private final GroupChanges changes;
        private final RealGroup group;
        private final String id;
        private final String topic;
        private final TopicPartition first;
        private final boolean share;

        Steps(Quorate quorate, RealGroup group) {
            this.quorate = quorate;
            this.changes = quorate.groupChanges();
            this.group = group;
            this.id = group.id();
            this.topic = group.topic();
            this.first = new TopicPartition(topic, 0);
            this.share = group.type() == GroupType.SHARE;
        }

        void isCreatedAndSeen() throws Exception {
            createTopic(1);
            write(0, 400);
            var request = ResetRequest.builder(id, new ResetTarget.Earliest()).topics(Set.of(topic));
            assertThat(changes.plan(request.build()).describe())
                    .contains("creates a classic group", "Admin.alterShareGroupOffsets");
            if (share) {
                group.startAtZero(first);
            } else {
                changes.apply(changes.plan(request.createGroup().build())).requireSuccess();
            }
            group.receives(0, 400, () -> {
                assertThat(quorate.groups().observe(id).orElseThrow().type()).isEqualTo(group.type());
                assertThat(quorate.groups().list().orElseThrow()).containsKey(id);
                assertThat(quorate.groups().observeMembers().orElseThrow()).containsKey(id);
                assertThat(quorate.groups().describeTableOrThrow(id)).contains(topic);
                assertThat(quorate.topicOperations().readers(topic).orElseThrow())
                        .containsOnlyKeys(id);
                assertThat(quorate.topicDeletion().plan(topic).activeGroups()).containsExactly(id);
                assertThat(changes.apply(changes.plan(request.build())).isSuccess())
                        .isFalse();
                assertThat(changes.delete(List.of(id)).isSuccess()).isFalse();
                assertThat(changes.deleteCommits(id, Set.of(first)).isSuccess()).isFalse();
                assertThat(changes.evictMembers(id, Set.of("absent"), "test").isSuccess())
                        .isFalse();
            });
            boolean ofConsumers = !share && group.type() != GroupType.STREAMS;
            assertThat(changes.evictAllMembers(id, "test").isSuccess()).isEqualTo(ofConsumers);
            assertThat(changes.planAll(new ResetTarget.Current()).stream()
                            .anyMatch(plan -> plan.request().groupId().equals(id)))
                    .isEqualTo(ofConsumers);
        }

        void isRestoredAfterFinishedRecordsExpired() throws Exception {
            expire(400);
            write(400, 450);
            assertLag(50, 0);
            ClusterBackup backup = quorate.backup();
            changes.delete(List.of(id)).requireSuccess();
            assertThat(restore(backup, RestoreOptions.builder()).contains("has expired"))
                    .isEqualTo(share);
            group.receives(400, 450);

            write(450, 460);
            assertThat(restore(backup, RestoreOptions.builder()).contains("has expired"))
                    .isFalse();
            group.receives(450, 460);
        }

        void isReset() throws Exception {
            ResetPlan plan =
                    changes.plan(ResetRequest.builder(id, new ResetTarget.Timestamp(firstRecordAt.plusSeconds(420)))
                            .build());
            assertThat(plan.describe()).contains("rereads 40");
            changes.apply(changes.restorePlan(plan.toJson())).requireSuccess();
            changes.applyAll(changes.planAll(Map.of(id, new ResetTarget.Shift(10))))
                    .requireSuccess();
            group.receives(430, 460);
        }

        /** Undoes a reset as the guide says. */
        void losesOnlyTheNamedCommits() throws Exception {
            changes.applyAll(changes.planAll(Map.of(id, new ResetTarget.Latest())))
                    .requireSuccess();
            write(460, 660);
            group.cluster()
                    .admin()
                    .createPartitions(Map.of(topic, NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            Await.until(() -> assertThat(group.cluster()
                            .admin()
                            .describeTopics(List.of(topic))
                            .allTopicNames()
                            .get()
                            .values())
                    .allMatch(one -> one.partitions().size() == 2));
            TopicPartition second = new TopicPartition(topic, 1);
            Path file = Files.writeString(
                    group.state().resolve("offsets.csv"),
                    OffsetsCsv.of(changes.planAll(Map.of(id, new ResetTarget.Current()))));
            changes.apply(changes.plan(ResetRequest.builder(id, new ResetTarget.Latest())
                            .topics(Set.of(topic))
                            .build()))
                    .requireSuccess();
            changes.applyAll(changes.planAll(OffsetsCsv.read(file))).requireSuccess();

            OperationResult deleted = changes.deleteCommits(id, Set.of(second));
            assertThat(deleted.isSuccess()).as(deleted.describe()).isEqualTo(!share);
            assertLag(200, 0);
            if (share) {
                assertThat(deleted.describe()).contains(first.toString(), "deleteOffsets");
                assertThat(changes.deleteOffsets(id, Set.of(second))).isEmpty();
                changes.applyAll(changes.planAll(OffsetsCsv.read(file))).requireSuccess();
                // The partition that is not named has no offset to lose now.
                changes.deleteCommits(id, Set.of(first)).requireSuccess();
                assertLag(0, 0);
                changes.applyAll(changes.planAll(OffsetsCsv.read(file))).requireSuccess();
            }
            assertThat(OffsetsCsv.of(changes.planAll(Map.of(id, new ResetTarget.Current()))))
                    .isEqualTo(Files.readString(file));
            group.receives(460, 660);
        }

        void losesUnreadRecordsVisibly() throws Exception {
            write(660, 900);
            expire(810);
            assertLag(90, 150);
            var plan = quorate.recordDeletion().plan(Map.of(first, 850L)).movingGroups();
            assertThat(plan.describe()).contains("group " + id + " loses 40 unread offsets");
            quorate.recordDeletion().apply(plan, plan.requiredConsents()).requireSuccess();
            group.receives(850, 900);
        }

        void isRestoredByTimestamp() throws Exception {
            expire(900);
            write(900, 950);
            assertLag(50, 0);
            ClusterBackup backup = quorate.backup();
            changes.delete(List.of(id)).requireSuccess();
            var deletion = quorate.topicDeletion().plan(topic);
            quorate.topicDeletion()
                    .apply(deletion, deletion.requiredConsents().toArray(Consent[]::new))
                    .requireSuccess();
            createTopic(2);
            write(900, 950);
            assertThat(restore(backup, RestoreOptions.builder().offsets(OffsetRestore.BY_TIMESTAMP))
                            .contains("has expired"))
                    .isEqualTo(share);
            group.receives(900, 950);
        }

        private void createTopic(int partitions) {
            assertThat(quorate.topicOperations().createIfMissing(new NewTopic(topic, partitions, (short) 1)))
                    .isTrue();
        }

        private String restore(ClusterBackup backup, RestoreOptions.Builder options) {
            var plan = quorate.restore()
                    .plan(backup, options.only(Set.of(topic), Set.of(id)).build());
            quorate.restore().apply(plan).requireSuccess();
            return plan.describe();
        }

        private void assertLag(long waiting, long lost) {
            ConsumerGroup seen = Objects.requireNonNull(
                    quorate.groups().everyType().observe().orElseThrow().get(id));
            assertThat(seen.lag().orElseThrow())
                    .extracting(LagSum::offsets, LagSum::lost)
                    .containsExactly(waiting, lost);
            // The monitor reports a loss only for a group with members, and a real one would consume the backlog.
            var stuck = new ConsumerGroup(
                    id, seen.type(), GroupPhase.STABLE, OptionalInt.of(1), seen.partitions(), seen.assignedTopics());
            assertThat(new GroupWindows()
                            .add(Observed.present(Map.of(id, stuck)), firstRecordAt)
                            .orElseThrow()
                            .values())
                    .extracting(GroupHealth::isLosingRecords)
                    .containsExactly(lost > 0);
        }

        private void expire(long before) throws Exception {
            group.cluster()
                    .admin()
                    .deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(before)))
                    .all()
                    .get();
        }

        /** Writes one batch, whose acknowledgement leaves a share group's stored start offset behind. */
        private void write(int from, int until) throws Exception {
            Map<String, Object> config = new HashMap<>(group.cluster().clientConfig());
            config.put("linger.ms", 30_000);
            List<Future<?>> sent = new ArrayList<>();
            try (var producer = new KafkaProducer<>(config, new IntegerSerializer(), new IntegerSerializer())) {
                for (int i = from; i < until; i++) {
                    sent.add(producer.send(new ProducerRecord<>(
                            topic, 0, firstRecordAt.plusSeconds(i).toEpochMilli(), i, i)));
                }
            }
            for (Future<?> one : sent) {
                one.get();
            }
        }
    }
}
