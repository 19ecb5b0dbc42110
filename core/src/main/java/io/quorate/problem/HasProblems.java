// SPDX-License-Identifier: Apache-2.0
package io.quorate.problem;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A plan, a result or an exception. One piece of code can act on the problems of all three. */
public interface HasProblems {
    /** {@return what stands in the way, or has gone wrong; empty if nothing does or has} */
    List<? extends Problem> problems();

    /**
     * {@return the problem to act on, if there is any} A missing consent counts only if nothing else is in the way, because the caller
     * would otherwise consent, and be refused again. Among the others, the first one that Kafka or a new plan explains counts.
     */
    default Optional<Problem> decisiveProblem() {
        return problems().stream()
                .map(Problem.class::cast)
                .min(Comparator.comparing((Problem problem) -> problem.kind() == Problem.Kind.NEEDS_CONSENT)
                        .thenComparing(
                                problem -> problem.errorType().isEmpty() && problem.kind() != Problem.Kind.OUTDATED));
    }
}
