// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.error.OutdatedPlanException;
import io.quorate.internal.text.Reasons;
import java.util.ArrayList;
import java.util.List;

/** Thrown when a {@code ReassignmentPlan} or {@code DurabilityPlan} is no longer valid, because the cluster changed after planning. */
public final class StalePlanException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /** A sentence for each change. */
    private final ArrayList<String> changes;

    StalePlanException(List<String> changes) {
        super(
                Reasons.typed(
                        "Stopped because the plan no longer matches the cluster: "
                                + OperationHaltedException.join(changes) + ". Plan again and review the new plan.",
                        OutdatedPlanException::new),
                (Throwable) null); // BRIDGE
        this.changes = new ArrayList<>(changes);
    }

    /** {@return one sentence for each change in the cluster} */
    public List<String> changes() {
        return List.copyOf(changes);
    }
}
