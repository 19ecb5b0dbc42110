// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Topic;
import io.quorate.internal.topic.ReplicationFactorEvidence;
import io.quorate.problem.Reason;
import java.util.List;
import java.util.Optional;

/** Whether partitions can be added to a topic now. Restores and the broker probe follow the same rule. */
final class PartitionGrowth {
    private PartitionGrowth() {}

    /** Returns why new partitions could get a wrong replication factor, and the remedy: a clause without a final period. */
    static Optional<Reason> objection(Topic topic, Observed<List<OngoingReassignment>> reassignments) {
        return ReplicationFactorEvidence.findObjectionToAddingPartitions(topic, reassignments);
    }
}
