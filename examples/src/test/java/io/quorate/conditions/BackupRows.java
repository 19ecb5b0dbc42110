// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.LogRange;
import io.quorate.backup.cutover.CutoverCheck;
import io.quorate.backup.cutover.CutoverItem;
import io.quorate.backup.cutover.CutoverReport;
import io.quorate.backup.cutover.SeenCluster;
import io.quorate.backup.cutover.TopicMapping;
import io.quorate.backup.cutover.observe.CutoverObserver;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.topic.ExistingTopics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/** Backup, restore, export and the cutover check. */
final class BackupRows {
    private static final String FILE = "backup.json";

    private BackupRows() {}

    static List<Operation> all() {
        return List.of(
                new Operation("backup", "quorate.backup()")
                        .needs(Acl.Scope.ALL_GROUPS, DESCRIBE, DESCRIBE_CONFIGS)
                        .needsToObserve()
                        .calls(BackupRows::backup),
                new Operation("restore", "quorate.restore()")
                        .needsToObserve()
                        .needs(Acl.Scope.ALL_GROUPS, DESCRIBE)
                        .needs(Acl.Scope.GROUP, READ)
                        .needs(Acl.Scope.TOPICS, READ, CREATE)
                        .with(Operation.Trait.JOB, Operation.Trait.MUTATES_PARTITIONS)
                        .given(BackupRows::loseTopicAndGroup)
                        .plans(BackupRows::restore)
                        .staleAfter(f -> f.oracle.commit(f.names.group(), f.names.partition(0), 1))
                        .achieves(f -> {
                            assertThat(f.oracle.replicas(f.names.newTopic()))
                                    .singleElement()
                                    .matches(replicas -> replicas.size() == 2);
                            assertThat(f.oracle.commits(f.names.group()))
                                    .containsEntry(f.names.partition(0), 2L)
                                    .containsEntry(f.names.partition(1), 2L);
                        }),
                new Operation("export", "ExistingTopics.of(state)")
                        .needs(Acl.Scope.CLUSTER, DESCRIBE)
                        .needs(Acl.Scope.ALL_TOPICS, DESCRIBE, DESCRIBE_CONFIGS)
                        .calls(BackupRows::export),
                new Operation("cutover", "CutoverCheck")
                        .needs(Acl.Scope.TOPICS, READ)
                        .needs(Acl.Scope.ALL_GROUPS, DESCRIBE)
                        .needsToObserve()
                        .given(f -> {
                            f.twin();
                            save(f);
                        })
                        .calls(BackupRows::cutover));
    }

    private static Result backup(User user) {
        ClusterBackup backup = user.quorate().backup();
        return new Result(
                backup.isComplete() ? Result.Status.OK : Result.Status.PARTIAL,
                backup.gaps().toString(),
                f -> {
                    var offsets = backup.groups()
                            .orElse(Map.of())
                            .get(f.names.group())
                            .offsets()
                            .orElse(Map.of());
                    f.oracle
                            .commits(f.names.group())
                            .forEach((partition, offset) -> assertThat(
                                            offsets.get(partition).commit().offset())
                                    .isEqualTo(offset));
                    assertThat(offsets.get(f.names.partition(1)).log()).contains(new LogRange(0, 5));
                    if (backup.topics().isComplete()) {
                        assertThat(backup.topics().orElse(Map.of()).keySet()).containsAll(userTopics(f));
                    }
                });
    }

    private static List<String> userTopics(Fixture f) throws Exception {
        return f.oracle.topics().stream().filter(name -> !name.startsWith("__")).toList();
    }

    private static void save(Fixture f) {
        f.user().quorate().backup().writeTo(f.directory.resolve(FILE));
    }

    private static void loseTopicAndGroup(Fixture f) throws Exception {
        f.oracle.create(f.names.newTopic(), Map.of(0, List.of(1, 2)));
        save(f);
        f.oracle.delete(Set.of(f.names.newTopic()));
        f.oracle.admin.deleteConsumerGroups(List.of(f.names.group())).all().get();
        if (f.environment.kind == Environment.Kind.ZOOKEEPER) {
            // Brokers stop listing a topic before its name is free.
            Await.until(() -> f.oracle
                    .admin
                    .createTopics(
                            List.of(new NewTopic(f.names.newTopic(), 1, (short) 1)),
                            new CreateTopicsOptions().validateOnly(true))
                    .all()
                    .get());
        }
    }

    private static Operation.Call restore(User planner) {
        RestorePlan plan = planner.quorate()
                .restore()
                .plan(
                        ClusterBackup.readFrom(planner.directory.resolve(FILE)),
                        RestoreOptions.builder()
                                .offsets(planner.offsets)
                                .acceptUncheckedRecordTimes()
                                .sections(Set.of(RestoreSection.TOPICS, RestoreSection.OFFSETS))
                                .build());
        return user -> Result.of(user.quorate().restore().apply(plan));
    }

    private static Result export(User user) {
        ExistingTopics export = ExistingTopics.of(user.quorate().observe());
        return Result.answer(
                export.leftOut(),
                f -> assertThat(export.policies().topics())
                        .containsAll(export.leftOut().isEmpty() ? userTopics(f) : List.of(f.names.topic())));
    }

    private static Result cutover(User user) throws Exception {
        Environment target = user.environment.other();
        try (var sourceRecords = new Clients(user.environment.brokers).consumer(user.config);
                var targetRecords = new Clients(target.brokers).consumer(Map.of())) {
            CutoverReport report = CutoverCheck.builder(TopicMapping.sameNames())
                    .topics(user.names.topic()::equals)
                    .groups(user.names.group()::equals)
                    .principalsLeftOut(Set.of("User:" + Names.OPERATOR))
                    .stableFor(Duration.ofMillis(1))
                    .build()
                    .check(
                            observe(user.admin, sourceRecords, user.names),
                            observe(target.oracle.admin, targetRecords, user.names),
                            Optional.of(ClusterBackup.readFrom(user.directory.resolve(FILE))));
            return Result.of(
                            report.isGreen(),
                            report.obstacles().stream()
                                    .map(CutoverItem::describe)
                                    .toList()
                                    .toString())
                    .implying(f -> assertThat(f.oracle.commits(f.names.group()))
                            .containsAllEntriesOf(target.oracle.commits(f.names.group())));
        }
    }

    private static SeenCluster observe(Admin admin, KafkaConsumer<byte[], byte[]> consumer, Names names) {
        return CutoverObserver.builder(admin)
                .consumer(consumer)
                .topics(names.topic()::equals)
                .settle(Duration.ofMillis(2))
                .callTimeout(User.TIMEOUT)
                .build()
                .observe();
    }
}
