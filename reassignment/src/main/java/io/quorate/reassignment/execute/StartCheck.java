// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.planning.ClusterMismatch;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.internal.admission.Preflight;
import io.quorate.reassignment.internal.ending.Leftovers;
import io.quorate.reassignment.internal.moves.Adoption;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.ReceiverGuard;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.RunHistory;
import io.quorate.reassignment.internal.run.ThrottleConflict;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.journal.ReassignmentJournal;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.internal.placement.GoalRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ReassignmentInProgressException;

/**
 * Checks a plan against the cluster before anything is changed. {@code ReassignmentExecutor} calls it.
 *
 * @param leftovers finds what earlier runs have left: a run to resume, and their reassignments in flight
 * @param foreign whether a conflicting reassignment that no journal knows refuses the plan
 * @param throttled whether the run will set a throttle
 */
record StartCheck(
        ClusterGateway gateway,
        ThrottleGateway throttles,
        ReassignmentJournal journal,
        Leftovers leftovers,
        ForeignReassignments foreign,
        boolean throttled) {
    /** The moves to make, the problems that refuse a new run but not one that is resumed, and throttles that no journal knows. */
    record Result(
            String planId,
            MoveTable table,
            List<Problem> problems,
            Map<ConfigResource, Map<String, String>> throttles) {}

    static void refuseProblems(ReassignmentPlan plan) {
        if (!plan.problems().isEmpty()) {
            // Unread state is listed first, because it is the cause: a hidden topic also looks missing.
            throw HaltException.rejectedPlan(plan.problems().stream()
                    .sorted(Comparator.comparing(problem -> !(problem instanceof PlanProblem.NotSeen)))
                    .toList());
        }
    }

    static void refuseOtherCluster(String clusterId, ClusterState state) {
        ClusterMismatch.find(clusterId, state.clusterId()).ifPresent(reason -> {
            throw HaltException.refusedStalePlan(List.of(reason.message()));
        });
    }

    Result run(
            ReassignmentPlan plan,
            String planId,
            ClusterState state,
            RunControl control,
            List<Problem> problemsUnlessResumed) {
        List<Problem> problems = new ArrayList<>(problemsUnlessResumed);
        problems.addAll(Preflight.problems(plan, state));
        if (GoalRules.requiresAllTopicsVisible(plan.request().goal())) {
            GoalRules.omittedTopics(plan.request(), control.retryOnce(gateway::topicVisibility))
                    .ifPresent(gap -> problems.add(gap.withMessage(gap.cause())));
        }
        Optional<RunHistory> history = leftovers.resumable(plan.clusterId(), planId);
        if (history.isEmpty()) {
            var receivers =
                    new ReceiverGuard(gateway, control.time(), plan.request().dataLossAllowedOn());
            problems.addAll(control.retryOnce(() -> receivers.refusalsBeforeStart(
                    state.onlineBrokers(), plan.moves(), plan.elections().keySet())));
        }
        // Refuse before inFlight opens the journals of other plans, which may take them from their runs.
        refuseUnlessResumed(history, problems);

        var own = leftovers.inFlight(state);
        MoveTable table = Adoption.adoptInFlight(
                plan,
                history.map(run -> run.table(plan)).orElseGet(() -> MoveTable.of(plan)),
                own,
                history.isPresent());
        var others = state.reassignments().orElse(List.of()).stream()
                .filter(found -> !own.containsKey(found))
                .toList();
        if (foreign == ForeignReassignments.REFUSE) {
            Preflight.conflict(table, others).ifPresent(conflict -> problems.add(inProgress(conflict)));
        }
        // Reassignments of partitions that the run does not move can still conflict with its throttle.
        var unrelated = others.stream()
                .filter(found -> table.find(found.partition()) < 0)
                .toList();
        if (throttled && !unrelated.isEmpty()) {
            control.retryOnce(() -> ThrottleConflict.find(throttles, plan.moves(), unrelated, state.onlineBrokers()))
                    .ifPresent(
                            conflict -> problems.add(inProgress(conflict + " Wait for it to finish, and plan again.")));
        }
        refuseUnlessResumed(history, problems);
        if (history.isEmpty()) {
            Adoption.adoptStepsOfMoves(table, others);
        }
        return new Result(planId, table, problems, unknownThrottles(plan, state, control));
    }

    /**
     * Reads the throttles that a run without a journal may have left when it was killed. Signs of such a run are reassignments in flight,
     * or a throttled plan that finds nothing left to do. Without these signs nothing is read here: a run reads the rates of its own brokers
     * when it throttles them.
     */
    private Map<ConfigResource, Map<String, String>> unknownThrottles(
            ReassignmentPlan plan, ClusterState state, RunControl control) {
        Set<ConfigResource> resources = new HashSet<>();
        Set<Integer> brokers = new HashSet<>(
                throttled && plan.moves().isEmpty() && plan.logDirMoves().isEmpty() ? state.onlineBrokers() : Set.of());
        for (OngoingReassignment found : state.reassignments().orElse(List.of())) {
            resources.add(ConfigCalls.topicResource(found.partition().topic()));
            brokers.addAll(found.replicas());
        }
        brokers.retainAll(state.onlineBrokers());
        brokers.forEach(broker -> resources.add(ConfigCalls.brokerResource(broker)));
        if (resources.isEmpty() || !journal.unfinished(plan.clusterId()).isEmpty()) {
            return Map.of();
        }
        return control.retryOnce(() -> throttles.read(resources)).found();
    }

    private static void refuseUnlessResumed(Optional<RunHistory> history, List<Problem> problems) {
        if (!problems.isEmpty() && history.isEmpty()) {
            throw HaltException.rejectedPlan(problems);
        }
    }

    private static Problem inProgress(String conflict) {
        return Reason.of(ReassignmentInProgressException.class, new Subject.Cluster(), conflict);
    }
}
