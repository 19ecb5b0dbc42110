// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;

/** Finds DENY ACLs that must stay, because they restrict an ALLOW ACL that the file neither declares nor owns. */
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

    /** An ALLOW ACL that would grant something without this DENY ACL that the file does not grant. */
    Optional<AclBinding> restrictedBy(AclBinding denial) {
        return foreign.overlapping(denial)
                .filter(allow -> Stream.of(AclOperation.values())
                        .filter(operation -> AclRules.matches(denial, operation) && AclRules.matches(allow, operation))
                        .anyMatch(operation -> !isDecided(operation, denial, allow)))
                .findFirst();
    }

    /**
     * Whether the file grants, or another DENY ACL denies, the requests that both ACLs match. For each of principal, resource and host,
     * it is enough to cover that of either ACL.
     */
    private boolean isDecided(AclOperation operation, AclBinding denial, AclBinding allow) {
        return Stream.of(denial.entry().principal(), allow.entry().principal())
                .flatMap(principal -> Stream.of(denial.pattern(), allow.pattern())
                        .flatMap(pattern -> deciding.covering(principal, pattern)))
                .anyMatch(other -> AclRules.matches(other, operation)
                        && (AclRules.coversHost(other, denial) || AclRules.coversHost(other, allow)));
    }
}
