// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.OperationResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A running reassignment that brings topics to their declared replication factor. The topics remain usable while it runs. Thread-safe. */
public interface TopicReassignment extends AutoCloseable {
    /**
     * The progress of a reassignment.
     *
     * @param fraction the completed fraction, from 0 to 1; 1 only when the reassignment has ended
     * @param left the estimated remaining time at the current rate; empty until a rate is known
     * @param describe a human-readable summary, including the rate
     */
    record Progress(double fraction, Optional<Duration> left, String describe) {}

    /**
     * The result of a reassignment.
     *
     * @param isDone whether every partition has as many replicas as declared
     * @param describe a human-readable summary of the completed and incomplete changes
     * @param undone the topics that did not reach their declared replication factor, each with the reason. If the map has entries, all
     *     other topics succeeded. If the map is empty, either all topics succeeded or the results of individual topics are unknown
     * @param problems why the reassignment is not done; empty if it is
     * @param changed how much the reassignment has changed
     */
    record Result(boolean isDone, String describe, Map<String, Problem> undone, List<Problem> problems, Changed changed)
            implements OperationResult {
        /** Copies the collections. */
        public Result {
            undone = Map.copyOf(undone);
            problems = List.copyOf(problems);
        }

        /**
         * Creates a result whose problems are those of the undone topics. If it is not done, it does not tell how much was changed.
         *
         * @param isDone whether every partition has as many replicas as declared
         * @param describe a human-readable summary
         * @param undone the topics that did not reach their declared replication factor, if they are known
         */
        public Result(boolean isDone, String describe, Map<String, Problem> undone) {
            List<Problem> known = List.copyOf(new TreeMap<>(undone).values());
            this(
                    isDone,
                    describe,
                    undone,
                    isDone
                            ? List.of()
                            : known.isEmpty()
                                    ? List.of(Reason.of(Problem.Kind.FAILED, new Subject.Cluster(), describe))
                                    : known,
                    isDone ? Changed.ALL : Changed.UNKNOWN);
        }

        @Override
        public boolean isSuccess() {
            return isDone;
        }
    }

    /** {@return the topics that were refused when the reassignment started, each with the reason; the other topics are still reassigned} */
    default Map<String, Problem> refused() {
        return Map.of();
    }

    /** {@return the most recently observed progress} */
    Progress progress();

    /**
     * Sets or changes the replication throttle.
     *
     * @param bytesPerSecond the rate limit of each broker, which applies separately to sending and to receiving
     * @throws IllegalArgumentException if the rate is too low; nothing was changed
     */
    void throttle(long bytesPerSecond);

    /** Requests a rollback to the original replicas. Returns immediately; use {@link #await} to wait for completion. */
    void cancel();

    /**
     * Waits for the reassignment to end.
     *
     * @param timeout the maximum time to wait
     * @return the result; empty if the reassignment is still running
     * @throws io.quorate.error.OperationInterruptedException if the calling thread is interrupted; the reassignment continues
     */
    Optional<Result> await(Duration timeout);

    /**
     * Detaches from the reassignment: brokers finish the moves in progress, and no new ones are started. Applying the same topic
     * declarations again completes the remaining moves. Does nothing if the reassignment has ended.
     */
    @Override
    void close();
}
