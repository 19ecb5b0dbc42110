// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.error.KafkaOperationException;
import io.quorate.observe.ClusterObservationException;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.execute.ReassignmentResult.Unfinished;
import io.quorate.reassignment.internal.admission.BrokerWatch;
import io.quorate.reassignment.internal.admission.ReplacementBrokers;
import io.quorate.reassignment.internal.ending.BrokerDrain;
import io.quorate.reassignment.internal.ending.InFlightCancellation;
import io.quorate.reassignment.internal.ending.Leftovers;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.ProgressMeter;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.CallErrors;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.LeaderElection;
import io.quorate.reassignment.internal.run.LogDirPlacement;
import io.quorate.reassignment.internal.run.MoveLoop;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import io.quorate.reassignment.internal.run.ThrottleKeeper;
import io.quorate.reassignment.journal.JournalOwnershipException;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.JournalState;
import io.quorate.reassignment.journal.PlanRecords;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentPhase;
import io.quorate.reassignment.progress.ReassignmentProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a plan from its beginning, or from wherever another process has left it, to its end, and cleans up. {@link
 * MoveLoop} does the moving.
 */
final class ReassignmentRun {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReassignmentRun.class);
    private static final int MOST_ROUNDS = 15;
    private static final int MOST_TRIES = 20;
    private static final int MOST_UNFINISHED = 1_000;

    private final RunContext context;
    private final BrokerWatch brokers;
    private final BrokerDrain drain;
    private final LogDirPlacement logDirs;
    private final List<String> facts = new ArrayList<>();
    private MoveTable table;

    /** Moves of partitions that landed on a drained broker after the plan was made. */
    private MoveTable latecomers = MoveTable.empty();

    private Optional<ReassignmentProgress> reached = Optional.empty();

    private record Ending(Outcome outcome, List<String> owed, Optional<KafkaOperationException> failure) {}

    /** Prepares a run that owns the journal and has changed nothing yet. */
    ReassignmentRun(RunContext context, MoveTable table) {
        this.context = context;
        this.drain = new BrokerDrain(
                context, ReplacementBrokers.leaving(context.plan().request().goal()));
        this.logDirs = new LogDirPlacement(context);
        this.brokers = new BrokerWatch(
                context.plan().before().brokers().stream()
                        .filter(broker -> broker.status() == PlacementBroker.Status.OFFLINE)
                        .map(PlacementBroker::id)
                        .toList(),
                context.limits().brokerGrace());
        this.table = table;
    }

    RunContext context() {
        return context;
    }

    ReassignmentResult run() {
        long began = context.nanos();
        String clusterId = context.plan().clusterId();
        LOGGER.info("Running a reassignment plan (clusterId: {}, moves: {})", clusterId, table.size());
        Ending end = new Ending(Outcome.FAILED, List.of(), Optional.empty());
        ReassignmentProgress progress;
        Duration took;
        try (JournalSession journal = context.journal()) {
            end = end();
            Leftovers.forgetIfSettled(journal);
        } finally {
            // Whatever is thrown, nobody who polls the progress or listens is left waiting.
            took = Duration.ofNanos(context.nanos() - began);
            progress = context.reporter()
                    .ended(
                            reached.orElseGet(
                                    () -> new ProgressMeter(table).progress(context.now(), ReassignmentPhase.ENDED)),
                            table);
            context.reporter().tell(new ReassignmentEvent.Ended(end.outcome().name(), took));
        }
        LOGGER.info("Ended running a reassignment plan (clusterId: {}, outcome: {})", clusterId, end.outcome());
        return new ReassignmentResult(
                end.outcome(),
                progress,
                unfinished(),
                facts,
                end.owed(),
                end.failure(),
                context.reporter().timeline(),
                took);
    }

    private Ending end() {
        try {
            Outcome outcome;
            Optional<KafkaOperationException> failure = Optional.empty();
            try {
                outcome = carryOut();
            } catch (JournalOwnershipException e) {
                throw e;
            } catch (RuntimeException | AssertionError | LinkageError | VirtualMachineError e) {
                boolean clean = takeBackWhatHangs();
                outcome = clean && e instanceof HaltException ? Outcome.INCOMPLETE : Outcome.FAILED;
                failure = Optional.of(OperationHaltedException.translate("a reassignment", e));
            }
            return new Ending(outcome, cleanUpPatiently(outcome), failure);
        } catch (JournalOwnershipException e) {
            // Somebody else has taken over: from here on everything is theirs, the throttle too.
            return new Ending(Outcome.FAILED, List.of(), Optional.of(e));
        }
    }

    private Outcome carryOut() {
        JournalState before = JournalState.of(context.journal());
        boolean resumed = before.isWhole() && before.outcome().isEmpty();
        if (!resumed) {
            PlanRecords.write(context.journal(), context.plan(), context.now());
        }
        context.reporter().tell(new ReassignmentEvent.Started(table.size(), resumed));
        if (resumed && before.phase().equals(Optional.of(ReassignmentPhase.GOING_BACK.name()))) {
            return goBack();
        }
        enter(ReassignmentPhase.MOVING);
        cordonThoseThatGo();
        boolean moved = move(ReassignmentPhase.MOVING);
        if (!moved && context.control().requested() == Stop.DRAIN) {
            elect();
            return Outcome.DRAINED;
        }
        return stopped().orElseGet(this::finish);
    }

    private boolean move(ReassignmentPhase phase) {
        try {
            return new MoveLoop(context, table, brokers, phase).run();
        } finally {
            reached = context.reporter().last();
        }
    }

    /** Does what somebody has asked for who does not want the end of the plan. */
    private Optional<Outcome> stopped() {
        Stop requested = context.control().requested();
        if (requested == Stop.ABANDON) {
            facts.addAll(cancelInFlight());
            return Optional.of(Outcome.CANCELLED);
        }
        return requested == Stop.DETACH
                ? Optional.of(Outcome.DETACHED)
                : requested == Stop.CANCEL ? Optional.of(goBack()) : Optional.empty();
    }

    private Outcome finish() {
        elect();
        context.reporter().enter(ReassignmentPhase.MOVING_LOG_DIRS);
        Optional<List<String>> refused = logDirs.run();
        if (refused.isEmpty()) {
            return stopped().orElse(Outcome.DRAINED);
        }
        facts.addAll(refused.get());
        context.reporter().enter(ReassignmentPhase.CHECKING);
        boolean empty = emptyBrokers();
        return stopped().orElse(arrived() && empty && refused.get().isEmpty() ? Outcome.COMPLETED : Outcome.INCOMPLETE);
    }

    private boolean arrived() {
        return table.count(MoveState.DRIFTED) + table.count(MoveState.REFUSED) + table.count(MoveState.IMPOSSIBLE) == 0;
    }

    private void cordonThoseThatGo() {
        if (!drain.leaving().isEmpty()) {
            drain.cordon(online());
        }
    }

    /** Reads back that brokers that go hold nothing, and moves what has landed there since the plan was made. */
    private boolean emptyBrokers() {
        if (drain.leaving().isEmpty()) {
            return true;
        }
        // One that was away at the beginning may have come back since.
        cordonThoseThatGo();
        // What a broker knows may be a moment old, so it is asked more than once.
        var found = context.control()
                .retry(
                        MOST_ROUNDS,
                        () -> drain.remainder(table),
                        left -> left.isEmpty() || !moveLatecomers(left.moves()));
        facts.addAll(found.facts());
        return found.isEmpty();
    }

    private boolean moveLatecomers(MoveTable moves) {
        latecomers = moves;
        return moves.isSettled() || new MoveLoop(context, moves, brokers, ReassignmentPhase.MOVING).run();
    }

    /** Back to the ordered originals: first what is in flight, then what is done. */
    private Outcome goBack() {
        enter(ReassignmentPhase.GOING_BACK);
        cancelInFlight();
        table = table.back();
        if (!move(ReassignmentPhase.GOING_BACK)) {
            return Outcome.DETACHED;
        }
        elect();
        return arrived() ? Outcome.CANCELLED : Outcome.INCOMPLETE;
    }

    private List<String> cancelInFlight() {
        Map<String, Uuid> topics = new HashMap<>();
        table.topics().forEach(topic -> topics.put(topic.name(), topic.id()));
        latecomers.topics().forEach(topic -> topics.put(topic.name(), topic.id()));
        Map<TopicPartition, String> left = new InFlightCancellation(context.gateway(), context.control())
                .run(topics, ongoing -> table.owns(ongoing) || latecomers.owns(ongoing));
        table.takenBack(left.keySet());
        return Stream.concat(left.values().stream(), logDirs.cancel().stream()).toList();
    }

    /** What is in flight would continue unthrottled, or hang; it is as it was before its last step then. Tells if all is. */
    private boolean takeBackWhatHangs() {
        try {
            List<String> left = cancelInFlight();
            facts.addAll(left);
            return left.isEmpty();
        } catch (RuntimeException e) {
            LOGGER.warn("Could not cancel what is in flight; it continues in Kafka", e);
            return false;
        }
    }

    /** Only where the plan has changed who is preferred, or who led has gone. */
    private void elect() {
        Set<TopicPartition> elections = new HashSet<>();
        for (int move = 0; move < table.size(); move++) {
            Route route = table.route(move);
            if (table.state(move) == MoveState.DONE
                    && !route.to().get(0).equals(route.from().get(0))) {
                elections.add(table.partition(move));
            }
        }
        if (!elections.isEmpty()) {
            context.reporter().enter(ReassignmentPhase.ELECTING_LEADERS);
            new LeaderElection(context.gateway(), context.control())
                    .run(elections).stream().limit(3).forEach(facts::add);
        }
    }

    /** A throttle that stays is the mess that this is here to prevent, so it is not given up at once. */
    private List<String> cleanUpPatiently(Outcome outcome) {
        return outcome == Outcome.DETACHED
                ? List.of()
                : context.control().retry(MOST_TRIES, () -> cleanUp(outcome), List::isEmpty);
    }

    private List<String> cleanUp(Outcome outcome) {
        context.reporter().enter(ReassignmentPhase.CLEANING_UP);
        try {
            List<String> owed = ThrottleKeeper.owed(context.throttle().release(this::online));
            if (outcome == Outcome.COMPLETED) {
                // Drained brokers stay cordoned: they are empty, and about to go.
                context.journal().append(new JournalRecord.Ended(JournalRecord.Ended.Outcome.FINISHED, context.now()));
            } else {
                owed.addAll(BrokerDrain.uncordon(context.gateway(), context.journal()));
            }
            if (outcome == Outcome.CANCELLED || outcome == Outcome.DRAINED) {
                context.journal().append(new JournalRecord.Ended(JournalRecord.Ended.Outcome.CANCELLED, context.now()));
            }
            return owed;
        } catch (JournalOwnershipException e) {
            throw e;
        } catch (RuntimeException e) {
            return List.of("cleaning up failed: " + e.getMessage());
        }
    }

    /** The last that was seen; where the cluster does not answer, the last of before. */
    private Set<Integer> online() {
        try {
            ClusterState state = context.gateway().observe(Set.of(), name -> false);
            brokers.look(state.onlineBrokers(), context.nanos());
        } catch (ClusterObservationException | KafkaException e) {
            if (!CallErrors.mayPass(e)) {
                throw e;
            }
            LOGGER.debug("It is not known which brokers are online", e);
        }
        return brokers.online();
    }

    private void enter(ReassignmentPhase phase) {
        context.journal().append(new JournalRecord.PhaseEntered(phase.name(), context.now()));
        context.reporter().enter(phase);
    }

    private List<Unfinished> unfinished() {
        return IntStream.range(0, table.size())
                .filter(move -> table.state(move) != MoveState.DONE)
                .limit(MOST_UNFINISHED)
                .mapToObj(move -> new Unfinished(table.partition(move), table.state(move), table.detail(move)))
                .toList();
    }
}
