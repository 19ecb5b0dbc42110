// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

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
            return steps.stream().map(step -> "- " + step.describe()).collect(Collectors.joining("\n"));
        }
    }

    /**
     * Indicates that no rollback is possible.
     *
     * @param reasons the reasons, with the relevant values
     */
    record Refused(List<String> reasons) implements Rollback {
        /** Copies the reasons. */
        public Refused {
            reasons = List.copyOf(reasons);
        }

        @Override
        public boolean isPossible() {
            return false;
        }

        @Override
        public String describe() {
            return "Not possible: " + String.join(" ", reasons);
        }
    }
}
