// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.access.internal.AclIndex;
import io.quorate.access.internal.AclRules;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.QuotaBackup;
import io.quorate.cluster.Gap;
import io.quorate.internal.acl.AclText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourcePattern;

/**
 * Turns the ACLs, quotas and users of a cluster into an {@link AccessPolicy} that declares them. An {@link AccessRole} is the set of ACLs
 * for a typical use, such as reading topics. If a principal has all ACLs of a role, the policy declares that role in their place. The roles
 * {@code STREAMS} and {@code CONNECT} are not detected. The remaining ACLs are declared individually. Applying the policy to the same
 * cluster changes nothing. Get the input from {@code ClusterBackup.access()}. The backup can come from a cluster or a file.
 *
 * @param policy the observed ACLs, quotas and users, as a policy. {@link AccessPolicy#owned()} is empty, so the policy does not take
 *     control of any undeclared resources
 * @param leftOut a message for each item that cannot be declared or could not be read
 */
public record ExistingAccess(AccessPolicy policy, List<String> leftOut) {
    /** The roles that can be recognized from their ACLs. A role that needs more ACLs is tried before one that it includes. */
    private static final List<AccessRole> RECOGNIZED_ROLES = List.of(
            AccessRole.OPERATE,
            AccessRole.INSPECT,
            AccessRole.MONITOR,
            AccessRole.MANAGE_TOPICS,
            AccessRole.REASSIGN,
            AccessRole.MANAGE_GROUPS,
            AccessRole.READ_TOPICS,
            AccessRole.WRITE_TOPICS,
            AccessRole.GROUPS,
            AccessRole.TRANSACTIONS);

    private static final Set<String> ENTITIES = Set.of("user", "client-id", "ip");
    private static final Set<String> LIMITS = Set.of(
            "producer_byte_rate",
            "consumer_byte_rate",
            "request_percentage",
            "controller_mutation_rate",
            "connection_creation_rate");

    /** Copies the list of messages. */
    public ExistingAccess {
        leftOut = List.copyOf(leftOut);
    }

    /**
     * Converts ACLs, quotas and users into a policy.
     *
     * @param access the ACLs, quotas and users from a cluster or a backup
     * @return the policy, and a message for each item that it leaves out
     */
    public static ExistingAccess of(AccessBackup access) {
        List<String> leftOut = new ArrayList<>();
        for (List<Gap> gaps : List.of(
                access.acls().gaps(),
                access.quotas().gaps(),
                access.scramUsers().gaps())) {
            gaps.stream()
                    // A feature that the cluster lacks or has disabled has no entries to declare.
                    .filter(gap -> gap.category() != Gap.Category.UNSUPPORTED || gap.needsNewerClient())
                    .forEach(gap -> leftOut.add("Could not read " + gap.describe()));
        }
        AccessPolicy.Builder policy = AccessPolicy.builder();
        Map<String, Map<String, Set<AclBinding>>> byPrincipal = new TreeMap<>();
        access.acls()
                .orElse(List.of())
                .forEach(acl -> byPrincipal
                        .computeIfAbsent(acl.entry().principal(), _ -> new TreeMap<>())
                        .computeIfAbsent(acl.entry().host(), _ -> new HashSet<>())
                        .add(acl));
        byPrincipal.forEach((principal, byHost) -> byHost.forEach((host, acls) -> {
            try {
                policy.grant(grant(principal, host, acls));
            } catch (IllegalArgumentException e) {
                leftOut.add("ACLs of " + principal + ": " + e.getMessage());
            }
        }));
        access.quotas().orElse(List.of()).forEach(quota -> declareQuota(quota, policy, leftOut));
        access.scramUsers().orElse(Map.of()).forEach((name, mechanisms) -> {
            policy.user(name);
            for (String mechanism : mechanisms.keySet()) {
                try {
                    policy.user(name, mechanism);
                } catch (IllegalArgumentException e) {
                    leftOut.add(String.valueOf(e.getMessage()));
                }
            }
        });
        return new ExistingAccess(policy.build(), leftOut);
    }

    private static void declareQuota(QuotaBackup quota, AccessPolicy.Builder policy, List<String> leftOut) {
        if (quota.entity().isEmpty() || !ENTITIES.containsAll(quota.entity().keySet())) {
            leftOut.add(
                    quota.subject() + ": a policy file supports quotas only for users, client ids and IP addresses");
            return;
        }
        if (quota.entity().containsValue(Optional.of("<default>"))) {
            leftOut.add(quota.subject() + ": a policy file would read this name as the default entity");
            return;
        }
        Map<String, Double> limits = new TreeMap<>(quota.limits());
        limits.keySet().retainAll(LIMITS);
        quota.limits().keySet().stream()
                .filter(key -> !LIMITS.contains(key))
                .forEach(key -> leftOut.add(quota.subject() + ": " + key + ", which is not an Apache Kafka quota"));
        try {
            if (!limits.isEmpty()) {
                policy.quota(new QuotaBackup(quota.entity(), limits));
            }
        } catch (IllegalArgumentException e) {
            leftOut.add(String.valueOf(e.getMessage()));
        }
    }

    private static AccessGrant grant(String principal, String host, Set<AclBinding> acls) {
        AccessGrant.Builder grant = AccessGrant.to(principal);
        if (!host.equals("*")) {
            grant.host(host);
        }
        Set<String> names = new TreeSet<>();
        acls.forEach(acl -> AclText.name(acl.pattern()).ifPresent(names::add));
        names.add(ResourcePattern.WILDCARD_RESOURCE);
        Set<AclBinding> given = new HashSet<>();
        for (AccessRole role : RECOGNIZED_ROLES) {
            for (String name : role.isClusterWide() ? Set.of("*") : names) {
                Collection<AclBinding> needed = role.acls(principal, host, name);
                if (acls.containsAll(needed) && !given.containsAll(needed)) {
                    grant.role(role, name);
                    given.addAll(needed);
                }
            }
        }
        AclIndex index = new AclIndex(given);
        acls.stream()
                .filter(acl -> !given.contains(acl))
                .filter(acl -> !AclRules.allows(acl)
                        || index.covering(principal, acl.pattern()).noneMatch(other -> AclRules.implies(other, acl)))
                .sorted(Comparator.comparing(AclText::of))
                .forEach(acl -> grant.acl(acl.pattern(), acl.entry()));
        return grant.build();
    }
}
