// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.policy.PolicyChanges;
import io.quorate.result.Consent;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicReport;
import io.quorate.topic.apply.StartUpPolicy;
import io.quorate.topic.apply.TopicDeletionPlan;
import io.quorate.topic.apply.TopicStartUp;
import io.quorate.topic.yaml.ClusterPolicyFile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/** Declared topics and access, and single topic operations. */
final class TopicRows {
    private static final String RETENTION = "retention.ms";
    private static final String MONTH = "2592000000";
    private static final String RATE = "producer_byte_rate";

    private TopicRows() {}

    static List<Operation> all() {
        return List.of(
                new Operation("validate-topics", "topics().observe(policies)")
                        .needs(Acl.Scope.TOPICS, DESCRIBE, DESCRIBE_CONFIGS)
                        .given(f -> f.oracle.set(Oracle.topic(f.names.topic()), RETENTION, MONTH))
                        .calls(user -> {
                            TopicReport report = user.quorate().topics().observe(declare(user.names.topic()));
                            return Result.of(report.isAsDeclared(), report.describe())
                                    .implying(f -> assertDeclared(f, f.names.topic()));
                        }),
                new Operation("apply-topics", "topics().applyPlan(changes)")
                        .needs(Acl.Scope.TOPICS, DESCRIBE, DESCRIBE_CONFIGS, CREATE, ALTER_CONFIGS)
                        .with(Operation.Trait.JOB, Operation.Trait.MUTATES_PARTITIONS)
                        .plans(TopicRows::apply)
                        .staleAfter(f -> f.oracle.set(Oracle.topic(f.names.topic()), RETENTION, "999999999"))
                        .achieves(f -> {
                            assertDeclared(f, f.names.topic());
                            assertCreated(f);
                        }),
                policyRow(),
                new Operation("start-up", "topics().start(...)")
                        .needs(Acl.Scope.TOPICS, DESCRIBE, DESCRIBE_CONFIGS, CREATE)
                        .with(Operation.Trait.JOB, Operation.Trait.MUTATES_PARTITIONS)
                        .calls(user -> {
                            try (TopicStartUp start = user.quorate()
                                    .topics()
                                    .start(
                                            declare(user.names.newTopic()),
                                            Mode.CREATE_MISSING,
                                            StartUpPolicy.failFast())) {
                                return Result.of(start.result().orElseThrow());
                            }
                        })
                        .achieves(TopicRows::assertCreated),
                new Operation("create-topic", "topicOperations().create(topic)")
                        .needs(Acl.Scope.TOPICS, DESCRIBE, CREATE)
                        .with(Operation.Trait.MUTATES_PARTITIONS, Operation.Trait.MANY_READS)
                        .onlyIn(
                                "least-privilege",
                                "denied",
                                "quota",
                                "dead",
                                "timeout",
                                "concurrent",
                                "event-hubs",
                                "zookeeper")
                        .calls(user -> Result.done(() -> user.quorate()
                                .topicOperations()
                                .create(new NewTopic(user.names.newTopic(), 2, (short) 2)
                                        .configs(Map.of(RETENTION, MONTH)))))
                        .achieves(TopicRows::assertCreated),
                new Operation("topic-offsets", "topicOperations().latestOffsets(topic)")
                        .needs(Acl.Scope.TOPICS, DESCRIBE)
                        .calls(user -> {
                            var offsets = user.quorate().topicOperations().latestOffsets(user.names.topic());
                            return Result.answer(
                                    List.of(), f -> assertThat(offsets).isEqualTo(Map.of(0, 5L, 1, 5L)));
                        }),
                new Operation("delete-topic", "topicDeletion().apply(plan, consent)")
                        .needs(Acl.Scope.ALL_GROUPS, DESCRIBE)
                        .needs(Acl.Scope.TOPICS, DESCRIBE, DELETE)
                        .with(Operation.Trait.MUTATES_PARTITIONS, Operation.Trait.MANY_READS)
                        .onlyIn(
                                "least-privilege",
                                "denied",
                                "quota",
                                "dead",
                                "offline",
                                "recreated",
                                "stale",
                                "other-cluster",
                                "concurrent",
                                "zookeeper")
                        .plans(TopicRows::delete)
                        .staleAfter(f -> f.oracle.commit(f.names.group(), f.names.partition(1), 0))
                        .achieves(f -> assertThat(f.oracle.topics()).doesNotContain(f.names.topic())),
                new Operation("apply-access", "policy().applyPlan(changes)")
                        .needs(Acl.Scope.CLUSTER, DESCRIBE, ALTER_CONFIGS, ALTER)
                        .with(Operation.Trait.JOB)
                        .given(f -> {
                            f.oracle.quota(f.names.application(), RATE, 1000.0);
                            f.finallyDo(() -> f.oracle.quota(f.names.application(), RATE, null));
                        })
                        .plans(TopicRows::applyAccess)
                        .staleAfter(f -> f.oracle.quota(f.names.application(), RATE, 2000.0))
                        .achieves(TopicRows::assertAccess));
    }

