// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.execute.ReassignmentResult.Unfinished;
import io.quorate.reassignment.internal.ending.Leftovers;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.run.Writes;
import io.quorate.reassignment.progress.MoveState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Lists the moves that are not done, for the result of a {@link ReassignmentRun}. */
final class UnfinishedMoves {
    private static final int MOST_UNFINISHED = 1_000;

    private UnfinishedMoves() {}

    /** Names the partitions that a rollback left where it found them. They count as done, and are the only such moves with a detail. */
    static Optional<String> describeKeptByRollback(MoveTable table) {
        List<TopicPartition> kept = IntStream.range(0, table.size())
                .filter(move -> table.state(move) == MoveState.DONE
                        && !table.detail(move).isEmpty())
                .mapToObj(table::partition)
                .toList();
        return kept.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "The rollback left " + Leftovers.names(kept) + " in place, because an earlier run or another"
                                + " client made those moves; to move them back, plan an ExplicitTarget.");
    }

    /** Warns of the orders of replicas that could not be restored, except for partitions that have reached their target since. */
    static Optional<String> describeUnrestoredOrders(MoveTable table, Map<TopicPartition, List<Integer>> unrestored) {
        Map<TopicPartition, List<Integer>> left = new LinkedHashMap<>(unrestored);
        IntStream.range(0, table.size())
                .filter(move -> !left.isEmpty() && table.state(move) == MoveState.DONE)
                .forEach(move -> left.remove(table.partition(move)));
        List<String> remedies = left.entrySet().stream()
                .map(order -> order.getKey() + " to " + order.getValue())
                .toList();
        return remedies.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "A cancellation has changed the order of replicas, so Kafka may elect another leader. Unless"
                                + " they have moved since, reassign these partitions: " + Text.list(remedies));
    }

    static List<Unfinished> of(MoveTable table, Writes writes) {
        return IntStream.range(0, table.size())
                .filter(move -> table.state(move) != MoveState.DONE)
                .limit(MOST_UNFINISHED)
                .mapToObj(move -> new Unfinished(
                        table.partition(move),
                        table.state(move),
                        table.detail(move),
                        writes.refusalOf(table.partition(move)).filter(_ -> table.state(move) == MoveState.REFUSED)))
                .toList();
    }
}
