// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.internal;

import io.quorate.internal.acl.AclText;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;

/**
 * Says for which other ACL the creation or removal of an ACL must wait, so that no principal can do what neither the current nor the
 * target ACLs allow. The plans of policies and restores follow these rules.
 *
 * @param missing the target's ACLs that do not exist yet, or that brokers may never match
 * @param unwanted the existing ACLs that are not in the target
 * @param ignored the target's ACLs that brokers may never match
 */
public record AclOrderRules(AclIndex missing, AclIndex unwanted, Set<AclBinding> ignored) {
    public Optional<Reason> objectionToCreating(AclBinding acl) {
        return AclRules.allows(acl)
                ? waitsFor("the DENY ACL that restricts it", missing, acl, false)
                : Optional.empty();
    }

    public Optional<Reason> objectionToRemoving(AclBinding acl) {
        return AclRules.allows(acl)
                ? waitsFor("the ALLOW ACL that replaces it", missing, acl, true)
                : waitsFor("the DENY ACL that replaces it", missing, acl, false)
                        .or(() -> waitsFor("the removal of the ALLOW ACL that it restricts", unwanted, acl, true));
    }

    /**
     * Returns a reason to wait if {@code others} has an ALLOW ACL ({@code matchAllowAcls}) or a DENY ACL (otherwise) that overlaps the
     * given ACL.
     */
    private Optional<Reason> waitsFor(String what, AclIndex others, AclBinding acl, boolean matchAllowAcls) {
        return others.overlapping(acl)
                .filter(other -> AclRules.allows(other) == matchAllowAcls)
                .findFirst()
                .map(other -> Reason.of(
                        Problem.Kind.UNSAFE,
                        new Subject.Acl(AclText.of(acl)),
                        "it waits for " + what + ": " + AclText.of(other)
                                + (ignored.contains(other) ? ", whose CIDR range brokers may never match" : "")));
    }
}
