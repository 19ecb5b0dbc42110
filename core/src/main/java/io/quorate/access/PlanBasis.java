// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclBinding;

/**
 * What a plan assumes beyond its steps, so that applying it can notice what others have changed in the meantime.
 *
 * @param target the ACLs that the cluster would have had with every drift removed
 * @param ignored those of the target that brokers may never match, so they count as missing even if they exist
 * @param isGiven whether the plan was made with a consent
 */
record PlanBasis(Set<AclBinding> target, Set<AclBinding> ignored, Predicate<AccessConsent> isGiven) {
    /** Steps that the caller has put together have no other target than their own result, and count as consented to. */
    static PlanBasis of(List<AccessStep> steps, List<AclBinding> current) {
        return steps instanceof Steps planned
                ? planned.basis
                : new PlanBasis(AclGuard.after(current, steps), Set.of(), consent -> true);
    }

    /** An immutable list of steps that keeps its basis. {@link AccessChanges} is a released record and cannot get a component. */
    static final class Steps extends AbstractList<AccessStep> implements RandomAccess {
        private final List<AccessStep> steps;
        private final PlanBasis basis;

        Steps(List<AccessStep> steps, PlanBasis basis) {
            this.steps = List.copyOf(steps);
            this.basis = basis;
        }

        @Override
        public AccessStep get(int index) {
            return steps.get(index);
        }

        @Override
        public int size() {
            return steps.size();
        }
    }
}
