// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.result.OperationResult;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Replicas that are being copied or dropped, because topics were declared with another replication factor. The topics can be
 * used meanwhile. Thread-safe.
 */
public interface TopicReassignment extends AutoCloseable {
    /**
     * How far it is.
     *
     * @param fraction from 0 to 1; 1 only when it has ended
     * @param left how long it will still take at the present rate; empty while no rate is known
     * @param describe the same for people, with the rate
     */
    record Progress(double fraction, Optional<Duration> left, String describe) {}

    /**
     * How it ended.
     *
     * @param isDone whether every partition has as many replicas as declared
     * @param describe what was done and what was not, for people
     * @param undone by topic, why its partitions do not have as many replicas as declared; the others have. Empty if all are done, or if it
     *     is not known which ones are
     */
    record Result(boolean isDone, String describe, Map<String, String> undone) implements OperationResult {
        /** Copies the map. */
        public Result {
            undone = Map.copyOf(undone);
        }

        @Override
        public boolean isSuccess() {
            return isDone;
        }
    }

    /** {@return by topic, why it was refused when this began; the others continue without it} */
    default Map<String, String> refused() {
        return Map.of();
    }

    /** {@return how far it is, as it was last seen} */
    Progress progress();

    /**
     * Changes the throttle, or sets one.
     *
     * @param bytesPerSecond how much each broker may send, and how much receive
     * @throws IllegalArgumentException if that is too low; nothing was changed
     */
    void throttle(long bytesPerSecond);

    /** Asks for the replicas of before. Returns at once; {@link #await} tells when they are back. */
    void cancel();

    /**
     * Waits for the end.
     *
     * @param timeout for how long
     * @return how it ended; empty if it has not ended yet, and continues
     * @throws io.quorate.error.OperationInterruptedException if the calling thread is interrupted; it continues
     */
    Optional<Result> await(Duration timeout);

    /**
     * Lets go of it: brokers finish the copies that have begun, and no more are started. To apply the same policies again finishes
     * the rest. Does nothing after the end.
     */
    @Override
    void close();
}
