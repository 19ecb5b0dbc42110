// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.internal.placement.BrokerRoles;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tells the reader of a plan about reassignments in flight, which the planner's map shows as if they had completed. {@link ClusterReading}
 * calls it. Planning does not open the journal, so the texts cannot say whose reassignments they are.
 */
final class InFlightNotes {
    private InFlightNotes() {}

    static List<PlanWarning> collectWarnings(ReassignmentPlan plan, ClusterState state) {
        List<OngoingReassignment> inFlight = state.reassignments().orElse(List.of());
        List<PlanWarning> warnings = new ArrayList<>();
        if (!inFlight.isEmpty()) {
            warnings.add(new PlanWarning(
                    PlanWarning.Kind.IN_FLIGHT,
                    "Reassignments in flight: " + inFlight.size()
                            + ". The plan counts their partitions as already moved. If they"
                            + " belong to an interrupted run in the same journal, starting this plan ends that run and cancels"
                            + " the copies that this plan does not need. To finish that run, call resume() first, or"
                            + " resumeDurability() for a durability run."));
        }
        Set<Integer> leaving =
                BrokerRoles.leavingNodeIds(plan.before(), plan.request().goal());
        Set<Integer> stillHosting = new TreeSet<>();
        inFlightInScope(plan, state).forEach(found -> stillHosting.addAll(found.removing()));
        stillHosting.retainAll(leaving);
        if (!stillHosting.isEmpty()) {
            warnings.add(new PlanWarning(
                    PlanWarning.Kind.IN_FLIGHT,
                    "Replicas are still being moved off " + Text.named("broker", List.copyOf(stillHosting))
                            + ". Do not stop a broker before its reassignments have completed."));
        }
        describeCopiesToOfflineBrokers(plan, state)
                .ifPresent(text -> warnings.add(new PlanWarning(PlanWarning.Kind.IN_FLIGHT, text)));
        return warnings;
    }

    /** This is no refusal, because the broker may be restarting, and a run cancels such copies itself if its journal has them. */
    private static Optional<String> describeCopiesToOfflineBrokers(ReassignmentPlan plan, ClusterState state) {
        Set<Integer> online = state.onlineBrokers();
        List<OngoingReassignment> stuck = inFlightInScope(plan, state).stream()
                .filter(found -> !online.containsAll(found.adding()))
                .toList();
        if (stuck.isEmpty()) {
            return Optional.empty();
        }
        List<String> partitions = stuck.stream()
                .map(found -> found.partition().toString())
                .sorted()
                .toList();
        List<Integer> offline = stuck.stream()
                .flatMap(found -> found.adding().stream())
                .filter(broker -> !online.contains(broker))
                .distinct()
                .sorted()
                .toList();
        return Optional.of(
                "Copies of " + Text.list(partitions, 5) + " wait for offline " + Text.named("broker", offline)
                        + ". A run does not cancel the copies of another client, and gives up on them after its stall timeout. If a broker"
                        + " is lost, cancel the copies to it (Reassignments.list and cancel), and plan again.");
    }

    /** Replaces the planner's reason for an empty plan, which may describe a placement that the cluster has not reached yet. */
    static ReassignmentPlan correctWhyEmpty(ReassignmentPlan plan, ClusterState state) {
        int count = inFlightInScope(plan, state).size();
        return count == 0 || plan.whyEmpty().isEmpty()
                ? plan
                : plan.withWhyEmpty("The plan has no moves of its own, but "
                        + Text.count(count, "partition in scope is", "partitions in scope are")
                        + " still being reassigned.");
    }

    private static List<OngoingReassignment> inFlightInScope(ReassignmentPlan plan, ClusterState state) {
        return state.reassignments().orElse(List.of()).stream()
                .filter(found -> plan.request().inScope(found.partition().topic()))
                .toList();
    }
}
