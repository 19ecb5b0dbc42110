// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.error.JournalException;
import io.quorate.error.JournalInUseException;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.ByPartition;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.reassignment.internal.journal.PlanRecords;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.internal.run.Cordons;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.LogDirCancellation;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.RunHistory;
import io.quorate.reassignment.internal.run.ThrottleKeeper;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.internal.throttle.ThrottleLease;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.ReassignmentJournal;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.internal.access.PlanAccess;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cleans up after earlier runs, from their journals. It restores their throttles and cordons, and cancels the reassignments of unfinished
 * runs, unless the new plan wants the same ones. Its main users are {@code ReassignmentExecutor}, {@code StartCheck} and {@code Takeover}.
 */
public record Leftovers(ClusterGateway gateway, ThrottleGateway throttles, ReassignmentJournal journal, Time time) {
    private static final Logger LOGGER = LoggerFactory.getLogger(Leftovers.class);
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final int MAX_NAMES = 20;

    private enum Fate {
        CANCELLED("These reassignments were cancelled, and the data they had copied is discarded. Plan them again if"
                + " you still need them."),
        CONTINUES("These reassignments were not cancelled, and continue in Kafka without a throttle.");

        private final String text;

        Fate(String text) {
            this.text = text;
        }
    }

    /** The run that takes over: its plan's id, and the copies that it wants between brokers and between log dirs. */
    public record Successor(String planId, MoveTable moves, List<LogDirMove> logDirMoves) {
        public static Successor none() {
            return new Successor("", MoveTable.empty(), List.of());
        }
    }

    /**
     * Ends all unfinished plans except the successor's. Returns a sentence for each setting that could not be restored. {@code facts}
     * receives what has become of the reassignments that the successor does not want, and the restores that a broker has not confirmed.
     */
    public List<String> settle(String clusterId, Successor wanted, Consumer<String> facts) {
        List<String> owed = new ArrayList<>();
        List<String> unfinished = journal.unfinished(clusterId);
        OverwrittenRates.correctPreImages(journal, clusterId, unfinished);
        for (String planId : unfinished) {
            if (!planId.equals(wanted.planId())) {
                try (JournalSession session = journal.open(clusterId, planId)) {
                    RunControl control = new RunControl(time, STALL_TIMEOUT, POLL);
                    Map<TopicPartition, Fate> fates = new LinkedHashMap<>();
                    List<String> left = control.retry(
                            2, () -> control.retryOnce(() -> settle(session, wanted, fates, facts)), List::isEmpty);
                    reportFates(fates, facts);
                    LOGGER.warn("Cleaned up after an unfinished plan (planId: {}, cleanup pending: {})", planId, left);
                    owed.addAll(left);
                }
            }
        }
        return owed;
    }

    /**
     * Restores what runs that have ended still owe, such as the throttle of a broker that was offline then. Moves nothing,
     * and leaves the throttle of a run whose copies are still in flight.
     */
    public void restoreAfterEndedRuns(ClusterState state) {
        restoreAfterEndedRuns(state, planId -> true).forEach(owed -> LOGGER.warn("Cleanup pending: {}", owed));
    }

    /** See {@link OverwrittenRates}. Call it before previous values pass from one journal to another. */
    public void correctPreImages(String clusterId) {
        OverwrittenRates.correctPreImages(journal, clusterId, journal.unfinished(clusterId));
    }

    /** The same as {@link #restoreAfterEndedRuns(ClusterState)}, for some plans. Returns what is still pending. */
    public List<String> restoreAfterEndedRuns(ClusterState state, Predicate<String> plans) {
        List<String> pending = new ArrayList<>();
        List<String> unfinished =
                journal.unfinished(state.clusterId()).stream().filter(plans).toList();
        OverwrittenRates.correctPreImages(journal, state.clusterId(), unfinished);
        for (String planId : unfinished) {
            try (JournalSession session = journal.open(state.clusterId(), planId)) {
                RecordedRun run = RecordedRun.of(session);
                if (run.outcome().isPresent() || run.isIncomplete()) {
                    List<TopicPartition> copying = throttledCopies(session, run);
                    if (copying.isEmpty()) {
                        pending.addAll(restore(session, state, LOGGER::warn));
                    } else {
                        pending.add(Cleanup.describeKeptThrottle(copying));
                        pending.addAll(restoreCordons(session, state, LOGGER::warn));
                    }
                    forgetIfSettled(session);
                }
            }
        }
        return pending;
    }

