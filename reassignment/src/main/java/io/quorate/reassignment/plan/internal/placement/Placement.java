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
 * The result of a placement algorithm, from which {@code PlanAssembly} makes the plan.
 *
 * @param after the cluster after the moves; not a valid placement if there are problems
 * @param bound the replicas and bytes that move, and their lower bounds
 * @param warnings what the user should know about the result
 * @param problems why there is no valid placement; empty if there is one
 * @param logDirMoves the replicas that the algorithm directs to a certain log dir; if empty, the plan may still choose log dirs later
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

    /** Returns the result of an algorithm that found no valid placement, which moves nothing. */
    public static Placement failed(ReplicaMap cluster, List<PlanWarning> warnings, List<PlanProblem> problems) {
        return new Placement(cluster, NO_MOVES, warnings, problems);
    }

    /** Returns a copy with a warning in front of the others. */
    public Placement withWarning(PlanWarning warning) {
        return new Placement(
                after,
                bound,
                Stream.concat(Stream.of(warning), warnings.stream()).toList(),
                problems,
                logDirMoves);
    }
}
