// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.error.KafkaOperationException;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.ending.Leftovers;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.internal.moves.Adoption;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.ReassignmentRequests;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.internal.placement.GoalBrokers;
import io.quorate.reassignment.throttle.DataRate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Takes over from unfinished runs of other plans before a run begins. {@code ReassignmentExecutor} creates it, and {@code ReassignmentRun}
 * uses what it found. Not thread-safe.
 *
 * <p>If copies continue, their throttle stays set, and the duty to restore it passes to the journal of the new plan. It is written there
 * before it is removed from the old journal; after a crash in between both restore the same values. The throttles of offline brokers
 * are handed over in the same way, unless the earlier run has reported them in its own result.
 */
final class Takeover {
    private final Leftovers leftovers;
    private final String clusterId;
    private final String planId;
    private final MoveTable table;
    private final ReassignmentPlan plan;
    private final Set<LogDirMove> logDirCopies = new HashSet<>();
    private final List<String> facts = new ArrayList<>();
    private final List<String> earlier = new ArrayList<>();
    private List<String> pending = List.of();
    /** Partitions of which an earlier run may have finished a step. */
    private final Set<TopicPartition> moved = new HashSet<>();

    /**
     * The previous values that the new run restores, and the records that distinguish the earlier run's throttle from those of other
     * clients.
     */
    private record Inheritance(
            List<JournalRecord.ThrottlePreImage> images,
            List<JournalRecord> values,
            List<JournalRecord.CordonPreImage> cordons) {}

    Takeover(Leftovers leftovers, ReassignmentPlan plan, String planId, MoveTable table) {
        this.plan = plan;
        this.leftovers = leftovers;
        this.clusterId = plan.clusterId();
        this.planId = planId;
        this.table = table;
    }

    String planId() {
        return planId;
    }

    /** What has become of reassignments that the new plan does not want. */
    List<String> facts() {
        return facts;
    }

    /** The copies between log dirs that earlier runs may have in flight. */
    Set<LogDirMove> logDirCopies() {
        return logDirCopies;
    }

    /** Describes the moves of earlier runs that a cancellation of the new run does not roll back; empty if there are none. */
    Optional<String> describeMovesNotRolledBack() {
        if (moved.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "Moves that an earlier run of another plan finished are not rolled back. That run had started to move "
                        + Leftovers.names(moved) + "; to move them back, plan an ExplicitTarget.");
    }

    /**
     * Moves inherited throttles and cordons to the new plan's journal, then settles the earlier runs. A new run with neither a rate nor a
     * window is not throttled, so the copies that it adopts do not keep their throttle.
     */
    void run(RunControl control, Optional<DataRate> rate) {
        earlier.addAll(leftovers.journal().unfinished(clusterId));
        earlier.remove(planId);
        if (earlier.isEmpty()) {
            return;
        }
        leftovers.correctPreImages(clusterId);
        ClusterState state =
                control.retryOnce(() -> leftovers.gateway().observe(Set.of(Section.REASSIGNMENTS), name -> false));
        Ongoing ongoing = Ongoing.in(state);
        // The copies of earlier runs that are not cancelled below become this run's own.
        Adoption.adoptStepsOfMoves(
                table,
                leftovers.inFlight(state).keySet().stream()
                        .filter(table::wantsToKeep)
                        .toList());
        for (String other : earlier) {
            Inheritance inheritance;
            try (JournalSession session = leftovers.journal().open(clusterId, other)) {
                noteMoved(session, ongoing);
                Leftovers.dropUnregistered(session, state);
                logDirCopies.addAll(Leftovers.logDirCopies(RecordedRun.of(session)));
                // Whether the new run carries on with any copy that may be in flight, between brokers or log dirs.
                boolean continues = !table.adopted().isEmpty()
                        || ongoing.all().stream().anyMatch(table::wantsToKeep)
                        || plan.logDirMoves().stream().anyMatch(logDirCopies::contains);
                inheritance = inheritance(
                        session, state.onlineBrokers(), continues && (rate.isPresent() || control.hasWindow()));
            }
            if (!inheritance.images().isEmpty() || !inheritance.cordons().isEmpty()) {
                inherit(other, inheritance);
            }
        }
        pending = leftovers.settle(clusterId, new Leftovers.Successor(planId, table, plan.logDirMoves()), facts::add);
    }

