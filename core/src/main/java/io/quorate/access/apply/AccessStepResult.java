// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.access.AccessStep;
import io.quorate.internal.text.Reasons;
import io.quorate.result.OperationResult;

/**
 * The result of applying one {@link AccessStep}, which is a planned ACL or quota change.
 *
 * @param step the step
 * @param outcome the outcome
 * @param detail the broker's error message, or the observed state
 */
public record AccessStepResult(AccessStep step, Outcome outcome, String detail) implements OperationResult {
    /** The outcome of a step. */
    public enum Outcome {
        /** Applied. */
        DONE,
        /** Another client made the change after it was planned. */
        DONE_BY_ANOTHER,
        /** Not applied: the state has changed since planning, or the step would now lock the caller out. */
        REFUSED_STALE,
        /** Not applied: the brokers rejected the change. */
        REFUSED_BY_BROKER,
        /** Not applied: the principal is not authorized. */
        DENIED,
        /** Outcome unknown: no broker responded in time. */
        UNREACHABLE
    }

    /** {@return whether the change is in effect, regardless of which client made it} */
    @Override
    public boolean isSuccess() {
        return outcome == Outcome.DONE || outcome == Outcome.DONE_BY_ANOTHER;
    }

    /** {@return a human-readable description of the result} */
    @Override
    public String describe() {
        return Reasons.from(outcome + ": " + step.describe() + (detail.isEmpty() ? "" : " (" + detail + ")"), detail);
    }
}
