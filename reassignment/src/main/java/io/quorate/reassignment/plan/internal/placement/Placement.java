// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where an algorithm puts the replicas, how close that is to the least that could move, and what did not work.
 *
 * @param after the cluster afterwards; the cluster as it is if there are problems
 * @param bound what is moved and the least that could be
 * @param warnings what a reader should know
 * @param problems why there is no valid placement; empty if there is one
 * @param logDirMoves replicas that go to a certain log dir; empty if the brokers choose
 */
public record Placement(
        ReplicaMap after,
        MovementBound bound,
        List<PlanWarning> warnings,
        List<PlanProblem> problems,
        List<LogDirMove> logDirMoves) {
    public static final MovementBound NO_MOVES = new MovementBound(0, 0, 0, 0, MovementBound.Proof.FORCED, List.of());

    public Placement(ReplicaMap after, MovementBound bound, List<PlanWarning> warnings, List<PlanProblem> problems) {
        this(after, bound, warnings, problems, List.of());
    }

    public Placement {
        warnings = List.copyOf(warnings);
        problems = List.copyOf(problems);
        logDirMoves = List.copyOf(logDirMoves);
    }

    /** No valid placement. */
    public static Placement failed(ReplicaMap cluster, List<PlanWarning> warnings, List<PlanProblem> problems) {
        return new Placement(cluster, NO_MOVES, warnings, problems);
    }

    public Placement withWarning(PlanWarning warning) {
        return new Placement(
                after,
                bound,
                Stream.concat(Stream.of(warning), warnings.stream()).toList(),
                problems,
                logDirMoves);
    }
}
