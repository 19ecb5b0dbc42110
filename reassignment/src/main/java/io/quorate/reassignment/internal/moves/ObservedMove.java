// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A move, by its number in the table, with its partition as one poll has shown it.
 *
 * @param isOwnReassignment whether a reassignment is in flight that the run has requested or adopted
 */
public record ObservedMove(
        int number,
        TopicPartition name,
        Route route,
        Partition partition,
        Optional<OngoingReassignment> ongoing,
        boolean isOwnReassignment) {
    /** Returns the reassignment in flight; throws if the poll has shown none. */
    public OngoingReassignment reassignment() {
        return ongoing.orElseThrow();
    }

    /** Whether the target has none of the replicas that are being added. */
    public boolean copiesInVain() {
        List<Integer> adding = reassignment().adding();
        return !adding.isEmpty() && Collections.disjoint(adding, route.to());
    }

    public boolean isOnLastStep() {
        return route.endsAt(reassignment().target());
    }
}
