// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.Quorate;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.DurabilityExecution;
import io.quorate.reassignment.execute.DurabilityExecutor;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.execute.ReassignmentExecutor;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import java.util.Objects;

/**
 * Moves replicas and leaders between brokers: {@code plan} shows what would move, {@code start} moves it while clients continue
 * working.
 *
 * <pre>{@code
 * Reassignments reassignments = Reassignments.of(Quorate.using(admin));
 *
 * ReassignmentPlan plan = reassignments.plan(new ReassignmentGoal.AddBrokers(Set.of(4)));
 * System.out.println(plan.describe());                           // nothing has been changed yet
 *
 * try (ReassignmentExecution run = reassignments.start(plan)) {
 *     System.out.println(run.await(Duration.ofHours(6)).throwIfFailed().describe());
 * }
 * }</pre>
 *
 * <p>A run that is started here has no throttle, and its journal is lost with the process. For both, and for a listener, use
 * {@link ReassignmentExecutor#builder(Quorate)} or {@link DurabilityExecutor#builder(Quorate)}; they take the same plans.
 *
 * <p>Needs Kafka 2.4. Thread-safe.
 */
public final class Reassignments {
    private final Quorate quorate;

    private Reassignments(Quorate quorate) {
        this.quorate = Objects.requireNonNull(quorate, "quorate");
    }

    /**
     * Returns the reassignments of a cluster.
     *
     * @param quorate the cluster; its {@code Admin} must stay open until every run has ended
     * @return the entry to planning and moving
     */
    public static Reassignments of(Quorate quorate) {
        return new Reassignments(quorate);
    }

    /**
     * Reads the cluster and plans the fewest moves that reach a goal. Changes nothing.
     *
     * @param goal what to reach, for example {@link ReassignmentGoal.AddBrokers}
     * @return what would move and why; a plan that cannot be carried out has {@link ReassignmentPlan#problems}
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ReassignmentPlan plan(ReassignmentGoal goal) {
        return plan(ReassignmentRequest.of(goal));
    }

    /**
     * Reads the cluster and plans for some topics only, or under limits of your own. Changes nothing.
     *
     * @param request the goal, which topics may move for it, and what must hold
     * @return what would move and why; a plan that cannot be carried out has {@link ReassignmentPlan#problems}
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ReassignmentPlan plan(ReassignmentRequest request) {
        return ReassignmentPlanner.plan(quorate.observe(), request);
    }

    /**
     * Reads the cluster and plans how to make it survive the loss of a broker: controllers, replicas and {@code
     * min.insync.replicas}, in the order that is safe. Changes nothing.
     *
     * @param policy how durable the cluster should be; the defaults are 3 replicas, 2 of them in sync, and 3 controllers
     * @return the steps; a plan that cannot be carried out has {@link DurabilityPlan#problems}
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public DurabilityPlan plan(DurabilityPolicy policy) {
        return DurabilityPlanner.targeting(policy).plan(quorate.observe());
    }

    /**
     * Starts to move what a plan says, in a thread of its own. Changes the cluster.
     *
     * @param plan what to move
     * @return the run: wait for it, pause it, cancel it
     * @throws io.quorate.reassignment.execute.PlanRejectedException if the plan has problems or cannot be carried out now
     * @throws io.quorate.reassignment.execute.StalePlanException if the plan is for another cluster
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     */
    public ReassignmentExecution start(ReassignmentPlan plan) {
        return ReassignmentExecutor.builder(quorate).build().start(plan);
    }

    /**
     * Starts to make a cluster as durable as a plan says, in a thread of its own. Changes the cluster.
     *
     * @param plan the steps
     * @return the run: wait for it, or cancel it
     * @throws io.quorate.reassignment.execute.PlanRejectedException if the plan has problems
     * @throws io.quorate.reassignment.execute.StalePlanException if the plan is for another cluster
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     */
    public DurabilityExecution start(DurabilityPlan plan) {
        return DurabilityExecutor.builder(quorate).build().start(plan);
    }
}
