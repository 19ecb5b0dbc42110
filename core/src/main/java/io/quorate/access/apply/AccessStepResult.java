// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.access.AccessStep;
import io.quorate.internal.text.Reasons;
import io.quorate.result.OperationResult;

/**
 * The result of one step.
 *
 * @param step the step
 * @param outcome how it ended
 * @param detail what the brokers said, or what was seen
 */
public record AccessStepResult(AccessStep step, Outcome outcome, String detail) implements OperationResult {
    /** How a step ended. */
    public enum Outcome {
        /** Done. */
        DONE,
        /** Somebody else has done it since it was planned. */
        DONE_BY_ANOTHER,
        /** Not done: what it was planned from has changed, or it would lock the caller out by now. */
        REFUSED_STALE,
        /** Not done: the brokers refuse it. */
        REFUSED_BY_BROKER,
        /** Not done: the principal may not. */
        DENIED,
        /** Perhaps done: nobody answered in time. */
        UNREACHABLE
    }

    /** {@return whether the cluster is as the step wanted it} */
    public boolean isDone() {
        return outcome == Outcome.DONE || outcome == Outcome.DONE_BY_ANOTHER;
    }

    /** {@return the result for people} */
    @Override
    public String describe() {
        return Reasons.from(outcome + ": " + step.describe() + (detail.isEmpty() ? "" : " (" + detail + ")"), detail);
    }

    @Override
    public boolean isSuccess() {
        return isDone();
    }
}
