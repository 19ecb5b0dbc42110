// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.access.internal.AclIndex;
import io.quorate.access.internal.AclRules;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Finds, for {@link AclComparison}, undeclared DENY ACLs that must stay because they restrict an ALLOW ACL that the policy neither declares
 * nor owns.
 */
final class NeededDenials {
    private final AclIndex foreign;
    private final AclIndex deciding;

    /**
     * @param foreign the ACLs that are neither declared nor owned
     * @param declared the declared ACLs
     */
    NeededDenials(Collection<AclBinding> foreign, Collection<AclBinding> declared, HostRanges ranges) {
        this.foreign = new AclIndex(foreign.stream().filter(AclRules::allows).toList());
        this.deciding =
                new AclIndex(Stream.concat(declared.stream(), foreign.stream().filter(acl -> !AclRules.allows(acl)))
                        .filter(acl -> !ranges.mayIgnore(acl))
                        .toList());
    }

    /** Finds a foreign ALLOW ACL that, without this DENY ACL, would grant access that the policy does not declare. */
    Optional<AclBinding> restrictedBy(AclBinding denial) {
        return foreign.overlapping(denial)
                .filter(allow -> Stream.of(AclOperation.values())
                        .filter(operation -> AclRules.matches(denial, operation) && AclRules.matches(allow, operation))
                        .anyMatch(operation -> !isDecided(operation, denial, allow)))
                .findFirst();
    }

    /**
     * Whether a declared ACL or a foreign DENY ACL already decides the requests that both given ACLs match. For each of principal, resource
     * and host, it is enough to cover that of either ACL.
     */
    private boolean isDecided(AclOperation operation, AclBinding denial, AclBinding allow) {
        return Stream.of(denial.entry().principal(), allow.entry().principal())
                .flatMap(principal -> Stream.of(denial.pattern(), allow.pattern())
                        .flatMap(pattern -> deciding.covering(principal, pattern)))
                .anyMatch(other -> AclRules.matches(other, operation)
                        && (AclRules.coversHost(other, denial) || AclRules.coversHost(other, allow)));
    }
}
