// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.journal;

import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.JournalState;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The state of a run, as its journal records it: the {@link JournalState} that every journal needs, and what {@link PlanRecords} has stored
 * in phases. The state does not keep the partition moves, because a plan may have a million of them. To read
 * the moves, use {@link JournalSession#replay}.
 *
 * <p>Not thread-safe. Pass the records of one plan to {@link #accept}, in order.
 */
public final class RecordedRun implements Consumer<JournalRecord> {
    private final JournalState state = new JournalState();
    private Optional<String> phase = Optional.empty();
    private int partitions;
    private final StringBuilder stored = new StringBuilder();
    private boolean isStored;
    private boolean incomplete;
    private Optional<String> changedRates = Optional.empty();

    /** Creates the state of a plan that has no journal records yet. */
    public RecordedRun() {}

    /**
     * Reads the state of a run from its journal.
     *
     * @param session the plan's journal
     * @return the state
     */
    public static RecordedRun of(JournalSession session) {
        RecordedRun run = new RecordedRun();
        session.replay(run);
        return run;
    }

    /**
     * Applies the next record.
     *
     * @param record the record
     */
    @Override
    public void accept(JournalRecord record) {
        state.accept(record);
        if (record instanceof JournalRecord.PlanBegun) {
            partitions = 0;
            stored.setLength(0);
            isStored = false;
            incomplete = false;
            changedRates = Optional.empty();
            phase = Optional.empty();
        } else if (record instanceof JournalRecord.PlannedMoves part && !isWhole()) {
            partitions += part.moves().size();
        } else if (record instanceof JournalRecord.PhaseEntered entered) {
            applyPhaseRecord(entered.phase());
        }
    }

    /**
     * Applies a phase record, which may also carry a part of the stored plan, new rates or the marks of an incomplete run (see {@link PlanRecords}).
     */
    private void applyPhaseRecord(String name) {
        if (name.startsWith(PlanRecords.PART) || name.startsWith(PlanRecords.LAST_PART)) {
            stored.append(name, PlanRecords.PART.length(), name.length());
            isStored = name.startsWith(PlanRecords.LAST_PART);
        } else if (name.startsWith(PlanRecords.RATES)) {
            changedRates = Optional.of(name.substring(PlanRecords.RATES.length()));
        } else if (!name.equals(PlanRecords.NO_COPIES)) {
            incomplete = name.equals(PlanRecords.INCOMPLETE);
            phase = incomplete ? phase : Optional.of(name);
        }
    }

    /** {@return the stored details of the plan, without its moves; empty if an earlier Quorate release started the run} */
    public Optional<String> storedPlan() {
        return isStored ? Optional.of(stored.toString()) : Optional.empty();
    }

    /**
     * {@return the run's throttle and its daily time window (the hours in which replicas may move), serialized as one string; empty if
     * neither has changed since the plan was stored}
     */
    public Optional<String> changedRates() {
        return changedRates;
    }

    /**
     * {@return whether the run was started or resumed and has recorded no outcome since, not even {@code INCOMPLETE}} Such a run is either
     * still executing, or was cut off, for example by a crash or an error. If it was cut off, the executor's {@code resume()} continues it.
     * The result is {@code false} if the plan is not completely written.
     */
    public boolean isInterrupted() {
        return isResumable() && !incomplete;
    }

    /**
     * {@return whether the plan is completely written and the run has not ended} A run ends only when it completes, or is cancelled,
     * drained or replaced by another plan.
     */
    public boolean isResumable() {
        return isWhole() && outcome().isEmpty();
    }

    /**
     * {@return whether the run's most recent start or resumption had the outcome {@code INCOMPLETE}} The goal was not reached, so the run
     * is still {@linkplain #isResumable() resumable}.
     */
    public boolean isIncomplete() {
        return incomplete;
    }

    /** {@return the latest {@code PlanBegun} record; empty if the plan has no records} */
    public Optional<JournalRecord.PlanBegun> begun() {
        return state.begun();
    }

    /** {@return whether all moves of the plan are in the journal} Until they are, the run changes nothing on the cluster. */
    public boolean isWhole() {
        return begun().filter(plan -> plan.partitions() == partitions).isPresent();
    }

    /** {@return the last phase that the run entered; empty if it has not entered any phase} */
    public Optional<String> phase() {
        return phase;
    }

    /** {@return how the run ended; empty if it has not ended} */
    public Optional<JournalRecord.Ended.Outcome> outcome() {
        return state.outcome();
    }

    /** {@return the original values of the throttle configs that may still need to be restored, in the order they were changed} */
    public List<JournalRecord.ThrottlePreImage> throttlesOwed() {
        return state.throttlesOwed();
    }

    /** {@return the original values of {@code cordoned.log.dirs} that may still need to be restored, in the order they were changed} */
    public List<JournalRecord.CordonPreImage> cordonsOwed() {
        return state.cordonsOwed();
    }

    /**
     * {@return whether the plan's records may be deleted} Deletion requires that the run has ended or never began, and that no throttle
     * config or {@code cordoned.log.dirs} value remains to be restored.
     */
    public boolean isSettled() {
        return state.isSettled();
    }
}
