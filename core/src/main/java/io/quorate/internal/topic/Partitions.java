// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Looks up a partition that a user has named in a cluster state, and finds the replicas that can lead it. Elections, reassignments and
 * health checks use it.
 */
public final class Partitions {
    private Partitions() {}

    /** Returns the partition; empty if the state lacks its topic, or if the topic has no partition with that number. */
    public static Optional<Partition> find(ClusterState state, TopicPartition name) {
        return state.topic(name.topic())
                .filter(topic -> name.partition() >= 0 && name.partition() < topic.partitionCount())
                .map(topic -> topic.partition(name.partition()));
    }

    /**
     * Explains why {@link #find} did not find a partition: its topic has no such partition, the topic could not be read, or the topic does
     * not exist.
     */
    public static Gap explainAbsence(ClusterState state, TopicPartition name) {
        Subject partition = new Subject.Partition(name);
        Optional<Topic> topic = state.topic(name.topic());
        if (topic.isPresent()) {
            return notFound(
                    partition,
                    "the partition does not exist; the topic's partition count is "
                            + topic.get().partitionCount());
        }
        return GapSubjects.gapsHidingTopic(state, name.topic())
                .findFirst()
                .map(gap -> gap.about(partition))
                .orElseGet(() -> notFound(partition, "the topic does not exist"));
    }

    private static Gap notFound(Subject partition, String cause) {
        return new Gap(Gap.Category.VANISHED, Reason.of(UnknownTopicOrPartitionException.class, partition, cause));
    }

    /**
     * Returns the replicas that have every committed record: the ISR and the eligible leader replicas (ELR). After a reassignment, Kafka's
     * ELR can list brokers that are no longer replicas, and those are left out.
     */
    public static List<Integer> replicasWithAllRecords(Partition partition) {
        return Stream.concat(partition.isr().stream(), partition.elr().stream().filter(partition.replicas()::contains))
                .distinct()
                .toList();
    }

    /**
     * Returns the replicas that Kafka makes leader without an unclean election once their broker runs. It uses the last known ELR, which
     * may lack records, only if both the ISR and the ELR are empty. Even an ELR that lists only former replicas prevents that.
     */
    public static List<Integer> electableReplicas(Partition partition) {
        return partition.isr().isEmpty() && partition.elr().isEmpty()
                ? partition.lastKnownElr().stream()
                        .filter(partition.replicas()::contains)
                        .toList()
                : replicasWithAllRecords(partition);
    }
}
