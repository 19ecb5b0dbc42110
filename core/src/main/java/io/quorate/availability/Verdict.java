// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import java.util.List;

/** The result of checking whether nodes can be stopped safely now, with the reasons if they cannot. */
public sealed interface Verdict {
    /** {@return whether the nodes can be stopped safely; {@code true} only if all relevant state was observed and every check passed} */
    boolean isSafe();

    /** {@return all reasons why stopping the nodes is unsafe; empty if it is safe} */
    List<UnsafeReason> reasons();

    /**
     * {@return the verdict as human-readable text} A safe verdict has one line. An unsafe verdict has a line for each reason, with its
     * remedy. If there are many reasons, there is one line for each kind of reason.
     */
    String describe();

    /** The nodes can be stopped safely. */
    record Safe() implements Verdict {
        @Override
        public boolean isSafe() {
            return true;
        }

        @Override
        public List<UnsafeReason> reasons() {
            return List.of();
        }

        @Override
        public String describe() {
            return "Safe.";
        }
    }

    /**
     * The nodes cannot be stopped safely.
     *
     * @param reasons the reasons; at least one
     */
    record Unsafe(List<UnsafeReason> reasons) implements Verdict {
        /** Copies the reasons. */
        public Unsafe {
            reasons = List.copyOf(reasons);
            if (reasons.isEmpty()) {
                throw new IllegalArgumentException("An unsafe verdict needs a reason");
            }
        }

        @Override
        public boolean isSafe() {
            return false;
        }

        @Override
        public String describe() {
            return "Unsafe:"
                    + String.join(
                            "",
                            Repeats.similar(
                                    reasons,
                                    reason -> reason.explain().subject(),
                                    reason -> Lines.next("- " + reason.describe() + " " + reason.remedy())));
        }
    }
}
