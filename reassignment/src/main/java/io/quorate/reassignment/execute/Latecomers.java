// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.reassignment.internal.ending.Leftovers;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.progress.MoveState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** The moves of partitions that landed on a drained broker after the plan was made, which {@link ReassignmentRun} makes round by round. */
final class Latecomers {
    private final List<MoveTable> rounds = new ArrayList<>();

    void addRound(MoveTable moves) {
        rounds.add(moves);
    }

    void clear() {
        rounds.clear();
    }

    /** Returns a table with the planned moves and those of every round. */
    MoveTable combineWith(MoveTable planned, ReassignmentPlan plan) {
        MoveTable all = planned;
        for (MoveTable round : rounds) {
            var routes =
                    IntStream.range(0, round.size()).boxed().collect(Collectors.toMap(round::partition, round::route));
            all = all.with(routes, round.topicIds(), plan.before());
            all.requests().addAll(round.requests());
        }
        return all;
    }

    /** Returns the sentence that names the partitions which a round has moved, if there are any. */
    static Optional<String> describeMoved(MoveTable round) {
        List<TopicPartition> moved = IntStream.range(0, round.size())
                .filter(move -> round.state(move) == MoveState.DONE)
                .mapToObj(round::partition)
                .toList();
        return moved.isEmpty()
                ? Optional.empty()
                : Optional.of("To reach the goal, the run also moved partitions that the plan did not list: "
                        + Leftovers.names(moved));
    }
}
