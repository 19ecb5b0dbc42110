// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static io.quorate.access.Seen.allow;
import static io.quorate.access.Seen.deny;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AclEditsTest {
    private static final Observed<ClusterFeatures> FEATURES = Observed.present(new ClusterFeatures(Map.of()));
    private static final AclBinding READS = allow("User:shop", READ, "shop.*");
    private static final AclBinding DENIAL = deny("User:shop", READ, "shop.audit");

    private static AccessChanges plan(
            AccessState state, List<AclBinding> add, List<AclBinding> remove, AccessConsent... consents) {
        return state.compareAcls(add, remove, FEATURES).plan(Mode.RECONCILE, Set.of(consents), Caller.of("User:ops"));
    }

    @Test
    void anAllowWaitsForTheConsentToItsDenial() {
        AccessState empty = Seen.acls(List.of());

        assertThat(plan(empty, List.of(READS), List.of()).steps()).hasSize(1);
        assertThat(plan(empty, List.of(READS, DENIAL), List.of()).steps()).isEmpty();
        assertThat(plan(empty, List.of(READS, DENIAL), List.of(), new AccessConsent("User:shop", Risk.AVAILABILITY))
                        .steps())
                .hasSize(2);
    }

    @Test
    void theFirstAclOfAResourceThatMayBeOpenNeedsConsent() {
        AccessState open = Seen.state(List.of(), List.of(), AccessState.WithoutAcls.PERHAPS_ALLOWED);

        assertThat(plan(open, List.of(READS), List.of()).describe())
                .contains("first ACL", "consent to AVAILABILITY is required");
    }

    @Test
    void onlyADenialOfTheWholeRightIsAViolation() {
        assertThat(plan(Seen.acls(List.of(DENIAL)), List.of(READS), List.of()).leftOut())
                .isEmpty();
        assertThat(plan(Seen.acls(List.of(deny("User:*", READ, "*"))), List.of(READS), List.of())
                        .describe())
                .contains("has no effect");
    }

    @Test
    void aRemovalNeedsConsentAndNeverLocksTheCallerOut() {
        AclBinding control = Seen.onCluster("User:ops", ALTER);
        AccessState state = Seen.acls(List.of(READS, DENIAL, control));

        assertThat(plan(state, List.of(), List.of()).steps()).isEmpty();
        assertThat(plan(state, List.of(), List.of(READS)).steps()).isEmpty();
        assertThat(plan(
                                state,
                                List.of(),
                                List.of(READS, control),
                                new AccessConsent("User:shop", Risk.UNKNOWN_OWNER),
                                new AccessConsent("User:ops", Risk.UNKNOWN_OWNER))
                        .steps())
                .containsExactly(new AccessStep.RemoveAcl(READS));
    }

    @Test
    void aclsThatCouldNeverMatchAreRefusedTogether() {
        List<AclBinding> wrong = List.of(
                allow("shop", READ, "a"),
                allow("User:User:shop", READ, "a"),
                Seen.from("localhost", READS),
                allow("User:shop", READ, "*.orders"));

        assertThatThrownBy(() -> plan(Seen.acls(List.of()), wrong, List.of()))
                .hasMessageContainingAll("found 'shop'", "found 'User:User:shop'", "127.0.0.1", "matches no topic");
        assertThat(plan(Seen.acls(List.of()), List.of(Seen.from("10.0.0.0/8", READS)), List.of())
                        .steps())
                .isEmpty();
    }

    @Test
    void aDenialThatWouldDenyNothingIsRefused() {
        List<AclBinding> wrong = List.of(
                deny("User:shop-*", READ, "a"),
                deny("User:CN=a, O=b", READ, "a"),
                denyOn(ResourceType.GROUP, "shop-*", READ),
                denyOn(ResourceType.GROUP, "shop", AclOperation.WRITE),
                denyOn(ResourceType.CLUSTER, "production", ALTER));

        assertThatThrownBy(() -> plan(Seen.acls(List.of()), wrong, List.of()))
                .hasMessageContainingAll(
                        "full user names",
                        "without spaces",
                        "group shop-* contains a * that is not a wildcard",
                        "denies nothing",
                        "always kafka-cluster");
        assertThat(plan(Seen.acls(List.of()), List.of(denyOn(ResourceType.GROUP, "*", AclOperation.ALL)), List.of())
                        .describe())
                .contains("consent to AVAILABILITY is required");
    }

    @Test
    void consentMayFollowTheTicketButCoversNoNewRisk() {
        AccessConsent consent = new AccessConsent("User:shop", Risk.AVAILABILITY);
        AccessState closed = Seen.acls(List.of());
        AccessState open = Seen.state(List.of(), List.of(), AccessState.WithoutAcls.PERHAPS_ALLOWED);
        AccessChanges allowed = plan(open, List.of(READS), List.of(), consent);

        allowed.requireSameAs(plan(open, List.of(READS), List.of()).toJson());
        assertThatThrownBy(() -> allowed.requireSameAs(
                        plan(closed, List.of(READS), List.of()).toJson()))
                .hasMessageContaining("risk AVAILABILITY for User:shop");
    }

    @Test
    void aRemovalThatNowOpensItsResourceVoidsTheTicket() {
        AccessConsent[] all = {
            new AccessConsent("User:shop", Risk.UNKNOWN_OWNER),
            new AccessConsent("User:shop", Risk.AVAILABILITY),
            AclGuard.consentToOpen(READS.pattern())
        };
        AccessState last = Seen.state(List.of(READS), List.of(), AccessState.WithoutAcls.PERHAPS_ALLOWED);
        AccessChanges allowed = plan(last, List.of(), List.of(READS), all);

        allowed.requireSameAs(plan(last, List.of(), List.of(READS)).toJson());
        assertThatThrownBy(() -> allowed.requireSameAs(plan(Seen.acls(List.of(READS)), List.of(), List.of(READS))
                        .toJson()))
                .hasMessageContaining("risk UNKNOWN_OWNER for prefixed");
    }

    @Test
    void aMisspeltRemovalIsNotMistakenForARevokedRight() {
        AccessState state = Seen.acls(List.of(READS));
        AccessConsent consent = new AccessConsent("User:shop", Risk.UNKNOWN_OWNER);

        AccessChanges misspelt = plan(state, List.of(), List.of(READS, allow("User:shop", READ, "odrers")), consent);
        AccessChanges partly = plan(state, List.of(), List.of(READS, allow("User:shop", ALTER, "shop.*")), consent);

        assertThat(misspelt.steps()).hasSize(1);
        assertThat(misspelt.describe()).contains("no such ACL", "odrers");
        assertThat(partly.leftOut()).isEmpty();
    }

    private static AclBinding denyOn(ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:shop", "*", operation, AclPermissionType.DENY));
    }

    @Test
    void aGrantIsCancelledOnlyByANewDenialOfTheWholeRight() {
        AclBinding whole = deny("User:*", READ, "*");
        AccessChanges grant = plan(Seen.acls(List.of()), List.of(READS), List.of());

        assertThat(grant.cancelledGrants(Seen.acls(List.of(DENIAL, deny("User:other", READ, "*")))))
                .isEmpty();
        assertThat(grant.cancelledGrants(Seen.acls(List.of(whole))))
                .singleElement()
                .satisfies(drift -> assertThat(drift.describe()).contains("has no effect"));

        AccessState denied = Seen.acls(List.of(whole));
        assertThat(plan(denied, List.of(READS), List.of()).cancelledGrants(denied))
                .as("the plan itself reports a DENY that it has seen")
                .isEmpty();
        assertThat(plan(denied, List.of(READS), List.of(whole), new AccessConsent("User:*", Risk.UNKNOWN_OWNER))
                        .cancelledGrants(denied))
                .as("the plan removes the DENY")
                .isEmpty();
    }
}
