// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.internal.text.Reasons;
import io.quorate.result.OperationResult;
import io.quorate.topic.TopicStep;

/**
 * The result of applying a {@link TopicStep}, which is one planned change to one topic.
 *
 * @param step the step
 * @param outcome the outcome
 * @param detail the broker's error message, or the observed state
 */
public record StepResult(TopicStep step, Outcome outcome, String detail) implements OperationResult {
    /** The outcome of a step. */
    public enum Outcome {
        /** Applied, and the topic is usable: it has leaders, and enough in-sync replicas to accept writes. */
        DONE,
        /**
         * Another client made the change first. If that client created a topic that differs from the plan, {@code detail} describes the
         * difference, and the step is not a success.
         */
        DONE_BY_ANOTHER,
        /** Applied, but the topic has no leader yet, or too few in-sync replicas to accept writes. */
        NOT_USABLE_YET,
        /** Not applied: the topic has changed since planning, or the step is unsafe in the topic's current state. */
        REFUSED_STALE,
        /** Not applied: the brokers rejected the change. */
        REFUSED_BY_BROKER,
        /** Not applied: the principal is not authorized. */
        DENIED,
        /** Outcome unknown: no broker responded in time. */
        UNREACHABLE,
        /** In progress: replicas are being copied, and {@link TopicReconciler#reassignment()} reports the progress. */
        REASSIGNING,
        /** Some partitions do not have the requested replication factor: the reassignment was refused, was cancelled, or failed. */
        NOT_REASSIGNED
    }

    /** {@return a human-readable description of the result} */
    @Override
    public String describe() {
        return Reasons.from(outcome + ": " + step.describe() + (detail.isEmpty() ? "" : " (" + detail + ")"), detail);
    }

    @Override
    public boolean isSuccess() {
        return outcome == Outcome.DONE || (outcome == Outcome.DONE_BY_ANOTHER && detail.isEmpty());
    }
}
