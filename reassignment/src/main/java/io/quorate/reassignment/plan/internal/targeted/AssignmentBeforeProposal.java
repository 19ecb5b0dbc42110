// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import io.quorate.reassignment.plan.TargetReplicas;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * A list of targets whose type records where it came from: it is the current assignment in the output of
 * {@code kafka-reassign-partitions.sh --generate}, and the proposal that follows it there was skipped.
 *
 * <p>{@code PartitionAssignment.targets()} creates it. The list is immutable, so the goal {@code ExplicitTarget} keeps it instead of
 * copying it. {@link TargetPlacement} recognizes the type, and reports that the caller may have meant the proposal.
 */
public final class AssignmentBeforeProposal extends AbstractList<TargetReplicas> implements RandomAccess {
    private final List<TargetReplicas> targets;

    public AssignmentBeforeProposal(List<TargetReplicas> targets) {
        this.targets = List.copyOf(targets);
    }

    @Override
    public TargetReplicas get(int index) {
        return targets.get(index);
    }

    @Override
    public int size() {
        return targets.size();
    }
}
