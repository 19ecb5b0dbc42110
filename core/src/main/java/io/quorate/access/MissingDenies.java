// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;

/** The declared DENY ACLs that the cluster lacks and that a plan does not create. */
final class MissingDenies {
    private static final String ANYBODY = "User:*";

    private final AclIndex byPrincipal;
    private final List<AclBinding> all;

    MissingDenies(AccessReport report, Set<AccessStep> planned) {
        this.all = created(report.violations().stream()
                        .flatMap(drift -> drift.steps().stream())
                        .filter(step -> !planned.contains(step)))
                .filter(acl -> !AclRules.allows(acl))
                .toList();
        this.byPrincipal = new AclIndex(all);
    }

    /** Finds one that would take away a part of what the steps of a drift allow. */
    Optional<AclBinding> restricting(AccessDrift drift) {
        return created(drift.steps().stream())
                .filter(AclRules::allows)
                .flatMap(allow -> overlapping(allow).filter(deny -> AclRules.beats(deny, allow)))
                .findFirst();
    }

    private Stream<AclBinding> overlapping(AclBinding allow) {
        String principal = allow.entry().principal();
        Stream<String> affected = principal.equals(ANYBODY)
                ? all.stream().map(deny -> deny.entry().principal()).distinct()
                : Stream.of(principal);
        return affected.flatMap(name -> byPrincipal.touching(name, allow.pattern()));
    }

    private static Stream<AclBinding> created(Stream<AccessStep> steps) {
        return steps.filter(AccessStep.CreateAcl.class::isInstance).map(step -> ((AccessStep.CreateAcl) step).acl());
    }
}
