// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.reassignment.internal.journal.PlanRecords;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.RequestLog;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.progress.ReassignmentPhase;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The moves of a run according to its journal: those of its plan, and the routes that differ from them. {@code StartCheck} and
 * {@code UnfinishedRun} read it to resume a run, and {@code Leftovers} to cancel one. Not thread-safe.
 */
public final class RunHistory {
    private final RecordedRun state = new RecordedRun();
    private final Map<TopicPartition, PartitionMove> planned = new LinkedHashMap<>();
    private final Map<String, Uuid> plannedTopicIds = new HashMap<>();
    private final Map<TopicPartition, Route> amended = new HashMap<>();
    private final Map<String, Uuid> topicIds = new HashMap<>();
    private final RequestLog requests = new RequestLog();
    private int incompleteRollbacks;

    private RunHistory() {}

    public static RunHistory of(JournalSession session) {
        RunHistory history = new RunHistory();
        session.replay(history::accept);
        return history;
    }

    /** Records moves that were rerouted, adopted or added, before anything is requested for them. */
    public static void amend(JournalSession session, MoveTable table, IntStream moves) {
        PlanRecords.writeMoves(
                session,
                moves.mapToObj(table::move).toList(),
                topic -> table.topic(topic).id());
    }

    private void accept(JournalRecord record) {
        switch (record) {
            case JournalRecord.PlanBegun _ -> {
                Stream.of(planned, plannedTopicIds, amended, topicIds).forEach(Map::clear);
                requests.clear();
                incompleteRollbacks = 0;
            }
            case JournalRecord.PlannedMoves part -> {
                if (!part.topicId().equals(topicIds.put(part.topic(), part.topicId()))) {
                    amended.keySet().removeIf(name -> name.topic().equals(part.topic()));
                }
                // Moves that follow the complete plan are amendments.
                if (state.isWhole()) {
                    part.moves()
                            .forEach(move -> amended.put(
                                    move.partition(),
                                    Route.of(move.from(), move.to())
                                            .via(route(move.partition())
                                                    .map(Route::own)
                                                    .orElse(Set.of()))));
                } else {
                    plannedTopicIds.put(part.topic(), part.topicId());
                    part.moves().forEach(move -> planned.put(move.partition(), move));
                }
            }
            case JournalRecord.Intent intent -> {
                intent.moves()
                        .forEach(step -> route(step.partition()).ifPresent(route -> amendRouteFromStep(route, step)));
                intent.moves().forEach(step -> recordRequest(intent.action(), step));
            }
            case JournalRecord.PhaseEntered _ -> {
                if (PlanRecords.endsCopies(record)) {
                    requests.recordThatNothingIsInFlight();
                }
            }
            case JournalRecord.ThrottlePreImage _,
                    JournalRecord.ThrottleRate _,
                    JournalRecord.ThrottleListed _,
                    JournalRecord.ThrottleWidened _,
                    JournalRecord.ThrottleRestored _,
                    JournalRecord.CordonPreImage _,
                    JournalRecord.CordonRestored _,
                    JournalRecord.Ended _ -> {}
        }
        boolean wasIncomplete = state.isIncomplete();
        state.accept(record);
        if (!wasIncomplete && state.isIncomplete() && isRollingBack()) {
            incompleteRollbacks++;
        }
        if (record instanceof JournalRecord.PhaseEntered && state.isIncomplete() && !isRollingBack()) {
            // Planning again may give the same plan, which must not fail over a partition that it does not list.
            amended.keySet().retainAll(planned.keySet());
        }
    }

    private void recordRequest(JournalRecord.Intent.Action action, PartitionMove step) {
        if (action == JournalRecord.Intent.Action.REASSIGN) {
            requests.recordReassignment(step.partition(), step.to());
            requests.orders().recordStep(step);
        } else {
            requests.recordCancellation(step.partition(), step.to());
        }
    }

    /** In a journal without amendments, a last step to a broker that the plan does not name is a reroute. */
    private void amendRouteFromStep(Route route, PartitionMove step) {
        if (!route.own().containsAll(step.to()) || !route.own().containsAll(step.from())) {
            boolean rerouted = !route.own().containsAll(step.adding())
                    && step.to().size() == route.to().size()
                    && Collections.disjoint(step.to(), Route.without(route.from(), route.to()));
            amended.put(
                    step.partition(), (rerouted ? route.redirected(step.to()) : route.via(step.to())).via(step.from()));
        }
    }

    public RecordedRun state() {
        return state;
    }

    public RequestLog requests() {
        return requests;
    }

    /** Whether the run was cancelled, and has begun its rollback. */
    public boolean isRollingBack() {
        return state.phase().equals(Optional.of(ReassignmentPhase.GOING_BACK.name()));
    }

    /** Returns how often the run's rollback has ended {@code INCOMPLETE}. */
    public int incompleteRollbacks() {
        return incompleteRollbacks;
    }

    public List<PartitionMove> plannedMoves() {
        return List.copyOf(planned.values());
    }

    public Map<String, Uuid> plannedTopicIds() {
        return plannedTopicIds;
    }

    /** Returns the ids of all topics that have a {@link #route}. */
    public Map<String, Uuid> topicIds() {
        return topicIds;
    }

    public Optional<Route> route(TopicPartition name) {
        return Optional.ofNullable(amended.get(name))
                .or(() -> Optional.ofNullable(planned.get(name)).map(move -> Route.of(move.from(), move.to())));
    }

    /** Returns the moves with which the run continues. */
    public MoveTable table(ReassignmentPlan plan) {
        MoveTable table = MoveTable.of(plan).with(amended, topicIds, plan.before());
        table.requests().addAll(requests);
        return table;
    }
}
