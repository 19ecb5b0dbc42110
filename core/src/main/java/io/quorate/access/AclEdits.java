// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.access.AccessDrift.Kind;
import io.quorate.access.internal.AclIndex;
import io.quorate.access.internal.AclRules;
import io.quorate.cluster.Gap;
import io.quorate.internal.acl.AclHosts;
import io.quorate.internal.acl.AclText;
import io.quorate.internal.acl.FirstAcls;
import io.quorate.internal.acl.LikelyMistakes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Implements {@link AccessState#compareAcls}: turns single ACLs that are to be added or removed into drifts, so that they are planned by
 * the same rules as a policy.
 */
final class AclEdits {
    /** Matches {@code Type:name}. Rejects the types {@code user} and {@code USER}, a doubled {@code User:}, and spaces around the name. */
    private static final Pattern PRINCIPAL = Pattern.compile("(?!(?i:user:user:))(?!user:|USER:)[^:\\s]+:\\S(.*\\S)?");

    private AclEdits() {}

    static AccessReport compare(
            AccessState state, Collection<AclBinding> present, Collection<AclBinding> absent, HostRanges ranges) {
        requireValid(present, absent);
        List<AccessDrift> drifts = new ArrayList<>();
        for (Gap gap : state.access().acls().gaps()) {
            drifts.add(AccessDrift.notReadable(gap, "nothing is changed unless the ACLs can be read"));
        }
        if (!drifts.isEmpty()) {
            return new AccessReport(state, drifts);
        }
        Set<AclBinding> seen = new HashSet<>(state.access().acls().orElse(List.of()));
        AclIndex ofAnybody = AclIndex.ignoringPrincipals(seen);
        Set<AclBinding> toRemove = new LinkedHashSet<>(absent);
        AclIndex staying = new AclIndex(
                seen.stream().filter(acl -> !toRemove.contains(acl)).toList());
        for (AclBinding acl : new LinkedHashSet<>(present)) {
            if (ranges.mayIgnore(acl)) {
                drifts.add(HostRanges.drift(acl));
            } else if (!seen.contains(acl)) {
                boolean isFirst = state.withoutAcls() == AccessState.WithoutAcls.PERHAPS_ALLOWED
                        && ofAnybody
                                .covering(AclIndex.ANYBODY, acl.pattern())
                                .findAny()
                                .isEmpty();
                drifts.add(missing(acl, isFirst));
            }
            driftIfCancelledByDeny(acl, staying).ifPresent(drifts::add);
        }
        toRemove.stream().filter(seen::contains).map(AclEdits::unwanted).forEach(drifts::add);
        drifts.addAll(driftsForUnmatchedRemovals(toRemove, seen));
        return new AccessReport(state, drifts);
    }

    /**
     * Returns a drift for each principal and resource that has none of the ACLs to be removed, so that a misspelled name is not mistaken
     * for revoked access.
     */
    private static List<AccessDrift> driftsForUnmatchedRemovals(Set<AclBinding> toRemove, Set<AclBinding> seen) {
        Map<List<Object>, List<AclBinding>> bySubject = toRemove.stream()
                .collect(Collectors.groupingBy(
                        acl -> List.of(acl.entry().principal(), acl.pattern()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return bySubject.values().stream()
                .filter(acls -> acls.stream().noneMatch(seen::contains))
                .map(acls -> new AccessDrift(
                        Kind.UNDECLARED_RIGHT,
                        acls.getFirst().entry().principal(),
                        "no such ACL: " + AclText.of(acls.getFirst()),
                        "check its names, host and pattern type with listAcls",
                        List.of()))
                .toList();
    }

    private static AccessDrift missing(AclBinding acl, boolean isFirst) {
        Kind kindIfAllow = isFirst ? Kind.FIRST_ACL : Kind.MISSING_RIGHT;
        return new AccessDrift(
                AclRules.allows(acl) ? kindIfAllow : Kind.MISSING_DENIAL,
                acl.entry().principal(),
                "to be added: " + AclText.of(acl)
                        + (isFirst
                                ? ", which as the resource's first ACL may lock out all other principals: allow.everyone.if.no.acl.found"
                                        + " is set, or could not be read (DESCRIBE_CONFIGS on the cluster)"
                                        + FirstAcls.describeRiskToNodes(List.of(acl.pattern()))
                                : ""),
                "add it",
                List.of(new AccessStep.CreateAcl(acl)),
                Optional.empty(),
                isFirst);
    }

    private static AccessDrift unwanted(AclBinding acl) {
        return new AccessDrift(
                AclRules.allows(acl) ? Kind.UNDECLARED_RIGHT : Kind.UNDECLARED_DENIAL,
                acl.entry().principal(),
                "to be removed: " + AclText.of(acl),
                "remove it",
                List.of(new AccessStep.RemoveAcl(acl)));
    }

    /** Returns a drift if an existing DENY cancels the whole ALLOW. A narrower DENY is taken as a deliberate exception. */
    static Optional<AccessDrift> driftIfCancelledByDeny(AclBinding acl, AclIndex staying) {
        return staying.covering(acl.entry().principal(), acl.pattern())
                .filter(other -> AclRules.allows(acl)
                        && !AclRules.allows(other)
                        && AclRules.matches(other, acl.entry().operation())
                        && AclRules.coversHost(other, acl))
                .findFirst()
                .map(other -> new AccessDrift(
                        Kind.DENIED_RIGHT,
                        acl.entry().principal(),
                        AclText.of(acl) + " has no effect, because of " + AclText.of(other),
                        "remove the DENY ACL",
                        List.of()));
    }

    /** Rejects ACLs to be added that could never match a request, or that are also to be removed. Kafka itself would store most of them. */
    private static void requireValid(Collection<AclBinding> present, Collection<AclBinding> absent) {
        Set<String> problems = new LinkedHashSet<>();
        Set<AclBinding> toRemove = new HashSet<>(absent);
        for (AclBinding acl : present) {
            String principal = acl.entry().principal();
            String host = acl.entry().host();
            ResourcePattern pattern = acl.pattern();
            if (!PRINCIPAL.matcher(principal).matches()) {
                problems.add("expected a principal such as User:shop, found '" + principal + "'");
            } else {
                LikelyMistakes.mistakeInPrincipal(principal)
                        .ifPresent(slip -> problems.add("principal '" + principal + "' " + slip));
            }
            AclHosts.likelyMistake(host).ifPresent(slip -> problems.add("host '" + host + "' " + slip));
            likelyMistake(pattern).ifPresent(slip -> problems.add(AclText.describe(pattern) + " " + slip));
            List<String> checked = LikelyMistakes.checkedOperations(pattern.resourceType());
            AclOperation operation = acl.entry().operation();
            if (!AclRules.allows(acl) && operation != AclOperation.ALL && !checked.contains(operation.name())) {
                problems.add(AclText.of(acl) + " denies nothing, because brokers check only " + checked + " there");
            }
            if (acl.isUnknown() || toRemove.contains(acl)) {
                problems.add(
                        AclText.of(acl) + (acl.isUnknown() ? " has an UNKNOWN part" : " is both added and removed"));
            }
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException("Invalid ACLs: " + String.join("; ", problems));
        }
    }

    private static Optional<String> likelyMistake(ResourcePattern pattern) {
        String name = pattern.name();
        if (pattern.resourceType() == ResourceType.CLUSTER) {
            return name.equals(Resource.CLUSTER_NAME)
                    ? Optional.empty()
                    : Optional.of("does not exist: the cluster's name in an ACL is always " + Resource.CLUSTER_NAME);
        }
        if (pattern.patternType() == PatternType.LITERAL && name.equals(ResourcePattern.WILDCARD_RESOURCE)) {
            return Optional.empty();
        }
        String prefix = "; for a prefix use PatternType.PREFIXED, without *";
        if (pattern.resourceType() == ResourceType.TOPIC && !name.matches("[\\w.-]+")) {
            return Optional.of("matches no topic"
                    + (name.contains("*") ? prefix : ": topic names have only letters, digits, '.', '_' and '-'"));
        }
        return name.endsWith("*")
                ? Optional.of("contains a * that is not a wildcard" + prefix)
                : LikelyMistakes.mistakeInAnyName(name);
    }
}
