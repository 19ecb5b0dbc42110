// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.admin.PlanOrigin;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.AbstractPlan;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The changes that an offset reset would make, or the reasons why the reset is refused. Nothing has been changed yet.
 */
public final class ResetPlan extends AbstractPlan {
    private final ResetRequest request;
    private final ResetBasis basis;
    private final List<OffsetChange> changes;
    private final List<ResetProblem> problems;
    private final List<ResetNote> notes;

    ResetPlan(
            ResetRequest request,
            ResetBasis basis,
            List<OffsetChange> changes,
            List<ResetProblem> problems,
            List<ResetNote> notes) {
        this.request = request;
        this.basis = basis;
        this.changes = List.copyOf(changes);
        this.problems = List.copyOf(problems);
        this.notes = List.copyOf(notes);
    }

    /** {@return the reset request} */
    public ResetRequest request() {
        return request;
    }

    /** {@return the change to each partition, in order} */
    public List<OffsetChange> changes() {
        return changes;
    }

    /** {@return the reasons why the reset is refused; empty if it can be applied} */
    @Override
    public List<ResetProblem> problems() {
        return problems;
    }

    /** {@return human-readable caveats, which do not prevent the reset} */
    public List<String> notes() {
        return notes.stream().map(ResetNote::text).toList();
    }

    List<ResetNote> typedNotes() {
        return notes;
    }

    /** {@return the commits and records that planning could not read, and the offsets that it could not compare with their logs} */
    @Override
    public List<Problem> unverified() {
        Stream<Reason> unchecked = changes.stream()
                .filter(change -> change.logEnd() < 0)
                .map(change -> Reason.of(
                        Problem.Kind.UNREACHABLE,
                        new Subject.Partition(change.partition()),
                        change.partition() + ": its log could not be read, so offset " + change.to()
                                + " may be outside it"));
        return Stream.<Problem>concat(notes.stream().flatMap(note -> note.unverified().stream()), unchecked)
                .toList();
    }

    /**
     * Returns a part of this plan, with all its checks, problems and notes.
     *
     * @param selection selects the changes to keep
     * @return the plan with only those changes
     */
    public ResetPlan only(Predicate<? super OffsetChange> selection) {
        return new ResetPlan(request, basis, changes.stream().filter(selection).toList(), problems, notes);
    }

    ResetBasis basis() {
        return basis;
    }

    /** {@return human-readable text with a line for each problem, partition and note, and the totals} */
    @Override
    public String describe() {
        StringBuilder text = new StringBuilder(Lines.terminated("group " + request.groupId()));
        Repeats.similar(
                        problems,
                        ResetProblem::subject,
                        problem -> Lines.terminated("  refused: " + problem.describe()))
                .forEach(text::append);
        Repeats.perVictim(
                        changes,
                        one -> List.of(one.skipped() > 0, one.readAgain() > 0, one.logEnd() < 0),
                        one -> one.partition().topic(),
                        one -> one.skipped() + one.readAgain(),
                        OffsetChange::describe)
                .forEach(line -> text.append(Lines.terminated("  " + line)));
        notes().forEach(note -> text.append(Lines.terminated("  note: " + note)));
        long skipped = changes.stream().mapToLong(OffsetChange::skipped).sum();
        long again = changes.stream().mapToLong(OffsetChange::readAgain).sum();
        return text.append("  total: skips ")
                .append(skipped)
                .append(", rereads ")
                .append(again)
                .append("\n")
                .toString();
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return StoredReset.addDetails(this, json);
    }

    @Override
    public boolean isExecutable() {
        return problems.isEmpty();
    }

    @Override
    public List<Finding> findings() {
        return Stream.<Finding>concat(problems.stream(), Finding.of(List.of(), notes()).stream())
                .toList();
    }

    @Override
    protected Approval approval() {
        return new Approval()
                .addTerms(request.mayCreate() ? List.of("createGroup") : List.of())
                .addTerms(request.allowsUnchecked() ? List.of("allowUncheckedOffsets") : List.of());
    }

    /** Whether the only problem is that the group has members, so that the plan can be applied once they have stopped. */
    boolean needsOnlyAStop() {
        return problems.size() == 1 && problems.getFirst().category() == ResetProblem.Category.GROUP_NOT_EMPTY;
    }

    @Override
    public SortedMap<String, String> facts() {
        PlanFacts facts = basis.origin()
                .orElse(PlanOrigin.UNKNOWN)
                .newPlanFacts(StoredReset.KIND)
                .put("group", request.groupId());
        changes.forEach(change -> facts.putChange("offset in " + change.partition(), change.from(), change.to()));
        return facts.toMap();
    }
}
