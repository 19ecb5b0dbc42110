// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Finds the topics whose declared replication factor can be planned, so that an impossible topic does not block the others. Used by
 * {@link TopicReplicas}.
 */
final class ReplicaSelection {
    /** After this many plans, a failing group is refused without further splitting: a plan of a large cluster takes a second. */
    private static final int MAX_PLANS = 100;

    private final Map<String, Integer> wanted;
    private final Function<Map<String, Integer>, ReassignmentPlan> planner;
    private final Map<String, Integer> accepted = new TreeMap<>();
    private final Map<String, Problem> refused = new TreeMap<>();
    private Optional<ReassignmentPlan> plan = Optional.empty();
    private int plans;

    private ReplicaSelection(Map<String, Integer> wanted, Function<Map<String, Integer>, ReassignmentPlan> planner) {
        this.wanted = wanted;
        this.planner = planner;
    }

    /**
     * The plan for the accepted topics, and the refused ones.
     *
     * @param plan for all topics that are not refused; empty if all are
     * @param refused the reason for each refused topic
     */
    record Selected(Optional<ReassignmentPlan> plan, Map<String, Problem> refused) {}

    static Selected select(Map<String, Integer> wanted, Function<Map<String, Integer>, ReassignmentPlan> planner) {
        ReplicaSelection selection = new ReplicaSelection(wanted, planner);
        selection.acceptOrRefuse(List.copyOf(new TreeSet<>(wanted.keySet())));
        return new Selected(selection.plan, Map.copyOf(selection.refused));
    }

    /**
     * Plans {@code topics} together with those already accepted. If that fails, refuses the topics that the problems name and retries the
     * rest. If the problems name none of them, bisects the list to find the cause.
     */
    private void acceptOrRefuse(List<String> topics) {
        if (topics.isEmpty()) {
            return;
        }
        Map<String, Integer> tried = new HashMap<>(accepted);
        topics.forEach(topic -> tried.put(topic, wanted.getOrDefault(topic, 0)));
        ReassignmentPlan found = planner.apply(tried);
        plans++;
        if (found.problems().isEmpty()) {
            accepted.putAll(tried);
            plan = Optional.of(found);
            return;
        }
        List<String> others = new ArrayList<>(topics);
        for (PlanProblem problem : found.problems()) {
            topic(problem).filter(others::remove).ifPresent(topic -> refused.put(topic, problem));
        }
        if (others.size() < topics.size()) {
            acceptOrRefuse(others);
        } else if (others.size() == 1 || plans >= MAX_PLANS || affectsAllTopics(found)) {
            String why = String.join(
                    " ",
                    found.problems().stream()
                            .map(PlanProblem::describe)
                            .limit(3)
                            .toList());
            Reason reason = found.decisiveProblem().orElseThrow().withMessage(why);
            others.forEach(topic -> refused.put(topic, reason.about(new Subject.Topic(topic))));
        } else {
            acceptOrRefuse(others.subList(0, others.size() / 2));
            acceptOrRefuse(others.subList(others.size() / 2, others.size()));
        }
    }

    private static boolean affectsAllTopics(ReassignmentPlan plan) {
        return plan.problems().stream().anyMatch(PlanProblem.NotSeen.class::isInstance);
    }

    /** The topic that a problem is about, if it is about one. */
    private static Optional<String> topic(PlanProblem problem) {
        return switch (problem) {
            case PlanProblem.TooFewBrokers few -> Optional.of(few.topic());
            case PlanProblem.BelowMinIsr below -> Optional.of(below.topic());
            case PlanProblem.UnknownPartition unknown -> Optional.of(unknown.name());
            case PlanProblem.UnusableBroker _,
                    PlanProblem.RacksNotSpread _,
                    PlanProblem.NoRoom _,
                    PlanProblem.NotSeen _ -> Optional.empty();
        };
    }
}
