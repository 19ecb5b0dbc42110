// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.ClusterState;
import java.util.List;
import java.util.stream.Stream;

/** A condition that you can wait for, and that can say why it is not met yet. */
@FunctionalInterface
public interface ClusterCondition {
    /**
     * Returns the reasons why the condition is not met.
     *
     * @param state the observed cluster state
     * @return a sentence for each reason; empty if the condition holds. If the condition needs a {@linkplain Section part of the cluster
     *     state} that could not be read, the failed read is listed as a reason
     */
    List<String> missing(ClusterState state);

    /**
     * Returns a condition that holds if both this condition and another hold.
     *
     * @param other the other condition
     * @return the combined condition
     */
    default ClusterCondition and(ClusterCondition other) {
        return new TypedCondition(state -> Stream.of(this, other)
                .flatMap(condition -> TypedCondition.problemsOf(condition, state).stream())
                .toList());
    }
}
