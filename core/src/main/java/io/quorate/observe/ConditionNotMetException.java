// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A cluster did not meet a condition in time. */
public final class ConditionNotMetException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;
    private static final int SHOWN = 10;

    /** The conditions that were unmet at the last poll. */
    private final ArrayList<String> missing;

    ConditionNotMetException(Duration timeout, List<Problem> unmet) {
        List<String> missing = unmet.stream().map(Problem::message).toList();
        super(
                "Timed out after " + Text.duration(timeout) + " waiting for the cluster. "
                        + Text.count(missing.size(), "unmet condition") + ": " + Text.clauses(missing, SHOWN) + ".",
                unmet);
        this.missing = new ArrayList<>(missing);
    }

    /** {@return the conditions that were unmet at the last poll, one sentence each} */
    public List<String> missing() {
        return List.copyOf(missing);
    }
}
