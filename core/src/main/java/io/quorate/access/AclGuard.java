// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.access.AccessStep.ChangeLimit;
import io.quorate.access.AccessStep.CreateAcl;
import io.quorate.access.AccessStep.RemoveAcl;
import io.quorate.access.internal.AclIndex;
import io.quorate.access.internal.AclOrderRules;
import io.quorate.internal.acl.AclText;
import io.quorate.internal.acl.FirstAcls;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.topic.Risk;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourcePattern;

/**
 * Decides which ACL steps must wait, so that no principal can do what neither the current nor the target ACLs allow. Steps that pass
 * the same guard are safe in any order, and if only some of them succeed. {@link AccessPlanning} uses it while planning, and
 * {@link AccessChanges#waiting} before the writes.
 */
final class AclGuard {
    private final AclOrderRules order;
    private final Optional<OpenByDefault> openByDefault;

    /** For brokers that may allow everything on a resource without ACLs. The indexes ignore principals. */
    private record OpenByDefault(
            AclIndex current, AclIndex staying, AclIndex missing, Predicate<AccessConsent> isGiven) {}

    /**
     * @param current the ACLs that exist
     * @param steps all steps of the plan: a removal whose request failed may still have happened
     */
    AclGuard(
            Set<AclBinding> current,
            Collection<AccessStep> steps,
            AccessPlanBasis basis,
            AccessState.WithoutAcls without) {
        List<AclBinding> absent = basis.target().stream()
                .filter(acl -> !current.contains(acl) || basis.ignored().contains(acl))
                .toList();
        List<AclBinding> unwanted =
                current.stream().filter(acl -> !basis.target().contains(acl)).toList();
        this.order = new AclOrderRules(new AclIndex(absent), new AclIndex(unwanted), basis.ignored());
        if (without == AccessState.WithoutAcls.DENIED) {
            this.openByDefault = Optional.empty();
        } else {
            Set<AclBinding> staying = after(
                    current, steps.stream().filter(RemoveAcl.class::isInstance).toList());
            this.openByDefault = Optional.of(new OpenByDefault(
                    AclIndex.ignoringPrincipals(current),
                    AclIndex.ignoringPrincipals(staying),
                    AclIndex.ignoringPrincipals(absent),
                    basis.isGiven()));
        }
    }

    /** The ACLs that exist once the steps are done. */
    static Set<AclBinding> after(Collection<AclBinding> before, Collection<AccessStep> steps) {
        Set<AclBinding> acls = new LinkedHashSet<>(before);
        for (AccessStep step : steps) {
            switch (step) {
                case CreateAcl created -> acls.add(created.acl());
                case RemoveAcl removed -> acls.remove(removed.acl());
                case ChangeLimit _ -> {}
            }
        }
        return acls;
    }

    /** The consent that lets the last ACL of a resource be removed. */
    static AccessConsent consentToOpen(ResourcePattern pattern) {
        return new AccessConsent(AclText.describe(pattern), Risk.UNKNOWN_OWNER);
    }

    /** Why the step must wait; empty if it may be applied. */
    Optional<Reason> objection(AccessStep step) {
        return switch (step) {
            case CreateAcl created -> objectionToCreating(created.acl());
            case RemoveAcl removed -> objectionToRemoving(removed.acl());
            case ChangeLimit _ -> Optional.empty();
        };
    }

    private Optional<Reason> objectionToCreating(AclBinding acl) {
        return order.objectionToCreating(acl)
                .or(() -> openByDefault.flatMap(brokers -> objectionToFirstAcl(acl, brokers)));
    }

    private Optional<Reason> objectionToRemoving(AclBinding acl) {
        return order.objectionToRemoving(acl)
                .or(() -> openByDefault.flatMap(brokers -> objectionToRemovingLastAcl(acl.pattern(), brokers)));
    }

    private static Optional<Reason> objectionToFirstAcl(AclBinding acl, OpenByDefault brokers) {
        AccessConsent consent = new AccessConsent(acl.entry().principal(), Risk.AVAILABILITY);
        if (brokers.current()
                        .covering(AclIndex.ANYBODY, acl.pattern())
                        .findAny()
                        .isPresent()
                || brokers.isGiven().test(consent)) {
            return Optional.empty();
        }
        return Optional.of(Reason.needsConsent(
                consent.subject(),
                "it would now be the first ACL on " + AclText.describe(acl.pattern())
                        + ", which " + FirstAcls.describeLockoutRisk(List.of(acl.pattern())) + "; consent to "
                        + consent.risk() + " is required for "
                        + consent.subject().text()));
    }

    private static Optional<Reason> objectionToRemovingLastAcl(ResourcePattern pattern, OpenByDefault brokers) {
        if (brokers.staying().covering(AclIndex.ANYBODY, pattern).findAny().isPresent()) {
            return Optional.empty();
        }
        String risk = "no ACL would be left on " + AclText.describe(pattern)
                + ", which may open it to all principals (allow.everyone.if.no.acl.found); ";
        if (brokers.missing().touching(AclIndex.ANYBODY, pattern).findAny().isPresent()) {
            return Optional.of(Reason.of(
                    Problem.Kind.UNSAFE,
                    new Subject.AclResource(AclText.describe(pattern)),
                    risk + "it waits for the missing ACLs of that resource"));
        }
        AccessConsent consent = consentToOpen(pattern);
        return brokers.isGiven().test(consent)
                ? Optional.empty()
                : Optional.of(Reason.needsConsent(
                        consent.subject(),
                        risk + "declare an ACL for it, or consent to " + consent.risk() + " for '"
                                + consent.subject().text() + "'"));
    }
}
