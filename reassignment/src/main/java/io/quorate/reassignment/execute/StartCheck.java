// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.reassignment.internal.admission.Preflight;
import io.quorate.reassignment.internal.ending.Leftovers;
import io.quorate.reassignment.internal.moves.Adoption;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.journal.PlanId;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.throttle.ThrottleGateway;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;

/** Checks a plan against the cluster before anything is changed. */
record StartCheck(Leftovers leftovers, ForeignReassignments foreign, boolean throttled) {
    /** The moves to make, and the problems that refuse a new run but not one that is resumed. */
    record Result(MoveTable table, List<String> problems) {}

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
            control.retryOnce(() -> throttleConflict(plan, others, state.onlineBrokers()))
                    .ifPresent(problems::add);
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

    /** A broker has one rate. Two runs would overwrite each other's, and the last to end would restore that of the first. */
    private Optional<String> throttleConflict(
            ReassignmentPlan plan, List<OngoingReassignment> others, Set<Integer> online) {
        Set<Integer> needed = plan.moves().stream()
                .filter(move -> !move.adding().isEmpty())
                .flatMap(move -> Stream.concat(move.from().stream(), move.to().stream()))
                .filter(online::contains)
                .collect(Collectors.toSet());
        Set<ConfigResource> resources = new HashSet<>();
        needed.forEach(broker -> resources.add(ConfigCalls.broker(broker)));
        others.forEach(
                found -> resources.add(ConfigCalls.topic(found.partition().topic())));
        var configs = leftovers.throttles().read(resources).found();
        for (OngoingReassignment found : others) {
            // A topic whose configs cannot be read may be throttled.
            Map<String, String> topic =
                    configs.get(ConfigCalls.topic(found.partition().topic()));
            if (topic != null
                    && topic.getOrDefault(ThrottleGateway.FOLLOWER_REPLICAS, "").isEmpty()) {
                continue;
            }
            for (int broker : found.replicas()) {
                if (configs.getOrDefault(ConfigCalls.broker(broker), Map.of())
                        .containsKey(ThrottleGateway.LEADER_RATE)) {
                    return Optional.of("Another reassignment (" + found.partition() + " to " + found.target()
                            + ") uses the throttle of broker " + broker
                            + ", and a broker has only one rate. Wait until it has ended, and plan again.");
                }
            }
        }
        return Optional.empty();
    }
}
