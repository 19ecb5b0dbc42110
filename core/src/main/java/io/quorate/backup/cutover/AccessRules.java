// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.backup.cutover.internal.ClusterEvidence;
import io.quorate.internal.text.Text;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Checks for {@link CutoverCheck} that both clusters have the same ACLs and quotas. Data that could not be read never counts as equal. */
final class AccessRules {
    private static final String NO_AUTHORIZER = "Use a principal with DESCRIBE on the cluster; if neither"
            + " cluster has an authorizer, use acceptUnknown";

    private final Cutover cutover;

    AccessRules(Cutover cutover) {
        this.cutover = cutover;
    }

    CutoverItem aclsEqual() {
        CutoverRuleFindings findings = new CutoverRuleFindings(CutoverRule.ACLS_EQUAL);
        Optional<Set<AclBinding>> source = aclsOrReportGaps("source", cutover.source(), findings);
        Optional<Set<AclBinding>> target = aclsOrReportGaps("target", cutover.target(), findings);
        int compared = 0;
        if (source.isPresent() && target.isPresent()) {
            Set<String> expected =
                    texts(source.get().stream().map(this::withTargetTopicName).collect(Collectors.toSet()));
            Set<String> there = texts(target.get());
            compared = expected.size();
            missing(expected, there)
                    .forEach(acl -> findings.addViolation(acl, "only at the source", "Create it at the target"));
            missing(there, expected)
                    .forEach(acl -> findings.addViolation(
                            acl, "only at the target", "Delete it, or exclude its principal with principalsLeftOut"));
        }
        return findings.toItem(Text.count(compared, "ACL"), cutover.settings().accepted());
    }

    private static Optional<Set<AclBinding>> aclsOrReportGaps(
            String side, ClusterEvidence cluster, CutoverRuleFindings findings) {
        if (!cluster.acls().isComplete()) {
            findings.addUnverified(
                    "ACLs of the " + side, Gaps.describe(cluster.acls().gaps()), NO_AUTHORIZER);
        }
        return cluster.acls().value();
    }

    /** Returns the ACL as the target should have it: an ACL on a selected topic names that topic's copy. */
    private AclBinding withTargetTopicName(AclBinding acl) {
        ResourcePattern pattern = acl.pattern();
        boolean named = pattern.resourceType() == ResourceType.TOPIC
                && !pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE)
                && cutover.settings().topics().test(pattern.name());
        return named
                ? new AclBinding(
                        new ResourcePattern(
                                pattern.resourceType(), cutover.targetName(pattern.name()), pattern.patternType()),
                        acl.entry())
                : acl;
    }

    private Set<String> texts(Collection<AclBinding> acls) {
        return acls.stream()
                .filter(acl -> !cutover.settings()
                        .principalsLeftOut()
                        .contains(acl.entry().principal()))
                .map(AccessRules::text)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String text(AclBinding acl) {
        return acl.entry().permissionType() + " " + acl.entry().operation() + " for "
                + acl.entry().principal() + " from " + acl.entry().host() + " on "
                + acl.pattern().resourceType() + " " + acl.pattern().patternType() + " "
                + acl.pattern().name();
    }

    private static Set<String> missing(Set<String> from, Set<String> in) {
        Set<String> missing = new TreeSet<>(from);
        missing.removeAll(in);
        return missing;
    }

    CutoverItem quotasEqual() {
        CutoverRuleFindings findings = new CutoverRuleFindings(CutoverRule.QUOTAS_EQUAL);
        var source = findings.valueOrReportGaps(
                "quotas of the source", cutover.source().quotas());
        var target = findings.valueOrReportGaps(
                "quotas of the target", cutover.target().quotas());
        int compared = 0;
        if (source.isPresent() && target.isPresent()) {
            Map<String, String> expected = texts(source.get());
            Map<String, String> there = texts(target.get());
            compared = expected.size();
            Set<String> all = new TreeSet<>(expected.keySet());
            all.addAll(there.keySet());
            for (String entity : all) {
                String here = expected.getOrDefault(entity, "none");
                String other = there.getOrDefault(entity, "none");
                if (!here.equals(other)) {
                    findings.addViolation(
                            "quota of " + entity,
                            here + " at the source and " + other + " at the target",
                            "Alter the quota at the target");
                }
            }
        }
        return findings.toItem(
                "quotas of " + Text.count(compared, "entity", "entities"),
                cutover.settings().accepted());
    }

    private static Map<String, String> texts(Map<ClientQuotaEntity, Map<String, Double>> quotas) {
        Map<String, String> texts = new TreeMap<>();
        quotas.forEach((entity, values) ->
                texts.put(new TreeMap<>(entity.entries()).toString(), new TreeMap<>(values).toString()));
        return texts;
    }
}
