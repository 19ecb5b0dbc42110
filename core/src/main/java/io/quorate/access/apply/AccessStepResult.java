// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.access.AccessStep;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.result.OperationResult;
import java.util.List;
import java.util.Optional;

/**
 * The result of applying one {@link AccessStep}, which is a planned ACL or quota change.
 *
 * @param step the step
 * @param outcome the outcome
 * @param problem why the step was not applied; empty for a success
 */
public record AccessStepResult(AccessStep step, Outcome outcome, Optional<Reason> problem) implements OperationResult {
    /** The outcome of a step. */
    public enum Outcome {
        /** Applied. */
        DONE,
        /** Another client made the change after it was planned. */
        DONE_BY_ANOTHER,
        /** Not applied: the state has changed since planning, or a step that must come first was not applied. */
        REFUSED_STALE,
        /** Not applied: the step would now lock the caller out. */
        REFUSED_LOCKOUT,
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
        return Text.printable(outcome + ": " + step.describe()
                + problem.map(reason -> " (" + reason.message() + ")").orElse(""));
    }

    /** {@return the broker's error message or the observed state; empty for a success} */
    public String detail() {
        return problem.map(Reason::message).orElse("");
    }

    @Override
    public List<Problem> problems() {
        return isSuccess()
                ? List.of()
                : List.of(problem.map(reason -> reason.withMessage(describe()))
                        .orElseGet(() -> Reason.of(Problem.Kind.FAILED, step.subject(), describe())));
    }

    @Override
    public Changed changed() {
        return Changed.of(outcome == Outcome.DONE ? 1 : 0, problems());
    }
}
