// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.result.OperationResult;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of restoring a metadata backup to a cluster.
 *
 * @param plan the plan
 * @param steps the result of each write step, in order
 * @param outdated the reasons why the plan no longer matches the target cluster; if there are any, nothing was written
 */
public record RestoreResult(RestorePlan plan, List<RestoreStepResult> steps, List<Reason> outdated)
        implements OperationResult {
    /** Copies the lists. */
    public RestoreResult {
        steps = List.copyOf(steps);
        outdated = List.copyOf(outdated);
    }

    /**
     * {@return whether every planned write was applied or was already in effect} Steps that were refused during planning do not affect the
     * return value. They are listed in {@link RestorePlan#steps()}.
     */
    public boolean isComplete() {
        return outdated.isEmpty() && steps.stream().allMatch(RestoreStepResult::isSuccess);
    }

    /**
     * {@return a human-readable list of the steps and any reasons why the plan is stale} If there are many similar entries, they are
     * combined into one line.
     */
    @Override
    public String describe() {
        StringBuilder text = new StringBuilder();
        Repeats.similar(outdatedTexts())
                .forEach(reason -> text.append(Lines.terminated("the plan is stale: " + reason)));
        Repeats.same(steps, result -> result.step().subject().text(), RestoreStepResult::describe)
                .forEach(line -> text.append(Lines.terminated(line)));
        for (RestoreStep.Outcome left : List.of(RestoreStep.Outcome.REFUSED, RestoreStep.Outcome.NOT_POSSIBLE)) {
            Repeats.byKind(
                            plan.steps(left),
                            step -> step.section() == RestoreSection.OFFSETS
                                    ? Repeats.shape(step.subject().text(), step.describe())
                                    : Repeats.withoutName(
                                            Repeats.nameIn(step.subject().text()), step.describe()),
                            step -> step.subject().text(),
                            RestoreStep::describe)
                    .forEach(line -> text.append(Lines.terminated(line)));
        }
        String kept = plan.kept().isEmpty() ? "" : ", apart from what the plan keeps";
        return text.isEmpty() ? "Nothing to restore: the cluster matches the backup" + kept + ".\n" : text.toString();
    }

    /**
     * {@return the result as a JSON object with {@code success}, {@code text}, {@code plan}, {@code steps} and {@code outdated}} See
     * {@code docs/json.md}.
     */
    @Override
    public String toJson() {
        return JsonWriter.lines(ResultJson.begin(this)
                .put("plan", JsonWriter.embedded(plan.toJson()))
                .put(
                        "steps",
                        JsonParts.array(
                                steps,
                                step -> ResultJson.begin(step)
                                        .put("subject", step.step().subject().text())))
                .put("outdated", outdatedTexts()));
    }

    /**
     * {@return whether all writes succeeded and no step was refused} Items that cannot be restored, such as passwords, are reported but do
     * not count as failures.
     */
    @Override
    public boolean isSuccess() {
        return isComplete() && plan.steps(RestoreStep.Outcome.REFUSED).isEmpty();
    }

    /** {@return why the plan is stale, the steps that have failed, and those that the plan has refused} */
    @Override
    public List<Problem> problems() {
        // A step is not attempted because of a stale plan or another step's failure, which then explains it.
        boolean isExplained =
                !outdated.isEmpty() || steps.stream().anyMatch(RestoreStepResult.Failed.class::isInstance);
        List<Problem> problems = new ArrayList<>(outdated);
        steps.stream()
                .filter(step -> !(isExplained && step instanceof RestoreStepResult.NotTried))
                .forEach(step -> problems.addAll(step.problems()));
        problems.addAll(plan.problems());
        return List.copyOf(problems);
    }

    @Override
    public Changed changed() {
        if (steps.stream().anyMatch(step -> step.changed() == Changed.UNKNOWN)) {
            return Changed.UNKNOWN;
        }
        return Changed.of(
                steps.stream().filter(RestoreStepResult.Done.class::isInstance).count(), problems());
    }

    @Override
    public List<Problem> unverified() {
        return plan.unverified();
    }

    private List<String> outdatedTexts() {
        return outdated.stream().map(Reason::message).toList();
    }
}
