// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import io.quorate.backup.plan.RestoreStep;
import io.quorate.cluster.Gap;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.result.OperationResult;
import java.util.List;
import org.apache.kafka.common.errors.OffsetMetadataTooLarge;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** The result of one step of restoring a metadata backup to a cluster. */
public sealed interface RestoreStepResult extends OperationResult {
    /** {@return the planned step} */
    RestoreStep step();

    /** {@return a human-readable, one-line description} */
    @Override
    String describe();

    @Override
    default boolean isSuccess() {
        return switch (this) {
            case Done _, AlreadyDone _ -> true;
            case Failed _, NotTried _ -> false;
        };
    }

    @Override
    default List<Problem> problems() {
        return switch (this) {
            case Done _, AlreadyDone _ -> List.of();
            case Failed failed -> List.of(failed.gap().withMessage(describe()));
            case NotTried _ -> List.of(Reason.of(Problem.Kind.FAILED, step().subject(), describe()));
        };
    }

    @Override
    default Changed changed() {
        return Changed.of(this instanceof Done ? 1 : 0, problems());
    }

    /**
     * The step was applied.
     *
     * @param step the step
     */
    record Done(RestoreStep step) implements RestoreStepResult {
        @Override
        public String describe() {
            return "done: " + step.describe();
        }
    }

    /**
     * The change was already in effect when the plan was applied.
     *
     * @param step the step
     */
    record AlreadyDone(RestoreStep step) implements RestoreStepResult {
        @Override
        public String describe() {
            return "already done: " + step.describe();
        }
    }

    /**
     * The brokers rejected the step, or its outcome is unknown.
     *
     * @param step the step
     * @param gap the error
     */
    record Failed(RestoreStep step, Gap gap) implements RestoreStepResult {
        /** {@return what the step has changed} A coordinator that rejects one partition of a commit still accepts the others. */
        @Override
        public Changed changed() {
            boolean mayBePartial = (step instanceof RestoreStep.CommitOffsets commit
                            && commit.commits().size() > 1
                            && gap.errorType().filter(Failed::isOfOnePartition).isPresent())
                    // Log starts are written in several attempts, of which an earlier one may have succeeded.
                    || (step instanceof RestoreStep.CommitLogStarts starts
                            && starts.partitions().size() > 1
                            && gap.kind() != Problem.Kind.CONFLICT);
            return mayBePartial ? Changed.UNKNOWN : RestoreStepResult.super.changed();
        }

        private static boolean isOfOnePartition(Class<? extends Throwable> errorType) {
            return errorType == TopicAuthorizationException.class
                    || errorType == UnknownTopicOrPartitionException.class
                    || errorType == UnknownTopicIdException.class
                    || errorType == OffsetMetadataTooLarge.class;
        }

        @Override
        public String describe() {
            return Text.printable("failed: " + step.describe() + ": " + gap.category() + " (" + gap.cause() + ")");
        }
    }

    /**
     * The step was not attempted. Either the plan no longer matched the cluster, or the brokers rejected another step during validation.
     *
     * @param step the step
     */
    record NotTried(RestoreStep step) implements RestoreStepResult {
        @Override
        public String describe() {
            return "not attempted: " + step.describe();
        }
    }
}
