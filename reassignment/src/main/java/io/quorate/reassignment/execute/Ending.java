// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.moves.MoveTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** How a {@link ReassignmentRun} has ended, and the cleanup that it leaves pending. */
record Ending(Outcome outcome, List<String> owed, Optional<KafkaOperationException> failure) {
    /** A run that leaves another preferred leader has not stopped cleanly, and the cluster is not consistent. */
    Ending withUnrestoredOrders(MoveTable table, Map<TopicPartition, List<Integer>> unrestored) {
        Optional<String> warning = UnfinishedMoves.describeUnrestoredOrders(table, unrestored);
        if (warning.isEmpty() || outcome == Outcome.COMPLETED || outcome == Outcome.DETACHED) {
            return this;
        }
        KafkaOperationException cause = failure.orElseGet(() -> new OperationHaltedException(
                "moving replicas", List.of("An order of replicas could not be restored"), null));
        return new Ending(
                outcome == Outcome.FAILED ? outcome : Outcome.INCOMPLETE,
                owed,
                Optional.of(
                        cause instanceof OperationHaltedException halted ? halted.withWarning(warning.get()) : cause));
    }
}
