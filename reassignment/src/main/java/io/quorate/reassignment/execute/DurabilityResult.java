// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.durability.DurabilityChecklist;
import io.quorate.result.OperationFailedException;
import io.quorate.result.OperationResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The result of a run, in which a {@link DurabilityExecutor} executes a plan to make a cluster meet a policy. The policy specifies the
 * replication factor, {@code min.insync.replicas} and the number of controllers.
 *
 * @param outcome how the run ended
 * @param checklist the checks of the cluster against the policy after the run; empty if the cluster could not be read
 * @param failure why the run failed; empty unless the outcome is {@link Outcome#FAILED}
 * @param took how long the run took
 * @param changed whether the run has changed the cluster, including what it did before it was resumed
 * @param unverified what the plan or the run could not check or confirm, such as ZooKeeper's ensemble, or a controller that stays registered
 */
public record DurabilityResult(
        Outcome outcome,
        Optional<DurabilityChecklist> checklist,
        Optional<KafkaOperationException> failure,
        Duration took,
        Changed changed,
        List<Problem> unverified)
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

    /** Copies the list. */
    public DurabilityResult {
        unverified = List.copyOf(unverified);
    }

    /** {@return whether the run completed and the cluster passes every check in the checklist} */
    @Override
    public boolean isSuccess() {
        return outcome == Outcome.COMPLETED
                && checklist.map(DurabilityChecklist::areAllLinesMet).orElse(false);
    }

    /** {@return the problems of the failure; or else one that says how the run ended, and which checks the cluster does not pass} */
    @Override
    public List<Problem> problems() {
        if (isSuccess()) {
            return List.of();
        }
        Problem.Kind kind =
                outcome == Outcome.COMPLETED && checklist.isEmpty() ? Problem.Kind.UNREACHABLE : Problem.Kind.FAILED;
        return failure.map(KafkaOperationException::problems)
                .orElseGet(() -> List.of(new Reason(kind, new Subject.Cluster(), describe(), Optional.empty())));
    }

    /** Throws the run's {@link #failure()} if it has one, and an exception with {@link #describe()} for any other lack of success. */
    @Override
    public void requireSuccess() {
        if (failure.isPresent()) {
            throw failure.get();
        } else if (!isSuccess()) {
            throw new OperationFailedException(this);
        }
    }

    /** {@return the result as human-readable text} */
    @Override
    public String describe() {
        return outcome + " after " + Text.duration(took)
                + failure.map(e -> "\n" + e.getMessage()).orElse("")
                + checklist
                        .map(list -> list.lines().stream()
                                .map(line -> "\n" + line.describe())
                                .collect(Collectors.joining()))
                        .orElse("\nThe final state of the cluster could not be read.")
                + unverified.stream()
                        .map(problem ->
                                Lines.next("Not verified: " + problem.subject().text() + ": " + problem.message()))
                        .collect(Collectors.joining())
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
