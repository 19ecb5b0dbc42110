// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.apply.RecordDeletionPlan;
import io.quorate.upgrade.Upgrades;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.OffsetSpec;

/** The calls that answer the manual's common questions, where no other row covers them. */
final class QuestionRows {
    private QuestionRows() {}

    static List<Operation> all() {
        return List.of(
                new Operation("purge-topic", "recordDeletion().planPurge(topic)")
                        .needs(Acl.Scope.ALL_GROUPS, DESCRIBE)
                        .needs(Acl.Scope.TOPICS, DESCRIBE, DELETE)
                        .onlyIn("least-privilege", "denied", "dead", "recreated", "zookeeper")
                        // The next run must not get a topic that lacks records.
                        .given(f -> f.finallyDo(() -> f.oracle.delete(Set.of(f.names.topic()))))
                        .plans(QuestionRows::purge)
                        .whenRefused(f -> assertStarts(f, 0))
                        .achieves(f -> assertStarts(f, 5)),
                new Operation("expand-topic", "topicOperations().planPartitions(...)")
                        .needs(Acl.Scope.TOPICS, DESCRIBE, DESCRIBE_CONFIGS, ALTER)
                        .with(Operation.Trait.MUTATES_PARTITIONS)
                        .onlyIn("least-privilege", "denied", "quota", "dead", "recreated", "zookeeper")
                        .plans(QuestionRows::expand)
                        .achieves(f -> assertThat(f.oracle.replicas(f.names.topic()))
                                .hasSize(3)
                                .allMatch(replicas -> replicas.size() == 2)),
                new Operation("topic-readers", "topicOperations().readers(topic)")
                        .needs(Acl.Scope.ALL_GROUPS, DESCRIBE)
                        .needs(Acl.Scope.ALL_TOPICS, DESCRIBE)
                        .onlyIn("least-privilege", "denied", "hidden", "dead", "timeout", "zookeeper")
                        .calls(QuestionRows::readers),
                new Operation("broker-versions", "Upgrades.brokerVersions(quorate)")
                        .onlyIn("least-privilege", "dead", "frozen", "timeout", "zookeeper")
                        .calls(QuestionRows::versions));
    }

    private static Operation.Call purge(User planner) {
        String topic = planner.names.topic();
        RecordDeletionPlan plan = planner.quorate().recordDeletion().planPurge(topic);
        return user -> Result.of(user.quorate().recordDeletion().apply(plan, new TopicConsent(topic, Risk.DATA_LOSS)));
    }

    private static void assertStarts(Fixture f, long offset) throws Exception {
        for (int partition = 0; partition < 2; partition++) {
            assertThat(f.oracle.offset(f.names.partition(partition), OffsetSpec.earliest()))
                    .isEqualTo(offset);
        }
    }

    private static Operation.Call expand(User planner) {
        TopicChanges plan = planner.quorate().topicOperations().planPartitions(planner.names.topic(), 3, Risk.ORDERING);
        return user -> Result.of(user.quorate().topics().applyPlan(plan));
    }

    private static Result readers(User user) {
        var readers = user.quorate().topicOperations().readers(user.names.topic());
        return Result.answer(
                readers.gaps(), f -> assertThat(readers.orElse(Map.of())).containsOnlyKeys(f.names.group()));
    }

    private static Result versions(User user) {
        var versions = Upgrades.brokerVersions(user.quorate());
        List<String> unknown = versions.entrySet().stream()
                .filter(entry -> entry.getValue().describe().contains("unknown"))
                .map(entry ->
                        "broker " + entry.getKey() + ": " + entry.getValue().evidence())
                .toList();
        return Result.answer(unknown, f -> {
            for (int broker : f.oracle.onlineBrokers()) {
                var release = f.environment.cluster.node(broker).release();
                assertThat(versions)
                        .hasEntrySatisfying(
                                broker,
                                version -> assertThat(version.describe())
                                        .contains(release.major() + "." + release.minor()));
            }
        });
    }
}
