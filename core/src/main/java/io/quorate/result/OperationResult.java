// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Lines;
import io.quorate.problem.HasProblems;
import io.quorate.problem.Problem;
import java.util.List;

/**
 * The result of an operation on a cluster. An operation that is refused or fails returns a result instead of throwing an exception. Always
 * check the result: call {@link #requireSuccess()}, or branch on {@link #isSuccess()}.
 */
public interface OperationResult extends HasProblems {
    /** Whether an operation has changed the cluster. */
    enum Changed {
        /** Nothing was changed: the operation was refused, had nothing to do, or only reads. */
        NOTHING,
        /** Some of the requested changes were made, and others were not. */
        PART,
        /** Every requested change was made. The result may still be no success, for example if a new topic has no leader yet. */
        ALL,
        /** A write was not confirmed, so the cluster may have been changed, and further than the result shows. */
        UNKNOWN;

        /**
         * {@return the answer for an operation with several writes}
         *
         * @param made how many changes were made
         * @param problems why the others were not made or not confirmed
         */
        public static Changed of(long made, List<? extends Problem> problems) {
            if (problems.stream().anyMatch(problem -> problem.kind() == Problem.Kind.OUTCOME_UNKNOWN)) {
                return UNKNOWN;
            }
            return made == 0 ? NOTHING : problems.isEmpty() ? ALL : PART;
        }

        /**
         * {@return the answer for several results together}
         *
         * @param steps those results
         */
        public static Changed ofAll(List<? extends OperationResult> steps) {
            if (steps.stream().anyMatch(step -> step.changed() == UNKNOWN)) {
                return UNKNOWN;
            }
            if (steps.stream().allMatch(step -> step.changed() == NOTHING)) {
                return NOTHING;
            }
            return steps.stream().allMatch(step -> step.changed() == ALL || step.isSuccess()) ? ALL : PART;
        }
    }

    /** {@return whether the operation reached its goal; {@code false} if it was refused, failed, or is only partly done} */
    boolean isSuccess();

    /** {@return human-readable text that says what was done and gives the broker's reason for each failure} */
    String describe();

    /** {@return why the operation did not reach its goal; empty if and only if it is a success} */
    @Override
    List<? extends Problem> problems();

    /** {@return whether this call has changed the cluster} */
    Changed changed();

    /** {@return what the operation could not check, and went on without; a success holds only as far as it could be checked} */
    default List<? extends Problem> unverified() {
        return List.of();
    }

    /**
     * {@return the result as a JSON object, without secrets} Every result has the keys {@code success}, {@code text}, {@code changed},
     * {@code typedProblems} and {@code unverified}. Most add further keys, which {@code docs/json.md} lists.
     */
    default String toJson() {
        return JsonWriter.lines(JsonParts.beginResult(isSuccess(), describe(), changed(), problems(), unverified()));
    }

    /**
     * Throws an exception if {@link #isSuccess()} is {@code false}. The exception has the {@link #problems()} of this result.
     *
     * @throws io.quorate.error.KafkaOperationException for most results an {@link OperationFailedException}, with {@link #describe()} as its message
     */
    default void requireSuccess() {
        if (!isSuccess()) {
            throw new OperationFailedException(this);
        }
    }

    /**
     * Combines results.
     *
     * @param results results of operations or of their steps
     * @return a result that is a success if all the given results are successes
     */
    static CombinedResult allOf(List<? extends OperationResult> results) {
        List<String> texts = results.stream().map(OperationResult::describe).toList();
        return new CombinedResult(results.isEmpty() ? "No changes." : Lines.joinBlocks(texts), List.copyOf(results));
    }
}
