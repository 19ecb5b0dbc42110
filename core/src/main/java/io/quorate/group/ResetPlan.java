// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.admin.PlanOrigin;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.text.Repeats;
import io.quorate.result.Finding;
import io.quorate.result.Plan;
import io.quorate.result.PlanChangedException;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The changes that an offset reset would make, or the reasons why the reset is refused. Nothing has been changed yet.
 *
 * @param request the reset request
 * @param changes the change to each partition, in order
 * @param problems the reasons why the reset is refused; empty if it can be applied
 * @param notes human-readable caveats, which do not prevent the reset
 */
public record ResetPlan(
        ResetRequest request, List<OffsetChange> changes, List<ResetProblem> problems, List<String> notes)
        implements Plan {
    /** Copies the lists. */
    public ResetPlan {
        changes = List.copyOf(changes);
        problems = List.copyOf(problems);
        notes = List.copyOf(notes);
    }

    /** {@return human-readable text with a line for each problem, partition and note, and the totals} */
    @Override
    public String describe() {
        StringBuilder text = new StringBuilder("group " + request.groupId() + "\n");
        Repeats.similar(problems, ResetProblem::subject, problem -> "  refused: " + problem.describe() + "\n")
                .forEach(text::append);
        Repeats.perVictim(
                        changes,
                        one -> List.of(one.skipped() > 0, one.readAgain() > 0, one.logEnd() < 0),
                        one -> one.partition().topic(),
                        one -> one.skipped() + one.readAgain(),
                        OffsetChange::describe)
                .forEach(line -> text.append("  ").append(line).append('\n'));
        notes.forEach(note -> text.append("  note: ").append(note).append('\n'));
        long skipped = changes.stream().mapToLong(OffsetChange::skipped).sum();
        long again = changes.stream().mapToLong(OffsetChange::readAgain).sum();
        return text.append("  total: skips ")
                .append(skipped)
                .append(", rereads ")
                .append(again)
                .append("\n")
                .toString();
    }

    /**
     * {@return the plan as a JSON object with {@code groupId}, {@code changes}, {@code problems}, {@code notes} and {@code text}}
     * See {@code docs/json.md}. {@link GroupChanges#restorePlan} reads it back.
     */
    @Override
    public String toJson() {
        return StoredReset.write(this);
    }

    @Override
    public boolean isExecutable() {
        return problems.isEmpty();
    }

    @Override
    public List<Finding> findings() {
        return Stream.<Finding>concat(problems.stream(), Finding.of(List.of(), notes).stream())
                .toList();
    }

    @Override
    public void requireSameAs(String approvedJson) {
        PlanChangedException.throwIfAny(approval().differences(facts(), approvedJson));
    }

    Approval approval() {
        return new Approval()
                .addTerms(request.mayCreate() ? List.of("createGroup") : List.of())
                .addTerms(request.allowsUnchecked() ? List.of("allowUncheckedOffsets") : List.of());
    }

    /** Whether the only problem is that the group has members, so that the plan can be applied once they have stopped. */
    boolean needsOnlyAStop() {
        return problems.size() == 1 && problems.getFirst().kind() == ResetProblem.Kind.GROUP_NOT_EMPTY;
    }

    @Override
    public SortedMap<String, String> facts() {
        PlanFacts facts = request.origin()
                .orElse(PlanOrigin.UNKNOWN)
                .newPlanFacts(StoredReset.KIND)
                .put("group", request.groupId());
        changes.forEach(change -> facts.putChange("offset in " + change.partition(), change.from(), change.to()));
        return facts.toMap();
    }
}
