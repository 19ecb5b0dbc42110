// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the problems that keep a plan from starting, for {@code StartCheck}. Pure. The controller accepts any registered broker as a
 * receiver, even a dead one, and such a reassignment hangs forever (seen on 4.3.1).
 */
public final class Preflight {
    private Preflight() {}

    public static List<Problem> problems(ReassignmentPlan plan, ClusterState state) {
        List<Problem> problems = new ArrayList<>();
        Set<Integer> online = state.onlineBrokers();
        Map<Integer, Integer> offline = new TreeMap<>();

        for (PartitionMove move : plan.moves()) {
            for (int node : move.to()) {
                if (!online.contains(node) && !move.from().contains(node)) {
                    offline.merge(node, 1, Integer::sum);
                }
            }
        }
        offline.forEach((node, count) -> problems.add(Reason.of(
                Problem.Kind.UNREACHABLE,
                new Subject.Broker(node),
                "Broker " + node + " is offline, but would receive " + Text.count(count, "replica")
                        + ". Start it, or plan again without it.")));

        state.reassignments().gaps().forEach(gap -> problems.add(gap.withMessage("could not read " + gap.describe())));
        return problems;
    }

    /** Describes the reassignments of other clients that lead partitions of the plan elsewhere. */
    public static Optional<String> conflict(MoveTable table, List<OngoingReassignment> foreign) {
        List<OngoingReassignment> others = foreign.stream()
                .filter(found -> table.find(found.partition()) >= 0 && !table.wantsToKeep(found))
                .toList();
        return others.stream()
                .findFirst()
                .map(first -> "Another client is reassigning " + Text.count(others.size(), "partition")
                        + " of the plan, for example " + first.partition() + " to " + first.target()
                        + ". Wait for it to finish, or cancel it (Reassignments.cancel), and plan again.");
    }
}
