// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.access.AccessConsent;
import io.quorate.access.AccessGrant;
import io.quorate.access.AccessPolicy;
import io.quorate.access.AccessState;
import io.quorate.backup.AccessBackup;
import io.quorate.cluster.Observed;
import io.quorate.topic.Ownership;
import io.quorate.topic.Risk;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** A random cluster and declaration, from so few names that their ACLs often overlap. */
final class RandomAcls {
    private static final List<String> PRINCIPALS = List.of("User:a", "User:a", "User:b", "User:*");
    private static final Map<String, ResourcePattern> PATTERNS = new java.util.TreeMap<>(Map.of(
            "literal topic *", new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL),
            "prefixed topic s", new ResourcePattern(ResourceType.TOPIC, "s", PatternType.PREFIXED),
            "prefixed topic sa", new ResourcePattern(ResourceType.TOPIC, "sa", PatternType.PREFIXED),
            "literal topic s", new ResourcePattern(ResourceType.TOPIC, "s", PatternType.LITERAL),
            "literal topic sa", new ResourcePattern(ResourceType.TOPIC, "sa", PatternType.LITERAL),
            "literal topic t", new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
            "literal cluster kafka-cluster",
                    new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL)));

    final Random random;
    final boolean isOpen;
    final Set<AclBinding> existing;
    final Set<AclBinding> declared;
    private final String owns;

    RandomAcls(long seed) {
        random = new Random(seed);
        isOpen = random.nextBoolean();
        owns = oneOf(List.of("*", "*", "s*", "sa*", "nothing"));
        existing = acls(7);
        declared = acls(5);
        existing.stream().filter(acl -> random.nextInt(4) == 0).forEach(declared::add);
    }

    <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    Set<AclBinding> acls(int bound) {
        Set<AclBinding> acls = new LinkedHashSet<>();
        for (int left = random.nextInt(bound); left > 0; left--) {
            acls.add(new AclBinding(
                    oneOf(List.copyOf(PATTERNS.values())),
                    new AccessControlEntry(
                            oneOf(PRINCIPALS),
                            oneOf(List.of("*", "*", "*", "127.0.0.1", "127.0.0.2")),
                            oneOf(List.of(
                                    AclOperation.ALL, AclOperation.READ, AclOperation.WRITE, AclOperation.DESCRIBE)),
                            random.nextInt(5) < 2 ? AclPermissionType.DENY : AclPermissionType.ALLOW)));
        }
        return acls;
    }

    AccessPolicy policy() {
        AccessPolicy.Builder policy = AccessPolicy.builder().owned(Ownership.of(owns));
        declared.forEach(acl -> policy.grant(AccessGrant.to(acl.entry().principal())
                .acl(acl.pattern(), acl.entry())
                .build()));
        return policy.build();
    }

    /** What the file says: its own ACLs, and those of the cluster on names that it does not own. */
    Set<AclBinding> ofFile() {
        Set<AclBinding> acls = new HashSet<>(declared);
        acls.addAll(foreign());
        return acls;
    }

    /** The ACLs of the cluster on names that the file does not own. */
    List<AclBinding> foreign() {
        String prefix = owns.replace("*", "");
        return existing.stream()
                .filter(acl -> !acl.pattern().name().startsWith(prefix))
                .toList();
    }

    /** What the file itself allows. A foreign ALLOW ACL grants nothing here, but its resource still has an ACL. */
    Set<AclBinding> grantedByFile() {
        Set<AclBinding> acls = new HashSet<>(declared);
        AccessControlEntry nobody =
                new AccessControlEntry("User:nobody", "*", AclOperation.READ, AclPermissionType.ALLOW);
        foreign()
                .forEach(acl -> acls.add(
                        acl.entry().permissionType() == AclPermissionType.DENY
                                ? acl
                                : new AclBinding(acl.pattern(), nobody)));
        return acls;
    }

    AccessState state(Collection<AclBinding> acls) {
        return new AccessState(
                "here",
                new AccessBackup(
                        Observed.present(List.copyOf(acls)), Observed.present(List.of()), Observed.present(Map.of())),
                isOpen ? AccessState.WithoutAcls.PERHAPS_ALLOWED : AccessState.WithoutAcls.DENIED);
    }

    Set<AccessConsent> consents(double share) {
        Set<AccessConsent> consents = new HashSet<>();
        for (String principal : List.of("User:a", "User:b", "User:*")) {
            for (Risk risk : List.of(Risk.AVAILABILITY, Risk.UNKNOWN_OWNER)) {
                if (random.nextDouble() < share) {
                    consents.add(new AccessConsent(principal, risk));
                }
            }
        }
        return consents;
    }

    static List<AccessConsent> consentsToOpen() {
        return PATTERNS.keySet().stream()
                .map(resource -> new AccessConsent(resource, Risk.UNKNOWN_OWNER))
                .toList();
    }
}
