// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.access.AccessDrift.Kind;
import io.quorate.access.AccessState.WithoutAcls;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;

/** Compares declared rights with the ACLs of a cluster. */
final class AclComparison {
    private static final String ANYBODY = "User:*";

    private final AccessPolicy policy;
    private final Set<AclBinding> seen;
    private final Set<AclBinding> declared = new HashSet<>();
    private final Set<String> principals = new HashSet<>();
    /** Neither declared nor implied by what is declared. */
    private final List<AclBinding> others = new ArrayList<>();
    /** What counts when a right is looked for: an ACL that is to go gives none. */
    private final AclIndex staying;

    private final AclIndex denials;
    private final AclIndex ofAnybody;
    /** As {@link #ofAnybody}, once all that is declared is there and nothing else that is owned. */
    private final AclIndex ofAnybodyAfter;

    private final HostRanges ranges;
    private final NeededDenials neededDenials;
    private final boolean mayBeOpen;
    private final Map<AclBinding, String> beaten = new LinkedHashMap<>();
    private final List<AccessDrift> drifts = new ArrayList<>();

    AclComparison(AccessPolicy policy, Collection<AclBinding> acls, WithoutAcls withoutAcls, HostRanges ranges) {
        this.policy = policy;
        this.ranges = ranges;
        this.seen = new HashSet<>(acls);
        policy.grants().forEach(grant -> {
            principals.add(grant.principal());
            declared.addAll(grant.acls());
        });
        AclIndex wanted = new AclIndex(declared);
        for (AclBinding acl : acls) {
            if (!declared.contains(acl) && !(AclRules.allows(acl) && isGiven(acl, wanted))) {
                others.add(acl);
            }
        }
        Set<AclBinding> going = others.stream().filter(this::isOwned).collect(Collectors.toSet());
        this.staying =
                new AclIndex(acls.stream().filter(acl -> !going.contains(acl)).toList());
        this.denials = new AclIndex(
                others.stream().filter(acl -> !AclRules.allows(acl)).toList());
        this.neededDenials = new NeededDenials(
                others.stream().filter(acl -> !going.contains(acl)).toList(), declared, ranges);
        // Where resources without ACLs are closed anyway, nobody asks which is the first one.
        this.mayBeOpen = withoutAcls == WithoutAcls.PERHAPS_ALLOWED;
        this.ofAnybody = AclIndex.ignoringPrincipals(mayBeOpen ? acls : List.of());
        this.ofAnybodyAfter = AclIndex.ignoringPrincipals(
                mayBeOpen
                        ? Stream.concat(acls.stream().filter(acl -> !going.contains(acl)), declared.stream())
                                .toList()
                        : List.of());
        policy.grants().forEach(grant -> compare(grant, withoutAcls));
        others.forEach(this::other);
    }

    List<AccessDrift> drifts() {
        return drifts;
    }

    private void compare(AccessGrant grant, WithoutAcls withoutAcls) {
        grant.roles()
                .forEach((role, names) -> names.forEach(name -> grant.hosts().forEach(host -> {
                    String what = role.word()
                            + (role.isClusterWide() ? "" : " " + name)
                            + (host.equals("*") ? "" : " from " + host);
                    right(grant, what, role.acls(grant.principal(), host, name), withoutAcls);
                })));
        for (AclBinding acl : grant.rawAcls()) {
            if (AclRules.allows(acl)) {
                right(grant, AclText.of(acl), List.of(acl), withoutAcls);
            } else if (ranges.mayIgnore(acl)) {
                drifts.add(HostRanges.drift(acl));
            } else if (!seen.contains(acl)) {
                drifts.add(new AccessDrift(
                        Kind.MISSING_DENIAL,
                        grant.principal(),
                        "missing DENY ACL: " + AclText.of(acl),
                        "create it with consent: it may revoke access that is in use"
                                + (mayBeOpen
                                                && !withoutAcl(List.of(acl), ofAnybody)
                                                        .isEmpty()
                                        ? ", and as the resource's first ACL it may lock out all"
                                                + " other principals (allow.everyone.if.no.acl.found)"
                                        : ""),
                        List.of(new AccessStep.CreateAcl(acl))));
            }
        }
    }

