// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.records.RecordQuery;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.apply.RecordDeletionPlan;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Reading, copying and deleting records. */
final class RecordRows {
    private RecordRows() {}

    static List<Operation> all() {
        return List.of(
                new Operation("read-records", "records().last(query, count)")
                        .needs(Acl.Scope.TOPICS, READ)
                        .onlyIn("least-privilege", "denied", "dead", "frozen", "timeout", "event-hubs", "zookeeper")
                        .calls(user -> {
                            var read = user.records().last(RecordQuery.bytes(user.names.topic()), 4);
                            return Result.of(read)
                                    .implying(f -> assertThat(read.records())
                                            .extracting(record -> record.partition() + "@" + record.offset())
                                            .containsExactlyInAnyOrder("0@3", "1@3", "0@4", "1@4"));
                        }),
                new Operation("copy-records", "records().copy(query, topic)")
                        .needs(Acl.Scope.TOPICS, READ, WRITE)
                        .onlyIn("least-privilege", "denied", "dead", "timeout", "event-hubs", "zookeeper")
                        .given(f -> f.oracle.create(f.names.newTopic(), Map.of(0, List.of(2, 3))))
                        .calls(user -> Result.of(
                                user.records().copy(RecordQuery.bytes(user.names.topic()), user.names.newTopic())))
                        .whenRefused(f -> assertThat(f.oracle.offset(target(f), OffsetSpec.latest()))
                                .isZero())
                        .achieves(f -> assertThat(f.clients.readThrough(target(f), Map.of()))
                                .hasSize(10)),
                new Operation("delete-records", "recordDeletion().apply(plan, consents)")
                        .needs(Acl.Scope.ALL_GROUPS, DESCRIBE)
                        .needs(Acl.Scope.TOPICS, DESCRIBE, DELETE)
                        .with(Operation.Trait.MANY_READS)
                        .onlyIn(
                                "least-privilege",
                                "denied",
                                "dead",
                                "offline",
                                "timeout",
                                "recreated",
                                "stale",
                                "other-cluster",
                                "concurrent",
                                "msk-serverless",
                                "zookeeper")
                        // The next run must not get a topic that lacks records.
                        .given(f -> f.finallyDo(() -> f.oracle.delete(Set.of(f.names.topic()))))
                        .plans(RecordRows::delete)
                        .staleAfter(f -> f.oracle.commit(f.names.group(), f.names.partition(1), 0))
                        .whenRefused(f -> assertStarts(f, 0))
                        .achieves(f -> {
                            assertStarts(f, 3);
                            assertThat(f.clients.readThrough(f.names.partition(1), Map.of()))
                                    .containsExactly(3L, 4L);
                        }));
    }

    private static TopicPartition target(Fixture f) {
        return new TopicPartition(f.names.newTopic(), 0);
    }

    private static Operation.Call delete(User planner) {
        Names names = planner.names;
        RecordDeletionPlan plan = planner.quorate().recordDeletion().plan(Map.of(names.partition(1), 3L));
        return user -> Result.of(user.quorate()
                        .recordDeletion()
                        .apply(
                                plan,
                                new TopicConsent(names.topic(), Risk.DATA_LOSS),
                                new TopicConsent(names.topic(), Risk.SKIPPED_RECORDS)))
                .implying(f -> assertThat(plan.groups().orElse(List.of()))
                        .as("the groups that lose unread records")
                        .extracting(RecordDeletionPlan.AffectedGroup::groupId)
                        .containsExactly(names.group()));
    }

    private static void assertStarts(Fixture f, long second) throws Exception {
        assertThat(f.oracle.offset(f.names.partition(0), OffsetSpec.earliest())).isZero();
        assertThat(f.oracle.offset(f.names.partition(1), OffsetSpec.earliest())).isEqualTo(second);
    }
}
