// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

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

/** Finds the ACLs that would close a resource that may be open to everyone, for access plans and restores. */
public final class FirstAcls {
    public static final String RISK = "may lock out all other principals";
    public static final String OPEN_WITHOUT_ACLS = "allow.everyone.if.no.acl.found";

    private final Set<ResourcePattern> existing;

    public FirstAcls(Collection<AclBinding> existing) {
        this.existing = existing.stream().map(AclBinding::pattern).collect(Collectors.toSet());
    }

    /** Whether resources without ACLs may be open. Brokers reveal that the config is set, but not its value. */
    public static boolean mayBeOpen(ClusterState cluster) {
        return !cluster.brokerConfigs().isComplete()
                || cluster.brokerConfigs().orElse(Map.of()).values().stream()
                        .anyMatch(config -> config.values().containsKey(OPEN_WITHOUT_ACLS));
    }

    /** Whether no existing ACL covers all that this pattern matches. */
    public boolean isFirstOn(ResourcePattern pattern) {
        ResourceType type = pattern.resourceType();
        return !existing.contains(pattern)
                && !existing.contains(new ResourcePattern(type, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL))
                && IntStream.rangeClosed(1, pattern.name().length())
                        .mapToObj(end ->
                                new ResourcePattern(type, pattern.name().substring(0, end), PatternType.PREFIXED))
                        .noneMatch(existing::contains);
    }

    /** What the first ACLs on these resources do, as the predicate of a sentence. */
    public static String effect(Collection<ResourcePattern> patterns) {
        return RISK + " (" + OPEN_WITHOUT_ACLS + ")" + onBrokers(patterns);
    }

    /** Empty unless the cluster resource is among them. */
    public static String onBrokers(Collection<ResourcePattern> patterns) {
        return patterns.stream().anyMatch(pattern -> pattern.resourceType() == ResourceType.CLUSTER)
                ? "; these can be the brokers and controllers: replication stops unless they are super users or have CLUSTER_ACTION on the cluster"
                : "";
    }
}
