// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.error.KafkaOperationException;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentProgress;
import io.quorate.result.OperationFailedException;
import io.quorate.result.OperationResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * The result of a run, which is the execution of a reassignment plan. Each move in the plan reassigns one partition.
 *
 * @param outcome how the run ended
 * @param progress the final progress of the moves between brokers. The number of moves between log dirs is in {@link #facts()}
 * @param unfinished moves that are not done, at most 1,000 of them; {@link #progress()} has the total counts
 * @param effects what the run has {@link #changed()}, its {@link #facts()}, and what is {@link #unverified()}
 * @param cleanup the {@link #pendingCleanup()}, by the run that left it
 * @param failure why the run failed or did not finish
 * @param timeline the progress over time, in at most 500 points
 * @param took how long the run took
 */
public record ReassignmentResult(
        Outcome outcome,
        ReassignmentProgress progress,
        List<Unfinished> unfinished,
        Effects effects,
        Cleanup cleanup,
        Optional<KafkaOperationException> failure,
        List<ReassignmentProgress> timeline,
        Duration took)
        implements OperationResult {
    /** How a reassignment run ended. */
    public enum Outcome {
        /** A final check of the cluster confirmed that the plan's goal is met. Topics that were deleted during the run are ignored. */
        COMPLETED,
        /** The run finished, but the goal is not met. None of the run's moves is in flight. */
        INCOMPLETE,
        /**
         * The run was cancelled: every partition that it changed has its original replicas, in their original order. If the run took over
         * from a run of another plan, the moves that the earlier run had completed stay in place.
         */
        CANCELLED,
        /** After {@link ReassignmentExecution#drainAndStop()}, the run finished the moves in flight and started no others. */
        DRAINED,
        /**
         * The {@link ReassignmentExecution} was closed. Moves in flight continue in Kafka, under the throttle. To finish the run, call
         * {@code Reassignments.resume()} with the same journal, or start the same plan again.
         */
        DETACHED,
        /** The run stopped because of an error. To resume, start the same plan again. */
        FAILED
    }

    /**
     * A move that is not done.
     *
     * @param partition the partition
     * @param state the state of the move
     * @param detail what was observed; may be empty
     * @param errorType the type of the exception with which Kafka has refused the move, or would refuse it
     */
    public record Unfinished(
            TopicPartition partition, MoveState state, String detail, Optional<Class<? extends Throwable>> errorType)
            implements Problem {
        /** Gives the move of a deleted topic Kafka's error for that. */
        public Unfinished {
            errorType = state == MoveState.SKIPPED_DELETED
                    ? Optional.of(UnknownTopicOrPartitionException.class)
                    : errorType;
        }

        @Override
        public Kind kind() {
            return switch (state) {
                case DRIFTED, SKIPPED_RECREATED -> Kind.OUTDATED;
                case SKIPPED_DELETED, REFUSED ->
                    errorType
                            .map(type -> Reason.of(type, subject(), detail).kind())
                            .orElse(Kind.FAILED);
                case IMPOSSIBLE -> Kind.UNSAFE;
                case WAITING_FOR_OTHERS -> Kind.CONFLICT;
                case PENDING, IN_FLIGHT, DONE -> Kind.FAILED;
            };
        }

        @Override
        public Subject subject() {
            return new Subject.Partition(partition);
        }

        @Override
        public String message() {
            return partition + " " + state.describe() + (detail.isEmpty() ? "" : ": " + detail);
        }

        @Override
        public String toString() {
            return message();
        }
    }

    /**
     * What a run has done to the cluster, and what it has seen of it.
     *
     * @param changed whether the run has changed the cluster
     * @param facts observations of the cluster after the run, and warnings
     * @param unverified what the run could not check or confirm
     */
    public record Effects(Changed changed, List<String> facts, List<Problem> unverified) {
        /** Copies the lists. */
        public Effects {
            facts = List.copyOf(facts);
            unverified = List.copyOf(unverified);
        }
    }

    /**
     * The cleanup that remains to be done.
     *
     * @param own what this run left. It keeps the run from being a success
     * @param earlier what only earlier runs left
     */
    public record Cleanup(List<String> own, List<String> earlier) {
        /** Copies the lists. An item that is in both counts as the run's own. */
        public Cleanup {
            own = List.copyOf(own);
            earlier = earlier.stream().filter(Predicate.not(own::contains)).toList();
        }
    }

    /** Copies the lists. */
    public ReassignmentResult {
        unfinished = List.copyOf(unfinished);

        timeline = List.copyOf(timeline);
    }

    /**
     * Returns whether the run reached its goal and cleaned up. Even after a success, {@link #pendingCleanup()} may list a throttle or
     * cordon that an earlier run left on an offline broker. This method ignores such entries, because otherwise every later run would be
     * unsuccessful, including the run that decommissions the offline broker.
     *
     * @return {@code true} if the run completed and no cleanup of its own is pending
     */
    @Override
    public boolean isSuccess() {
        return outcome == Outcome.COMPLETED && cleanup.own().isEmpty();
    }

    /** {@return the failure, the moves that the run has given up, and its own pending cleanup; or else how the run ended} */
    @Override
    public List<Problem> problems() {
        if (isSuccess()) {
            return List.of();
        }
        List<Problem> problems = new ArrayList<>();
        failure.ifPresent(error -> problems.addAll(error.problems()));
        if (outcome != Outcome.COMPLETED) {
            unfinished.stream().filter(move -> move.state().isSettled()).forEach(problems::add);
            if (problems.isEmpty()) {
                problems.add(new Reason(Problem.Kind.FAILED, new Subject.Cluster(), describe(), Optional.empty()));
            }
        }
        cleanup.own()
                .forEach(item -> problems.add(
                        Reason.of(Problem.Kind.FAILED, new Subject.Cluster(), "Cleanup pending: " + item)));
        return List.copyOf(problems);
    }

    /**
     * {@return whether the run has changed the cluster, including what it did before it was resumed} A run that was rolled back completely has
     * changed {@code NOTHING}. A run that has started a copy, and has neither reached its goal nor rolled back, has changed a {@code PART}.
     */
    @Override
    public Changed changed() {
        return effects.changed();
    }

    /** {@return what the run could not check or confirm} Each is also among the {@link #facts()}. */
    @Override
    public List<Problem> unverified() {
        return effects.unverified();
    }

    /**
     * {@return observations of the cluster after the run, and warnings} For example, a broker may not have confirmed a change to a throttle or
     * a cordon ({@code cordoned.log.dirs}).
     */
    public List<String> facts() {
        return effects.facts();
    }

    /** Throws the run's {@link #failure()} if the outcome is {@code FAILED}, and an exception with {@link #describe()} for any other lack of success. */
    @Override
    public void requireSuccess() {
        if (outcome == Outcome.FAILED && failure.isPresent()) {
            throw failure.get();
        } else if (!isSuccess()) {
            throw new OperationFailedException(this);
        }
    }

    /**
     * {@return the cleanup that remains to be done, such as removing a throttle from a broker that is down} The run's own items come first.
     * The next run with the same journal (the durable log of progress) does this cleanup, even if that run executes another plan.
     */
    public List<String> pendingCleanup() {
        return Stream.concat(cleanup.own().stream(), cleanup.earlier().stream()).toList();
    }

    /**
     * Throws if the run failed or did not reach its goal. It does not throw for a run that the caller stopped, or for cleanup that is still
     * {@linkplain #pendingCleanup() pending}. To throw in those cases too, use {@link #requireSuccess()}.
     *
     * @return this result
     * @throws KafkaOperationException if the outcome is {@code FAILED} or {@code INCOMPLETE}. If the run failed, this method throws the
     *     run's {@link #failure()}. Otherwise, the exception has {@link #describe()} as its message
     */
    @CanIgnoreReturnValue
    public ReassignmentResult throwIfFailed() {
        if (outcome == Outcome.FAILED || outcome == Outcome.INCOMPLETE) {
            requireSuccess();
        }
        return this;
    }

    /** {@return the result as human-readable text} */
    @Override
    public String describe() {
        StringBuilder text = new StringBuilder();
        text.append(outcome).append(" after ").append(Text.duration(took));
        // Without moves between brokers, the facts say what was done.
        if (progress.total() > 0 || facts().isEmpty()) {
            // The phase of the last progress no longer tells in which direction the moves went.
            text.append('\n').append(progress.describe(outcome == Outcome.CANCELLED));
        }
        failure.ifPresent(e -> text.append('\n').append(e.getMessage()));
        facts().forEach(fact -> text.append(Lines.next(fact)));
        Text.lines(unfinished, 10, "Not done: ").forEach(line -> text.append(Lines.next(line)));
        pendingCleanup().forEach(item -> text.append(Lines.next("Cleanup pending: " + item)));
        if (outcome == Outcome.DETACHED) {
            text.append("\nMoves in flight continue in Kafka, and any throttle stays set. To finish the run, call"
                    + " resume() with the same journal. Without a journal, plan again, and afterwards remove the"
                    + " throttle with ThrottleJanitor.");
        }
        return text.toString();
    }

    /**
     * {@return the result as a JSON object with {@code success}, {@code text}, {@code outcome}, {@code took}, {@code moves},
     * {@code copiedBytes}, {@code unfinished}, {@code facts}, {@code owed} and {@code failure}} See {@code docs/json.md}.
     */
    @Override
    public String toJson() {
        return JsonWriter.lines(ResultJson.begin(this)
                .put("outcome", outcome.name())
                .put("took", took)
                .put("moves", new TreeMap<>(progress.moves()))
                .put("copiedBytes", progress.copied().bytes())
                .put(
                        "unfinished",
                        JsonParts.array(
                                unfinished,
                                move -> JsonParts.partition(move.partition())
                                        .put("state", move.state().name())
                                        .put("detail", move.detail())))
                .put("facts", facts())
                .put("owed", pendingCleanup())
                .put("failure", failure.map(Throwable::getMessage)));
    }
}
