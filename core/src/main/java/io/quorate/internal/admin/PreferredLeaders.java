// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.topic.Partitions;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Chooses the partitions for one round of a preferred leader election, and sends that round. The election loops of this module and of a
 * reassignment share it, and call it with each new cluster state.
 */
public final class PreferredLeaders {
    /** Limits a round, because each change of a leader makes clients look for the new one, and they should not all do so at once. */
    public static final int MAX_PARTITIONS_PER_ROUND = 500;

    private PreferredLeaders() {}

    /** Returns the partitions whose preferred leader is in the ISR, but is not the leader. */
    public static List<TopicPartition> dueForElection(ClusterState state, Collection<TopicPartition> partitions) {
        return partitions.stream()
                .filter(name -> Partitions.find(state, name)
                        .filter(partition -> partition.leader() != partition.preferredLeader()
                                && partition.isr().contains(partition.preferredLeader()))
                        .isPresent())
                .toList();
    }

    /**
     * Sends the election for the first {@link #MAX_PARTITIONS_PER_ROUND} partitions, if there are any, and returns the error of each one
     * that failed.
     */
    public static Map<TopicPartition, KafkaException> electOneRound(
            List<TopicPartition> due, Function<Set<TopicPartition>, Map<TopicPartition, KafkaException>> elect) {
        return due.isEmpty()
                ? Map.of()
                : elect.apply(Set.copyOf(due.subList(0, Math.min(due.size(), MAX_PARTITIONS_PER_ROUND))));
    }
}
