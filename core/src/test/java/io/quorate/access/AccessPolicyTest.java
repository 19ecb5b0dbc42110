// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static io.quorate.access.Seen.acls;
import static io.quorate.access.Seen.allow;
import static io.quorate.access.Seen.deny;
import static io.quorate.access.Seen.quota;
import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.access.AccessDrift.Kind;
import io.quorate.access.AccessState.WithoutAcls;
import io.quorate.access.AccessStep.ChangeLimit;
import io.quorate.access.AccessStep.CreateAcl;
import io.quorate.access.AccessStep.RemoveAcl;
import io.quorate.backup.AccessBackup;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Subject;
import io.quorate.topic.Mode;
import io.quorate.topic.Ownership;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AccessPolicyTest {
    private static final String SHOP = "User:shop";
    private static final Set<AccessConsent> ALL_CONSENTS =
            Set.of(new AccessConsent(SHOP, Risk.UNKNOWN_OWNER), new AccessConsent(SHOP, Risk.AVAILABILITY));

    private static final AccessPolicy READS_ORDERS = AccessPolicy.builder()
            .grant(AccessGrant.toUser("shop")
                    .role(AccessRole.READ_TOPICS, "orders.*")
                    .build())
            .owned(Ownership.of("orders.*"))
            .build();

    @Test
    void owningNamesNeedsNoFeatureButFailsIfOneIsUnreadable() {
        AccessPolicy owner = AccessPolicy.builder().owned(Ownership.of("shop*")).build();

        assertThat(owner.validate(unread(new Gap("access", Gap.Category.UNSUPPORTED, "off")))
                        .violations())
                .isEmpty();
        for (Gap gap : List.of(
                new Gap("access", Gap.Category.DENIED, "no"),
                new Gap("access", Gap.Category.UNREACHABLE, "late"),
                Gap.ofOldClient(new Subject.Other("access"), "4.0", "3.9"))) {
            assertThat(owner.validate(unread(gap)).violations())
                    .extracting(AccessDrift::kind)
                    .containsOnly(Kind.NOT_READABLE);
        }
    }

    @Test
    void aDeclaredFeatureThatTheClusterLacksFailsWithItsOwnRemedy() {
        AccessState state = unread(new Gap("access", Gap.Category.UNSUPPORTED, "off"));

        Map.of(
                        "authorizer.class.name",
                        READS_ORDERS,
                        "Kafka 2.6",
                        AccessPolicy.builder().quota(quota("shop", 200)).build(),
                        "Kafka 2.7",
                        AccessPolicy.builder().user("shop").build())
                .forEach((remedy, policy) -> assertThat(policy.validate(state).violations())
                        .singleElement()
                        .satisfies(drift -> assertThat(drift.remedy()).contains(remedy)));
    }

    private static AccessState unread(Gap gap) {
        return new AccessState(
                "here",
                new AccessBackup(Observed.unavailable(gap), Observed.unavailable(gap), Observed.unavailable(gap)),
                WithoutAcls.DENIED);
    }

    @Test
    void aGrantDoesNotChangeWithItsBuilder() {
        AccessGrant.Builder builder =
                AccessGrant.toUser("shop").host("10.0.0.1").role(AccessRole.READ_TOPICS, "orders");
        AccessGrant grant = builder.build();
        String before = grant.describe();
        AclBinding more = allow(SHOP, ALL, "*");

        builder.host("10.0.0.2").role(AccessRole.READ_TOPICS, "payments").acl(more.pattern(), more.entry());

        assertThat(grant.describe()).isEqualTo(before);
    }

    @Test
    void aMissingRightIsGrantedAsSoonAsAnythingMayBeCreated() {
        AccessReport report = READS_ORDERS.validate(acls(List.of()));

        assertThat(report.describe())
                .contains(SHOP, "missing ACLs for 'read orders.*': READ on prefixed topic orders.");
        assertThat(plan(report, Mode.VALIDATE).steps()).isEmpty();
        assertThat(plan(report, Mode.CREATE_MISSING).steps())
                .containsExactly(new CreateAcl(allow(SHOP, READ, "orders.*")));
    }

    @Test
    void aDeclaredAclIsCreatedEvenIfAnUndeclaredWildcardCoversIt() {
        for (AclBinding other :
                List.of(allow(SHOP, ALL, "*"), allow("User:*", READ, "ord*"), allow(SHOP, READ, "orders.v1"))) {
            assertThat(plan(READS_ORDERS.validate(acls(List.of(other))), Mode.CREATE_MISSING)
                            .steps())
                    .containsExactly(new CreateAcl(allow(SHOP, READ, "orders.*")));
        }
    }

    @Test
    void whatADeclaredAclOrAnImplyingOperationGivesIsNotMissing() {
        AclBinding describe = allow(SHOP, DESCRIBE, "payments");
        AccessPolicy policy = AccessPolicy.builder()
                .grant(AccessGrant.toUser("shop")
                        .role(AccessRole.READ_TOPICS, "orders.*", "orders.v1")
                        .acl(describe.pattern(), describe.entry())
                        .build())
                .build();

        assertThat(policy.validate(acls(List.of(allow(SHOP, READ, "orders.*"), allow(SHOP, WRITE, "payments"))))
                        .violations())
                .isEmpty();
    }

    @Test
    void anAclThatBrokersRejectCannotBeDeclared() {
        AccessControlEntry entry = allow(SHOP, ALL, "*").entry();
        AccessGrant.Builder grant = AccessGrant.to(SHOP);

        assertThatThrownBy(() -> grant.acl(new ResourcePattern(ResourceType.TOPIC, "", PatternType.PREFIXED), entry))
                .hasMessageContaining("empty resource name");
        assertThatThrownBy(() -> grant.acl(new ResourcePattern(ResourceType.CLUSTER, "*", PatternType.LITERAL), entry))
                .hasMessageContaining("only the name kafka-cluster");
    }

    @Test
    void undeclaredRightsAreRemovedOnlyIfOwnedAndConsentedTo() {
        AclBinding declared = allow(SHOP, READ, "orders.*");
        AclBinding owned = allow(SHOP, WRITE, "orders.v1");
        AclBinding ofOthers = allow(SHOP, WRITE, "payments");
        AclBinding implied = allow(SHOP, DESCRIBE, "orders.v1");
        AccessReport report = READS_ORDERS.validate(acls(List.of(declared, owned, ofOthers, implied)));

        assertThat(report.drifts())
                .extracting(AccessDrift::kind)
                .containsExactlyInAnyOrder(Kind.UNDECLARED_RIGHT, Kind.OTHER_RIGHT);
        assertThat(report.plan(Mode.RECONCILE, Set.of(), Caller.unknown()).steps())
                .isEmpty();
        assertThat(plan(report, Mode.RECONCILE_SAFE).steps()).isEmpty();
        assertThat(plan(report, Mode.RECONCILE).steps()).containsExactly(new RemoveAcl(owned));
    }

    @Test
    void aRightIsGivenBeforeTheUndeclaredOneThatHasGivenItIsTaken() {
        AclBinding all = allow(SHOP, ALL, "orders.*");

        assertThat(plan(READS_ORDERS.validate(acls(List.of(all))), Mode.RECONCILE)
                        .steps())
                .containsExactly(new CreateAcl(allow(SHOP, READ, "orders.*")), new RemoveAcl(all));
    }

    @Test
    void aDenialThatBeatsADeclaredRightIsFoundWhoeverItIsFor() {
        AclBinding right = allow(SHOP, READ, "orders.*");
        AclBinding ofAll = deny("User:*", DESCRIBE, "*");
        AccessReport report = READS_ORDERS.validate(acls(List.of(right, ofAll, deny("User:other", ALL, "*"))));

        assertThat(report.violations()).extracting(AccessDrift::kind).containsExactly(Kind.DENIED_RIGHT);
        assertThat(report.describe()).contains("blocks 'read orders.*' of User:shop");
        assertThat(plan(report, Mode.RECONCILE).steps()).isEmpty();

        AclBinding owned = deny(SHOP, READ, "orders.v1");
        assertThat(plan(READS_ORDERS.validate(acls(List.of(right, owned))), Mode.RECONCILE)
                        .steps())
                .containsExactly(new RemoveAcl(owned));
    }

    @Test
    void theFirstAclOfAResourceThatEverybodyMayUseNeedsConsent() {
        AccessReport report = READS_ORDERS.validate(Seen.state(List.of(), List.of(), WithoutAcls.PERHAPS_ALLOWED));

        assertThat(report.violations()).extracting(AccessDrift::kind).containsExactly(Kind.FIRST_ACL);
        assertThat(plan(report, Mode.CREATE_MISSING).steps()).isEmpty();
        assertThat(plan(report, Mode.RECONCILE).steps()).hasSize(1);
        assertThat(READS_ORDERS
                        .validate(Seen.state(
                                List.of(allow("User:other", READ, "orders.*")), List.of(), WithoutAcls.PERHAPS_ALLOWED))
                        .violations())
                .extracting(AccessDrift::kind)
                .contains(Kind.MISSING_RIGHT);
    }

    @Test
    void aLimitIsLoweredOnlyWithConsent() {
        AccessPolicy policy = AccessPolicy.builder().quota(quota("shop", 100)).build();

        assertThat(kinds(policy, quota("shop", 100))).isEmpty();
        assertThat(kinds(policy, quota("other", 100))).containsExactly(Kind.MISSING_LOWER_LIMIT);
        assertThat(kinds(policy, quota("shop", 50))).containsExactly(Kind.LOW_LIMIT);
        assertThat(kinds(policy, quota("shop", 200))).containsExactly(Kind.HIGH_LIMIT);

        AccessReport report = policy.validate(Seen.state(List.of(), List.of(quota("shop", 200)), WithoutAcls.DENIED));
        assertThat(plan(report, Mode.RECONCILE).steps()).isEmpty();
        assertThat(report.plan(
                                Mode.RECONCILE,
                                Set.of(new AccessConsent("quota of user shop", Risk.AVAILABILITY)),
                                Caller.unknown())
                        .steps())
                .singleElement()
                .isInstanceOf(ChangeLimit.class);
    }

    @Test
    void whatMayNotBeSeenIsNotMissing() {
        Gap denied = new Gap("ACLs", Gap.Category.DENIED, "no");
        AccessState state = new AccessState(
                "here",
                new AccessBackup(Observed.unavailable(denied), Observed.present(List.of()), Observed.present(Map.of())),
                WithoutAcls.DENIED);

        AccessReport report = READS_ORDERS.validate(state);

        assertThat(report.violations()).extracting(AccessDrift::kind).containsExactly(Kind.NOT_READABLE);
        assertThat(plan(report, Mode.RECONCILE).steps()).isEmpty();
    }

    @Test
    void aUserWithoutCredentialsNeedsAPasswordFromSomebody() {
        AccessPolicy policy = AccessPolicy.builder()
                .user("shop", "SCRAM-SHA-512")
                .user("other")
                .owned(Ownership.of("shop*"))
                .build();
        AccessState state = new AccessState(
                "here",
                new AccessBackup(
                        Observed.present(List.of()),
                        Observed.present(List.of()),
                        Observed.present(Map.of(
                                "shop", Map.of("SCRAM-SHA-256", 4096),
                                "other", Map.of("SCRAM-SHA-256", 4096),
                                "shop-old", Map.of("SCRAM-SHA-256", 4096)))),
                WithoutAcls.DENIED);

        AccessReport report = policy.validate(state);

        assertThat(report.drifts())
                .extracting(AccessDrift::kind, AccessDrift::subject)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple(Kind.MISSING_USER, "user shop"),
                        org.assertj.core.groups.Tuple.tuple(Kind.UNDECLARED_USER, "user shop-old"));
        assertThat(plan(report, Mode.RECONCILE).leftOut()).hasSize(1);
    }

    @Test
    void rolesTakeTheNamesThatTheyCanHave() {
        AccessGrant.Builder grant = AccessGrant.toUser("shop");

        assertThatThrownBy(() -> grant.role(AccessRole.STREAMS, "shop*")).hasMessageContaining("needs one id");
        assertThatThrownBy(() -> grant.role(AccessRole.OPERATE, "shop")).hasMessageContaining("takes no names");
        assertThatThrownBy(() -> grant.role(AccessRole.READ_TOPICS, "")).hasMessageContaining("must not be empty");
        assertThat(grant.role(AccessRole.STREAMS, "sums").build().acls()).hasSize(7);
    }

    private static List<Kind> kinds(AccessPolicy policy, io.quorate.backup.QuotaBackup seen) {
        return policy.validate(Seen.state(List.of(), List.of(seen), WithoutAcls.DENIED)).drifts().stream()
                .map(AccessDrift::kind)
                .toList();
    }

    private static AccessChanges plan(AccessReport report, Mode mode) {
        return report.plan(mode, ALL_CONSENTS, Caller.unknown());
    }
}
