// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclBinding;

/**
 * What a plan assumes beyond its steps, so that applying it can notice what others have changed in the meantime.
 *
 * @param target the ACLs that the cluster would have had with every drift removed
 * @param ignored those of the target that brokers may never match, so they count as missing even if they exist
 * @param isGiven tests whether a consent was given for the plan
 * @param warnings the warning of each step that has one
 */
record AccessPlanBasis(
        Set<AclBinding> target,
        Set<AclBinding> ignored,
        Predicate<AccessConsent> isGiven,
        Map<AccessStep, String> warnings) {
    AccessPlanBasis(Set<AclBinding> target, Set<AclBinding> ignored, Predicate<AccessConsent> isGiven) {
        this(target, ignored, isGiven, Map.of());
    }

    AccessPlanBasis withWarnings(Map<AccessStep, String> byStep) {
        return new AccessPlanBasis(target, ignored, isGiven, Map.copyOf(byStep));
    }
}
