// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.reassignment.plan.PartitionMove;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * The brokers that send and receive data in a current or upcoming partition move.
 *
 * @param partition the partition
 * @param sources the senders, which already host the partition. Any of them may be the leader during the copy
 * @param adding the receivers, each of which gets a new replica
 */
public record InFlightMove(TopicPartition partition, Set<Integer> sources, Set<Integer> adding) {
    /** Copies the sets. A broker that is in both sets is kept only in {@code sources}. */
    public InFlightMove {
        sources = Set.copyOf(sources);
        Set<Integer> receivers = new TreeSet<>(adding);
        receivers.removeAll(sources);
        adding = Set.copyOf(receivers);
    }

    /**
     * Returns the move of a partition that is not being reassigned yet.
     *
     * @param move the move that will be submitted
     * @return its senders and receivers
     */
    public static InFlightMove of(PartitionMove move) {
        return new InFlightMove(move.partition(), Set.copyOf(move.from()), Set.copyOf(move.to()));
    }

    /**
     * Returns the move of a partition that is being reassigned.
     *
     * @param ongoing its reassignment
     * @return the move, in which the new replicas are the receivers and all other replicas are the senders
     */
    public static InFlightMove of(OngoingReassignment ongoing) {
        return new InFlightMove(ongoing.partition(), sources(ongoing), Set.copyOf(ongoing.adding()));
    }

    private static Set<Integer> sources(OngoingReassignment ongoing) {
        Set<Integer> sources = new TreeSet<>(ongoing.replicas());
        ongoing.adding().forEach(sources::remove);
        return sources;
    }
}
