// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.internal.PlannedSteps;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclBinding;

/**
 * What a plan assumes beyond its steps, so that applying it can notice what others have changed in the meantime.
 *
 * @param target the ACLs that the cluster would have had with every drift removed
 * @param ignored those of the target that brokers may never match, so they count as missing even if they exist
 * @param isGiven whether the plan was made with a consent
 * @param warnings for the steps that have one
 */
record PlanBasis(
        Set<AclBinding> target,
        Set<AclBinding> ignored,
        Predicate<AccessConsent> isGiven,
        Map<AccessStep, String> warnings) {
    PlanBasis(Set<AclBinding> target, Set<AclBinding> ignored, Predicate<AccessConsent> isGiven) {
        this(target, ignored, isGiven, Map.of());
    }

    PlanBasis withWarnings(Map<AccessStep, String> byStep) {
        return new PlanBasis(target, ignored, isGiven, Map.copyOf(byStep));
    }

    /** Steps that the caller has put together have no other target than their own result, and count as consented to. */
    static PlanBasis of(List<AccessStep> steps, List<AclBinding> current) {
        return PlannedSteps.basis(steps, PlanBasis.class)
                .orElseGet(() -> new PlanBasis(AclGuard.after(current, steps), Set.of(), consent -> true));
    }
}
