// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.JsonParts;
import io.quorate.internal.JsonText;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentProgress;
import io.quorate.result.OperationResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * How a run ended.
 *
 * @param outcome how it ended
 * @param progress how far it came
 * @param unfinished moves that are not done, at most 1,000 of them; {@link #progress()} has the numbers
 * @param facts what was read back from the cluster afterwards, a sentence each
 * @param owed what is not as it was before the run though it should be, such as a throttle on a broker that is down; running
 *     the same plan again, or another one, puts it right
 * @param failure why it failed, or did not come to its end
 * @param timeline how it went, in at most 500 points
 * @param took how long it took
 */
public record ReassignmentResult(
        Outcome outcome,
        ReassignmentProgress progress,
        List<Unfinished> unfinished,
        List<String> facts,
        List<String> owed,
        Optional<KafkaOperationException> failure,
        List<ReassignmentProgress> timeline,
        Duration took)
        implements OperationResult {
    /** How a run ended. */
    public enum Outcome {
        /** The goal holds on the cluster, as read back at the end. Topics that were deleted meanwhile do not count. */
        COMPLETED,
        /** It came to its end, and the goal does not hold. Nothing of it is in flight. */
        INCOMPLETE,
        /** It was cancelled: every partition that it touched has the replicas of before, in their order. Moves that a run of another plan finished stay. */
        CANCELLED,
        /** It was asked to drain: what was in flight was finished, and the rest was not begun. */
        DRAINED,
        /** The handle was closed: what was in flight continues in Kafka, under the throttle. The same plan resumes it. */
        DETACHED,
        /** It stopped at an error. The same plan resumes it. */
        FAILED
    }

    /**
     * A move that is not done.
     *
     * @param partition whose
     * @param state what has become of it
     * @param detail what was seen
     */
    public record Unfinished(TopicPartition partition, MoveState state, String detail) {
        @Override
        public String toString() {
            return partition + " " + state + (detail.isEmpty() ? "" : ": " + detail);
        }
    }

    /**
     * Copies the lists.
     *
     * @param outcome how it ended
     * @param progress how far it came
     * @param unfinished moves that are not done
     * @param facts what was read back
     * @param owed what is not as it was before
     * @param failure why it failed
     * @param timeline how it went
     * @param took how long it took
     */
    public ReassignmentResult {
        unfinished = List.copyOf(unfinished);
        facts = List.copyOf(facts);
        owed = List.copyOf(owed);
        timeline = List.copyOf(timeline);
    }

    /**
     * Tells whether everything was done and nothing is left behind.
     *
     * @return {@code true} if it completed and nothing is owed
     */
    @Override
    public boolean isSuccess() {
        return outcome == Outcome.COMPLETED && owed.isEmpty();
    }

    /**
     * Throws if the run failed or did not reach its goal. It does not throw for a run that the caller stopped, or for cleanup that is still
     * {@linkplain #owed() pending}: use {@link #isSuccess()} to require that, too.
     *
     * @return this result
     * @throws KafkaOperationException the {@link #failure()} of a {@code FAILED} run; otherwise one with {@link
     *     #describe()} as its message
     */
    @Override
    public ReassignmentResult throwIfFailed() {
        if (outcome == Outcome.FAILED && failure.isPresent()) {
            throw failure.get();
        }
        if (outcome == Outcome.FAILED || outcome == Outcome.INCOMPLETE) {
            OperationResult.super.throwIfFailed();
        }
        return this;
    }

    /** {@return the result as text for people} */
    @Override
    public String describe() {
        StringBuilder text = new StringBuilder();
        text.append(outcome).append(" after ").append(took.toMillis()).append(" ms\n");
        // The phase of the last progress no longer tells in which direction the moves went.
        text.append(
                outcome == Outcome.CANCELLED
                        ? progress.describe().replace("moves done", "moves rolled back")
                        : progress.describe());
        failure.ifPresent(e -> text.append('\n').append(e.getMessage()));
        facts.forEach(fact -> text.append('\n').append(fact));
        unfinished.stream().limit(10).forEach(move -> text.append("\nNot done: ")
                .append(move));
        if (unfinished.size() > 10) {
            text.append("\nNot done: ").append(unfinished.size() - 10).append(" more");
        }
        owed.forEach(debt -> text.append("\nStill owed: ").append(debt));
        return text.toString();
    }

    /**
     * Returns the result as a JSON object with {@code success}, {@code text}, {@code outcome}, {@code took}, {@code moves},
     * {@code copiedBytes}, {@code unfinished}, {@code facts}, {@code owed} and {@code failure}. See {@code docs/json.md}.
     *
     * @return the JSON
     */
    @Override
    public String toJson() {
        return JsonText.lines(JsonParts.result(isSuccess(), describe())
                .put("outcome", outcome.name())
                .put("took", took)
                .put("moves", new TreeMap<>(progress.moves()))
                .put("copiedBytes", progress.copied().bytes())
                .put("unfinished", JsonParts.each(unfinished, move -> JsonParts.partition(move.partition())
                        .put("state", move.state().name())
                        .put("detail", move.detail())))
                .put("facts", facts)
                .put("owed", owed)
                .put("failure", failure.map(Throwable::getMessage)));
    }
}
