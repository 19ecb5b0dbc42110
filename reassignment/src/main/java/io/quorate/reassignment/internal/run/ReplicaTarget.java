// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewPartitionReassignment;

/** What {@link ClusterGateway#reassign} asks Kafka to do with one partition. */
public sealed interface ReplicaTarget {
    /** Starts a reassignment to these replicas, or changes their order. */
    record Replicas(List<Integer> brokers) implements ReplicaTarget {}

    /** Cancels the reassignment in flight. */
    record Cancel() implements ReplicaTarget {}

    /** Returns the target as {@code Admin} takes it, for which an absent one cancels. */
    default Optional<NewPartitionReassignment> toAdmin() {
        return switch (this) {
            case Replicas(List<Integer> brokers) -> Optional.of(new NewPartitionReassignment(brokers));
            case Cancel _ -> Optional.empty();
        };
    }
}
