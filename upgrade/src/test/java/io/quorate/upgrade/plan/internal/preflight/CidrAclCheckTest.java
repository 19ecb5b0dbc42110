// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.json.UpgradePlanJson;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.Sketch;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

class CidrAclCheckTest {
    private static final AclBinding DENY = acl("10.0.0.0/8", AclPermissionType.DENY);
    private static final AclBinding ALLOW = acl("2001:db8::/32", AclPermissionType.ALLOW);

    private static AclBinding acl(String host, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new AccessControlEntry("User:shop", host, AclOperation.READ, permission));
    }

    private static Sketch healthy() {
        return Sketch.ofBrokers(3)
                .voters(1, 2, 3)
                .topic("t", 2)
                .partition("t", 1, 2, 3)
                .level("metadata.version", 30);
    }

    private static UpgradeSurveyBuilder survey(String release, AclBinding... acls) {
        return healthy().survey(Era.KRAFT, release).cidrAcls(Observed.present(List.of(acls)));
    }

    private static UpgradeRequest.Builder to(String release) {
        return UpgradeRequest.to(KafkaVersion.of(release));
    }

    private static UpgradePlan plan(UpgradeSurveyBuilder survey, UpgradeRequest.Builder request) {
        return UpgradePlanner.targeting(request.build()).plan(survey.build());
    }

    private static List<PreflightFinding> findings(UpgradePlan plan) {
        return plan.preflight().findings().stream()
                .filter(finding -> finding.check() == PreflightCheck.CIDR_ACLS)
                .toList();
    }

    private static UpgradePlan savedAndRead(UpgradePlan plan) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        UpgradePlanJson.write(plan, out);
        return UpgradePlanJson.read(new ByteArrayInputStream(out.toByteArray()));
    }

    @Test
    void anUpgradeThatStartsToEnforceARangeIsBlockedUnlessOverridden() {
        UpgradePlan plan = plan(survey("4.3.1", DENY, ALLOW), to("4.4.0"));

        assertThat(plan.problems()).extracting(Problem::kind).containsExactly(Problem.Kind.UNSAFE);
        assertThat(findings(plan).getFirst().saw())
                .containsExactly(
                        "newly enforced: allow User:shop from 2001:db8::/32 READ on literal topic orders",
                        "newly enforced: deny User:shop from 10.0.0.0/8 READ on literal topic orders");
        assertThat(plan(survey("4.3.1", DENY, ALLOW), to("4.4.0").override(PreflightCheck.CIDR_ACLS, "intended"))
                        .isExecutable())
                .isTrue();
    }

    @Test
    void theTextDoesNotStopAtTenAcls() {
        AclBinding[] acls = IntStream.range(0, 30)
                .mapToObj(number -> acl("10." + number + ".0.0/16", AclPermissionType.ALLOW))
                .toArray(AclBinding[]::new);

        assertThat(plan(survey("4.3.1", acls), to("4.4.0")).describe())
                .contains(Stream.of(acls).map(acl -> acl.entry().host()).toList());
    }

    @ParameterizedTest
    @CsvSource({"4.2.1, 4.3.1", "4.4.0, 4.4.1", "4.4.0, 4.4.0", "4.3.1, 4.3.0"})
    void aPlanThatDoesNotCrossTheReleaseSaysNothing(String from, String target) {
        assertThat(findings(plan(survey(from, DENY), to(target)))).isEmpty();
        assertThat(findings(plan(healthy().survey(Era.KRAFT, from), to(target))))
                .isEmpty();
        assertThat(findings(plan(survey(from, DENY), UpgradeRequest.restart()))).isEmpty();
    }

    @Test
    void anUnknownReleaseCountsAsOlderOnlyIfNoneIsKnown() {
        Map<Integer, DetectedVersion> versions =
                new TreeMap<>(survey("4.4.0").build().versions());
        versions.put(3, DetectedVersion.unknown(3, "no answer"));

        assertThat(findings(plan(survey("4.4.0", DENY).versions(versions), to("4.4.1"))))
                .isEmpty();
        assertThat(findings(plan(survey("4.4.0", DENY).versions(Map.of()), to("4.4.1"))))
                .hasSize(1);
    }

    @Test
    void aClusterWithoutRangesGetsNoFinding() {
        UpgradePlan plan = plan(survey("4.3.1"), to("4.4.0"));

        assertThat(findings(plan)).isEmpty();
        assertThat(plan.isExecutable()).isTrue();
    }

    @Test
    void unreadableAclsAreUnverifiedAndChangeNoTicket() throws IOException {
        UpgradePlan readable = plan(survey("4.3.1"), to("4.4.0"));
        UpgradePlan plan = plan(
                survey("4.3.1").cidrAcls(Observed.unavailable(new Gap("ACLs", Gap.Category.DENIED, "no access"))),
                to("4.4.0"));

        assertThat(plan.isExecutable()).isTrue();
        for (UpgradePlan each : List.of(plan, savedAndRead(plan))) {
            assertThat(each.unverified())
                    .filteredOn(reason -> reason.subject().equals(new Subject.Other("ACLs")))
                    .extracting(Problem::kind)
                    .containsExactly(Problem.Kind.DENIED);
        }
        assertThat(plan.fingerprint()).isEqualTo(readable.fingerprint());
        plan.requireSameAs(readable.toJson());
    }

    @Test
    void aTicketCoversOnlyTheAclsThatItNames() throws IOException {
        String ticket = plan(survey("4.3.1", DENY), to("4.4.0")).toJson();
        UpgradeRequest.Builder accepted = to("4.4.0").override(PreflightCheck.CIDR_ACLS, "intended");

        savedAndRead(plan(survey("4.3.1", DENY), accepted)).requireSameAs(ticket);
        plan(survey("4.3.1"), to("4.4.0")).requireSameAs(ticket);
        UpgradePlan withAnother = savedAndRead(plan(survey("4.3.1", DENY, ALLOW), accepted));
        assertThatThrownBy(() -> withAnother.requireSameAs(ticket)).hasMessageContaining("2001:db8::/32");
    }

    @Test
    void aDowngradeIsBlockedOnlyIfNoNodeIsDown() {
        UpgradeSurveyBuilder withNodeDown =
                healthy().fenced(3).survey(Era.KRAFT, "4.4.0").cidrAcls(Observed.present(List.of(DENY)));

        assertThat(plan(survey("4.4.0", DENY), to("4.3.1")).preflight().blocking())
                .flatExtracting(PreflightFinding::saw)
                .containsExactly("no longer enforced: deny User:shop from 10.0.0.0/8 READ on literal topic orders");
        assertThat(findings(plan(withNodeDown, to("4.3.1"))))
                .extracting(PreflightFinding::severity)
                .containsExactly(PreflightFinding.Severity.WARNING);
    }
}
