// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.internal.text.Lines;
import io.quorate.problem.HasProblems;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.stream.Collectors;

/** The steps that roll back an upgrade from a given point, or the reasons why that is impossible. */
public sealed interface Rollback {
    /** {@return whether a rollback is possible and is known to work} */
    boolean isPossible();

    /** {@return the rollback as human-readable text} */
    String describe();

    /**
     * A rollback that can be executed.
     *
     * @param steps the steps, in order; at least one
     */
    record Possible(List<RollbackStep> steps) implements Rollback {
        /** Copies the steps. */
        public Possible {
            steps = List.copyOf(steps);
        }

        @Override
        public boolean isPossible() {
            return true;
        }

        @Override
        public String describe() {
            return steps.stream().map(step -> "- " + step.describe()).collect(Lines.joining());
        }
    }

    /**
     * Indicates that no rollback is possible.
     *
     * @param problems the reasons, with the relevant values
     */
    record Refused(List<Problem> problems) implements Rollback, HasProblems {
        /** Copies the reasons. */
        public Refused {
            problems = List.copyOf(problems);
        }

        /**
         * {@return a refusal whose problems are {@code UNSAFE}, because the previous release may not work}
         *
         * @param reasons one sentence for each problem
         */
        public static Refused asUnsafe(List<String> reasons) {
            return new Refused(reasons.stream()
                    .<Problem>map(text -> Reason.of(Problem.Kind.UNSAFE, new Subject.Cluster(), text))
                    .toList());
        }

        @Override
        public boolean isPossible() {
            return false;
        }

        @Override
        public String describe() {
            return "Not possible: " + problems.stream().map(Problem::message).collect(Collectors.joining(" "));
        }
    }
}
