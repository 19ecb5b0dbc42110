// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import io.quorate.backup.plan.RestoreStep;
import io.quorate.cluster.Gap;
import io.quorate.internal.text.Reasons;
import io.quorate.result.OperationResult;

/** The result of one step of a restore. */
public sealed interface StepResult extends OperationResult {
    /**
     * Returns the step.
     *
     * @return the step of the plan
     */
    RestoreStep step();

    /** {@return one line for people} */
    @Override
    String describe();

    @Override
    default boolean isSuccess() {
        return this instanceof Done || this instanceof AlreadyDone;
    }

    /**
     * Written.
     *
     * @param step the step
     */
    record Done(RestoreStep step) implements StepResult {
        @Override
        public String describe() {
            return "done: " + step.describe();
        }
    }

    /**
     * It was so already, when the plan was applied.
     *
     * @param step the step
     */
    record AlreadyDone(RestoreStep step) implements StepResult {
        @Override
        public String describe() {
            return "already done: " + step.describe();
        }
    }

    /**
     * The brokers refused it, or nobody knows whether they did it.
     *
     * @param step the step
     * @param gap what they said
     */
    record Failed(RestoreStep step, Gap gap) implements StepResult {
        @Override
        public String describe() {
            return Reasons.from(
                    "failed: " + step.describe() + ": " + gap.kind() + " (" + gap.cause() + ")", gap.cause());
        }
    }

    /**
     * Not tried, because the plan did not fit any more or the brokers refused another step when they were asked first.
     *
     * @param step the step
     */
    record NotTried(RestoreStep step) implements StepResult {
        @Override
        public String describe() {
            return "not attempted: " + step.describe();
        }
    }
}