    private void right(AccessGrant grant, String what, List<AclBinding> needed, WithoutAcls withoutAcls) {
        needed.stream().filter(ranges::mayIgnore).map(HostRanges::drift).forEach(drifts::add);
        List<AclBinding> missing = needed.stream()
                .filter(acl -> !ranges.mayIgnore(acl) && !seen.contains(acl) && !isProvided(acl))
                .toList();
        if (!missing.isEmpty()) {
            String firstOn = withoutAcls == WithoutAcls.DENIED ? "" : withoutAcl(missing, ofAnybody);
            boolean isFirst = !firstOn.isEmpty();
            drifts.add(new AccessDrift(
                    isFirst ? Kind.FIRST_ACL : Kind.MISSING_RIGHT,
                    grant.principal(),
                    "missing ACLs for '" + what + "': " + operations(missing),
                    isFirst
                            ? "grant it with consent: this would be the first ACL on " + firstOn
                                    + ", which may lock out all other principals (allow.everyone.if.no.acl.found)"
                            : "grant it",
                    missing.stream().<AccessStep>map(AccessStep.CreateAcl::new).toList()));
        }
        needed.forEach(acl -> denials.touching(grant.principal(), acl.pattern())
                .filter(denial -> AclRules.beats(denial, acl))
                .forEach(denial -> beaten.putIfAbsent(denial, "'" + what + "' of " + grant.principal())));
    }

    /** A wider ACL counts only if it is declared: whoever made it can remove it without knowing who relies on it. */
    private boolean isProvided(AclBinding acl) {
        return staying.covering(acl.entry().principal(), acl.pattern())
                .filter(other -> AclRules.implies(other, acl))
                .anyMatch(other -> declared.contains(other) || differsInOperationOnly(other, acl));
    }

    private static boolean differsInOperationOnly(AclBinding other, AclBinding acl) {
        return other.pattern().equals(acl.pattern())
                && other.entry().principal().equals(acl.entry().principal())
                && other.entry().host().equals(acl.entry().host())
                && other.entry().operation() != AclOperation.ALL;
    }

    /** What of it no ACL is about, for people; empty if each has one. */
    private static String withoutAcl(List<AclBinding> acls, AclIndex ofAnybody) {
        return acls.stream()
                .map(AclBinding::pattern)
                .filter(pattern ->
                        ofAnybody.covering(ANYBODY, pattern).findAny().isEmpty())
                .map(AclText::describe)
                .distinct()
                .collect(Collectors.joining(", "));
    }

    private void other(AclBinding acl) {
        String victim = beaten.get(acl);
        String principal = acl.entry().principal();
        if (isOwned(acl)) {
            boolean isRight = AclRules.allows(acl);
            Optional<AclBinding> restricted = isRight ? Optional.empty() : neededDenials.restrictedBy(acl);
            drifts.add(new AccessDrift(
                    isRight ? Kind.UNDECLARED_RIGHT : Kind.UNDECLARED_DENIAL,
                    principal,
                    "undeclared ACL: " + AclText.of(acl) + (victim == null ? "" : ", which blocks " + victim),
                    restricted
                            .map(
                                    allow ->
                                            "it is not removed, because it restricts an ALLOW ACL that this policy does not own: "
                                                    + AclText.of(allow)
                                                    + "; declare the DENY ACL to keep it, or declare the access that it denies to remove it")
                            .orElseGet(() -> "declare it, or remove it with consent" + opened(acl)),
                    restricted.isPresent() ? List.of() : List.of(new AccessStep.RemoveAcl(acl))));
        } else if (victim != null && ranges.mayIgnore(acl)) {
            drifts.add(HostRanges.drift(acl));
        } else if (victim != null) {
            drifts.add(new AccessDrift(
                    Kind.DENIED_RIGHT,
                    principal,
                    AclText.of(acl) + " blocks " + victim + ": DENY takes precedence over ALLOW",
                    "ask its owner to remove it; this policy does not own the resource",
                    List.of()));
        } else if (principals.contains(principal)) {
            drifts.add(new AccessDrift(
                    Kind.OTHER_RIGHT,
                    principal,
                    "undeclared ACL on a resource that this policy does not own: " + AclText.of(acl),
                    "no action needed if it is managed elsewhere",
                    List.of()));
        }
    }

    /** The last ACL of something is what keeps everybody else out, where brokers are open without one. */
    private String opened(AclBinding acl) {
        return mayBeOpen && withoutAcl(List.of(acl), ofAnybodyAfter).length() > 0
                ? "; it is the last ACL on " + AclText.describe(acl.pattern())
                        + ", which may then be open to all principals, so that resource needs its own consent"
                : "";
    }

    private boolean isOwned(AclBinding acl) {
        return policy.owned().owns(acl.pattern());
    }

    private static boolean isGiven(AclBinding acl, AclIndex index) {
        return index.covering(acl.entry().principal(), acl.pattern()).anyMatch(other -> AclRules.implies(other, acl));
    }

    private static String operations(List<AclBinding> acls) {
        Map<String, List<String>> byPattern = acls.stream()
                .collect(Collectors.groupingBy(
                        acl -> AclText.describe(acl.pattern()),
                        LinkedHashMap::new,
                        Collectors.mapping(acl -> acl.entry().operation().name(), Collectors.toList())));
        Stream<String> parts = byPattern.entrySet().stream()
                .map(entry -> String.join(", ", entry.getValue()) + " on " + entry.getKey());
        return parts.collect(Collectors.joining("; "));
    }
}
