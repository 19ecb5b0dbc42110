// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.verify;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.List;

/**
 * Checks a plan for the tests of the planner. It shares no logic with the planner. Steps 1 and 2 read only the plan, with its request
 * and its placements before and after. Only step 3 reads the current cluster.
 *
 * <ol>
 *   <li>The list of moves must match the difference between the two placements.
 *   <li>{@link VerifierRules} checks the placement rules, and {@link VerifierFigures} the totals and lower bounds. For the goals that only
 *       move replicas between log dirs, {@link VerifierLogDirs} does both instead. {@link VerifierTarget} also compares the plan with an
 *       explicit target.
 *   <li>{@link VerifierDrift} lists how the cluster has changed since the plan was made.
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
            checkMoveList(plan, findings);
            if (plan.request().goal() instanceof ReassignmentGoal.EvenLogDirs
                    || plan.request().goal() instanceof ReassignmentGoal.EmptyLogDir) {
                MovementBound found = new VerifierLogDirs(plan, findings).check();
                return new PlanVerification(findings.toList(), VerifierDrift.findDrift(plan, state), found);
            }
            new VerifierRules(plan, findings).check();
            if (plan.request().goal() instanceof ReassignmentGoal.ExplicitTarget target
                    && plan.problems().isEmpty()) {
                new VerifierTarget(plan, findings).check(target);
            }
            recomputed = new VerifierFigures(plan).check(findings);
        }
        return new PlanVerification(findings.toList(), VerifierDrift.findDrift(plan, state), recomputed);
    }

    /** Checks that the plan has one move and one reason for each changed partition, and says why it is empty exactly when it is. */
    private static void checkMoveList(ReassignmentPlan plan, VerifierNotes findings) {
        List<PartitionMove> moves = plan.moves();
        int changedCount = 0;
        for (int partition = 0; partition < plan.before().partitionCount(); partition++) {
            if (!plan.before().replicas(partition).equals(plan.after().replicas(partition))) {
                PartitionMove move = changedCount < moves.size() ? moves.get(changedCount) : null;
                if (move == null
                        || !move.partition().equals(plan.before().name(partition))
                        || !move.from().equals(plan.before().replicas(partition))
                        || !move.to().equals(plan.after().replicas(partition))) {
                    findings.add(plan.before().name(partition) + " changes, but the plan lists the move " + move + ".");
                }
                changedCount++;
            }
        }
        if (moves.size() != changedCount || plan.reasons().size() != changedCount) {
            findings.add(Text.count(changedCount, "partition changes", "partitions change") + ", but the plan has "
                    + Text.count(moves.size(), "move") + " and "
                    + Text.count(plan.reasons().size(), "reason") + ".");
        }
        boolean hasNothingToDo = changedCount == 0
                && plan.logDirMoves().isEmpty()
                && plan.elections().isEmpty()
                && plan.problems().isEmpty();
        if (plan.whyEmpty().isPresent() != hasNothingToDo) {
            findings.add(Text.count(changedCount, "partition changes", "partitions change") + ", but whyEmpty() is "
                    + plan.whyEmpty() + ".");
        }
    }
}
