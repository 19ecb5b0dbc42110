// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static io.quorate.access.internal.AclIndex.ANYBODY;

import io.quorate.access.AccessDrift.Kind;
import io.quorate.access.AccessState.WithoutAcls;
import io.quorate.access.internal.AclIndex;
import io.quorate.access.internal.AclRules;
import io.quorate.internal.acl.AclText;
import io.quorate.topic.Ownership;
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
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Finds the ACL drifts for {@link AccessComparison}: first the declared ACLs that are missing, then the existing ACLs that are not
 * declared. An ACL is <em>owned</em> if its resource matches {@link AccessPolicy#owned()}; only undeclared ACLs that are owned may be
 * removed.
 */
final class AclComparison {
    private static final String USER_PREFIX = "User:";
    private static final Set<ResourceType> OWNABLE_TYPES =
            Set.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID);

    private final AccessPolicy policy;
    private final Set<AclBinding> seen;
    private final Set<AclBinding> declared = new HashSet<>();
    private final AclIndex wanted;
    private final Set<String> principals = new HashSet<>();
    /** The existing ACLs that are neither declared nor implied by a declared ACL. */
    private final List<AclBinding> undeclared = new ArrayList<>();
    /** The existing ACLs, without those that are undeclared and owned. An ACL that is to be removed must not satisfy a declaration. */
    private final AclIndex staying;

    private final AclIndex undeclaredDenials;
    /** The existing ACLs of all principals, to find resources without any. Empty unless such resources may be open to everyone. */
    private final AclIndex aclsOfAllPrincipals;
    /** As {@link #aclsOfAllPrincipals}, after the declared ACLs have been created and the undeclared, owned ones removed. */
    private final AclIndex aclsOfAllPrincipalsAfter;

    private final HostRanges ranges;
    private final NeededDenials neededDenials;
    private final boolean mayBeOpen;
    private final Map<AclBinding, String> blockedGrantByDenial = new LinkedHashMap<>();
    private final List<AccessDrift> drifts = new ArrayList<>();

    private AclComparison(
            AccessPolicy policy, Collection<AclBinding> acls, WithoutAcls withoutAcls, HostRanges ranges) {
        this.policy = policy;
        this.ranges = ranges;
        this.seen = new HashSet<>(acls);
        policy.grants().forEach(grant -> {
            principals.add(grant.principal());
            declared.addAll(grant.acls());
        });
        this.wanted = new AclIndex(declared);
        for (AclBinding acl : acls) {
            if (!declared.contains(acl) && !(AclRules.allows(acl) && isImpliedBy(acl, wanted))) {
                undeclared.add(acl);
            }
        }
        Set<AclBinding> toRemove = undeclared.stream().filter(this::isOwned).collect(Collectors.toSet());
        List<AclBinding> kept =
                acls.stream().filter(acl -> !toRemove.contains(acl)).toList();
        this.staying = new AclIndex(kept);
        this.undeclaredDenials = new AclIndex(
                undeclared.stream().filter(acl -> !AclRules.allows(acl)).toList());
        this.neededDenials = new NeededDenials(
                undeclared.stream().filter(acl -> !toRemove.contains(acl)).toList(), declared, ranges);
        // A resource's first and last ACL matter only if resources without ACLs may be open to everyone.
        this.mayBeOpen = withoutAcls == WithoutAcls.PERHAPS_ALLOWED;
        this.aclsOfAllPrincipals = AclIndex.ignoringPrincipals(mayBeOpen ? acls : List.of());
        this.aclsOfAllPrincipalsAfter = AclIndex.ignoringPrincipals(
                mayBeOpen ? Stream.concat(kept.stream(), declared.stream()).toList() : List.of());
    }

    static List<AccessDrift> findDrifts(
            AccessPolicy policy, Collection<AclBinding> acls, WithoutAcls withoutAcls, HostRanges ranges) {
        AclComparison comparison = new AclComparison(policy, acls, withoutAcls, ranges);
        policy.grants().forEach(grant -> comparison.addGrantDrifts(grant, withoutAcls));
        comparison.undeclared.forEach(comparison::addUndeclaredAclDrift);
        return comparison.drifts;
    }

    private void addGrantDrifts(AccessGrant grant, WithoutAcls withoutAcls) {
        grant.roles()
                .forEach((role, names) -> names.forEach(name -> grant.hosts().forEach(host -> {
                    String what = role.word()
                            + (role.isClusterWide() ? "" : " " + name)
                            + (host.equals("*") ? "" : " from " + host);
                    addAllowDrifts(grant, what, role.acls(grant.principal(), host, name), withoutAcls);
                })));
        for (AclBinding acl : grant.rawAcls()) {
            if (AclRules.allows(acl)) {
                addAllowDrifts(grant, AclText.of(acl), List.of(acl), withoutAcls);
            } else if (ranges.mayIgnore(acl)) {
                drifts.add(HostRanges.drift(acl));
            } else if (!seen.contains(acl)) {
                drifts.add(new AccessDrift(
                        Kind.MISSING_DENIAL,
                        grant.principal(),
                        "missing DENY ACL: " + AclText.of(acl),
                        "create it with consent: it may revoke access that is in use"
                                + (mayBeOpen
                                                && !describeResourcesWithoutAcl(List.of(acl), aclsOfAllPrincipals)
                                                        .isEmpty()
                                        ? ", and as the resource's first ACL it may lock out all"
                                                + " other principals (allow.everyone.if.no.acl.found)"
                                        : ""),
                        List.of(new AccessStep.CreateAcl(acl))));
            }
        }
    }

    /**
     * Adds drifts for the ALLOW ACLs that are missing or have an unsupported host. Also records the undeclared DENY ACLs that block them,
     * which {@link #addUndeclaredAclDrift} reports afterwards.
     */
    private void addAllowDrifts(AccessGrant grant, String what, List<AclBinding> needed, WithoutAcls withoutAcls) {
        needed.stream().filter(ranges::mayIgnore).map(HostRanges::drift).forEach(drifts::add);
        List<AclBinding> missing = needed.stream()
                .filter(acl -> !ranges.mayIgnore(acl) && !seen.contains(acl) && !isProvided(acl))
                .toList();
        if (!missing.isEmpty()) {
            String firstOn =
                    withoutAcls == WithoutAcls.DENIED ? "" : describeResourcesWithoutAcl(missing, aclsOfAllPrincipals);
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
        needed.forEach(acl -> undeclaredDenials
                .touching(grant.principal(), acl.pattern())
                .filter(denial -> AclRules.beats(denial, acl))
                .forEach(denial -> blockedGrantByDenial.putIfAbsent(denial, "'" + what + "' of " + grant.principal())));
    }

    /**
     * Whether an existing ACL already grants this one. A wider ACL (a wildcard, a prefix or the operation ALL) counts only if it is
     * declared, because its creator could remove it without knowing who relies on it.
     */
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

    /** Names those resources of the given ACLs that no ACL in the index covers. Empty if there are none. */
    private static String describeResourcesWithoutAcl(List<AclBinding> acls, AclIndex ofAnybody) {
        return acls.stream()
                .map(AclBinding::pattern)
                .filter(pattern ->
                        ofAnybody.covering(ANYBODY, pattern).findAny().isEmpty())
                .map(AclText::describe)
                .distinct()
                .collect(Collectors.joining(", "));
    }

    private void addUndeclaredAclDrift(AclBinding acl) {
        String blockedGrant = blockedGrantByDenial.get(acl);
        String principal = acl.entry().principal();
        if (isOwned(acl)) {
            boolean isAllow = AclRules.allows(acl);
            Optional<AclBinding> restricted = isAllow ? Optional.empty() : neededDenials.restrictedBy(acl);
            drifts.add(new AccessDrift(
                    isAllow ? Kind.UNDECLARED_RIGHT : Kind.UNDECLARED_DENIAL,
                    principal,
                    "undeclared ACL: " + AclText.of(acl)
                            + (blockedGrant == null ? "" : ", which blocks " + blockedGrant),
                    restricted
                            .map(
                                    allow ->
                                            "it is not removed, because it restricts an ALLOW ACL that this policy does not own: "
                                                    + AclText.of(allow)
                                                    + "; declare the DENY ACL to keep it, or declare the access that it denies to remove it")
                            .orElseGet(() -> "declare it, or remove it with consent" + lastAclWarning(acl)),
                    restricted.isPresent() ? List.of() : List.of(new AccessStep.RemoveAcl(acl))));
        } else if (blockedGrant != null && ranges.mayIgnore(acl)) {
            drifts.add(HostRanges.driftOfBlockingDenial(acl, blockedGrant));
        } else if (blockedGrant != null) {
            drifts.add(new AccessDrift(
                    Kind.DENIED_RIGHT,
                    principal,
                    AclText.of(acl) + " blocks " + blockedGrant + ": DENY takes precedence over ALLOW",
                    "ask its owner to remove it; this policy does not own the resource",
                    List.of()));
        } else if (principals.contains(principal)) {
            drifts.add(new AccessDrift(
                    Kind.OTHER_RIGHT,
                    principal,
                    "undeclared ACL on a resource that this policy does not own: " + AclText.of(acl),
                    "no action needed if it is managed elsewhere",
                    List.of()));
        } else if (allowsMoreThanDescribing(acl) && alsoMatchesOwnedNames(acl.pattern())) {
            drifts.add(new AccessDrift(
                    Kind.WIDER_RIGHT,
                    principal,
                    "undeclared ACL that also applies to names that this policy owns: " + AclText.of(acl),
                    "declare it if it is intended, or ask its owner to narrow it; this policy does not own all that it matches",
                    List.of()));
        } else if (allowsMoreThanDescribing(acl) && opensAllOrDeclaredResourcesToEveryone(acl)) {
            drifts.add(new AccessDrift(
                    Kind.WIDER_RIGHT,
                    principal,
                    "undeclared ACL that gives access to every user: " + AclText.of(acl),
                    "declare it if it is intended, or ask its owner to narrow it; this policy does not own the resource",
                    List.of()));
        } else if (allowsMoreThanDescribing(acl) && isOwnedUser(principal)) {
            drifts.add(new AccessDrift(
                    Kind.OWNED_USER_RIGHT,
                    principal,
                    "undeclared ACL of an owned user on a resource that this policy does not own: " + AclText.of(acl),
                    "if the user should no longer have this access, ask the resource's owner to remove the ACL",
                    List.of()));
        }
    }

    private static boolean allowsMoreThanDescribing(AclBinding acl) {
        AclOperation operation = acl.entry().operation();
        return AclRules.allows(acl) && operation != AclOperation.DESCRIBE && operation != AclOperation.DESCRIBE_CONFIGS;
    }

    /** Whether a pattern that is not owned as a whole matches some owned topics, groups or transactional ids. */
    private boolean alsoMatchesOwnedNames(ResourcePattern pattern) {
        boolean isPrefixed = pattern.patternType() == PatternType.PREFIXED;
        return OWNABLE_TYPES.contains(pattern.resourceType())
                && (isPrefixed || pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE))
                && policy.owned()
                        .overlap(Ownership.of((isPrefixed ? pattern.name() : "") + "*"))
                        .isPresent();
    }

    /** Such an ACL makes the declared grants pointless, even if the policy owns no names. */
    private boolean opensAllOrDeclaredResourcesToEveryone(AclBinding acl) {
        return acl.entry().principal().equals(ANYBODY)
                && (acl.pattern().name().equals(ResourcePattern.WILDCARD_RESOURCE)
                        || wanted.overlapping(acl).findAny().isPresent());
    }

    private boolean isOwnedUser(String principal) {
        return principal.startsWith(USER_PREFIX) && policy.owned().owns(principal.substring(USER_PREFIX.length()));
    }

    /**
     * A clause for the remedy if removing the ACL would leave its resource without ACLs, and so perhaps open to everyone. Otherwise empty.
     */
    private String lastAclWarning(AclBinding acl) {
        return mayBeOpen
                        && describeResourcesWithoutAcl(List.of(acl), aclsOfAllPrincipalsAfter)
                                        .length()
                                > 0
                ? "; it is the last ACL on " + AclText.describe(acl.pattern())
                        + ", which may then be open to all principals, so that resource needs its own consent"
                : "";
    }

    private boolean isOwned(AclBinding acl) {
        return policy.owned().owns(acl.pattern());
    }

    private static boolean isImpliedBy(AclBinding acl, AclIndex index) {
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
