// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static io.quorate.access.Seen.allow;
import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessDrift.Kind;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.internal.acl.AclText;
import io.quorate.policy.PolicyChanges;
import io.quorate.policy.PolicyReport;
import io.quorate.problem.Finding;
import io.quorate.topic.Mode;
import io.quorate.topic.Ownership;
import io.quorate.topic.PlanReport;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicReport;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/** ACLs that concern a policy's names or users, but are not the policy's to remove. */
class UnownedAclsTest {
    private static final Ownership OWNED = Ownership.of("shop.*", "till");
    private static final AccessPolicy SHOP = AccessPolicy.builder().owned(OWNED).build();
    private static final AclBinding READS_ORDERS = allow("User:reader", READ, "orders");
    private static final AccessPolicy READER = AccessPolicy.builder()
            .grant(AccessGrant.toUser("reader")
                    .role(AccessRole.READ_TOPICS, "orders")
                    .build())
            .build();

    @Test
    void anAclThatAlsoOpensOwnedNamesIsNamedAndKept() {
        for (String pattern : List.of("*", "sh*", "shop*", "till*")) {
            assertOnlyRemarkedOn(allow("User:intern", READ, pattern), Kind.WIDER_RIGHT);
        }
        assertOnlyRemarkedOn(allow("User:*", ALL, "*"), Kind.WIDER_RIGHT);
        assertOnlyRemarkedOn(
                Seen.acl("User:intern", READ, AclPermissionType.ALLOW, ResourceType.GROUP, "*"), Kind.WIDER_RIGHT);
    }

    @Test
    void aPlanReportNamesAnAclThatOpensEveryTopicAndFailsOnlyItsOwner() {
        AclBinding open = allow("User:*", ALL, "*");
        AccessPolicy ownsAll = AccessPolicy.builder().owned(Ownership.of("*")).build();

        for (AccessPolicy policy : List.of(SHOP, READER)) {
            PlanReport report = explain(policy, READS_ORDERS, open);

            assertThat(report.describe()).contains(AclText.of(open)).doesNotContain("as declared");
            assertThat(report.toJson()).contains("\"remarks\"", AclText.of(open));
            assertThat(report.exitCode()).isZero();
        }
        assertThat(explain(READER, open).describe()).startsWith("Cluster here: 1 to change, 1 remark.");
        assertThat(explain(ownsAll, open).exitCode()).isEqualTo(2);
        assertThat(explain(ownsAll, open).remarks()).isEmpty();
    }

    @Test
    void aPolicyThatOwnsNothingNamesOnlyTheOpenResourcesThatConcernIt() {
        assertThat(explain(READER, READS_ORDERS, allow("User:*", READ, "ord*")).describe())
                .startsWith("Cluster here: nothing to change, but 1 remark.");

        PlanReport quiet = explain(READER, READS_ORDERS, allow("User:*", READ, "news"), allow("User:*", DESCRIBE, "*"));

        assertThat(quiet.describe()).isEqualTo("Cluster here: everything is as declared.");
        assertThat(quiet.toJson()).doesNotContain("remarks");
    }

    @Test
    void aStoredRangeIsNotTakenForHarmlessBelowTheMetadataVersionThatAcceptsRanges() {
        AclBinding denial = Seen.from("10.0.0.0/8", Seen.deny("User:reader", READ, "orders"));
        AccessReport report = READER.validate(
                Seen.acls(List.of(READS_ORDERS, denial)),
                Observed.present(new ClusterFeatures(Map.of("metadata.version", 30))));

        assertThat(report.isAsDeclared()).isFalse();
        assertThat(report.describe())
                .contains(AclText.of(denial) + " may block")
                .doesNotContain("never match");
        assertOnlyRemarkedOn(Seen.from("10.0.0.0/8", allow("User:intern", READ, "*")), Kind.WIDER_RIGHT);
    }

    @Test
    void anOwnedUsersGrantElsewhereIsNamedAndKept() {
        assertOnlyRemarkedOn(allow("User:shop.leaver", READ, "bank.payments"), Kind.OWNED_USER_RIGHT);
        assertOnlyRemarkedOn(Seen.onCluster("User:till", ALTER), Kind.OWNED_USER_RIGHT);
    }

    @Test
    void describingDenialsAndOtherTeamsAclsAreNotNamed() {
        List<AclBinding> harmless = List.of(
                allow("User:monitor", DESCRIBE, "*"),
                allow("User:monitor", DESCRIBE_CONFIGS, "sh*"),
                allow("User:till", DESCRIBE, "bank.payments"),
                allow("User:till", DESCRIBE_CONFIGS, "bank.payments"),
                Seen.deny("User:intern", READ, "*"),
                Seen.deny("User:till", READ, "bank.payments"),
                allow("User:bank", READ, "bank.*"),
                allow("User:bank", READ, "shop"),
                allow("User:bank", READ, "tills*"),
                allow("Group:till", READ, "bank.*"),
                Seen.onCluster("User:operator", ALTER));

        assertThat(SHOP.validate(Seen.acls(harmless)).drifts()).isEmpty();
    }

    @Test
    void declaredAclsAreNotNamed() {
        AccessPolicy policy = AccessPolicy.builder()
                .owned(OWNED)
                .grant(AccessGrant.toUser("mirror")
                        .role(AccessRole.READ_TOPICS, "*")
                        .build())
                .grant(AccessGrant.toUser("till")
                        .role(AccessRole.READ_TOPICS, "bank.*")
                        .build())
                .build();
        List<AclBinding> acls = List.of(
                allow("User:mirror", READ, "*"), allow("User:mirror", READ, "sh*"), allow("User:till", READ, "bank.*"));

        assertThat(policy.validate(Seen.acls(acls)).drifts()).isEmpty();
    }

    private static PlanReport explain(AccessPolicy policy, AclBinding... acls) {
        AccessReport access = policy.validate(Seen.acls(List.of(acls)));
        TopicReport topics = TopicPolicies.builder()
                .build()
                .validate(ClusterState.builder("here", Instant.EPOCH)
                        .topics(Observed.present(Map.of()))
                        .build());
        return PolicyChanges.of(
                        topics.plan(Mode.RECONCILE, Set.of()),
                        access.plan(Mode.RECONCILE, Set.of(), Caller.superUser()))
                .explain(new PolicyReport(topics, access));
    }

    private static void assertOnlyRemarkedOn(AclBinding acl, Kind kind) {
        AccessReport report = SHOP.validate(Seen.acls(List.of(acl)));

        assertThat(report.drifts()).singleElement().satisfies(drift -> {
            assertThat(drift.kind()).isEqualTo(kind);
            assertThat(drift.level()).isEqualTo(Finding.Level.INFO);
        });
        assertThat(report.describe()).contains(AclText.of(acl)).doesNotContain("as declared");
        assertThat(report.isAsDeclared()).isTrue();
        AccessChanges changes = report.plan(
                Mode.RECONCILE,
                Set.of(new AccessConsent(acl.entry().principal(), Risk.UNKNOWN_OWNER)),
                Caller.superUser());
        assertThat(changes.steps()).isEmpty();
        assertThat(changes.leftOut()).isEmpty();
    }
}
