// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.text.Repeats;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of checking a plan with code that is independent of the planner.
 *
 * @param findings what is wrong with the plan, each with values; empty if all figures and rules hold
 * @param drift the changes in the cluster since the plan was made; empty if there are none
 * @param recomputed the recounted moves and bytes, with lower bounds derived from the brokers in the plan's proof
 */
public record PlanVerification(List<String> findings, List<String> drift, MovementBound recomputed) {
    /** Copies the lists. */
    public PlanVerification {
        findings = List.copyOf(findings);
        drift = List.copyOf(drift);
    }

    /**
     * Returns whether all figures and rules are verified, and the cluster has not changed since the plan was made.
     *
     * @return {@code true} if nothing was found
     */
    public boolean holds() {
        return findings.isEmpty() && drift.isEmpty();
    }

    /**
     * Returns the result as human-readable text.
     *
     * @return a line, or one for each thing that was found
     */
    public String describe() {
        return holds()
                ? "The plan is valid."
                : Stream.concat(Repeats.similar(findings).stream(), Repeats.similar(drift).stream())
                        .map(found -> "- " + found)
                        .collect(Collectors.joining("\n", "The plan failed verification:\n", ""));
    }
}
