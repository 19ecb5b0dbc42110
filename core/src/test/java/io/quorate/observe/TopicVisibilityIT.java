// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.TopicVisibility;
import io.quorate.cluster.TopicVisibility.Status;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ListingVisibility;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicRules;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hiding that a made-up topic name does not reveal. The only replica of bank.ledger is on broker 2. */
@Tag("full")
class TopicVisibilityIT {
    @Test
    void aDenyAclAndAnotherTeamsAclAreDetectedAlsoWhenTheBrokerIsDown() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .property("allow.everyone.if.no.acl.found", "true")
                        .security(Security.saslScram().withAuthorizer())
                        .start();
                Admin owner = Admin.create(cluster.principal("owner"));
                Admin denied = Admin.create(cluster.principal("denied"));
                Admin other = Admin.create(cluster.principal("other"))) {
            assertThat(new ListingVisibility(new AdminCalls(other, Live.LONG_ENOUGH)).mayFindHiddenTopics())
                    .as("any team's ALLOW ACL would hide a topic")
                    .isTrue();
            cluster.admin()
                    .createAcls(List.of(
                            acl("owner", "bank.", AclPermissionType.ALLOW),
                            acl("denied", "bank.", AclPermissionType.ALLOW),
                            acl("denied", "bank.l", AclPermissionType.DENY)))
                    .all()
                    .get();
            cluster.admin()
                    .createTopics(List.of(new NewTopic("bank.ledger", Map.of(0, List.of(2)))))
                    .all()
                    .get();
            cluster.admin()
                    .createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1, 2)))))
                    .all()
                    .get();
            // A broker that hosts the last topic has applied everything before it.
            await(
                    cluster,
                    state -> state.logDirs().orElse(Map.of()).values().stream()
                                    .flatMap(List::stream)
                                    .mapToInt(dir -> dir.topics().size())
                                    .sum()
                            == 3);

            assertThat(visibility(owner)).extracting(TopicVisibility::status).containsOnly(Status.COMPLETE);
            for (Admin restricted : List.of(denied, other)) {
                assertThat(visibility(restricted)).allSatisfy(found -> {
                    assertThat(found.hiddenTopics()).containsExactly("bank.ledger");
                    assertThat(found.acknowledged().status()).isEqualTo(Status.PARTIAL);
                });
            }

            Quorate quorate = Quorate.using(other);
            assertThat(quorate.transactions().observe().gaps().toString()).contains("bank.ledger");
            assertThat(ClusterConditions.everyIsrFull(topic -> true)
                            .missing(quorate.observe())
                            .toString())
                    .contains("bank.ledger");
            assertThat(quorate.topics()
                            .observe(TopicPolicies.builder()
                                    .rules(TopicRules.highlyAvailable())
                                    .build())
                            .describe())
                    .contains("Not checked", "bank.ledger");

            cluster.stop(2);
            await(cluster, state -> !state.onlineBrokers().contains(2));

            assertThat(visibility(owner)).extracting(TopicVisibility::status).containsOnly(Status.COMPLETE);
            for (Admin restricted : List.of(denied, other)) {
                assertThat(visibility(restricted)).allSatisfy(found -> {
                    assertThat(found.status()).isEqualTo(Status.UNKNOWN);
                    assertThat(found.gap().orElseThrow().cause()).contains("Missing ACL: DESCRIBE on topic bank.");
                    assertThat(found.acknowledged().status()).isEqualTo(Status.UNKNOWN);
                });
            }
        }
    }

    /** With and without the log dirs among the sections. */
    private static List<TopicVisibility> visibility(Admin admin) {
        return Stream.of(Set.of(Section.TOPICS), Set.of(Section.TOPICS, Section.LOG_DIRS))
                .map(sections -> ClusterObserver.builder(admin)
                        .sections(sections)
                        .build()
                        .observe()
                        .topicVisibility())
                .toList();
    }

    private static void await(TestCluster cluster, Predicate<ClusterState> condition) {
        ClusterWatch.using(ClusterObserver.builder(cluster.admin()).build())
                .inARow(2)
                .await(state -> condition.test(state) ? List.of() : List.of(state.describe()), Duration.ofMinutes(1));
    }

    private static AclBinding acl(String user, String prefix, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED),
                new AccessControlEntry("User:" + user, "*", AclOperation.DESCRIBE, permission));
    }
}
