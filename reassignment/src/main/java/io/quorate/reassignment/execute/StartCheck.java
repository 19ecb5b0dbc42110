// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.reassignment.internal.admission.Preflight;
import io.quorate.reassignment.internal.ending.Leftovers;
import io.quorate.reassignment.internal.moves.Adoption;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.ThrottleConflict;
import io.quorate.reassignment.journal.PlanId;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks a plan against the cluster before anything is changed. */
record StartCheck(Leftovers leftovers, ForeignReassignments foreign, boolean throttled) {
    /** The moves to make, and the problems that refuse a new run but not one that is resumed. */
    record Result(MoveTable table, List<String> problems) {}

    static void refuseProblems(ReassignmentPlan plan) {
        if (!plan.problems().isEmpty()) {
            throw new PlanRejectedException(
                    plan.problems().stream().map(PlanProblem::describe).toList());
        }
    }

    static void refuseOtherCluster(String clusterId, ClusterState state) {
        if (!state.clusterId().equals(clusterId)) {
            throw new StalePlanException(
                    List.of("it is for cluster " + clusterId + ", and this is cluster " + state.clusterId()));
        }
    }

    Result run(ReassignmentPlan plan, ClusterState state, RunControl control) {
        List<String> problems =
                new ArrayList<>(Preflight.problems(plan, state, foreign == ForeignReassignments.REFUSE));
        if (plan.request().goal().isAboutWholeBrokers()) {
            plan.request()
                    .omittedTopics(control.retryOnce(leftovers.gateway()::topicVisibility))
                    .ifPresent(gap -> problems.add(gap.cause()));
        }
        // Before the journal is opened, which may fence a run that is alive.
        refuseUnlessResumed(plan, problems);
        Set<OngoingReassignment> own = new HashSet<>(leftovers.inFlight(state));
        MoveTable table = MoveTable.adopting(plan, Adoption.of(plan, List.copyOf(own), state.onlineBrokers()));
        var others = state.reassignments().orElse(List.of()).stream()
                .filter(found -> !own.contains(found) && table.find(found.partition()) < 0)
                .toList();
        if (throttled && !others.isEmpty()) {
            control.retryOnce(() ->
                            ThrottleConflict.find(leftovers.throttles(), plan.moves(), others, state.onlineBrokers()))
                    .ifPresent(conflict -> problems.add(conflict + " Wait until it has ended, and plan again."));
            refuseUnlessResumed(plan, problems);
        }
        return new Result(table, problems);
    }

    private void refuseUnlessResumed(ReassignmentPlan plan, List<String> problems) {
        if (!problems.isEmpty()
                && !leftovers.journal().unfinished(plan.clusterId()).contains(PlanId.of(plan))) {
            throw new PlanRejectedException(problems);
        }
    }
}
