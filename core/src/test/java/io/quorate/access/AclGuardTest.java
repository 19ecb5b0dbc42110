// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static io.quorate.access.Seen.allow;
import static io.quorate.access.Seen.deny;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessStep.CreateAcl;
import io.quorate.access.apply.AccessResult;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import io.quorate.internal.acl.AclText;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.result.Consent;
import io.quorate.result.OperationResult;
import io.quorate.topic.Mode;
import io.quorate.topic.Ownership;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclGuardTest {
    private static final AclBinding WIDE = allow("User:shop", WRITE, "shop.*");
    private static final AclBinding EXCEPTION = deny("User:shop", WRITE, "shop.audit");

    private static final AccessConsent SHOP_OWNER = new AccessConsent("User:shop", Risk.UNKNOWN_OWNER);
    private static final AccessPolicy OWNS_ALL =
            AccessPolicy.builder().owned(Ownership.of("*")).build();

    @ParameterizedTest
    @CsvSource({
        "User:shop, shop.*, User:shop, shop.audit",
        "User:shop, shop.audit, User:shop, shop.*",
        "User:shop, *, User:shop, shop.audit",
        "User:shop, shop.audit, User:shop, *",
        "User:shop, shop.*, User:*, shop.audit",
        "User:*, shop.*, User:shop, shop.audit"
    })
    void anAllowWaitsForTheDenyThatRestrictsIt(String allowed, String topics, String denied, String except) {
        AccessChanges changes = declare(List.of(), allow(allowed, WRITE, topics), deny(denied, WRITE, except))
                .plan(Mode.CREATE_MISSING, Set.of(), Caller.superUser());

        assertThat(changes.steps()).isEmpty();
        assertThat(changes.describe()).contains("it waits for the DENY ACL");
    }

    @Test
    void otherAllowsDoNotWait() {
        AclBinding read = allow("User:shop", READ, "shop.*");
        AclBinding elsewhere = allow("User:shop", WRITE, "orders");
        AclBinding another = allow("User:audit", WRITE, "shop.*");

        assertThat(declare(List.of(), EXCEPTION, read, elsewhere, another)
                        .plan(Mode.CREATE_MISSING, Set.of(), Caller.superUser())
                        .steps())
                .containsExactlyInAnyOrder(new CreateAcl(read), new CreateAcl(elsewhere), new CreateAcl(another));
    }

    @Test
    void itIsCreatedOnceTheDenyExistsOrHasConsent() {
        Set<AccessConsent> consent = Set.of(new AccessConsent("User:shop", Risk.AVAILABILITY));

        assertThat(declare(List.of(), WIDE, EXCEPTION)
                        .plan(Mode.RECONCILE, consent, Caller.superUser())
                        .steps())
                .containsExactlyInAnyOrder(new CreateAcl(WIDE), new CreateAcl(EXCEPTION));
        assertThat(declare(List.of(EXCEPTION), WIDE, EXCEPTION)
                        .plan(Mode.CREATE_MISSING, Set.of(), Caller.superUser())
                        .steps())
                .containsExactly(new CreateAcl(WIDE));
    }

    @Test
    void aDenyStaysAsLongAsAnUndeclaredAllowThatItRestricts() {
        AclBinding ofAll = deny("User:*", WRITE, "shop.audit");
        AccessReport report = OWNS_ALL.validate(Seen.acls(List.of(WIDE, ofAll)));

        AccessChanges changes = report.plan(
                Mode.RECONCILE, Set.of(new AccessConsent("User:*", Risk.UNKNOWN_OWNER)), Caller.superUser());

        assertThat(changes.steps()).isEmpty();
        assertThat(changes.describe()).contains("it waits for the removal of the ALLOW ACL that it restricts");
    }

    @Test
    void anAllowStaysUntilItsReplacementExists() {
        AccessPolicy policy = AccessPolicy.builder()
                .owned(Ownership.of("*"))
                .grant(AccessGrant.toUser("shop")
                        .acl(WIDE.pattern(), WIDE.entry())
                        .acl(EXCEPTION.pattern(), EXCEPTION.entry())
                        .build())
                .build();

        AccessChanges changes = policy.validate(Seen.acls(List.of(allow("User:shop", WRITE, "*"))))
                .plan(Mode.RECONCILE, Set.of(SHOP_OWNER), Caller.superUser());

        assertThat(changes.steps()).isEmpty();
        assertThat(changes.describe()).contains("it waits for the ALLOW ACL that replaces it");
    }

    @Test
    void removingTheLastAclNeedsConsentForTheResourceWhereThatMayOpenIt() {
        AccessReport report =
                OWNS_ALL.validate(Seen.state(List.of(WIDE), List.of(), AccessState.WithoutAcls.PERHAPS_ALLOWED));
        Set<Consent> both =
                Set.of(Consent.parse("User:shop=UNKNOWN_OWNER"), Consent.parse("prefixed topic shop.=UNKNOWN_OWNER"));

        assertThat(report.plan(Mode.RECONCILE, Set.of(SHOP_OWNER), Caller.superUser())
                        .describe())
                .startsWith("will not change")
                .contains(
                        "which may open it to all principals (allow.everyone.if.no.acl.found)",
                        "consent to UNKNOWN_OWNER for 'prefixed topic shop.'");
        assertThat(report.plan(Mode.RECONCILE, both, Caller.superUser()).steps())
                .hasSize(1);
    }

    @Test
    void aFirstDenyOnTheClusterMustNotLockTheCallerOutBeforeItsAllowIsCreated() {
        AclBinding all = Seen.onCluster("User:ci", AclOperation.ALL);
        AclBinding except = Seen.acl(
                "User:ci", AclOperation.CLUSTER_ACTION, AclPermissionType.DENY, ResourceType.CLUSTER, "kafka-cluster");

        AccessChanges changes = AccessPolicy.builder()
                .grant(AccessGrant.toUser("ci")
                        .acl(all.pattern(), all.entry())
                        .acl(except.pattern(), except.entry())
                        .build())
                .build()
                .validate(Seen.state(List.of(), List.of(), AccessState.WithoutAcls.PERHAPS_ALLOWED))
                .plan(Mode.RECONCILE, Set.of(new AccessConsent("User:ci", Risk.AVAILABILITY)), Caller.of("User:ci"));

        assertThat(changes.steps()).isEmpty();
    }

    @Test
    void aRangeProtectsNothingUnlessTheClusterIsKnownToSupportIt() {
        AclBinding range = Seen.from("127.0.0.0/8", EXCEPTION);
        AccessPolicy policy = policy(WIDE, range).build();
        Set<AccessConsent> consent = Set.of(new AccessConsent("User:shop", Risk.AVAILABILITY));

        for (AccessReport report : List.of(
                policy.validate(Seen.acls(List.of())),
                policy.validate(Seen.acls(List.of()), metadataVersion(31)),
                policy.validate(Seen.acls(List.of(range)), metadataVersion(31)),
                declare(List.of(range), WIDE))) {
            AccessChanges changes = report.plan(Mode.RECONCILE, consent, Caller.superUser());
            assertThat(report.violations()).extracting(AccessDrift::risk).contains(Risk.IMPOSSIBLE);
            assertThat(changes.steps()).isEmpty();
            assertThat(changes.describe()).contains("needs metadata.version 4.4-IV1", "it waits for the DENY ACL");
        }
        assertThat(policy.validate(Seen.acls(List.of()), metadataVersion(32))
                        .plan(Mode.RECONCILE, consent, Caller.superUser())
                        .steps())
                .containsExactlyInAnyOrder(new CreateAcl(WIDE), new CreateAcl(range));
    }

    @ParameterizedTest
    @CsvSource({"User:shop, shop.*", "User:shop, *", "User:*, shop.*", "User:*, *"})
    void aDenyThatRestrictsAnAllowOfAnotherOwnerStaysUntilTheFileDecides(String principal, String topics) {
        AclBinding foreign = allow(principal, WRITE, topics);
        Function<AccessPolicy.Builder, AccessChanges> plan = policy -> policy.owned(Ownership.of("shop.audit"))
                .build()
                .validate(Seen.acls(List.of(foreign, EXCEPTION)))
                .plan(Mode.RECONCILE, Set.of(SHOP_OWNER), Caller.superUser());

        assertThat(plan.apply(policy()).steps()).isEmpty();
        assertThat(plan.apply(policy()).describe()).contains(AclText.of(foreign), "declare the DENY ACL");
        assertThat(plan.apply(policy(EXCEPTION)).describe()).isEqualTo("Nothing to change.");
        assertThat(plan.apply(policy(allow("User:shop", WRITE, "shop.audit"))).steps())
                .contains(new AccessStep.RemoveAcl(EXCEPTION));
    }

    @Test
    void aGrantThatHasBecomeTheFirstAclNeedsConsent() {
        AccessState before = Seen.state(
                List.of(allow("User:old", READ, "shop.*")), List.of(), AccessState.WithoutAcls.PERHAPS_ALLOWED);
        AccessState now = Seen.state(List.of(), List.of(), AccessState.WithoutAcls.PERHAPS_ALLOWED);
        AccessReport report = policy(WIDE).build().validate(before);
        AccessChanges safe = report.plan(Mode.CREATE_MISSING, Set.of(), Caller.superUser());
        AccessChanges consented = report.plan(
                Mode.RECONCILE, Set.of(new AccessConsent("User:shop", Risk.AVAILABILITY)), Caller.superUser());

        assertThat(safe.waiting(before, List.of())).isEmpty();
        assertThat(safe.waiting(now, List.of()).get(new CreateAcl(WIDE)))
                .returns(Problem.Kind.NEEDS_CONSENT, Reason::kind)
                .asString()
                .contains("first ACL", "AVAILABILITY");
        assertThat(consented.waiting(now, List.of())).isEmpty();
    }

    @Test
    void theResultOfAnApplySaysWhyAGrantWaits() {
        AccessReport report = declare(List.of(), WIDE, EXCEPTION);
        AccessChanges changes = report.plan(Mode.CREATE_MISSING, Set.of(), Caller.superUser());

        assertThat(new AccessResult(report, changes, List.of(), report).describe())
                .contains("it waits for the DENY ACL");
        assertThat(new AccessResult(report, changes, List.of(), report).changed())
                .isEqualTo(OperationResult.Changed.NOTHING);
        assertThat(changes.problems()).extracting(Problem::kind).containsOnly(Problem.Kind.UNSAFE);
        assertThat(report.plan(Mode.RECONCILE, Set.of(), Caller.superUser()).problems())
                .extracting(Problem::kind)
                .containsExactly(Problem.Kind.NEEDS_CONSENT, Problem.Kind.NEEDS_CONSENT);
        assertThat(new AccessResult(report, changes, List.of(), report).toJson())
                .contains("\"access\": [", "\"status\": \"left-out\"");
        assertThat(changes.toJson()).contains("\"reason\": \"", "it waits for the DENY ACL");
    }

    private static Observed<ClusterFeatures> metadataVersion(int level) {
        return Observed.present(new ClusterFeatures(Map.of("metadata.version", level)));
    }

    private static AccessReport declare(List<AclBinding> existing, AclBinding... declared) {
        return policy(declared).build().validate(Seen.acls(existing));
    }

    private static AccessPolicy.Builder policy(AclBinding... declared) {
        AccessPolicy.Builder policy = AccessPolicy.builder();
        Stream.of(declared)
                .collect(Collectors.groupingBy(acl -> acl.entry().principal()))
                .forEach((principal, acls) -> {
                    AccessGrant.Builder grant = AccessGrant.to(principal);
                    acls.forEach(acl -> grant.acl(acl.pattern(), acl.entry()));
                    policy.grant(grant.build());
                });
        return policy;
    }
}
