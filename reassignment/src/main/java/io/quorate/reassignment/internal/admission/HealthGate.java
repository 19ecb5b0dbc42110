// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Whether more may be started: what is in flight is never stopped by it. Immutable; each look makes the next one.
 *
 * @param opening how far it is open
 * @param betterSince since when looks have found something better than {@code opening}, in nanoseconds
 * @param reasons why it is not open
 */
public record HealthGate(Opening opening, OptionalLong betterSince, List<String> reasons) {
    /** After trouble, so long nothing but good looks: an ISR that flaps does not open it. */
    private static final long LONG_ENOUGH = Duration.ofSeconds(1).toNanos();

    /** How far it is open. The order matters: the worst first. */
    public enum Opening {
        /** Nothing starts. */
        CLOSED,
        /** Half of the slots. */
        HALF,
        /** Everything as usual. */
        OPEN
    }

    /** Returns the gate of a run that has not looked yet. */
    public static HealthGate open() {
        return new HealthGate(Opening.OPEN, OptionalLong.empty(), List.of());
    }

    /**
     * Takes a look: partitions that this run has no hand in.
     *
     * @param underMinIsr those that refuse producers
     * @param atMinIsr those that would with one replica less, though they should have more
     * @param nanos when
     */
    public HealthGate after(Set<TopicPartition> underMinIsr, Set<TopicPartition> atMinIsr, long nanos) {
        Opening seen = !underMinIsr.isEmpty() ? Opening.CLOSED : !atMinIsr.isEmpty() ? Opening.HALF : Opening.OPEN;
        if (seen.compareTo(opening) > 0 && (betterSince.isEmpty() || nanos - betterSince.getAsLong() < LONG_ENOUGH)) {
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
            return List.of(count(underMinIsr) + " under min.insync.replicas; no new moves are started");
        }
        String half = " at min.insync.replicas with replicas out of sync; the admission limits are halved";
        return atMinIsr.isEmpty() ? List.of() : List.of(count(atMinIsr) + half);
    }

    private static String count(Set<TopicPartition> partitions) {
        TopicPartition first = partitions.iterator().next();
        return partitions.size() == 1 ? first + " is" : partitions.size() + " partitions, such as " + first + ", are";
    }
}
