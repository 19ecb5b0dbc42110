// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.degraded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** The planner and its verifier agree on degraded clusters. The other properties of this package show that the plans are sound. */
class VerificationProperties {
    @Property(tries = 1000)
    void verifyAcceptsEveryPlanOfThePlanner(@ForAll long seed) {
        RandomInput input = new RandomInput(seed);
        Outcome outcome = Outcome.of(input, input.request(input.anyGoal()));

        assertThat(PlanVerifier.verify(outcome.plan(), outcome.plan().before()).findings())
                .as("%s", outcome)
                .isEmpty();
    }
}
