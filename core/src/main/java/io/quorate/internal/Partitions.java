// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Reasons;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Looks up the partitions that a caller has named. */
public final class Partitions {
    private Partitions() {}

    /** Finds a partition in a state. */
    public static Optional<Partition> find(ClusterState state, TopicPartition name) {
        return state.topic(name.topic())
                .filter(topic -> name.partition() >= 0 && name.partition() < topic.partitionCount())
                .map(topic -> topic.partition(name.partition()));
    }

    /** Why a state does not have a partition. */
    public static Gap absent(ClusterState state, TopicPartition name) {
        Optional<Topic> topic = state.topic(name.topic());
        if (topic.isPresent()) {
            return new Gap(
                    name.toString(),
                    Gap.Kind.VANISHED,
                    Reasons.typed(
                            "the partition does not exist; the topic's partition count is "
                                    + topic.get().partitionCount(),
                            UnknownTopicOrPartitionException::new));
        }
        return GapSubjects.hidingTopic(state, name.topic())
                .findFirst()
                .map(gap -> new Gap(name.toString(), gap.kind(), gap.cause()))
                .orElseGet(() -> new Gap(
                        name.toString(),
                        Gap.Kind.VANISHED,
                        Reasons.typed("the topic does not exist", UnknownTopicOrPartitionException::new)));
    }

    /** The replicas that have every committed record. After a reassignment, Kafka's ELR can list brokers that are no replicas. */
    public static List<Integer> complete(Partition partition) {
        return Stream.concat(partition.isr().stream(), partition.elr().stream().filter(partition.replicas()::contains))
                .distinct()
                .toList();
    }

    /** The replicas that lead without an unclean election once they run. Even a stale ELR keeps Kafka from the last known leader. */
    public static List<Integer> eligible(Partition partition) {
        return partition.isr().isEmpty() && partition.elr().isEmpty()
                ? partition.lastKnownElr().stream()
                        .filter(partition.replicas()::contains)
                        .toList()
                : complete(partition);
    }
}