    /** Programs that use these calls must keep working with the same ACLs. The manual leaves them out. */
    private static Operation.Call delete(User planner) {
        Names names = planner.names;
        TopicDeletionPlan plan = planner.quorate().topicDeletion().plan(names.topic());
        return user -> Result.of(
                        user.quorate().topicDeletion().apply(plan, new TopicConsent(names.topic(), Risk.DATA_LOSS)))
                .implying(f -> assertThat(plan.describe()).contains("group " + names.group() + " loses"));
    }

    /** Shares its steps with apply-topics and apply-access, which run in the other columns. */
    private static Operation policyRow() {
        @SuppressWarnings("InlineFormatString") // the file is too long for its call
        String file = """
                defaults: {partitions: 2, replicationFactor: 2, retention: 30d}
                topics: [{name: %1$s}, {name: %2$s}]
                access: [{user: %3$s, read: ['%4$s*']}]
                quotas: [{user: %3$s, producerByteRate: 5000}]""";
        return new Operation("apply-policy", "policy().apply(policy, mode, consents)")
                .needs(Acl.Scope.TOPICS, DESCRIBE, DESCRIBE_CONFIGS, CREATE, ALTER_CONFIGS)
                .needs(Acl.Scope.CLUSTER, DESCRIBE, ALTER_CONFIGS, ALTER)
                .with(Operation.Trait.JOB, Operation.Trait.MUTATES_PARTITIONS)
                .onlyIn(
                        "least-privilege",
                        "denied",
                        "hidden",
                        "quota",
                        "dead",
                        "moving",
                        "concurrent",
                        "killed",
                        "zookeeper")
                .given(f -> f.finallyDo(() -> f.oracle.quota(f.names.application(), RATE, null)))
                .calls(user -> {
                    Names names = user.names;
                    String text = file.formatted(names.topic(), names.newTopic(), names.application(), Names.PREFIX);
                    return Result.of(user.quorate()
                            .policy()
                            .apply(
                                    ClusterPolicyFile.parse(text, "policy.yaml"),
                                    Mode.RECONCILE,
                                    Set.of(Consent.parse("quota of user " + names.application() + "=AVAILABILITY"))));
                })
                .achieves(f -> {
                    assertDeclared(f, f.names.topic());
                    assertCreated(f);
                    assertAccess(f);
                });
    }

    private static void assertAccess(Fixture f) throws Exception {
        assertThat(f.oracle.acls()).contains(new Acl(READ, Acl.Scope.TOPICS).binding(f.names.application()));
        assertThat(f.oracle.quotas()).containsEntry(Oracle.user(f.names.application()), Map.of(RATE, 5000.0));
    }

    private static TopicPolicies declare(String... topics) {
        TopicPolicies.Builder policies = TopicPolicies.builder();
        for (String topic : topics) {
            policies.topic(TopicPolicy.named(topic)
                    .partitions(2)
                    .replicationFactor(2)
                    .config(RETENTION, MONTH)
                    .build());
        }
        return policies.build();
    }

    private static void assertDeclared(Fixture f, String topic) throws Exception {
        assertThat(f.oracle.replicas(topic)).hasSize(2).allMatch(replicas -> replicas.size() == 2);
        assertThat(f.oracle.config(topic, RETENTION)).isEqualTo(MONTH);
    }

    private static void assertCreated(Fixture f) throws Exception {
        assertDeclared(f, f.names.newTopic());
        assertThat(f.clients.readThrough(new TopicPartition(f.names.newTopic(), 1), Map.of()))
                .isEmpty();
    }

    private static Operation.Call apply(User planner) {
        TopicPolicies policies = declare(planner.names.topic(), planner.names.newTopic());
        TopicChanges changes = planner.quorate().topics().plan(policies, Mode.RECONCILE_SAFE);
        return user -> Result.of(user.quorate().topics().applyPlan(changes));
    }

    private static Operation.Call applyAccess(User planner) {
        String file = "access: [{user: %1$s, read: ['%2$s*']}]\nquotas: [{user: %1$s, producerByteRate: 5000}]"
                .formatted(planner.names.application(), Names.PREFIX);
        Set<Consent> firstQuota =
                Set.of(Consent.parse("quota of user " + planner.names.application() + "=AVAILABILITY"));
        PolicyChanges changes = planner.quorate()
                .policy()
                .plan(ClusterPolicyFile.parse(file, "policy.yaml"), Mode.RECONCILE, firstQuota);
        return user -> Result.of(user.quorate().policy().applyPlan(changes));
    }
}
