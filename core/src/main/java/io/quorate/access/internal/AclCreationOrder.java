// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.internal;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;

/**
 * The order in which missing ACLs may be created, so that nobody gains a permission that the complete set denies. A restore follows it, as
 * the plan of a policy does. It does not judge the first ACL of a resource, which has a consent of its own.
 *
 * @param missing the ACLs that the cluster should get
 */
public record AclCreationOrder(List<AclBinding> missing) {
    /** Copies the list. */
    public AclCreationOrder {
        missing = List.copyOf(missing);
    }

    /**
     * Finds the ALLOW ACLs that must wait for a DENY.
     *
     * @param created those of the missing ACLs that have been created since
     * @return the reason for each ACL that must wait; all others may be created, in any order
     */
    public Map<AclBinding, String> findWaiting(Collection<AclBinding> created) {
        Set<AclBinding> existing = Set.copyOf(created);
        AclIndex absent = new AclIndex(missing.stream()
                .distinct()
                .filter(acl -> !existing.contains(acl))
                .toList());
        AclOrderRules rules = new AclOrderRules(absent, new AclIndex(List.of()), Set.of());
        Map<AclBinding, String> reasons = new HashMap<>();
        missing.forEach(acl -> rules.objectionToCreating(acl).ifPresent(reason -> reasons.put(acl, reason.message())));
        return Map.copyOf(reasons);
    }
}
