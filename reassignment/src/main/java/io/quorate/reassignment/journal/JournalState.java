// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Tells from the records of a plan whether its run has ended, and what remains to be restored. A {@link ReassignmentJournal} needs this to
 * list the {@linkplain ReassignmentJournal#unfinished unfinished} plans.
 *
 * <p>Not thread-safe. Pass the records of one plan to {@link #accept}, in order.
 */
public final class JournalState implements Consumer<JournalRecord> {
    private final Map<Config, JournalRecord.ThrottlePreImage> throttles = new LinkedHashMap<>();
    private final Map<Integer, JournalRecord.CordonPreImage> cordons = new LinkedHashMap<>();
    private Optional<JournalRecord.PlanBegun> begun = Optional.empty();
    private Optional<JournalRecord.Ended.Outcome> outcome = Optional.empty();

    private record Config(ConfigResource resource, String key) {}

    /** Creates the state of a plan that has no journal records yet. */
    public JournalState() {}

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
                outcome = Optional.empty();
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
            case JournalRecord.Ended ended -> {
                outcome = Optional.of(ended.outcome());
                if (ended.outcome() == JournalRecord.Ended.Outcome.FINISHED) {
                    // A finished run keeps its cordons. One record must both end the run and clear them: a run that
                    // died between two records would be resumed without knowing that it had cordoned.
                    cordons.clear();
                }
            }
            case JournalRecord.PlannedMoves _,
                    JournalRecord.PhaseEntered _,
                    JournalRecord.Intent _,
                    JournalRecord.ThrottleRate _,
                    JournalRecord.ThrottleListed _,
                    JournalRecord.ThrottleWidened _ -> {}
        }
    }

    /** {@return the latest {@code PlanBegun} record; empty if the plan has no records} */
    public Optional<JournalRecord.PlanBegun> begun() {
        return begun;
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
