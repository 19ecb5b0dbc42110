// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.planning.RefusalCause;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Repeats;
import io.quorate.problem.Subject;
import java.util.List;

/** Thrown when a plan, such as a reassignment plan, is not run because it has problems. Nothing was changed. */
public final class PlanRejectedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    PlanRejectedException(List<String> problems) {
        super(
                Reasons.from(
                        "The plan was rejected, and nothing was changed. "
                                + String.join(" ", Repeats.similar(problems)),
                        RefusalCause.decisiveTypedReasons(problems.stream())),
                problems.stream()
                        .map(text -> Reasons.toProblem(new Subject.Cluster(), text))
                        .toList());
    }
}
