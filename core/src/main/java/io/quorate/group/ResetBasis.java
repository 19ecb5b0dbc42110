// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.admin.PlanOrigin;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * What a {@link ResetPlan} assumed beyond its changes. Applying the plan checks it again.
 *
 * @param origin the cluster and topics that the plan was made for; empty if it has problems, or they were not read yet
 * @param acknowledgedOffsets how many offsets after its start offset a share group had acknowledged
 * @param partitionCounts the partition count of each topic that is reset as a whole
 * @param leaderEpochs the leader epochs of the partitions in which {@link ResetTruncation} looks for newer records
 * @param awaitsStop whether the plan was stored while the group had members, whose commits have moved on since
 */
record ResetBasis(
        Optional<PlanOrigin> origin,
        Map<TopicPartition, Long> acknowledgedOffsets,
        Map<String, Integer> partitionCounts,
        Map<TopicPartition, Integer> leaderEpochs,
        boolean awaitsStop) {
    ResetBasis {
        acknowledgedOffsets = Map.copyOf(acknowledgedOffsets);
        partitionCounts = Map.copyOf(partitionCounts);
        leaderEpochs = Map.copyOf(leaderEpochs);
    }

    /** The basis of a new plan, before its origin and leader epochs are read. */
    static ResetBasis of(Map<TopicPartition, Long> acknowledgedOffsets, Map<String, Integer> partitionCounts) {
        return new ResetBasis(Optional.empty(), acknowledgedOffsets, partitionCounts, Map.of(), false);
    }

    long acknowledged(TopicPartition partition) {
        return acknowledgedOffsets.getOrDefault(partition, 0L);
    }

    /** The commit that the brokers had stored when a change was planned. */
    OptionalLong commitAtPlanning(OffsetChange change) {
        return change.from().isPresent()
                ? OptionalLong.of(change.from().getAsLong() - acknowledged(change.partition()))
                : change.from();
    }

    /** Whether the partition was added, after the plan was made, to a topic that is reset as a whole. */
    boolean isAddedSincePlanning(TopicPartition partition) {
        return partition.partition() >= partitionCounts.getOrDefault(partition.topic(), Integer.MAX_VALUE);
    }

    ResetBasis withOrigin(Optional<PlanOrigin> plannedFor) {
        return new ResetBasis(plannedFor, acknowledgedOffsets, partitionCounts, leaderEpochs, awaitsStop);
    }

    ResetBasis withAcknowledged(Map<TopicPartition, Long> offsets) {
        return new ResetBasis(origin, offsets, partitionCounts, leaderEpochs, awaitsStop);
    }

    ResetBasis withLeaderEpochs(Map<TopicPartition, Integer> epochs) {
        return new ResetBasis(origin, acknowledgedOffsets, partitionCounts, epochs, awaitsStop);
    }
}
