// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.observe.UpgradeObserver;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an upgrade across Kafka 4.4 does to an ACL whose host is a CIDR range, as the application's own login sees it. */
@Tag("full")
class CidrAclsIT {
    private static final Duration ENOUGH = Duration.ofMinutes(4);
    private static final String RANGE = "127.0.0.0/8";
    private static final AclBinding DENY_RANGE = acl(RANGE, AclPermissionType.DENY);

    private static AclBinding acl(String host, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new AccessControlEntry("User:shop", host, AclOperation.ALL, permission));
    }

    private static UpgradeRequest.Builder to(String release) {
        return UpgradeRequest.to(KafkaVersion.of(release))
                .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of()));
    }

    private static Upgrades upgrades(Quorate quorate, TestCluster cluster) {
        return Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal());
    }

    @Test
    void theUpgradeNeedsAnOverrideAndItsRollbackDoesNot() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .version("4.3.1")
                        .security(Security.saslScram().withAuthorizer())
                        .startTimeout(ENOUGH)
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Map<String, Object> shop = cluster.principal("shop");
            Admin admin = cluster.admin();
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            create(admin, acl("*", AclPermissionType.ALLOW));
            Upgrades upgrades = upgrades(quorate, cluster);
            UpgradePlan earlier = upgrades.plan(to("4.4.0").build());
            assertThat(earlier.isExecutable()).as(earlier.describe()).isTrue();

            create(admin, DENY_RANGE);
            assertThat(isDenied(shop)).isFalse();
            assertThat(upgrades.plan(to("4.4.0").build()).preflight().blocking())
                    .singleElement()
                    .satisfies(finding -> assertThat(finding.describe()).contains("cidr-acls", RANGE));
            assertThat(upgrades.start(earlier).await(ENOUGH).describe()).contains("BLOCKED", RANGE);
            assertUnreadWhereNotNeededOrNotAllowed(quorate, shop);

            admin.deleteAcls(List.of(DENY_RANGE.toFilter())).all().get();
            Await.until(() -> assertThat(exists(admin, DENY_RANGE)).isFalse());
            assertThat(upgrades.plan(to("4.4.0").build()).isExecutable()).isTrue();

            create(admin, DENY_RANGE);
            UpgradePlan accepted = upgrades.plan(
                    to("4.4.0").override(PreflightCheck.CIDR_ACLS, "intended").build());
            upgrades.start(accepted).await(ENOUGH).requireSuccess();
            assertThat(isDenied(shop)).isTrue();
            assertThat(upgrades.plan(to("4.4.0").build()).describe()).doesNotContain("cidr-acls");
            assertThat(upgrades.plan(to("4.3.1").build()).preflight().blocking())
                    .extracting(PreflightFinding::check)
                    .containsExactly(PreflightCheck.CIDR_ACLS);

            upgrades.rollBack(accepted).await(ENOUGH).requireSuccess();
            assertThat(isDenied(shop)).isFalse();
        }
    }

    @Test
    void aClusterWithoutAnAuthorizerHasNothingToVerify() {
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .version("4.3.1")
                .startTimeout(ENOUGH)
                .start()) {
            assertThat(observe(Quorate.using(cluster.admin()), "4.4.0")).isEqualTo(Observed.present(List.of()));
        }
    }

    private static void assertUnreadWhereNotNeededOrNotAllowed(Quorate quorate, Map<String, Object> shop) {
        assertThat(observe(quorate, "4.3.1").gaps()).extracting(Gap::category).containsExactly(Gap.Category.NOT_ASKED);
        try (Quorate restricted = Quorate.connect(shop)) {
            assertThat(observe(restricted, "4.4.0").gaps())
                    .extracting(Gap::category)
                    .containsExactly(Gap.Category.DENIED);
        }
    }

    private static Observed<List<AclBinding>> observe(Quorate quorate, String target) {
        return UpgradeObserver.builder(quorate)
                .target(KafkaVersion.of(target))
                .build()
                .observe()
                .cidrAcls();
    }

    private static void create(Admin admin, AclBinding acl) throws Exception {
        admin.createAcls(List.of(acl)).all().get();
        Await.until(() -> assertThat(exists(admin, acl)).isTrue());
    }

    private static boolean exists(Admin admin, AclBinding acl) throws Exception {
        return !admin.describeAcls(acl.toFilter()).values().get().isEmpty();
    }

    private static boolean isDenied(Map<String, Object> settings) throws Exception {
        try (Admin admin = Admin.create(settings)) {
            admin.describeTopics(List.of("orders")).allTopicNames().get();
            return false;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TopicAuthorizationException) {
                return true;
            }
            throw e;
        }
    }
}