    /** Returns the partitions whose copies a run has left in flight under its throttle. */
    private List<TopicPartition> throttledCopies(JournalSession session, RecordedRun run) {
        if (run.outcome().isPresent() || !Cleanup.throttlesReplicas(run)) {
            return List.of();
        }
        ClusterState state = new RunControl(time, STALL_TIMEOUT, POLL)
                .retryOnce(() -> gateway.observe(Set.of(Section.REASSIGNMENTS), name -> false));
        List<Problem> gaps = RunControl.gapsOrHalt(state.reassignments());
        if (!gaps.isEmpty()) {
            throw new HaltException("checking that no copy needs its throttle", gaps);
        }
        return inFlight(session, Ongoing.in(state)).keySet().stream()
                .map(OngoingReassignment::partition)
                .toList();
    }

    private static void reportFates(Map<TopicPartition, Fate> fates, Consumer<String> facts) {
        for (Fate fate : Fate.values()) {
            List<TopicPartition> partitions = fates.keySet().stream()
                    .filter(partition -> fates.get(partition) == fate)
                    .toList();
            if (!partitions.isEmpty()) {
                String fact =
                        "An unfinished run of another plan was reassigning " + names(partitions) + ". " + fate.text;
                LOGGER.warn("{}", fact);
                facts.accept(fact);
            }
        }
    }

    /** Lists partitions for a message; of many, the first. */
    public static String names(Collection<TopicPartition> partitions) {
        return Text.list(partitions.stream().sorted(ByPartition.ORDER).toList(), MAX_NAMES);
    }

    /** See {@link ClusterGateway#guarded}. */
    public Leftovers guarded(Runnable beforePoll, Runnable beforeWrite) {
        return new Leftovers(
                gateway.guarded(beforePoll, beforeWrite), new GuardedThrottles(throttles, beforeWrite), journal, time);
    }

    private List<String> settle(
            JournalSession session, Successor wanted, Map<TopicPartition, Fate> fates, Consumer<String> warnings) {
        ClusterState state = gateway.observe(Set.of(Section.REASSIGNMENTS), name -> false);
        RecordedRun run = RecordedRun.of(session);
        if (run.outcome().isEmpty()) {
            // A run that was killed just after a cancellation has nothing in flight, but may owe an order of replicas.
            if (!state.reassignments().isComplete()
                    || !Ongoing.in(state).all().isEmpty()
                    || (run.isInterrupted()
                            && !RunHistory.of(session).requests().orders().isEmpty())) {
                cancel(session, wanted.moves(), state, fates);
            }
            Set<LogDirMove> copies = new HashSet<>(logDirCopies(run));
            wanted.logDirMoves().forEach(copies::remove);
            new LogDirCancellation(gateway, new RunControl(time, STALL_TIMEOUT, POLL), warnings)
                    .run(copies)
                    .forEach(warnings);
            // Whatever cleanup stays pending, the plan must never be resumed.
            session.append(new JournalRecord.Ended(JournalRecord.Ended.Outcome.CANCELLED, time.now()));
        }
        List<String> owed = restore(session, state, warnings);
        forgetIfSettled(session);
        return owed;
    }

    /** Returns the copies between log dirs that a run may have in flight. */
    public static List<LogDirMove> logDirCopies(RecordedRun run) {
        return run.storedPlan()
                .filter(_ -> run.isInterrupted())
                .map(PlanAccess.get()::logDirMoves)
                .orElse(List.of());
    }

    /** Returns the history of a plan if starting it resumes a run. */
    public Optional<RunHistory> resumable(String clusterId, String planId) {
        if (!journal.unfinished(clusterId).contains(planId)) {
            return Optional.empty();
        }
        try (JournalSession session = journal.open(clusterId, planId)) {
            return Optional.of(RunHistory.of(session))
                    .filter(history -> history.state().isResumable());
        }
    }

    private List<String> restore(JournalSession session, ClusterState state, Consumer<String> warnings) {
        dropUnregistered(session, state);
        List<String> owed = ThrottleKeeper.describeUnrestored(
                ThrottleLease.restore(throttles.reportingTo(warnings), session, state.onlineBrokers()));
        owed.addAll(restoreCordons(session, state, warnings));
        return owed;
    }

    private List<String> restoreCordons(JournalSession session, ClusterState state, Consumer<String> warnings) {
        return Cordons.restore(gateway, session, broker -> true, state.onlineBrokers(), warnings).stream()
                .map(Cordons.StillCordoned::description)
                .toList();
    }

