// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Limits the start of new moves while partitions that the run does not move are at or under their min ISR. It never stops a move in flight.
 * It closes at once, but opens only after the polls have been better for a second. Immutable: each poll makes the next gate.
 * {@code MoveLoop} holds the current gate.
 *
 * @param opening how far the gate is open
 * @param betterSince since when polls have found something better than {@code opening}, in nanoseconds
 * @param reasons why the gate is not fully open
 */
public record HealthGate(Opening opening, OptionalLong betterSince, List<String> reasons) {
    /** How long every poll must be better before the gate opens further, so that a flapping ISR does not open it. */
    private static final long REOPEN_AFTER_NANOS = Duration.ofSeconds(1).toNanos();

    /** How far it is open. The order matters: the worst first. */
    public enum Opening {
        /** Nothing starts. */
        CLOSED,
        /** Half of the slots. */
        HALF,
        /** Everything as usual. */
        OPEN
    }

    /** Returns the gate of a run that has not polled yet. */
    public static HealthGate open() {
        return new HealthGate(Opening.OPEN, OptionalLong.empty(), List.of());
    }

    /**
     * Returns the gate after a poll. Both sets hold only partitions that this run is not moving.
     *
     * @param underMinIsr the partitions that refuse producers
     * @param atMinIsr the under-replicated partitions that would refuse them with one in-sync replica less
     * @param nanos the time of the poll
     */
    public HealthGate after(Set<TopicPartition> underMinIsr, Set<TopicPartition> atMinIsr, long nanos) {
        Opening seen = !underMinIsr.isEmpty() ? Opening.CLOSED : !atMinIsr.isEmpty() ? Opening.HALF : Opening.OPEN;
        if (seen.compareTo(opening) > 0
                && (betterSince.isEmpty() || nanos - betterSince.getAsLong() < REOPEN_AFTER_NANOS)) {
            return new HealthGate(opening, OptionalLong.of(betterSince.orElse(nanos)), reasons);
        }
        return new HealthGate(seen, OptionalLong.empty(), reasons(underMinIsr, atMinIsr));
    }

    /** Returns what is left of the slots. */
    public Slots slots(Slots usual) {
        return opening == Opening.HALF ? usual.halved() : usual;
    }

    private static List<String> reasons(Set<TopicPartition> underMinIsr, Set<TopicPartition> atMinIsr) {
        if (!underMinIsr.isEmpty()) {
            return List.of(describePartitions(underMinIsr) + " under min.insync.replicas; no new moves are started");
        }
        String half = " at min.insync.replicas with replicas out of sync; the admission limits are halved";
        return atMinIsr.isEmpty() ? List.of() : List.of(describePartitions(atMinIsr) + half);
    }

    private static String describePartitions(Set<TopicPartition> partitions) {
        TopicPartition first = partitions.iterator().next();
        return partitions.size() == 1 ? first + " is" : partitions.size() + " partitions, such as " + first + ", are";
    }
}
