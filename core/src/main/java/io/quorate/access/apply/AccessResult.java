// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.access.AccessChanges;
import io.quorate.access.AccessDrift;
import io.quorate.access.AccessReport;
import io.quorate.access.AccessStep;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.planning.DriftText;
import io.quorate.internal.planning.RefusalCause;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Repeats;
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
import java.util.stream.Stream;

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
                : String.join(
                        "\n",
                        Repeats.byKind(
                                results,
                                result ->
                                        List.of(result.outcome(), result.step().getClass(), result.detail()),
                                result -> "",
                                AccessStepResult::describe));
        // The report below has each remedy, and the caller knows the mode.
        String held = changes.leftOut().stream()
                .filter(left ->
                        !left.reason().equals(left.drift().remedy()) && !DriftText.isModeRequiredReason(left.reason()))
                .map(left -> "\nNot changed for " + left.drift().subject() + ": "
                        + left.drift().describe() + " (" + left.reason() + ")")
                .collect(Collectors.joining());
        Stream<Stream<String>> reasons = Stream.of(
                results.stream().map(AccessStepResult::detail),
                RefusalCause.decisiveTypedReasons(changes.leftOut().stream().map(AccessChanges.LeftOut::reason)),
                after.violations().stream().map(AccessDrift::describe));
        return Reasons.from(done + held + "\n" + after.describe(), reasons.flatMap(some -> some));
    }

    /** {@return the result as a JSON object with {@code success}, {@code text} and {@code report}; see {@code docs/json.md}} */
    @Override
    public String toJson() {
        return JsonWriter.lines(ResultJson.begin(this)
                .put(
                        "report",
                        JsonWriter.embedded(
                                new PlanReport(changes.clusterId(), Map.of("access", explain())).toJson())));
    }

    @Override
    public boolean isSuccess() {
        return isAsDeclared();
    }
}
