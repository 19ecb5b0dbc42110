// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.access.AccessDrift.Kind;
import io.quorate.cluster.Gap;
import io.quorate.internal.AclHosts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Turns ACLs that are to be added or removed into drifts, so that they are planned by the rules of declarations. */
final class AclEdits {
    private static final Pattern PRINCIPAL = Pattern.compile("(?!(?i:user:user:))(?!user:|USER:)[^:\\s]+:\\S(.*\\S)?");

    private AclEdits() {}

    static AccessReport compare(
            AccessState state, Collection<AclBinding> present, Collection<AclBinding> absent, HostRanges ranges) {
        requireValid(present, absent);
        List<AccessDrift> drifts = new ArrayList<>();
        for (Gap gap : state.access().acls().gaps()) {
            drifts.add(new AccessDrift(
                    Kind.NOT_READABLE,
                    gap.subject(),
                    "not known: " + gap.kind() + " (" + gap.cause() + ")",
                    "nothing is changed unless the ACLs can be read",
                    List.of()));
        }
        if (!drifts.isEmpty()) {
            return new AccessReport(state, drifts);
        }
        Set<AclBinding> seen = new HashSet<>(state.access().acls().orElse(List.of()));
        AclIndex ofAnybody = AclIndex.ignoringPrincipals(seen);
        Set<AclBinding> going = new LinkedHashSet<>(absent);
        AclIndex staying =
                new AclIndex(seen.stream().filter(acl -> !going.contains(acl)).toList());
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
            denial(acl, staying).ifPresent(drifts::add);
        }
        going.stream().filter(seen::contains).map(AclEdits::unwanted).forEach(drifts::add);
        return new AccessReport(state, drifts);
    }

    private static AccessDrift missing(AclBinding acl, boolean isFirst) {
        Kind right = isFirst ? Kind.FIRST_ACL : Kind.MISSING_RIGHT;
        return new AccessDrift(
                AclRules.allows(acl) ? right : Kind.MISSING_DENIAL,
                acl.entry().principal(),
                "to be added: " + AclText.of(acl)
                        + (isFirst
                                ? ", which as the resource's first ACL may lock out everybody else (allow.everyone.if.no.acl.found)"
                                : ""),
                "add it",
                List.of(new AccessStep.CreateAcl(acl)));
    }

    private static AccessDrift unwanted(AclBinding acl) {
        return new AccessDrift(
                AclRules.allows(acl) ? Kind.UNDECLARED_RIGHT : Kind.UNDECLARED_DENIAL,
                acl.entry().principal(),
                "to be removed: " + AclText.of(acl),
                "remove it",
                List.of(new AccessStep.RemoveAcl(acl)));
    }

    /** Only a DENY that cancels the whole ALLOW counts. A narrower one is an exception that somebody has meant. */
    private static Optional<AccessDrift> denial(AclBinding acl, AclIndex staying) {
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

    /** Kafka stores most of these, and they never match. */
    private static void requireValid(Collection<AclBinding> present, Collection<AclBinding> absent) {
        Set<String> problems = new LinkedHashSet<>();
        Set<AclBinding> going = new HashSet<>(absent);
        for (AclBinding acl : present) {
            String principal = acl.entry().principal();
            String host = acl.entry().host();
            ResourcePattern pattern = acl.pattern();
            if (!PRINCIPAL.matcher(principal).matches()) {
                problems.add("expected a principal such as User:shop, found '" + principal + "'");
            }
            AclHosts.slip(host).ifPresent(slip -> problems.add("host '" + host + "' " + slip));
            if (pattern.resourceType() == ResourceType.TOPIC
                    && !pattern.name()
                            .matches(pattern.patternType() == PatternType.LITERAL ? "\\*|[\\w.-]+" : "[\\w.-]+")) {
                problems.add(AclText.describe(pattern)
                        + " matches no topic; for a prefix use PatternType.PREFIXED, without *");
            }
            if (acl.isUnknown() || going.contains(acl)) {
                problems.add(
                        AclText.of(acl) + (acl.isUnknown() ? " has an UNKNOWN part" : " is both added and removed"));
            }
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException("Did not plan ACLs: " + String.join("; ", problems));
        }
    }
}
