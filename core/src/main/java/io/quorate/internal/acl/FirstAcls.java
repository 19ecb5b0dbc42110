// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.acl;

import io.quorate.cluster.ClusterState;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Finds new ACLs that would be the first on their resource. With {@code allow.everyone.if.no.acl.found=true}, a resource is open to
 * everyone only while it has no ACL, so its first ACL locks out the principals that no ACL allows.
 *
 * <p>Access plans, direct edits of ACLs and restores state this risk before they create ACLs. Otherwise granting access to one application
 * could silently stop all others.
 */
public final class FirstAcls {
    private static final String LOCKOUT_RISK = "may lock out all other principals";
    public static final String OPEN_WITHOUT_ACLS = "allow.everyone.if.no.acl.found";

    private final Set<ResourcePattern> existingPatterns;

    /** Takes the ACLs that the cluster has before the change. */
    public FirstAcls(Collection<AclBinding> existing) {
        this.existingPatterns = existing.stream().map(AclBinding::pattern).collect(Collectors.toSet());
    }

    /**
     * Returns whether resources without ACLs may be open to everyone. Brokers reveal that the config is set, but not its value, so the
     * answer is true if any broker has the key, or if the configs of some broker were not read.
     */
    public static boolean mayBeOpenWithoutAcls(ClusterState cluster) {
        return !cluster.brokerConfigs().isComplete()
                || cluster.brokerConfigs().orElse(Map.of()).values().stream()
                        .anyMatch(config -> config.values().containsKey(OPEN_WITHOUT_ACLS));
    }

    /**
     * Returns whether no existing ACL covers everything that this pattern matches. An ACL covers it if it has the same pattern, the
     * wildcard {@code *}, or a prefix of the pattern's name.
     */
    public boolean wouldBeFirstAclOn(ResourcePattern pattern) {
        ResourceType type = pattern.resourceType();
        return !existingPatterns.contains(pattern)
                && !existingPatterns.contains(
                        new ResourcePattern(type, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL))
                && IntStream.rangeClosed(1, pattern.name().length())
                        .mapToObj(end ->
                                new ResourcePattern(type, pattern.name().substring(0, end), PatternType.PREFIXED))
                        .noneMatch(existingPatterns::contains);
    }

    /** Describes the risk of the first ACLs on these resources, as a clause that continues "the first ACL on ...". */
    public static String describeLockoutRisk(Collection<ResourcePattern> patterns) {
        return LOCKOUT_RISK + " (" + OPEN_WITHOUT_ACLS + ")" + describeRiskToNodes(patterns);
    }

    /**
     * Returns a warning to append if the cluster resource is among the patterns, because the nodes can be locked out too; otherwise an
     * empty string.
     */
    public static String describeRiskToNodes(Collection<ResourcePattern> patterns) {
        return patterns.stream().anyMatch(pattern -> pattern.resourceType() == ResourceType.CLUSTER)
                ? "; these can be the brokers and controllers: replication stops unless they are super users or have CLUSTER_ACTION on the cluster"
                : "";
    }
}
