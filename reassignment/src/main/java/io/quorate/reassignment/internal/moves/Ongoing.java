// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** The reassignments in flight, by partition. */
public final class Ongoing {
    private final Map<TopicPartition, OngoingReassignment> byPartition = new HashMap<>();

    private Ongoing() {}

    public static Ongoing in(ClusterState state) {
        Ongoing ongoing = new Ongoing();
        state.reassignments().orElse(List.of()).forEach(found -> ongoing.byPartition.put(found.partition(), found));
        return ongoing;
    }

    public Optional<OngoingReassignment> of(TopicPartition partition) {
        return Optional.ofNullable(byPartition.get(partition));
    }

    public Collection<OngoingReassignment> all() {
        return byPartition.values();
    }

    /** Whether enough of the original replicas, which a cancellation leaves, are in sync (KAFKA-14424). */
    public static boolean mayBeCancelled(Partition partition, OngoingReassignment ongoing, int minInSyncReplicas) {
        List<Integer> originals = Route.without(ongoing.replicas(), ongoing.adding());
        long inSync = originals.stream().filter(partition.isr()::contains).count();
        // Where nothing is added, nothing leaves the ISR. But a cancellation with an empty ISR may elect uncleanly.
        int required = ongoing.adding().isEmpty() ? 1 : Math.min(minInSyncReplicas, originals.size());
        return inSync >= Math.max(1, required);
    }
}
