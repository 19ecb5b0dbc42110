// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.internal.text.Reasons;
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

/** Finds out which topics can get the replicas that are declared for them: one that cannot must not keep the others from it. */
final class ReplicaSelection {
    /** Where many topics have no room, each is not tried by itself: a plan of a large cluster takes a second. */
    private static final int MOST_PLANS = 100;

    private final Map<String, Integer> wanted;
    private final Function<Map<String, Integer>, ReassignmentPlan> planner;
    private final Map<String, Integer> accepted = new TreeMap<>();
    private final Map<String, String> refused = new TreeMap<>();
    private Optional<ReassignmentPlan> plan = Optional.empty();
    private int plans;

    private ReplicaSelection(Map<String, Integer> wanted, Function<Map<String, Integer>, ReassignmentPlan> planner) {
        this.wanted = wanted;
        this.planner = planner;
    }

    /**
     * What can be done, and what cannot.
     *
     * @param plan for all topics that are not refused; empty if all are
     * @param refused by topic, why
     */
    record Selected(Optional<ReassignmentPlan> plan, Map<String, String> refused) {}

    static Selected select(Map<String, Integer> wanted, Function<Map<String, Integer>, ReassignmentPlan> planner) {
        ReplicaSelection selection = new ReplicaSelection(wanted, planner);
        selection.accept(List.copyOf(new TreeSet<>(wanted.keySet())));
        return new Selected(selection.plan, Map.copyOf(selection.refused));
    }

    private void accept(List<String> topics) {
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
            topic(problem).filter(others::remove).ifPresent(topic -> refused.put(topic, problem.describe()));
        }
        if (others.size() < topics.size()) {
            accept(others);
        } else if (others.size() == 1 || plans >= MOST_PLANS || isAboutAll(found)) {
            String why = Reasons.join(
                    " ",
                    found.problems().stream()
                            .map(PlanProblem::describe)
                            .limit(3)
                            .toList());
            others.forEach(topic -> refused.put(topic, why));
        } else {
            accept(others.subList(0, others.size() / 2));
            accept(others.subList(others.size() / 2, others.size()));
        }
    }

    private static boolean isAboutAll(ReassignmentPlan plan) {
        return plan.problems().stream().anyMatch(PlanProblem.NotSeen.class::isInstance);
    }

    /** The topic that a problem is about, if it is about one. */
    private static Optional<String> topic(PlanProblem problem) {
        if (problem instanceof PlanProblem.TooFewBrokers few) {
            return Optional.of(few.topic());
        }
        if (problem instanceof PlanProblem.BelowMinIsr below) {
            return Optional.of(below.topic());
        }
        return problem instanceof PlanProblem.UnknownPartition unknown ? Optional.of(unknown.name()) : Optional.empty();
    }
}
