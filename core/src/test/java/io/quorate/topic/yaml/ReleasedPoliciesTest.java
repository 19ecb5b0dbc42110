// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.architecture.ReleasedFile;
import io.quorate.topic.PartitionRange;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/** Policies as people wrote them for a released version, with every key that it had. */
class ReleasedPoliciesTest {
    @Test
    void everyKeyMeansWhatItMeant() {
        TopicPolicies policies = read("topic-policies.yaml");

        assertThat(policies.clusterId()).contains("q1Sh-9_ISia_zwGINzRvyQ");
        TopicRules rules = policies.rules();
        assertThat(rules.minReplicationFactor()).hasValue(3);
        assertThat(rules.minInSyncReplicas()).hasValue(2);
        assertThat(rules.forbidsUncleanLeaderElection()).isTrue();
        assertThat(rules.wantsRacksSpanned()).isTrue();
        assertThat(rules.namePattern().orElseThrow().pattern()).isEqualTo("[a-z.-]+");
        assertThat(rules.partitions()).contains(new PartitionRange(1, 100));
        assertThat(policies.policies()).hasSize(3);

        TopicPolicy orders = policies.policies().get(0);
        assertThat(orders.topic()).contains("orders");
        assertThat(orders.partitions()).contains(new PartitionRange(12, 12));
        assertThat(orders.replicationFactor()).hasValue(3);
        assertThat(orders.isKeyed()).isTrue();
        assertThat(orders.owner()).isEqualTo("team-orders");
        assertThat(orders.configs())
                .isEqualTo(
                        Map.of("min.insync.replicas", "2", "retention.ms", "604800000", "segment.bytes", "104857600"));

        TopicPolicy matching = policies.policies().get(1);
        assertThat(matching.appliesTo("orders.returned")).isTrue();
        assertThat(matching.appliesTo("orders")).isFalse();
        assertThat(matching.partitions()).contains(new PartitionRange(12, 24));
        assertThat(matching.isExact()).isTrue();
        assertThat(matching.configs())
                .isEqualTo(Map.of(
                        "cleanup.policy", "delete",
                        "compression.type", "lz4",
                        "retention.bytes", "1073741824",
                        "retention.ms", "129600000"));

        TopicPolicy accounts = policies.policies().get(2);
        assertThat(accounts.id()).contains(new Uuid(1, 2));
        assertThat(accounts.pinsDefaults()).isTrue();
        assertThat(accounts.configs())
                .isEqualTo(Map.of("cleanup.policy", "compact", "retention.bytes", "-1", "retention.ms", "-1"));
    }

    @Test
    void theShortFormHasTheRulesOfHighAvailability() {
        TopicPolicies policies = read("topic-policies-short.yaml");

        assertThat(policies.rules().minReplicationFactor()).hasValue(3);
        assertThat(policies.rules().minInSyncReplicas()).hasValue(2);
        assertThat(policies.rules().forbidsUncleanLeaderElection()).isTrue();
        assertThat(policies.topics()).containsExactly("orders");
    }

    @Test
    void aClusterPolicyKeepsItsDefaultsAndGrantsExactlyTheSameAcls() {
        var policy = ClusterPolicyFile.read(
                List.of(ReleasedFile.of("2319528/cluster-policy.yaml").path()));

        assertThat(policy.topics().policies())
                .allSatisfy(topic -> assertThat(topic.replicationFactor()).hasValue(1))
                .extracting(
                        topic -> topic.topic().orElseThrow(),
                        topic -> topic.partitions().orElseThrow(),
                        TopicPolicy::isKeyed,
                        TopicPolicy::owner,
                        TopicPolicy::configs)
                .containsExactly(
                        tuple(
                                "shop.orders",
                                new PartitionRange(4, 4),
                                true,
                                "team-shop",
                                Map.of("retention.ms", "259200000")),
                        tuple(
                                "shop.audit",
                                new PartitionRange(1, 3),
                                false,
                                "",
                                Map.of("retention.bytes", "-1", "retention.ms", "-1", "segment.bytes", "67108864")));
        assertThat(policy.access().grants().stream().flatMap(grant -> grant.acls().stream()))
                .allMatch(acl -> acl.entry().principal().equals("User:shop")
                        && acl.entry().host().equals("*"))
                .map(acl -> "%s %s %s %s %s"
                        .formatted(
                                acl.entry().permissionType(),
                                acl.entry().operation(),
                                acl.pattern().resourceType(),
                                acl.pattern().patternType(),
                                acl.pattern().name()))
                .containsExactlyInAnyOrder(
                        "ALLOW READ GROUP LITERAL shop.billing",
                        "ALLOW READ TOPIC PREFIXED shop.",
                        "DENY DELETE TOPIC LITERAL shop.audit",
                        "DENY WRITE TOPIC LITERAL shop.audit",
                        "ALLOW WRITE TOPIC LITERAL shop.orders",
                        "ALLOW WRITE TRANSACTIONAL_ID PREFIXED shop.tx-");
        assertThat(policy.access().quotas()).singleElement().satisfies(quota -> {
            assertThat(quota.entity()).isEqualTo(Map.of("user", Optional.of("shop")));
            assertThat(quota.limits()).isEqualTo(Map.of("producer_byte_rate", 1e7, "consumer_byte_rate", 2e7));
        });
    }

    @Test
    void valuesListedAsVerbatimAreGrantedAsWritten() {
        var policy = ClusterPolicyFile.read(
                List.of(ReleasedFile.of("c83581d/cluster-policy.yaml").path()));

        assertThat(policy.access().grants().stream().flatMap(grant -> grant.acls().stream()))
                .containsExactly(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "*.orders", PatternType.LITERAL),
                        new AccessControlEntry("User:shop", "localhost", AclOperation.WRITE, AclPermissionType.ALLOW)));
    }

    @Test
    void anEmptyCleanupPolicyStaysEmpty() {
        assertThat(TopicPolicyFile.read(ReleasedFile.of("bb4c173/policy.yaml").path())
                        .policies())
                .hasSize(2)
                .allSatisfy(topic -> assertThat(topic.configs()).isEqualTo(Map.of("cleanup.policy", "")));
    }

    private static TopicPolicies read(String name) {
        return TopicPolicyFile.read(ReleasedFile.of("76c3d39/" + name).path());
    }
}