    /** The cleanup that stays in the journals of earlier runs. */
    List<String> pending() {
        return pending.stream().distinct().toList();
    }

    /** Retries the pending cleanup, because a broker may have returned during the run. Returns whether the pending list has changed. */
    boolean retryCleanup() {
        List<String> before = pending;
        try {
            if (!pending.isEmpty()) {
                pending = leftovers.restoreAfterEndedRuns(
                        leftovers.gateway().observe(Set.of(), name -> false), earlier::contains);
            }
        } catch (KafkaException | KafkaOperationException | HaltException _) {
            // The result reports it as still pending.
        }
        return !pending.equals(before);
    }

    private void noteMoved(JournalSession session, Ongoing ongoing) {
        if (RecordedRun.of(session).outcome().isPresent()) {
            // That run has ended, and only has cleanup pending.
            return;
        }
        session.replay(record -> {
            if (record instanceof JournalRecord.Intent intent
                    && intent.action() == JournalRecord.Intent.Action.REASSIGN) {
                for (PartitionMove step : intent.moves()) {
                    if (ongoing.of(step.partition())
                            .filter(found -> Route.same(found.target(), step.to()))
                            .isEmpty()) {
                        moved.add(step.partition());
                    }
                }
            }
        });
    }

    /** The rate of a dead broker that the new plan removes stays with the earlier run, so that the removal can succeed. */
    private Inheritance inheritance(JournalSession session, Set<Integer> online, boolean keepsThrottle) {
        List<JournalRecord> values = new ArrayList<>();
        session.replay(record -> {
            if (record instanceof JournalRecord.ThrottleRate
                    || record instanceof JournalRecord.ThrottleListed
                    || record instanceof JournalRecord.ThrottleWidened) {
                values.add(record);
            }
        });
        RecordedRun run = RecordedRun.of(session);
        Set<Integer> leaving = GoalBrokers.of(plan.request().goal()).removed();
        // An online broker's rate is inherited only if the throttle stays. An offline broker's cannot be restored now,
        // so it is inherited from an interrupted run, which has not reported it.
        IntPredicate inheritsRate =
                broker -> online.contains(broker) ? keepsThrottle : run.isInterrupted() && !leaving.contains(broker);
        return new Inheritance(
                run.throttlesOwed().stream()
                        .filter(image -> image.resource().type() == ConfigResource.Type.BROKER
                                ? inheritsRate.test(
                                        Integer.parseInt(image.resource().name()))
                                : keepsThrottle)
                        .toList(),
                values,
                run.cordonsOwed().stream()
                        .filter(image -> leaving.contains(image.nodeId())
                                || (run.isInterrupted() && !online.contains(image.nodeId())))
                        .toList());
    }

    private void inherit(String other, Inheritance inheritance) {
        try (JournalSession session = leftovers.journal().open(clusterId, planId)) {
            // The pre-images follow the records of the earlier run's own values. Without those records, that run's
            // throttle would be mistaken for another client's.
            ReassignmentRequests.journalIntents(session, JournalRecord.Intent.Action.REASSIGN, table.adopted());
            List<JournalRecord> records = new ArrayList<>(inheritance.values());
            // A ThrottleRestored record serves as the key here: it has the resource and the config name, but no value.
            Set<JournalRecord> known =
                    new HashSet<>(asRestored(RecordedRun.of(session).throttlesOwed()));
            inheritance.images().stream()
                    .filter(image -> !known.contains(asRestored(image)))
                    .forEach(records::add);
            records.addAll(inheritance.cordons());
            if (!records.isEmpty()) {
                session.append(records);
            }
        }
        try (JournalSession session = leftovers.journal().open(clusterId, other)) {
            List<JournalRecord> records = new ArrayList<>(asRestored(inheritance.images()));
            inheritance.cordons().forEach(image -> records.add(new JournalRecord.CordonRestored(image.nodeId())));
            session.append(records);
            Leftovers.forgetIfSettled(session);
        }
    }

    private static List<JournalRecord> asRestored(List<JournalRecord.ThrottlePreImage> images) {
        return images.stream().map(Takeover::asRestored).toList();
    }

    private static JournalRecord asRestored(JournalRecord.ThrottlePreImage image) {
        return new JournalRecord.ThrottleRestored(image.resource(), image.key());
    }
}
