// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Thrown when a plan (the changes that an operation would make) differs from the approved plan because the cluster or the input has
 * changed. Nothing was applied.
 */
public final class PlanChangedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /** A clause for each difference. */
    private final ArrayList<String> changes;

    PlanChangedException(List<String> changes) {
        super(
                "The plan is not the one that was approved, so nothing was changed:"
                        + Text.lines(changes, 20, "  ").stream()
                                .map(Lines::next)
                                .collect(Collectors.joining())
                        + "\nPlan again, and review the new plan.",
                changes.stream()
                        .map(change -> Reason.outdated(new Subject.Other("plan"), change))
                        .toList());
        this.changes = new ArrayList<>(changes);
    }

    /**
     * Throws if there are any differences. Intended for implementations of {@link Plan#requireSameAs}.
     *
     * @param changes a description of each difference
     * @throws PlanChangedException if {@code changes} is not empty
     */
    static void throwIfAny(List<String> changes) {
        if (!changes.isEmpty()) {
            throw new PlanChangedException(changes);
        }
    }

    /** {@return each difference, with the approved and the current value} */
    public List<String> changes() {
        return List.copyOf(changes);
    }
}
