// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.group.PartitionLag;
import io.quorate.group.ResetPlan;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.group.transaction.OpenTransactions;
import io.quorate.group.transaction.TransactionPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Consumer groups and transactions. */
final class GroupRows {
    private static final String INSTANCE = "pod-0";

    private GroupRows() {}

    static List<Operation> all() {
        return List.of(
                new Operation("lag", "groups().observe()")
                        .needs(Acl.Scope.ALL_GROUPS, DESCRIBE)
                        .needs(Acl.Scope.ALL_TOPICS, DESCRIBE)
                        .calls(GroupRows::lag),
                new Operation("reset-offsets", "groupChanges().apply(plan)")
                        .needs(Acl.Scope.TOPICS, READ)
                        .needs(Acl.Scope.GROUP, DESCRIBE, READ)
                        .with(Operation.Trait.JOB)
                        .plans(planner -> {
                            ResetPlan plan = planner.quorate()
                                    .groupChanges()
                                    .plan(ResetRequest.builder(planner.names.group(), new ResetTarget.Offset(4))
                                            .topics(Set.of(planner.names.topic()))
                                            .build());
                            return user ->
                                    Result.of(user.quorate().groupChanges().apply(plan));
                        })
                        .staleAfter(f -> f.oracle.commit(f.names.group(), f.names.partition(0), 3))
                        .achieves(f -> {
                            assertThat(f.oracle.commits(f.names.group())).containsEntry(f.names.partition(0), 4L);
                            assertThat(f.clients.readThrough(f.names.partition(1), Map.of("group.id", f.names.group())))
                                    .containsExactly(4L);
                        }),
                new Operation("delete-group", "groupChanges().delete(ids)")
                        .needs(Acl.Scope.GROUP, DESCRIBE, DELETE)
                        .calls(user -> Result.of(user.quorate().groupChanges().delete(List.of(user.names.group()))))
                        .achieves(f -> assertThat(f.oracle.groups()).doesNotContain(f.names.group())),
                new Operation("delete-offsets", "groupChanges().deleteCommits(...)")
                        .needs(Acl.Scope.TOPICS, READ)
                        .needs(Acl.Scope.GROUP, DESCRIBE, DELETE)
                        .calls(user -> Result.of(user.quorate()
                                .groupChanges()
                                .deleteCommits(user.names.group(), Set.of(user.names.partition(0)))))
                        .achieves(f -> assertThat(f.oracle.commits(f.names.group()))
                                .doesNotContainKey(f.names.partition(0))
                                .containsKey(f.names.partition(1))),
                new Operation("remove-member", "groupChanges().evictMembers(...)")
                        .needs(Acl.Scope.GROUP, DESCRIBE, READ)
                        .given(GroupRows::leaveStaticMember)
                        .calls(user -> Result.of(user.quorate()
                                .groupChanges()
                                .evictMembers(user.names.group(), Set.of(INSTANCE), "scaled down")))
                        .achieves(f ->
                                assertThat(f.oracle.members(f.names.group())).isEmpty()),
                new Operation("abort-transaction", "transactionChanges().apply(plan)")
                        .needs(Acl.Scope.TOPICS, READ)
                        .needs(Acl.Scope.ALL_TRANSACTIONS, DESCRIBE)
                        .needs(Acl.Scope.TRANSACTION, WRITE)
                        .given(GroupRows::leaveTransactionOpen)
                        .plans(GroupRows::abort)
                        .achieves(f -> f.assertRecordsIntact(0)));
    }

    private static Result lag(User user) {
        var groups = user.quorate().groups().observe();
        ConsumerGroup group = groups.orElse(Map.of()).get(user.names.group());
        if (group == null || group.partitions().orElse(Map.of()).isEmpty()) {
            return Result.of(false, groups.toString());
        }
        List<Object> gaps = new ArrayList<>(groups.gaps());
        gaps.addAll(group.partitions().gaps());
        group.partitions().orElse(Map.of()).values().stream()
                .map(GroupPartition::lag)
                .filter(PartitionLag.EndUnknown.class::isInstance)
                .forEach(gaps::add);
        return Result.answer(
                gaps,
                f -> assertThat(group.lagByTopic().get(f.names.topic()).offsets())
                        .isEqualTo(6));
    }

    private static void leaveStaticMember(Fixture f) throws Exception {
        try (var consumer = f.clients.consumer(
                Map.of("group.id", f.names.group(), "group.instance.id", INSTANCE, "session.timeout.ms", 300_000))) {
            consumer.subscribe(List.of(f.names.topic()));
            Await.until(() -> assertThat(consumer.poll(Duration.ofSeconds(1))).isNotEmpty());
        }
        assertThat(f.oracle.members(f.names.group())).hasSize(1);
        f.finallyDo(() -> {
            if (!f.oracle.members(f.names.group()).isEmpty()) {
                f.oracle
                        .admin
                        .removeMembersFromConsumerGroup(f.names.group(), new RemoveMembersFromConsumerGroupOptions())
                        .all()
                        .get();
            }
        });
    }

    private static void leaveTransactionOpen(Fixture f) throws Exception {
        var producer =
                f.clients.producer(Map.of("transactional.id", f.names.group(), "transaction.timeout.ms", 900_000));
        f.finallyDo(() -> producer.close(Duration.ZERO));
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(f.names.topic(), 0, null, new byte[1]))
                .get();
    }

    private static Operation.Call abort(User planner) {
        var open = OpenTransactions.builder(planner.admin)
                .callTimeout(User.TIMEOUT)
                .openFor(Duration.ofMillis(1))
                .topics(planner.names.topic()::equals)
                .build()
                .observe();
        if (open.orElse(List.of()).isEmpty()) {
            return user -> Result.unless(open.gaps());
        }
        TransactionPlan plan = planner.quorate().transactionChanges().plan(open.orElse(List.of()));
        return user -> Result.of(user.quorate().transactionChanges().apply(plan));
    }
}
