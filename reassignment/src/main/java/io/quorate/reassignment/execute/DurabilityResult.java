// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.error.KafkaOperationException;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.durability.DurabilityChecklist;
import io.quorate.result.OperationResult;
import java.time.Duration;
import java.util.Optional;

/**
 * The result of a run, in which a {@link DurabilityExecutor} executes a plan to make a cluster meet a policy. The policy specifies the
 * replication factor, {@code min.insync.replicas} and the number of controllers.
 *
 * @param outcome how the run ended
 * @param checklist the checks of the cluster against the policy after the run; empty if the cluster could not be read
 * @param failure why the run failed; empty unless the outcome is {@link Outcome#FAILED}
 * @param took how long the run took
 */
public record DurabilityResult(
        Outcome outcome,
        Optional<DurabilityChecklist> checklist,
        Optional<KafkaOperationException> failure,
        Duration took)
        implements OperationResult {
    /** How a run ended. */
    public enum Outcome {
        /** Every step was done. The checklist shows whether the cluster now meets the policy. */
        COMPLETED,
        /** The run was cancelled: moves in flight were reverted, completed steps are kept, and the cluster is consistent. */
        CANCELLED,
        /** The caller closed the run's handle before the run finished. The reassignments in flight continue in Kafka. */
        DETACHED,
        /** The run stopped because of an error; moves in flight were cancelled where possible. */
        FAILED
    }

    /** {@return whether the run completed and the cluster passes every check in the checklist} */
    @Override
    public boolean isSuccess() {
        return outcome == Outcome.COMPLETED
                && checklist.map(DurabilityChecklist::isMet).orElse(false);
    }

    /**
     * Throws if a step of the plan failed, or the final state of a completed run could not be read. If the caller stopped the run, this
     * method returns normally. It also returns normally if the plan could not meet a part of the policy, for example because a static
     * quorum cannot grow. To require the whole policy, use {@link #requireSuccess()}.
     *
     * @return this result
     * @throws KafkaOperationException with the reason for the failure
     */
    @Override
    @CanIgnoreReturnValue
    public DurabilityResult throwIfFailed() {
        if (failure.isPresent()) {
            throw failure.get();
        }
        if (outcome == Outcome.COMPLETED && checklist.isEmpty()) {
            OperationResult.super.throwIfFailed();
        }
        return this;
    }

    /** {@return the result as human-readable text} */
    @Override
    public String describe() {
        return outcome + " after " + Text.duration(took)
                + failure.map(e -> "\n" + e.getMessage()).orElse("")
                + checklist
                        .map(list -> "\n" + list.describe())
                        .orElse("\nThe final state of the cluster could not be read.")
                + (outcome == Outcome.DETACHED
                        ? "\nMoves in flight continue in Kafka. To finish the run, call resumeDurability() with the same"
                                + " journal. If that finds no run, plan again."
                        : "");
    }

    /**
     * {@return the result as a JSON object with {@code success}, {@code text}, {@code outcome}, {@code took}, {@code checklist} and
     * {@code failure}} See {@code docs/json.md}.
     */
    @Override
    public String toJson() {
        return JsonWriter.lines(ResultJson.begin(this)
                .put("outcome", outcome.name())
                .put("took", took)
                .put(
                        "checklist",
                        checklist.map(list -> JsonParts.array(
                                list.lines(),
                                line -> JsonObject.of("question", line.question())
                                        .put("met", line.met())
                                        .put("seen", line.seen()))))
                .put("failure", failure.map(Throwable::getMessage)));
    }
}
