// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.result.OperationResult;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of an offset reset.
 *
 * @param plan the plan
 * @param applied the partitions whose new offsets were written
 * @param problems why the other offsets were not written or not confirmed; a problem found before the first write prevents all writes
 */
public record ResetResult(ResetPlan plan, List<OffsetChange> applied, List<ResetProblem> problems)
        implements OperationResult {
    /** Copies the lists. */
    public ResetResult {
        applied = List.copyOf(applied);
        problems = List.copyOf(problems);
    }

    /** {@return whether all offsets were written} */
    @Override
    public boolean isSuccess() {
        return problems.isEmpty();
    }

    @Override
    public Changed changed() {
        return Changed.of(applied.size(), problems);
    }

    @Override
    public List<Problem> unverified() {
        return plan.unverified();
    }

    /** {@return human-readable text with the number of partitions reset and a line for each problem} */
    @Override
    public String describe() {
        long unknown = problems.stream()
                .filter(problem -> problem.kind() == Problem.Kind.OUTCOME_UNKNOWN)
                .count();
        return "Reset " + applied.size() + " of "
                + Text.count(plan.changes().size(), "partition") + " of group "
                + Text.printable(plan.request().groupId())
                + (unknown == 0 ? "" : "; " + unknown + " more may still be reset")
                + String.join(
                        "", Repeats.similar(problems, ResetProblem::subject, one -> Lines.next("  " + one.describe())))
                + plan.notes().stream()
                        .map(note -> Lines.next("  note: " + note))
                        .collect(Collectors.joining());
    }

    /**
     * {@return the result as a JSON object with {@code success}, {@code text}, {@code groupId}, {@code applied} and
     * {@code problems}} See {@code docs/json.md}.
     */
    @Override
    public String toJson() {
        return GroupJson.result(this);
    }
}
