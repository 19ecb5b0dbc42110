// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.Gap;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Reasons;
import java.util.List;

/**
 * The result of an operation on a cluster. An operation that is refused or fails returns a result instead of throwing an exception. Always
 * check the result: call {@link #requireSuccess()}, or branch on {@link #isSuccess()}.
 */
public interface OperationResult {
    /** {@return whether the operation reached its goal; {@code false} if it was refused, failed, or is only partly done} */
    boolean isSuccess();

    /** {@return human-readable text that says what was done and gives the broker's reason for each failure} */
    String describe();

    /**
     * {@return the result as a JSON object, without secrets} The key {@code success} contains {@link #isSuccess()}, and the key
     * {@code text} contains {@link #describe()}. Most results add further keys, which {@code docs/json.md} lists.
     */
    default String toJson() {
        return JsonWriter.lines(JsonParts.beginResult(isSuccess(), describe()));
    }

    /**
     * Throws an exception if the operation did not {@linkplain #isSuccess() succeed}. However, for reassignments and durability changes (in
     * {@code quorate-reassignment}), this method returns normally after some unsuccessful outcomes, such as a run that the caller
     * cancelled. {@link #requireSuccess()} throws for every unsuccessful outcome.
     *
     * @return this result
     * @throws OperationFailedException with {@link #describe()} as its message
     */
    @CanIgnoreReturnValue
    default OperationResult throwIfFailed() {
        if (!isSuccess()) {
            throw new OperationFailedException(this);
        }
        return this;
    }

    /**
     * Throws an exception if {@link #isSuccess()} is {@code false}. This applies to every kind of result. The
     * {@linkplain io.quorate.error.KafkaOperationException cause} of the exception identifies the failure.
     *
     * @throws RuntimeException the exception from {@link #throwIfFailed()}, or {@link OperationFailedException} if that method does not
     *     throw
     */
    default void requireSuccess() {
        if (!throwIfFailed().isSuccess()) {
            throw new OperationFailedException(this);
        }
    }

    /**
     * Combines results.
     *
     * @param results results of operations or of their steps
     * @return a result that is a success if all the given results are successes
     */
    static OperationResult allOf(List<? extends OperationResult> results) {
        List<String> texts = results.stream().map(OperationResult::describe).toList();
        return new Summary(
                results.stream().allMatch(OperationResult::isSuccess),
                results.isEmpty() ? "No changes." : Reasons.join("\n", texts),
                List.copyOf(results));
    }

    /**
     * Creates a result from a list of failures, such as the list that {@code GroupChanges.deleteOffsets} returns.
     *
     * @param failures what was not done, and why
     * @return a result that is a success if there are no failures
     */
    static OperationResult ofFailures(List<Gap> failures) {
        List<String> texts = failures.stream()
                .map(gap -> Reasons.concat("Not done: ", gap.subject(), ": ", gap.cause()))
                .toList();
        return new Summary(failures.isEmpty(), failures.isEmpty() ? "Done." : Reasons.join("\n", texts), List.of());
    }
}
