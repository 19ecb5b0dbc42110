// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.verify;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.reassignment.plan.MovementBound;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of checking a reassignment plan. The code that checks the plan is independent of the planner.
 *
 * @param findings the errors in the plan, each with the values involved; empty if its figures are correct and it violates no constraint
 * @param drift the changes in the cluster since the plan was made; empty if there are none
 * @param recomputed the number of replicas and bytes that the plan moves, as counted by the check, with a lower bound for each. No plan
 *     with the same constraints and balance can move less than a proven bound. The check tests the plan's {@link MovementBound#proof()}
 *     against the load of the brokers listed in {@link MovementBound#cut()}, if any. The check cannot recompute every bound. For example,
 *     with a {@code POOLS} or {@code FLOW_DUAL} proof, the bounds here are not proven and only repeat the amounts moved
 */
public record PlanVerification(List<String> findings, List<String> drift, MovementBound recomputed) {
    /** Copies the lists. */
    public PlanVerification {
        findings = List.copyOf(findings);
        drift = List.copyOf(drift);
    }

    /** {@return whether all figures and rules are verified, and the cluster has not changed since the plan was made} */
    public boolean holds() {
        return findings.isEmpty() && drift.isEmpty();
    }

    /** {@return the result as human-readable text, with one line per finding, or a single line if there are no findings} */
    public String describe() {
        return holds()
                ? "The plan is valid."
                : "The plan failed verification:\n"
                        + Stream.concat(Repeats.similar(findings).stream(), Repeats.similar(drift).stream())
                                .map(found -> "- " + found)
                                .collect(Lines.joining());
    }
}
