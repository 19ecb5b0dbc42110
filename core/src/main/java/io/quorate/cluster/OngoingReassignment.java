// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * A partition that is being reassigned right now.
 *
 * @param partition the partition
 * @param replicas all replicas of the partition during the reassignment, both old and new, in order
 * @param adding the replicas being added
 * @param removing the replicas being removed
 */
public record OngoingReassignment(
        TopicPartition partition, List<Integer> replicas, List<Integer> adding, List<Integer> removing) {
    /** Copies the lists. */
    public OngoingReassignment {
        replicas = List.copyOf(replicas);
        adding = List.copyOf(adding);
        removing = List.copyOf(removing);
    }

    /** {@return the replicas that remain when the reassignment completes, in order} */
    public List<Integer> target() {
        List<Integer> target = new ArrayList<>(replicas);
        target.removeAll(removing);
        return List.copyOf(target);
    }
}
