// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.Broker;
import io.quorate.internal.acl.AclText;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.CidrSupport;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.List;

/**
 * The preflight check {@code CIDR_ACLS}: names the ACLs that the target release starts or stops enforcing ({@link CidrSupport}). Without
 * it, a restart could lock an application out, or let somebody in, although no ACL has changed. {@link Preflight} runs it for every plan.
 */
final class CidrAclCheck {
    private static final String BEFORE_UPGRADE =
            "Kafka 4.4 enforces ACLs whose host is a CIDR range from its first start, at any"
                    + " metadata.version. Earlier releases ignore them, also after a rollback. Delete those that must not take effect, and plan"
                    + " again. With allow.everyone.if.no.acl.found=true, keep another ACL on each resource, or everyone gets access to it.";
    private static final String BEFORE_DOWNGRADE =
            "Releases before Kafka 4.4 ignore ACLs whose host is a CIDR range. Replace those"
                    + " that you need with ACLs for single addresses, creating the new ones first, and plan again.";
    private static final String OVERRIDE =
            " To accept the change of access, use override(PreflightCheck.CIDR_ACLS, reason).";

    private final UpgradeSurvey survey;
    private final KafkaVersion target;

    CidrAclCheck(UpgradeSurvey survey, KafkaVersion target) {
        this.survey = survey;
        this.target = target;
    }

    void check(Findings findings) {
        if (!CidrSupport.changesWith(target, survey.era(), survey.versions().values())) {
            return;
        }
        boolean startsEnforcing = CidrSupport.isIn(target.line());
        List<Observation> changes = survey.cidrAcls().orElse(List.of()).stream()
                .map(acl -> (startsEnforcing ? "newly enforced: " : "no longer enforced: ") + AclText.of(acl))
                .sorted()
                .map(Observations::plain)
                .toList();
        String remedy = startsEnforcing ? BEFORE_UPGRADE : BEFORE_DOWNGRADE;
        if (changes.isEmpty()) {
            if (!survey.cidrAcls().isComplete()) {
                findings.addWarning(
                        PreflightCheck.CIDR_ACLS,
                        Findings.describeGaps(survey.cidrAcls()),
                        "Look through the ACLs yourself. " + remedy);
            }
        } else if (!startsEnforcing && isAnyNodeDown()) {
            // The older release may be the only one with which that node starts.
            findings.addWarning(PreflightCheck.CIDR_ACLS, changes, remedy);
        } else {
            findings.addFailed(PreflightCheck.CIDR_ACLS, changes, remedy + OVERRIDE);
        }
    }

    private boolean isAnyNodeDown() {
        return survey.statuses().values().stream().anyMatch(NodeStatus::isStopped)
                || survey.state().brokers().orElse(List.of()).stream().anyMatch(Broker::fenced);
    }
}
