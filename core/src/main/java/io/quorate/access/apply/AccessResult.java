// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.access.AccessChanges;
import io.quorate.access.AccessChanges.LeftOut.Obstacle;
import io.quorate.access.AccessDrift;
import io.quorate.access.AccessReport;
import io.quorate.access.AccessStep;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.problem.Problem;
import io.quorate.result.OperationResult;
import io.quorate.topic.PlanReport;
import io.quorate.topic.PlanReport.Decision;
import io.quorate.topic.PlanReport.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The result of applying a policy that declares ACLs, quotas and users. A drift is a difference between the cluster and the policy. The
 * result has the drifts found, the changes made and the remaining drifts.
 *
 * @param before the drifts before the changes
 * @param changes the planned changes
 * @param results the result of each step, in order
 * @param after the remaining drifts, read again from the cluster
 */
public record AccessResult(
        AccessReport before, AccessChanges changes, List<AccessStepResult> results, AccessReport after)
        implements OperationResult {
    /** Copies the results. */
    public AccessResult {
        results = List.copyOf(results);
    }

    /** {@return whether the cluster now matches the policy} */
    public boolean isAsDeclared() {
        return after.isAsDeclared();
    }

    /** {@return one {@link PlanReport} entry per drift, with its outcome} Policy violations that appeared during the run are included. */
    public List<PlanReport.Entry> explain() {
        Map<AccessStep, Decision> outcomes = new HashMap<>();
        results.forEach(result -> outcomes.put(
                result.step(), new Decision(result.isSuccess() ? Status.DONE : Status.FAILED, result.detail())));
        List<PlanReport.Entry> all = new ArrayList<>(changes.explain(before, outcomes));
        Set<AccessDrift> seen = new HashSet<>(before.drifts());
        after.violations().stream()
                .filter(drift -> !seen.contains(drift))
                .map(drift -> new PlanReport.Entry(
                        drift.subject(), drift.describe(), drift.risk(), new Decision(Status.LEFT_OUT, drift.remedy())))
                .forEach(all::add);
        return all;
    }

    /** {@return a human-readable summary of the changes made and the remaining drifts} */
    @Override
    public String describe() {
        String done = results.isEmpty()
                ? "No ACLs or quotas were changed."
                : Lines.join(Repeats.byKind(
                        results,
                        result -> List.of(result.outcome(), result.step().getClass(), result.detail()),
                        result -> "",
                        AccessStepResult::describe));
        // The report below has each remedy, and the caller knows the mode.
        String held = changes.leftOut().stream()
                .filter(left -> left.obstacle() != Obstacle.NO_FIX && left.obstacle() != Obstacle.MODE)
                .map(left -> Lines.next("Not changed for " + left.drift().subject() + ": "
                        + left.drift().describe() + " (" + left.reason() + ")"))
                .collect(Collectors.joining());
        return done + held + "\n" + after.describe();
    }

    /** {@return the problems of the steps, the violations that are new since planning, and what the plan has left out} */
    @Override
    public List<Problem> problems() {
        if (isSuccess()) {
            return List.of();
        }
        Set<AccessDrift> seen = new HashSet<>(before.drifts());
        List<Problem> problems = new ArrayList<>();
        results.forEach(result -> problems.addAll(result.problems()));
        after.violations().stream()
                .filter(drift -> !seen.contains(drift))
                .map(AccessDrift::toProblem)
                .forEach(problems::add);
        // What was only a warning in the plan is an error in a result that has failed because of it.
        changes.problems().forEach(left -> problems.add(left.withMessage(left.message())));
        return problems.isEmpty()
                ? after.violations().stream()
                        .<Problem>map(AccessDrift::toProblem)
                        .toList()
                : List.copyOf(problems);
    }

    @Override
    public Changed changed() {
        Changed ofSteps = Changed.ofAll(results);
        return ofSteps == Changed.ALL && !changes.leftOut().isEmpty() ? Changed.PART : ofSteps;
    }

    /** {@return the result as a JSON object with {@code success}, {@code text} and {@code report}; see {@code docs/json.md}} */
    @Override
    public String toJson() {
        return JsonWriter.lines(ResultJson.begin(this)
                .put(
                        "report",
                        JsonWriter.embedded(new PlanReport(
                                        changes.clusterId(), Map.of("access", explain()), List.copyOf(after.remarks()))
                                .toJson())));
    }

    @Override
    public boolean isSuccess() {
        return isAsDeclared();
    }
}
