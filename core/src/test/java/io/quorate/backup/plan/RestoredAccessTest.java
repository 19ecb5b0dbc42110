// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.plan.RestoreStep.CreateAcl;
import io.quorate.backup.plan.RestoreStep.Outcome;
import io.quorate.backup.plan.SimulatedCluster.SimulatedTopic;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Observed;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.problem.Problem;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The consents that restored ACLs and quotas need. The simulated brokers' configs are unread, so resources may be open to everyone. */
class RestoredAccessTest {
    private static final RestoreOptions DEFAULTS = RestoreOptions.defaults();
    private static final RestoreOptions ACCEPTING =
            DEFAULTS.toBuilder().acceptAccessRisks().build();
    private static final AclBinding READ_ORDERS = acl("audit", "orders", ALLOW);
    private static final AclBinding READ_ALL = acl("shop", "*", ALLOW);
    private static final AclBinding NOT_SECRET = acl("shop", "secret", DENY);

    private final SimulatedCluster source = new SimulatedCluster("one", 1);
    private final SimulatedCluster target = new SimulatedCluster("one", 1);

    RestoredAccessTest() {
        target.topics.put("orders", SimulatedTopic.of(List.of(List.of(1))));
    }

    @Test
    void aFirstAclNeedsConsent() {
        source.acls.add(READ_ORDERS);

        assertThat(plan(DEFAULTS).writes()).isEmpty();
        assertThat(plan(DEFAULTS).describe()).contains("may lock out all other principals", "acceptAccessRisks()");
        assertThat(plan(consentTo(READ_ORDERS)).writes()).containsExactly(new CreateAcl(READ_ORDERS));
        assertThat(plan(ACCEPTING).writes()).containsExactly(new CreateAcl(READ_ORDERS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"one", "another"})
    void anAllowNeedsConsentWhicheverClusterItIsFromAndTheRestGoesOn(String sourceId) {
        SimulatedCluster saved = new SimulatedCluster(sourceId, 1);
        saved.topics.put("deleted", SimulatedTopic.of(List.of(List.of(1))));
        saved.acls.addAll(List.of(READ_ALL, READ_ORDERS));
        target.acls.add(READ_ALL);

        RestorePlan plan = target.plan(saved.backup(), DEFAULTS);
        target.apply(plan);

        assertThat(target.topics).containsKey("deleted");
        assertThat(target.acls).containsExactly(READ_ALL);
        assertThat(plan.problems()).singleElement().satisfies(refused -> {
            assertThat(refused.kind()).isEqualTo(Problem.Kind.NEEDS_CONSENT);
            assertThat(refused.detail()).contains("revoked on purpose").doesNotContain("first ACL");
        });
        RestorePlan consented = target.plan(
                saved.backup(),
                DEFAULTS.toBuilder().consent(plan.requiredConsents()).build());
        assertThat(consented.writes()).containsExactly(new CreateAcl(READ_ORDERS));
        target.apply(consented);
        assertThat(target.plan(saved.backup(), DEFAULTS).problems()).isEmpty();
    }

    @Test
    void anAllowIsNoFirstAclIfResourcesAreKnownToBeClosed() {
        source.acls.add(READ_ORDERS);
        RestoreTarget seen = target.target(source.backup());
        var closed = seen.state().toBuilder()
                .brokerConfigs(Observed.present(Map.of(1, new ConfigSet(Map.of()))))
                .build();
        var closedTarget = new RestoreTarget(closed, seen.cluster(), Map.of(), Map.of());

        assertThat(RestorePlanner.plan(source.backup(), closedTarget, DEFAULTS).describe())
                .contains("revoked on purpose")
                .doesNotContain("first ACL");
    }

    @Test
    void aRestoreOfOneTopicAsksForNoAcl() {
        source.topics.put("deleted", SimulatedTopic.of(List.of(List.of(1))));
        source.acls.add(READ_ORDERS);

        RestorePlan plan =
                plan(DEFAULTS.toBuilder().only(Set.of("deleted"), Set.of()).build());

        assertThat(plan.problems()).isEmpty();
        assertThat(plan.writes()).singleElement().isInstanceOf(RestoreStep.CreateTopic.class);
    }

    @Test
    void oneOptionFinishesAnInterruptedRestoreToANewCluster() {
        target.topics.clear();
        source.topics.put("orders", SimulatedTopic.of(List.of(List.of(1))));
        source.acls.addAll(List.of(READ_ALL, NOT_SECRET, READ_ORDERS));
        assertThat(plan(DEFAULTS).problems()).isEmpty();
        target.apply(plan(
                DEFAULTS.toBuilder().sections(Set.of(RestoreSection.TOPICS)).build()));

        assertThat(plan(DEFAULTS).describe()).contains("acceptAccessRisks()", "interrupted restore");
        target.apply(plan(ACCEPTING));

        assertThat(target.acls).containsExactlyInAnyOrderElementsOf(source.acls);
    }

    @Test
    void aQuotaThatWasLoweredSinceTheBackupIsRaisedOnlyWithConsent() {
        Map<String, Optional<String>> shop = Map.of("user", Optional.of("shop"));
        source.quotas.put(shop, Map.of("producer_byte_rate", 1e7));
        target.quotas.put(shop, Map.of("producer_byte_rate", 1.0));

        assertThat(plan(DEFAULTS).writes()).isEmpty();
        assertThat(plan(DEFAULTS).describe()).contains("lowered on purpose");
        assertThat(plan(ACCEPTING).writes()).hasSize(1);
        assertThat(plan(ACCEPTING).toJson()).contains("\"riskyAccess\": []");
        plan(ACCEPTING).requireSameAs(plan(DEFAULTS).toJson());

        target.topics.clear();
        assertThat(plan(DEFAULTS).writes()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"30, 32, true", "32, 30, true", "30, 30, false", "32, 32, false"})
    void aRangeThatOnlyOneClusterMayEnforceNeedsConsentEvenOnAnEmptyTarget(
            int savedLevel, int targetLevel, boolean needsConsent) {
        target.topics.clear();
        source.acls.addAll(
                List.of(READ_ORDERS, READ_ALL, fromRange(NOT_SECRET), fromRange(acl("intern", "orders", ALLOW))));
        ClusterBackup saved = atLevel(source.backup(), savedLevel);
        var seen = new RestoreTarget(target.state(), atLevel(target.backup(), targetLevel), Map.of(), Map.of());

        assertThat(RestorePlanner.plan(saved, seen, DEFAULTS).writes())
                .contains(new CreateAcl(READ_ORDERS))
                .hasSize(needsConsent ? 1 : 4);
        assertThat(RestorePlanner.plan(saved, seen, ACCEPTING).writes()).hasSize(4);
    }

    @Test
    void onlyTheAllowThatARefusedOrSkippedDenyRestrictsWaitsForIt() {
        source.acls.addAll(List.of(READ_ALL, NOT_SECRET, READ_ORDERS));
        target.acls.add(acl("admin", "*", ALLOW));
        RestoreOptions skipping = consentTo(READ_ORDERS).toBuilder()
                .skipIfRefused(Phrases.acl(NOT_SECRET))
                .build();

        for (RestoreOptions options : List.of(consentTo(READ_ORDERS), skipping, consentTo(READ_ORDERS, READ_ALL))) {
            assertThat(plan(options).writes()).containsExactly(new CreateAcl(READ_ORDERS));
            assertThat(plan(options).steps(Outcome.REFUSED))
                    .anyMatch(step -> step.detail().contains("waits for the DENY ACL"));
        }
        assertThat(plan(consentTo(NOT_SECRET)).writes()).containsExactly(new CreateAcl(NOT_SECRET));
        assertThat(plan(consentTo(NOT_SECRET, READ_ALL, READ_ORDERS)).writes()).hasSize(3);
        assertThat(plan(skipping.toBuilder()
                                .skipIfRefused(Phrases.acl(READ_ALL))
                                .build())
                        .steps(Outcome.REFUSED))
                .isEmpty();
    }

    @Test
    void aPlannedAllowIsStaleOnceItsDenyIsGone() {
        source.acls.addAll(List.of(READ_ALL, NOT_SECRET));
        target.acls.addAll(List.of(acl("admin", "*", ALLOW), NOT_SECRET));
        RestorePlan planned = plan(consentTo(READ_ALL));
        assertThat(planned.writes()).containsExactly(new CreateAcl(READ_ALL));

        target.acls.remove(NOT_SECRET);

        assertThat(planned.outdatedBy(plan(consentTo(READ_ALL))))
                .singleElement()
                .asString()
                .contains("waits for the DENY ACL");
    }

    @Test
    void aNewQuotaNeedsConsentOnlyForTheKeysThatTightenALimit() {
        source.quotas.put(
                Map.of("user", Optional.of("shop")),
                Map.of("producer_byte_rate", 1024.0, "consumer_byte_rate", 1024.0));
        assertThat(plan(DEFAULTS).writes()).isEmpty();
        assertThat(plan(ACCEPTING).steps(Outcome.REFUSED)).isEmpty();

        target.quotas.put(
                Map.of("user", Optional.empty()), Map.of("producer_byte_rate", 2048.0, "consumer_byte_rate", 512.0));

        assertThat(plan(DEFAULTS).writes())
                .extracting(RestoreStep::detail)
                .containsExactly("consumer_byte_rate = 1024.0");
        assertThat(plan(DEFAULTS).steps(Outcome.REFUSED))
                .extracting(restoreStep -> restoreStep.subject().text())
                .containsExactly("quota of user shop producer_byte_rate");
    }

    @Test
    void aTargetWithoutTopicsNeedsNoConsentAndHasTheSameFacts() {
        source.acls.addAll(List.of(READ_ALL, NOT_SECRET));
        source.quotas.put(Map.of("user", Optional.of("shop")), Map.of("producer_byte_rate", 1024.0));
        RestorePlan accepted = plan(ACCEPTING);

        target.topics.clear();

        assertThat(plan(DEFAULTS).writes()).hasSize(3);
        assertThat(plan(DEFAULTS).facts()).isEqualTo(accepted.facts());
    }

    @Test
    void aTicketCoversTheRisksThatItShowedButNoLaterOne() {
        source.acls.add(READ_ORDERS);
        plan(ACCEPTING).requireSameAs(plan(DEFAULTS).toJson());
        target.acls.add(READ_ALL);
        String harmless = plan(ACCEPTING).toJson();
        JsonObject withoutRisks = PlanFacts.beginJson(true, plan(ACCEPTING).facts());

        target.acls.clear();

        assertThatThrownBy(() -> plan(ACCEPTING).requireSameAs(harmless)).hasMessageContaining("needs consent now");
        // A ticket without riskyAccess does not list these risks.
        plan(ACCEPTING).requireSameAs(new Approval().writeTicket(withoutRisks));
    }

    @Test
    void theOptionAcceptsNothingInOtherSectionsAndSurvivesACopy() {
        assertThat(ACCEPTING.acceptedRisks(new RestoreItem.OfTopic("orders"))).isEmpty();
        RestoreOptions all = ACCEPTING.toBuilder()
                .sections(Set.of(RestoreSection.ACLS))
                .offsets(OffsetRestore.BY_TIMESTAMP)
                .placement(Placement.AS_IN_BACKUP)
                .consent("topic orders", Risk.ORDERING)
                .acceptUncheckedRecordTimes()
                .minIsrRisks(Set.of(Risk.DURABILITY))
                .only(Set.of("orders"), Set.of())
                .consent("topic orders", Risk.DATA_LOSS)
                .skipIfRefused("group billing")
                .build();
        assertThat(all.toBuilder().build()).isEqualTo(all);
    }

    private RestorePlan plan(RestoreOptions options) {
        return target.plan(source.backup(), options);
    }

    private static RestoreOptions consentTo(AclBinding... acls) {
        RestoreOptions.Builder options = RestoreOptions.builder();
        for (AclBinding acl : acls) {
            options = options.consent(Phrases.acl(acl), Risk.AVAILABILITY);
        }
        return options.build();
    }

    private static ClusterBackup atLevel(ClusterBackup backup, int metadataVersion) {
        return backup.toBuilder()
                .features(Observed.present(new ClusterFeatures(Map.of("metadata.version", metadataVersion))))
                .build();
    }

    private static AclBinding fromRange(AclBinding acl) {
        AccessControlEntry entry = acl.entry();
        return new AclBinding(
                acl.pattern(),
                new AccessControlEntry(entry.principal(), "10.0.0.0/8", entry.operation(), entry.permissionType()));
    }

    private static AclBinding acl(String user, String topic, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", AclOperation.READ, permission));
    }
}
