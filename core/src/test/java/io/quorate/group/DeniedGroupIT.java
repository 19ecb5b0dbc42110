// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ListingVisibility;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.apply.RecordDeletionPlan;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kafka silently leaves out of its answers what a principal may not see. "ops" may see the group billing and the topic orders. */
class DeniedGroupIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(
            TestCluster.builder().nodes(1).security(Security.saslScram().withAuthorizer()));

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static Quorate ops;

    @BeforeAll
    static void fill() {
        Admin root = KAFKA.cluster().admin();
        assertThat(Quorate.using(root).groups().observe()).isEqualTo(Observed.present(Map.of()));
        assertThat(Quorate.using(root).groups().observe("billing").gaps())
                .extracting(Gap::category)
                .containsExactly(Gap.Category.VANISHED);
        Live.get(
                root.createTopics(List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("invoices", 1, (short) 1)))
                        .all());
        Live.get(root.createAcls(List.of(mayRead(ResourceType.TOPIC, "orders"), mayRead(ResourceType.GROUP, "billing")))
                .all());
        ops = Quorate.using(Admin.create(KAFKA.cluster().principal("ops")));
        assertThat(Live.get(root.listTopics(new ListTopicsOptions().listInternal(true))
                        .names()))
                .as("reading groups creates nothing")
                .doesNotContain("__consumer_offsets");
        OffsetAndMetadata start = new OffsetAndMetadata(0);
        for (String group : List.of("billing", "payroll")) {
            Live.get(root.alterConsumerGroupOffsets(
                            group, Map.of(ORDERS, start, new TopicPartition("invoices", 0), start))
                    .all());
        }
    }

    @AfterAll
    static void disconnect() {
        ops.admin().close();
    }

    @Test
    void aGroupThatMayNotBeSeenIsNotMissing() {
        ResetPlan plan = reset("payroll");

        assertThat(plan.problems())
                .extracting(ResetProblem::category)
                .contains(ResetProblem.Category.UNREADABLE)
                .doesNotContain(ResetProblem.Category.GROUP_MISSING);
        assertThat(plan.describe()).contains("DENIED");
        assertThat(ops.groups().list().gaps()).extracting(Gap::category).containsExactly(Gap.Category.DENIED);
    }

    @Test
    void aStoppedGroupThatMayNotBeMovedNeedsTheConsentBeforePartitionsAreAdded() throws Exception {
        Live.get(KAFKA.cluster()
                .admin()
                .createAcls(List.of(
                        allow("planner", ResourceType.TOPIC, "orders", AclOperation.READ),
                        allow("planner", ResourceType.TOPIC, "orders", AclOperation.DESCRIBE_CONFIGS),
                        allow("planner", ResourceType.GROUP, "billing", AclOperation.READ),
                        allow("planner", ResourceType.GROUP, "payroll", AclOperation.DESCRIBE)))
                .all());
        try (Quorate planner = Quorate.connect(KAFKA.cluster().principal("planner"))) {
            Await.until(() -> {
                TopicChanges plan = planner.topicOperations().planPartitions("orders", 2, Risk.ORDERING);
                assertThat(plan.requiredConsents()).containsExactly(new TopicConsent("orders", Risk.SKIPPED_RECORDS));
                assertThat(plan.describe())
                        .contains("group billing will be given", "group payroll cannot", "lacks READ on the group");
            });
        }
    }

    @Test
    void halfOfAGroupIsNotShownAsAllOfIt() {
        Observed<Map<String, ConsumerGroup>> seen = ops.groups().observe();

        assertThat(seen.value().orElseThrow()).containsOnlyKeys("billing");
        assertThat(seen.gaps())
                .extracting(unread -> unread.subject().text())
                .containsExactly(
                        "groups that this principal may not describe",
                        "commits in topics that this principal may not describe");
        assertThat(reset("billing").describe()).contains("orders-0", "may have more commits");
        assertThat(Quorate.using(KAFKA.cluster().admin()).groups().observe().gaps())
                .isEmpty();
    }

    @Test
    void aRunningTransactionThatMayNotBeSeenIsNotAbortedAsHanging() {
        try (var producer = Live.openTransaction(
                KAFKA.cluster(), ORDERS, Time.system().now().minusSeconds(3600))) {
            List<OpenTransaction> open = ops.transactions().observe().orElse(List.of());

            assertThat(open).extracting(OpenTransaction::standing).containsExactly(OpenTransaction.Standing.UNKNOWN);
            assertThat(ops.transactionChanges().plan(open).ends()).isEmpty();
            producer.commitTransaction();
        }
    }

    @Test
    void aDeletionOfRecordsAndAResetOfAllGroupsSayThatGroupsAreHidden() {
        RecordDeletionPlan plan = ops.recordDeletion().plan(Map.of(ORDERS, 0L));

        assertThat(plan.problems()).isEmpty();
        assertThat(plan.groups().gaps())
                .extracting(unread -> unread.subject().text())
                .containsExactly("groups that this principal may not describe");
        assertThat(ops.recordDeletion()
                        .plan(Map.of(new TopicPartition("invoices", 0), 0L))
                        .describe())
                .contains("Missing ACL: DESCRIBE on topic invoices");
        assertThat(ops.groups().observe("payroll").gaps())
                .extracting(Gap::category)
                .containsExactly(Gap.Category.DENIED);
        assertThat(ops.groupChanges().planAll(new ResetTarget.Earliest()))
                .extracting(one -> one.request().groupId())
                .containsExactly("billing", "*");
    }

    @Test
    void aResetByTimeWithoutReadSkipsUncheckedRecordsOnlyIfAllowed() {
        TestCluster cluster = KAFKA.cluster();
        Live.get(cluster.admin()
                .createTopics(List.of(new NewTopic("events", 2, (short) 1).configs(Map.of("retention.ms", "-1"))))
                .all());
        Live.get(cluster.admin()
                .createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "events", PatternType.LITERAL),
                        new AccessControlEntry("User:ops", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))))
                .all());
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.put("transactional.id", "events");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int partition : List.of(0, 1)) {
                Live.get(producer.send(new ProducerRecord<>("events", partition, 1000L, "key", "old")));
            }
            Live.get(producer.send(new ProducerRecord<String, String>("events", 0, "key", "undated") {
                @Override
                public Long timestamp() {
                    return -1L;
                }
            }));
            producer.commitTransaction();
            // Returns after the markers of the first transaction are written.
            producer.beginTransaction();
            Live.get(producer.send(new ProducerRecord<>("events", 1, "key", "new")));
            producer.commitTransaction();
        }
        var builder = ResetRequest.builder("billing", new ResetTarget.Timestamp(Instant.ofEpochMilli(2000)))
                .topics(Set.of("events"));
        ResetRequest request = builder.build();
        ResetRequest allowed = builder.allowUncheckedOffsets().build();
        Map<String, Object> noConsumer = new HashMap<>(cluster.clientConfig());
        noConsumer.put("max.poll.records", "0");

        try (Quorate root = Quorate.connect(cluster.clientConfig());
                Quorate denied = Quorate.connect(cluster.principal("ops"));
                Quorate adminOnly = Quorate.connect(noConsumer)) {
            assertThat(root.groupChanges().plan(request).changes())
                    .extracting(OffsetChange::to)
                    .containsExactly(1L, 1L);
            for (Quorate cannotRead : List.of(adminOnly, denied)) {
                assertThat(cannotRead.groupChanges().plan(request).problems())
                        .singleElement()
                        .extracting(ResetProblem::message)
                        .asString()
                        .contains("events-0", "without a timestamp", "allowUncheckedOffsets()");
            }
            assertThat(adminOnly.groupChanges().plan(allowed).problems()).isEmpty();
            ResetPlan unchecked = denied.groupChanges().plan(allowed);
            assertThat(unchecked.problems()).isEmpty();
            assertThat(unchecked.changes()).extracting(OffsetChange::to).containsExactly(2L, 1L);
            assertThat(unchecked.notes())
                    .filteredOn(note -> !note.contains("never had members"))
                    .singleElement()
                    .asString()
                    .contains("could not check", "READ on the topic");
        }
    }

    @Test
    void aResetSearchesForHiddenTopicsOnlyIfAnAclMayHideOne() {
        Admin root = KAFKA.cluster().admin();
        var request =
                ResetRequest.builder("billing", new ResetTarget.Earliest()).build();
        assertThat(mayFindHiddenTopics(root)).isFalse();
        auditor(ResourceType.CLUSTER, "kafka-cluster", AclPermissionType.ALLOW);
        auditor(ResourceType.GROUP, "billing", AclPermissionType.ALLOW);
        auditor(ResourceType.TOPIC, "*", AclPermissionType.ALLOW);

        try (Admin auditor = Admin.create(KAFKA.cluster().principal("auditor"))) {
            assertThat(mayFindHiddenTopics(auditor)).isFalse();
            assertThat(Quorate.using(auditor).groupChanges().plan(request).notes())
                    .singleElement()
                    .asString()
                    .contains("never had members");

            auditor(ResourceType.TOPIC, "invoices", AclPermissionType.DENY);
            assertThat(Quorate.using(auditor).groupChanges().plan(request).describe())
                    .contains("may have more commits", "hidden topics (invoices)");
        }
    }

    private static boolean mayFindHiddenTopics(Admin admin) {
        return new ListingVisibility(new AdminCalls(admin, Live.LONG_ENOUGH)).mayFindHiddenTopics();
    }

    private static void auditor(ResourceType type, String name, AclPermissionType permission) {
        Admin root = KAFKA.cluster().admin();
        AclBinding acl = new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:auditor", "*", AclOperation.DESCRIBE, permission));
        Live.get(root.createAcls(List.of(acl)).all());
        Live.until(() -> Live.get(root.describeAcls(acl.toFilter()).values()), found -> found.contains(acl));
    }

    private static ResetPlan reset(String group) {
        return ops.groupChanges()
                .plan(ResetRequest.builder(group, new ResetTarget.Earliest()).build());
    }

    private static AclBinding mayRead(ResourceType type, String name) {
        return allow("ops", type, name, AclOperation.READ);
    }

    private static AclBinding allow(String user, ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }
}
