// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static io.quorate.access.internal.AclIndex.ANYBODY;

import io.quorate.access.AccessState.WithoutAcls;
import io.quorate.access.AccessStep.ChangeLimit;
import io.quorate.access.AccessStep.CreateAcl;
import io.quorate.access.AccessStep.RemoveAcl;
import io.quorate.access.internal.AclIndex;
import io.quorate.access.internal.AclRules;
import io.quorate.internal.text.NearestName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The planned ACL changes (steps) that would revoke the caller's own permission to describe and alter ACLs and quotas. Only a super user
 * could undo these steps.
 *
 * @param steps the offending steps; empty if there is no risk of lockout
 * @param reason the explanation; empty if there is no risk of lockout
 */
record LockOut(Set<AccessStep> steps, String reason) {
    private static final Set<AclOperation> NEEDED = Set.of(
            AclOperation.DESCRIBE, AclOperation.ALTER, AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS);

    private static final LockOut NONE = new LockOut(Set.of(), "");
    private static final String ANY = "*";

    LockOut {
        steps = Set.copyOf(steps);
    }

    static LockOut of(AccessState state, Collection<AccessStep> planned, Caller caller) {
        List<AccessStep> ofCluster =
                planned.stream().filter(LockOut::isOfCluster).toList();
        if (caller.isSuperUser() || ofCluster.isEmpty()) {
            return NONE;
        }
        Set<AclBinding> before = new HashSet<>(state.access().acls().orElse(List.of()));
        before.removeIf(acl -> !isOfCluster(acl));
        CallerPermissions named = new CallerPermissions(before, caller, state.withoutAcls());
        Optional<String> doubt = named.doubtAboutCallerName();
        CallerPermissions control =
                doubt.isEmpty() ? named : new CallerPermissions(before, Caller.unknown(), state.withoutAcls());
        if (control.keepsPermissionsAfter(ofCluster) && control.keepsPermissionsAfter(firstWritten(ofCluster))) {
            return NONE;
        }
        // Refuse only the revoking steps, unless the granting steps alone lock the caller out, which they can by
        // creating the first ACL on the cluster resource.
        List<AccessStep> revoking =
                ofCluster.stream().filter(LockOut::revokesAccess).toList();
        List<AccessStep> granting =
                ofCluster.stream().filter(step -> !revoking.contains(step)).toList();
        return new LockOut(
                new HashSet<>(control.keepsPermissionsAfter(granting) ? revoking : ofCluster),
                doubt.map(why -> "it may lock the caller out of the cluster, and " + why)
                        .orElseGet(() -> "it would lock the caller "
                                + caller.principal().orElseThrow() + " out of the cluster; declare 'operate' for that"
                                + " principal first, or apply it as a super user"));
    }

    /**
     * The steps of the first write: new DENY ACLs, and new ALLOW ACLs that none of them restricts. The caller must keep its permissions
     * after this write too, or it could not create the remaining ACLs.
     */
    private static List<AccessStep> firstWritten(List<AccessStep> steps) {
        AclIndex created = new AclIndex(AclGuard.after(List.of(), steps));
        return steps.stream()
                .filter(step -> step instanceof CreateAcl first
                        && (revokesAccess(first)
                                || created.overlapping(first.acl()).allMatch(AclRules::allows)))
                .toList();
    }

    private static boolean isOfCluster(AccessStep step) {
        return switch (step) {
            case CreateAcl created -> isOfCluster(created.acl());
            case RemoveAcl removed -> isOfCluster(removed.acl());
            case ChangeLimit _ -> false;
        };
    }

    private static boolean isOfCluster(AclBinding acl) {
        return acl.pattern().resourceType() == ResourceType.CLUSTER;
    }

    private static boolean revokesAccess(AccessStep step) {
        return switch (step) {
            case CreateAcl created -> !AclRules.allows(created.acl());
            case RemoveAcl removed -> AclRules.allows(removed.acl());
            case ChangeLimit _ -> false;
        };
    }

    /**
     * Checks that the caller keeps each needed permission that it has on the cluster resource, from every host. For an unknown caller,
     * every principal must keep them.
     */
    private record CallerPermissions(Set<AclBinding> before, Caller caller, WithoutAcls withoutAcls) {
        /** Why the caller's name cannot be relied on. A misspelled name has nothing to lose, so it would pass every check. */
        Optional<String> doubtAboutCallerName() {
            if (caller.principal().isEmpty()) {
                return Optional.of("the caller is unknown; name it with as(Caller.of(...)) or --as, and plan again");
            }
            String name = caller.principal().orElseThrow();
            if (!name.contains(":")) {
                return Optional.of("the caller '" + name + "' has no principal type; write User:" + name);
            }
            boolean hasControl = Stream.concat(
                            Stream.of(ANY),
                            before.stream().map(acl -> acl.entry().host()))
                    .anyMatch(host -> isAllowed(before, name, host, AclOperation.ALTER));
            // Any other caller who can read ACLs without one of its own is a super user.
            return NearestName.find(
                            name,
                            before.stream().map(acl -> acl.entry().principal()).toList())
                    .filter(meant -> !hasControl)
                    .map(meant -> "no ACL lets the caller " + name + " alter the cluster; correct the name (to " + meant
                            + "?), or name a super user with Caller.superUser() or --as super-user");
        }

        boolean keepsPermissionsAfter(List<AccessStep> steps) {
            Set<AclBinding> after = AclGuard.after(before, steps);
            Set<AclBinding> all = new HashSet<>(before);
            all.addAll(after);
            Set<String> principals = new TreeSet<>();
            Set<String> hosts = new TreeSet<>(Set.of(ANY));
            all.forEach(acl -> {
                principals.add(acl.entry().principal());
                hosts.add(acl.entry().host());
            });
            principals.add(ANYBODY);
            Collection<String> possibleCallers =
                    caller.principal().<Collection<String>>map(List::of).orElse(principals);
            List<Predicate<Set<AclBinding>>> rights = new ArrayList<>();
            possibleCallers.forEach(who -> hosts.forEach(
                    host -> NEEDED.forEach(operation -> rights.add(acls -> isAllowed(acls, who, host, operation)))));
            return rights.stream().noneMatch(right -> right.test(before) && !right.test(after));
        }

        private boolean isAllowed(Set<AclBinding> acls, String who, String host, AclOperation operation) {
            if (acls.isEmpty()) {
                return withoutAcls == WithoutAcls.PERHAPS_ALLOWED;
            }
            boolean allowed = false;
            for (AclBinding acl : acls) {
                if (concerns(acl, who, host)) {
                    AclOperation named = acl.entry().operation();
                    if (AclRules.allows(acl)) {
                        allowed |= AclRules.implies(named, operation);
                    } else if (named == operation || named == AclOperation.ALL) {
                        return false;
                    }
                }
            }
            return allowed;
        }

        private boolean concerns(AclBinding acl, String who, String host) {
            String principal = acl.entry().principal();
            // A new DENY ACL may match an address through a CIDR range.
            boolean mayDeny = !AclRules.allows(acl)
                    && !before.contains(acl)
                    && !host.equals(ANY)
                    && AclRules.hostsMayOverlap(acl.entry().host(), host);
            return (principal.equals(who) || principal.equals(ANYBODY))
                    && (mayDeny
                            || acl.entry().host().equals(host)
                            || acl.entry().host().equals(ANY));
        }
    }
}
