// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.internal.text.Reasons;
import io.quorate.result.OperationResult;
import io.quorate.topic.TopicStep;

/**
 * The result of one step.
 *
 * @param step the step
 * @param outcome how it ended
 * @param detail what the brokers said, or what was seen
 */
public record StepResult(TopicStep step, Outcome outcome, String detail) implements OperationResult {
    /** How a step ended. */
    public enum Outcome {
        /** Done, and the topic is usable. */
        DONE,
        /** Another client made the change first. If a topic that it created differs from the plan, the detail says how, and the step is no success. */
        DONE_BY_ANOTHER,
        /** Done, and the topic has no leader yet, or fewer in-sync replicas than writes need. */
        NOT_USABLE_YET,
        /** Not done: the topic is not what the step was planned from, or not in a state in which it is safe. */
        REFUSED_STALE,
        /** Not done: the brokers refuse it. */
        REFUSED_BY_BROKER,
        /** Not done: the principal may not. */
        DENIED,
        /** Perhaps done: nobody answered in time. */
        UNREACHABLE,
        /** Begun: replicas are being copied, and {@link TopicReconciler#reassignment()} tells how far that is. */
        REASSIGNING,
        /** Not all partitions have the declared number of replicas: that was refused, cancelled, or has failed. */
        NOT_REASSIGNED
    }

    /** {@return the result for people} */
    @Override
    public String describe() {
        return Reasons.from(outcome + ": " + step.describe() + (detail.isEmpty() ? "" : " (" + detail + ")"), detail);
    }

    @Override
    public boolean isSuccess() {
        return outcome == Outcome.DONE || (outcome == Outcome.DONE_BY_ANOTHER && detail.isEmpty());
    }
}
