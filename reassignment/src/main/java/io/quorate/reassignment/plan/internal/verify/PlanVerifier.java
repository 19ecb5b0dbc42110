// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.verify;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.PlanVerification;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.List;

/**
 * Checks a plan by other code than made it: it reads the two maps and the request, and shares nothing else with the planner.
 *
 * <ol>
 *   <li>{@link VerifierRules}: replicas, brokers, racks, limits, scope and policy, partition by partition.
 *   <li>{@link VerifierFigures}: moves, bytes and lower bounds.
 *   <li>{@link VerifierDrift}: whether the cluster still is what the plan was made from.
 * </ol>
 */
public final class PlanVerifier {
    private PlanVerifier() {}

    public static PlanVerification verify(ReassignmentPlan plan, ReplicaMap state) {
        VerifierNotes findings = new VerifierNotes();
        ReplicaMap before = plan.before();
        ReplicaMap after = plan.after();
        MovementBound recomputed = plan.bound();
        if (!plan.problems().isEmpty() && !plan.isEmpty()) {
            findings.add("The plan has problems, but still moves "
                    + Text.count(plan.moves().size(), "partition") + ".");
        }
        if (!before.brokers().equals(after.brokers()) || before.partitionCount() != after.partitionCount()) {
            findings.add("The plan changes the set of brokers or partitions: after " + after + ", before " + before);
        } else {
            moves(plan, findings);
            if (plan.request().goal() instanceof ReassignmentGoal.EvenLogDirs
                    || plan.request().goal() instanceof ReassignmentGoal.EmptyLogDir) {
                MovementBound found = new VerifierLogDirs(plan, findings).check();
                return new PlanVerification(findings.all(), VerifierDrift.of(plan, state), found);
            }
            new VerifierRules(plan, findings).check();
            recomputed = new VerifierFigures(plan).check(findings);
        }
        return new PlanVerification(findings.all(), VerifierDrift.of(plan, state), recomputed);
    }

    private static void moves(ReassignmentPlan plan, VerifierNotes findings) {
        List<PartitionMove> moves = plan.moves();
        int next = 0;
        for (int partition = 0; partition < plan.before().partitionCount(); partition++) {
            if (!plan.before().replicas(partition).equals(plan.after().replicas(partition))) {
                PartitionMove move = next < moves.size() ? moves.get(next) : null;
                if (move == null
                        || !move.partition().equals(plan.before().name(partition))
                        || !move.from().equals(plan.before().replicas(partition))
                        || !move.to().equals(plan.after().replicas(partition))) {
                    findings.add(plan.before().name(partition) + " changes, but the plan lists the move " + move + ".");
                }
                next++;
            }
        }
        if (moves.size() != next || plan.reasons().size() != next) {
            findings.add(Text.count(next, "partition changes", "partitions change") + ", but the plan has "
                    + Text.count(moves.size(), "move") + " and "
                    + Text.count(plan.reasons().size(), "reason") + ".");
        }
        boolean idle = next == 0
                && plan.logDirMoves().isEmpty()
                && plan.elections().isEmpty()
                && plan.problems().isEmpty();
        if (plan.whyEmpty().isPresent() != idle) {
            findings.add(Text.count(next, "partition changes", "partitions change") + ", but whyEmpty() is "
                    + plan.whyEmpty() + ".");
        }
    }
}
