// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static io.quorate.fixture.ClusterInUse.CLICKS;
import static io.quorate.fixture.ClusterInUse.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.access.AccessPolicy;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.TopicBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.cluster.Observed;
import io.quorate.fixture.ClusterInUse;
import io.quorate.observe.Live;
import io.quorate.policy.ClusterPolicy;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Has its own cluster, because it ends by adding the partitions that stop the application. */
@Tag("full")
class StreamsDependentsIT {
    private static final String NAMED = "Kafka Streams application " + ClusterInUse.STREAMS_APPLICATION;

    @Test
    void plansNameTheStreamsApplicationAndNoPlainGroup() throws Exception {
        try (ClusterInUse inUse = ClusterInUse.start(TestCluster.builder()
                        .nodes(1)
                        .security(Security.saslPlain().withAuthorizer()));
                Quorate quorate = Quorate.connect(inUse.cluster().clientConfig())) {
            inUse.assertWorking();
            TopicReconciler topics = quorate.topics();
            TopicConsent consent = new TopicConsent(CLICKS, Risk.ORDERING);

            assertThat(topics.plan(wider(CLICKS), Mode.RECONCILE).describe())
                    .contains("needs consent to change", NAMED);
            TopicConsent skipping = new TopicConsent(CLICKS, Risk.SKIPPED_RECORDS);
            assertThat(topics.plan(wider(CLICKS), Mode.RECONCILE, consent).requiredConsents())
                    .containsExactly(skipping);
            TopicChanges growth = topics.plan(wider(CLICKS), Mode.RECONCILE, consent, skipping);
            assertThat(growth.describe()).contains(NAMED, "-changelog", "kafka-streams-application-reset.sh");
            assertThat(growth.facts().toString()).doesNotContain("Streams");
            assertThat(topics.plan(wider(ORDERS), Mode.RECONCILE).describe())
                    .contains(ClusterInUse.WORKING_GROUP)
                    .doesNotContain("Streams");

            assertThat(growth.findings()).singleElement().asString().contains(NAMED);
            TopicOperations operations = quorate.topicOperations();
            assertThat(operations.planPartitions(CLICKS, 6).findings().toString())
                    .contains(NAMED);
            assertThat(operations.planPartitions(CLICKS, 6, Risk.ORDERING).toJson())
                    .contains(NAMED);
            assertThat(operations
                            .planPartitions(ORDERS, 6, Risk.ORDERING, Risk.SKIPPED_RECORDS)
                            .findings())
                    .isEmpty();
            var policy = quorate.policy()
                    .plan(
                            new ClusterPolicy(
                                    wider(CLICKS), AccessPolicy.builder().build()),
                            Mode.RECONCILE,
                            Set.of(consent, skipping));
            assertThat(policy.describe()).contains(NAMED);
            assertThat(policy.findings().toString()).contains(NAMED);
            assertRestoreNamesIt(quorate);
            assertNoAclOnGroupsIsNeeded(inUse.cluster());

            TopicDeletion deletion = quorate.topicDeletion();
            TopicDeletionPlan stored =
                    deletion.restorePlan(deletion.plan(CLICKS).toJson());
            assertThat(stored.describe()).contains(NAMED);
            assertThat(stored.findings().toString()).contains(NAMED);
            assertThat(stored.facts().toString()).doesNotContain("Streams");
            assertThat(deletion.plan(ORDERS).describe()).doesNotContain("Streams");

            StartUpResult started = topics.ensure(wider(CLICKS), Mode.RECONCILE, Duration.ofMinutes(1), consent);
            assertThat(started.isSuccess()).as(started.describe()).isTrue();
            assertThat(started.hasWarnings()).isTrue();
            assertThat(started.describe()).contains(NAMED);
            assertThat(started.details().doneOnly().describe()).contains(NAMED);
            assertThat(topics.require(wider(CLICKS), Duration.ofMinutes(1)).hasWarnings())
                    .isFalse();
            assertThat(started.details().explain().describe()).contains(NAMED);
        }
    }

    private static TopicPolicies wider(String topic) {
        return TopicPolicies.builder()
                .topic(TopicPolicy.named(topic).partitions(6).build())
                .build();
    }

    private static void assertRestoreNamesIt(Quorate quorate) {
        ClusterBackup backup = quorate.backup();
        TopicBackup saved =
                Objects.requireNonNull(backup.topics().orElse(Map.of()).get(CLICKS));
        ClusterBackup wider = backup.toBuilder()
                .topics(Observed.present(
                        Map.of(CLICKS, new TopicBackup(saved.id(), Collections.nCopies(6, List.of(1))))))
                .build();
        RestoreOptions options = RestoreOptions.builder()
                .sections(Set.of(RestoreSection.TOPICS))
                .consent("topic " + CLICKS, Risk.ORDERING)
                .build();

        RestorePlan plan = quorate.restore().plan(wider, options);

        assertThat(plan.describe()).contains("warning: topic clicks: " + NAMED);
        assertThat(plan.findings().toString()).contains(NAMED);
    }

    /** The principal sees the topics of the Streams application, but no group. */
    private static void assertNoAclOnGroupsIsNeeded(TestCluster cluster) {
        Live.get(cluster.admin()
                .createAcls(Stream.of(AclOperation.ALTER, AclOperation.DESCRIBE_CONFIGS)
                        .map(operation -> new AclBinding(
                                new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL),
                                new AccessControlEntry("User:shop", "*", operation, AclPermissionType.ALLOW)))
                        .toList())
                .all());
        try (Quorate shop = Quorate.connect(cluster.principal("shop"))) {
            TopicConsent consent = new TopicConsent(ORDERS, Risk.ORDERING);
            TopicChanges plan = Live.until(
                    () -> shop.topics().plan(wider(ORDERS), Mode.RECONCILE, consent),
                    found -> !found.steps().isEmpty());
            assertThat(plan.findings()).isEmpty();

            StartUpResult started = shop.topics().ensure(wider(ORDERS), Mode.RECONCILE, Duration.ofMinutes(1), consent);
            assertThat(started.describe()).startsWith("Kafka topics are as declared");
        }
    }
}
