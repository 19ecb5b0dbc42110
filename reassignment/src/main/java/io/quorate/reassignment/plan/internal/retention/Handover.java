// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.retention;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The event that a broker gets a replica of a partition, or its leadership. Both can lose records: each replica applies its own broker's
 * retention, and followers also delete whatever their leader deletes. {@link ReceiverRetention} judges these events.
 *
 * @param leader the node id of the current leader
 * @param receiver the node id of the broker that gets the replica or the leadership
 * @param bytes the partition's size; negative if unknown
 */
public record Handover(TopicPartition partition, int leader, int receiver, long bytes) {
    /**
     * Returns the handovers of the moves, and of the elections of preferred leaders. The election of a partition whose move changes the
     * preferred leader is covered by that move.
     */
    public static Stream<Handover> forMovesAndElections(
            ClusterState state, List<PartitionMove> moves, Collection<TopicPartition> elections) {
        Set<TopicPartition> remainingElections = new LinkedHashSet<>(elections);
        moves.stream()
                .filter(Handover::changesPreferredLeader)
                .forEach(move -> remainingElections.remove(move.partition()));
        return Stream.concat(
                moves.stream().flatMap(move -> forMove(state, move, sizeOf(state, move.partition()))),
                remainingElections.stream()
                        .flatMap(name -> topicIfPartitionExists(state, name)
                                .flatMap(topic -> toBroker(topic.replica(name.partition(), 0), state, name))));
    }

    /**
     * Returns a handover to each new replica of a move, and to its preferred leader if the move changes the preferred leader or removes the
     * current leader. Returns none if the partition is gone.
     */
    public static Stream<Handover> forMove(ClusterState state, PartitionMove move, long bytes) {
        int preferredLeader = move.to().getFirst();
        return topicIfPartitionExists(state, move.partition()).flatMap(topic -> {
            int leader = topic.leader(move.partition().partition());
            boolean electsPreferredLeader =
                    changesPreferredLeader(move) || !move.to().contains(leader);
            return move.to().stream()
                    .filter(node -> !move.from().contains(node) || (electsPreferredLeader && node == preferredLeader))
                    .map(node -> new Handover(move.partition(), leader, node, bytes));
        });
    }

    private static boolean changesPreferredLeader(PartitionMove move) {
        return !move.to().getFirst().equals(move.from().getFirst());
    }

    /** Returns the handover of a partition to one broker; none if the partition is gone. */
    public static Stream<Handover> toBroker(int receiver, ClusterState state, TopicPartition name) {
        return topicIfPartitionExists(state, name)
                .map(topic -> new Handover(name, topic.leader(name.partition()), receiver, sizeOf(state, name)));
    }

    private static Stream<Topic> topicIfPartitionExists(ClusterState state, TopicPartition name) {
        return state.topic(name.topic()).filter(topic -> name.partition() < topic.partitionCount()).stream();
    }

    private static long sizeOf(ClusterState state, TopicPartition name) {
        return state.sizeOf(name).orElse(ReplicaMap.UNKNOWN_SIZE);
    }
}
