// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Text;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of the progress of a reassignment run. While the run moves replicas between log dirs, the figures cover only those moves, and
 * {@code brokers} is empty.
 *
 * @param at the timestamp
 * @param phase the current phase
 * @param moves the number of moves in each state; states without a move are left out
 * @param copied the copied bytes and the copy rate
 * @param eta the estimated time until the last copy finishes, from the measured rates. It is empty while the rate is unknown, or while
 *     producers write at nine tenths of a copy's rate or more. It can be twice the true time
 * @param brokers the brokers that receive or send replica data, by node id
 * @param inFlight the partitions that are being copied
 */
public record ReassignmentProgress(
        Instant at,
        ReassignmentPhase phase,
        Map<MoveState, Integer> moves,
        Copied copied,
        Optional<Duration> eta,
        List<BrokerProgress> brokers,
        List<PartitionProgress> inFlight) {
    /**
     * How much was copied.
     *
     * @param bytes the bytes copied, capped at the total. During a rollback, this also includes the bytes that were copied back
     * @param bytesTotal the total bytes to copy; grows while producers write
     * @param bytesPerSecond the smoothed copy rate
     */
    public record Copied(long bytes, long bytesTotal, double bytesPerSecond) {}

    /** Copies the collections. */
    public ReassignmentProgress {
        Map<MoveState, Integer> copy = new EnumMap<>(MoveState.class);
        copy.putAll(moves);
        moves = Collections.unmodifiableMap(copy);
        brokers = List.copyOf(brokers);
        inFlight = List.copyOf(inFlight);
    }

    /**
     * Returns how many moves there are in a state.
     *
     * @param state the state
     * @return the number of moves, which may be 0
     */
    public int count(MoveState state) {
        return moves.getOrDefault(state, 0);
    }

    /** {@return how many moves there are} */
    public int total() {
        return moves.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** {@return how many moves are in a final state, successful or not} */
    public int settled() {
        return moves.entrySet().stream()
                .filter(entry -> entry.getKey().isSettled())
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    /**
     * {@return the completed fraction, from 0 to 1} The fraction is measured in bytes if data is copied, and otherwise in moves. It is 1
     * only when every move is in a final state.
     */
    public double fraction() {
        int total = total();
        if (settled() == total) {
            return 1;
        }
        double share =
                copied.bytesTotal() > 0 ? (double) copied.bytes() / copied.bytesTotal() : (double) settled() / total;
        return Math.min(0.999, share);
    }

    /** {@return the progress as human-readable text} */
    public String describe() {
        return describe(phase == ReassignmentPhase.GOING_BACK);
    }

    /**
     * {@return the same line for a run whose direction is known} The phase of a run that has ended does not tell it.
     *
     * @param isRollback whether the moves that are done were rolled back
     */
    public String describe(boolean isRollback) {
        return phase.describe() + ": " + count(MoveState.DONE) + " of " + total()
                + (isRollback ? " moves rolled back, " : " moves done, ")
                + count(MoveState.IN_FLIGHT)
                + " in flight, " + Math.round(Math.floor(fraction() * 100)) + " %, "
                + Math.round(copied.bytesPerSecond() / 1024 / 102.4) / 10.0 + " MiB/s"
                + eta.map(left -> ", about " + Text.elapsed(left) + " left").orElse("")
                + (phase == ReassignmentPhase.MOVING_LOG_DIRS && !inFlight.isEmpty()
                        ? "; waiting for " + inFlight.getFirst().partition() + " on "
                                + inFlight.getFirst().adding() + Text.more(inFlight.size() - 1, " ") + ", "
                                + Text.bytes(copied.bytesTotal() - copied.bytes()) + " to copy"
                        : "");
    }

    /** {@return a JSON object with {@code at}, {@code phase}, {@code moves}, {@code percent} and more; see {@code docs/json.md}} */
    public String toJson() {
        return JsonWriter.lines(JsonObject.of("at", at)
                .put("phase", phase)
                .put("moves", moves)
                .put("percent", (int) (fraction() * 100))
                .put("copiedBytes", copied.bytes())
                .put("totalBytes", copied.bytesTotal())
                .put("bytesPerSecond", Math.round(copied.bytesPerSecond()))
                .put("eta", eta)
                .put(
                        "inFlight",
                        JsonParts.array(
                                inFlight,
                                one -> JsonParts.partition(one.partition()).put("adding", one.adding())))
                .put("text", describe()));
    }
}