    /**
     * Records the throttles and cordons of unregistered brokers as restored, since nothing is left to restore. Before Kafka 4.0 such a
     * broker cannot be distinguished from an offline one.
     */
    public static void dropUnregistered(JournalSession session, ClusterState state) {
        IntPredicate gone =
                node -> state.brokers().isComplete() && state.broker(node).isEmpty();
        RecordedRun owed = RecordedRun.of(session);
        owed.throttlesOwed().stream()
                .filter(image -> image.resource().type() == ConfigResource.Type.BROKER
                        && gone.test(Integer.parseInt(image.resource().name())))
                .forEach(image -> session.append(new JournalRecord.ThrottleRestored(image.resource(), image.key())));
        owed.cordonsOwed().stream()
                .filter(image -> gone.test(image.nodeId()))
                .forEach(image -> session.append(new JournalRecord.CordonRestored(image.nodeId())));
    }

    /** Returns the reassignments in flight that an unfinished run has started, each with its ordered original replicas. */
    public Map<OngoingReassignment, List<Integer>> inFlight(ClusterState state) {
        Ongoing ongoing = Ongoing.in(state);
        if (ongoing.all().isEmpty()) {
            return Map.of();
        }
        Map<OngoingReassignment, List<Integer>> own = new LinkedHashMap<>();
        for (String planId : journal.unfinished(state.clusterId())) {
            try (JournalSession session = journal.open(state.clusterId(), planId)) {
                own.putAll(inFlight(session, ongoing));
            }
        }
        return own;
    }

    /** Returns the ongoing reassignments that this journal has requested since it last recorded an end of the run, or of its copies. */
    private static Map<OngoingReassignment, List<Integer>> inFlight(JournalSession session, Ongoing ongoing) {
        Map<OngoingReassignment, List<Integer>> own = new LinkedHashMap<>();
        session.replay(record -> {
            if (record instanceof JournalRecord.Ended || PlanRecords.endsCopies(record)) {
                own.clear();
            } else if (record instanceof JournalRecord.Intent intent
                    && intent.action() == JournalRecord.Intent.Action.REASSIGN) {
                intent.moves()
                        .forEach(move -> ongoing.of(move.partition())
                                .filter(found -> Route.same(found.target(), move.to()))
                                .ifPresent(found -> own.putIfAbsent(found, originals(found, move))));
            }
        });
        return own;
    }

    /** Kafka lists the target first while it reassigns, so only the journal has the original order. */
    private static List<Integer> originals(OngoingReassignment found, PartitionMove step) {
        List<Integer> listed = Route.without(found.replicas(), found.adding());
        return Route.same(listed, step.from()) ? step.from() : listed;
    }

    /** Deletes the journal if its run has ended and has nothing left to restore. A failure is only logged. */
    public static void forgetIfSettled(JournalSession session) {
        try {
            if (RecordedRun.of(session).isSettled()) {
                session.forget();
            }
        } catch (JournalException | JournalInUseException e) {
            LOGGER.warn("Could not delete the journal of a finished run", e);
        }
    }

    private void cancel(JournalSession session, MoveTable wanted, ClusterState state, Map<TopicPartition, Fate> fates) {
        RunHistory history = RunHistory.of(session);
        // Adopted copies are not cancelled if the journal lacks their topic ids.
        inFlight(session, Ongoing.in(state)).keySet().stream()
                .filter(found -> history.route(found.partition()).isEmpty() && !wanted.wantsToKeep(found))
                .forEach(found -> fates.put(found.partition(), Fate.CONTINUES));
        var cancellation = new InFlightCancellation(
                gateway,
                new RunControl(time, STALL_TIMEOUT, POLL),
                history.requests().orders(),
                LOGGER::warn);
        // A run that has ended has restored its orders, so a different one is somebody's choice.
        if (history.state().isInterrupted()) {
            cancellation.coveringEarlierCancellations();
        }
        var left = cancellation
                .runToEnd(history.topicIds(), found -> {
                    boolean unwanted = history.route(found.partition()).isPresent()
                            && history.requests().hasRequested(found)
                            && !wanted.wantsToKeep(found);
                    if (unwanted) {
                        fates.put(found.partition(), Fate.CANCELLED);
                    }
                    return unwanted;
                })
                // Nobody else has this control, so only an interrupt cuts it short. The earlier run stays resumable.
                .orThrowIfStopped(
                        () -> new OperationInterruptedException("the cancellation of an earlier run's reassignments"));
        left.keySet().forEach(partition -> fates.put(partition, Fate.CONTINUES));
    }
}
