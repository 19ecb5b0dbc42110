// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The replicas of one partition before and after a reassignment.
 *
 * @param partition the partition
 * @param from the replicas before the move, with the preferred leader first. A rollback restores this list in the same order
 * @param to the replicas after the move, with the preferred leader first
 */
public record PartitionMove(TopicPartition partition, List<Integer> from, List<Integer> to) {
    /**
     * Copies the lists and checks them.
     *
     * @throws IllegalArgumentException if a list is empty, or names a node twice
     */
    public PartitionMove {
        from = List.copyOf(from);
        to = List.copyOf(to);
        if (from.isEmpty() || to.isEmpty() || repeats(from) || repeats(to)) {
            throw new IllegalArgumentException("Invalid move of " + partition + ": " + from + " -> " + to
                    + ". Each replica list must have at least one broker and no duplicates.");
        }
    }

    /** {@return the node ids of the new replicas, in the order of {@link #to()}} */
    public List<Integer> adding() {
        return to.stream().filter(node -> !from.contains(node)).toList();
    }

    /** {@return the node ids of the removed replicas, in the order of {@link #from()}} */
    public List<Integer> removing() {
        return from.stream().filter(node -> !to.contains(node)).toList();
    }

    /** {@return whether no replica is added or removed} The order may change. Kafka applies such a move at once and copies nothing. */
    public boolean isReorder() {
        return Set.copyOf(from).equals(Set.copyOf(to));
    }

    @Override
    public String toString() {
        return partition + " " + from + " -> " + to;
    }

    private static boolean repeats(List<Integer> nodes) {
        return new HashSet<>(nodes).size() < nodes.size();
    }
}
