// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.error.OutdatedPlanException;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.planning.RefusalCause;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Repeats;
import io.quorate.result.OperationResult;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of restoring a metadata backup to a cluster.
 *
 * @param plan the plan
 * @param steps the result of each write step, in order
 * @param outdated the reasons why the plan no longer matches the target cluster; if there are any, nothing was written
 */
public record RestoreResult(RestorePlan plan, List<StepResult> steps, List<String> outdated)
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
        return outdated.isEmpty() && steps.stream().allMatch(StepResult::isSuccess);
    }

    /**
     * Throws unless all planned writes were completed.
     *
     * @throws RestoreException if the restore is incomplete; the message lists every incomplete step
     */
    public void throwIfIncomplete() {
        if (!isComplete()) {
            throw new RestoreException(this);
        }
    }

    /**
     * {@return a human-readable list of the steps and any reasons why the plan is stale} If there are many similar entries, they are
     * combined into one line.
     */
    @Override
    public String describe() {
        StringBuilder text = new StringBuilder();
        Repeats.similar(outdated)
                .forEach(reason ->
                        text.append("the plan is stale: ").append(reason).append('\n'));
        Repeats.same(steps, result -> result.step().subject(), StepResult::describe)
                .forEach(line -> text.append(line).append('\n'));
        for (RestoreStep.Outcome left : List.of(RestoreStep.Outcome.REFUSED, RestoreStep.Outcome.NOT_POSSIBLE)) {
            Repeats.byKind(
                            plan.steps(left),
                            step -> step.section() == RestoreSection.OFFSETS
                                    ? Repeats.shape(step.subject(), step.describe())
                                    : Repeats.withoutName(Repeats.nameIn(step.subject()), step.describe()),
                            RestoreStep::subject,
                            RestoreStep::describe)
                    .forEach(line -> text.append(line).append('\n'));
        }
        String kept = plan.kept().isEmpty() ? "" : ", apart from what the plan keeps";
        String description =
                text.isEmpty() ? "Nothing to restore: the cluster matches the backup" + kept + ".\n" : text.toString();
        return Reasons.from(description, reasons());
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
                                        .put("subject", step.step().subject())))
                .put("outdated", outdated));
    }

    /**
     * {@return whether all writes succeeded and no step was refused} Items that cannot be restored, such as passwords, are reported but do
     * not count as failures.
     */
    @Override
    public boolean isSuccess() {
        return isComplete() && plan.steps(RestoreStep.Outcome.REFUSED).isEmpty();
    }

    private Stream<String> reasons() {
        return Stream.of(
                        outdated.stream().map(reason -> Reasons.typed(reason, OutdatedPlanException::new)),
                        steps.stream().map(StepResult::describe),
                        RefusalCause.decisiveTypedReasons(
                                plan.steps(RestoreStep.Outcome.REFUSED).stream().map(RestoreStep::detail)))
                .flatMap(some -> some);
    }
}
