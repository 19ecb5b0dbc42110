// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.planning.RefusalCause;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Repeats;
import java.util.ArrayList;
import java.util.List;

/** Thrown when a plan, such as a reassignment plan, is not run because it has problems. Nothing was changed. */
public final class PlanRejectedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /** A sentence for each problem. */
    private final ArrayList<String> problems;

    PlanRejectedException(List<String> problems) {
        super(
                Reasons.from(
                        "The plan was rejected, and nothing was changed. "
                                + String.join(" ", Repeats.similar(problems)),
                        RefusalCause.decisiveTypedReasons(problems.stream())),
                null);
        this.problems = new ArrayList<>(problems);
    }

    /** {@return what is wrong with the plan; a sentence for each problem} */
    public List<String> problems() {
        return List.copyOf(problems);
    }
}
