// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Internal class that holds the state of a reassignment run, as recorded in the run's journal (a write-ahead log). The class is public only
 * because another Quorate package uses it. The state does not keep the partition moves, because a plan may have a million of them. To read
 * the moves, use {@link JournalSession#replay}.
 *
 * <p>Not thread-safe. Pass the records of one plan to {@link #accept}, in order.
 */
public final class JournalState implements Consumer<JournalRecord> {
    private final Map<Config, JournalRecord.ThrottlePreImage> throttles = new LinkedHashMap<>();
    private final Map<Integer, JournalRecord.CordonPreImage> cordons = new LinkedHashMap<>();
    private Optional<JournalRecord.PlanBegun> begun = Optional.empty();
    private Optional<String> phase = Optional.empty();
    private Optional<JournalRecord.Ended.Outcome> outcome = Optional.empty();
    private int partitions;
    private final StringBuilder stored = new StringBuilder();
    private boolean isStored;
    private boolean incomplete;
    private Optional<String> changedRates = Optional.empty();

    private record Config(ConfigResource resource, String key) {}

    /** Creates the state of a plan that has no journal records yet. */
    public JournalState() {}

    /**
     * Reads the state of a run from its journal.
     *
     * @param session the plan's journal
     * @return the state
     */
    public static JournalState of(JournalSession session) {
        JournalState state = new JournalState();
        session.replay(state);
        return state;
    }

    /**
     * Applies the next record.
     *
     * @param record the record
     */
    @Override
    public void accept(JournalRecord record) {
        switch (record) {
            case JournalRecord.PlanBegun plan -> {
                begun = Optional.of(plan);
                partitions = 0;
                stored.setLength(0);
                isStored = false;
                incomplete = false;
                changedRates = Optional.empty();
                phase = Optional.empty();
                outcome = Optional.empty();
            }
            case JournalRecord.PlannedMoves part -> {
                if (!isWhole()) {
                    partitions += part.moves().size();
                }
            }
            case JournalRecord.ThrottlePreImage image ->
                throttles.put(new Config(image.resource(), image.key()), image);
            case JournalRecord.ThrottleRestored restored ->
                throttles.remove(new Config(restored.resource(), restored.key()));
            case JournalRecord.CordonPreImage image -> {
                // Keep the first pre-image: a later one shows the cordon that the run itself has set.
                cordons.putIfAbsent(image.nodeId(), image);
            }
            case JournalRecord.CordonRestored restored -> cordons.remove(restored.nodeId());
            case JournalRecord.PhaseEntered entered -> applyPhaseRecord(entered.phase());
            case JournalRecord.Ended ended -> {
                outcome = Optional.of(ended.outcome());
                if (ended.outcome() == JournalRecord.Ended.Outcome.FINISHED) {
                    // A finished run keeps its cordons. One record must both end the run and clear them: a run that
                    // died between two records would be resumed without knowing that it had cordoned.
                    cordons.clear();
                }
            }
            case JournalRecord.Intent _,
                    JournalRecord.ThrottleRate _,
                    JournalRecord.ThrottleListed _,
                    JournalRecord.ThrottleWidened _ -> {}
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
        return isWhole() && outcome.isEmpty();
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
        return begun;
    }

    /** {@return whether all moves of the plan are in the journal} Until they are, the run changes nothing on the cluster. */
    public boolean isWhole() {
        return begun.isPresent() && begun.get().partitions() == partitions;
    }

    /** {@return the last phase that the run entered; empty if it has not entered any phase} */
    public Optional<String> phase() {
        return phase;
    }

    /** {@return how the run ended; empty if it has not ended} */
    public Optional<JournalRecord.Ended.Outcome> outcome() {
        return outcome;
    }

    /** {@return the original values of the throttle configs that may still need to be restored, in the order they were changed} */
    public List<JournalRecord.ThrottlePreImage> throttlesOwed() {
        return List.copyOf(throttles.values());
    }

    /** {@return the original values of {@code cordoned.log.dirs} that may still need to be restored, in the order they were changed} */
    public List<JournalRecord.CordonPreImage> cordonsOwed() {
        return List.copyOf(cordons.values());
    }

    /**
     * {@return whether the plan's records may be deleted} Deletion requires that the run has ended or never began, and that no throttle
     * config or {@code cordoned.log.dirs} value remains to be restored.
     */
    public boolean isSettled() {
        return (begun.isEmpty() || outcome.isPresent()) && throttles.isEmpty() && cordons.isEmpty();
    }
}
