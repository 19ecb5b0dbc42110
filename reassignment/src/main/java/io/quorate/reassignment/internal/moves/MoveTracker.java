// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.reassignment.internal.moves.Route.Standing;
import io.quorate.reassignment.progress.MoveState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * Updates the state of each move from what a poll shows. The cluster decides, and not what the process remembers, with one exception: a
 * broker's metadata may be older than the last request, so an unexpected observation counts only once it is stable. {@code MoveLoop} gives
 * it each poll.
 *
 * <p>Not thread-safe.
 */
public final class MoveTracker {
    private static final Duration USUAL_LAG = Duration.ofSeconds(1);

    /** Brokers that delete thousands of replicas continue showing old and new ones together for seconds (seen on 4.4.0). */
    private static final Duration BUSY_LAG = Duration.ofSeconds(10);

    private final MoveTable table;
    private final StableObservations<Integer> moves = new StableObservations<>();
    private final StableObservations<String> topics = new StableObservations<>();
    /** The replicas that a poll is expected to show next: those of the last request of any client, or those that {@link #deferIfOutdated} assumes. */
    private final Map<Integer, List<Integer>> requestedReplicas = new HashMap<>();
    /** The moves that every poll reads: those in flight, those that wait for other clients, and those whose state is not confirmed yet. */
    private final TreeSet<Integer> active = new TreeSet<>();

    /** Moves for which this run has seen or sent a request. */
    private final BitSet begun = new BitSet();

    private long now;

    /** A move that has reached a final state. */
    public record Settled(int move, MoveState state, String detail) {}

    /**
     * The moves of one poll, by what can be done about them.
     *
     * @param inFlight moves whose step is being copied
     * @param idle moves that have nothing in flight and need another step
     * @param foreign moves whose partition is being reassigned to somewhere else
     * @param wedged moves whose reassignment adds and removes the same broker, and so never ends
     * @param settled moves that have reached a final state with this poll
     */
    public record Observation(
            List<ObservedMove> inFlight,
            List<ObservedMove> idle,
            List<ObservedMove> foreign,
            List<ObservedMove> wedged,
            List<Settled> settled) {
        Observation() {
            this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    /** Begins with the states that the table has. */
    public MoveTracker(MoveTable table) {
        this.table = table;
    }

    /** Marks a move as in flight to these replicas. It is called before the request is sent, and for a reassignment that a poll shows. */
    public void markRequested(int move, List<Integer> target) {
        begun.set(move);
        requestedReplicas.put(move, target);
        table.requests().recordReassignment(table.partition(move), target);
        setState(move, MoveState.IN_FLIGHT);
    }

    /** Notes that a cancellation is about to be sent, which gives the partition the replicas that it had {@code before}. */
    public void markCancelling(int move, List<Integer> before) {
        begun.set(move);
        requestedReplicas.put(move, before);
        table.requests().recordCancellation(table.partition(move), before);
    }

    /** Makes a move pending again, because the controller answered its request with an error. */
    public void markRefused(int move) {
        requestedReplicas.remove(move);
        setState(move, MoveState.PENDING);
    }

    /** Puts a move into a final state. */
    public Settled settle(int move, MoveState state, String detail) {
        setState(move, state);
        table.settle(move, state, detail);
        requestedReplicas.remove(move);
        moves.forget(move);
        return new Settled(move, state, detail);
    }

    /** Returns the moves that every poll must read. */
    public Collection<Integer> active() {
        return active;
    }

    private void setState(int move, MoveState state) {
        table.setState(move, state);
        if (state == MoveState.IN_FLIGHT || state == MoveState.WAITING_FOR_OTHERS) {
            active.add(move);
        } else {
            active.remove(move);
        }
    }

    /** Updates the moves of the {@code polledTopics}, all of which must have been requested for {@code state}. */
    public Observation update(ClusterState state, Ongoing ongoing, Iterable<String> polledTopics, long nanos) {
        now = nanos;
        Observation observation = new Observation();
        for (String name : polledTopics) {
            MoveTable.TopicMoves topic = table.topic(name);
            Optional<Topic> seen = state.topic(name);
            if (seen.isPresent() && seen.get().id().equals(topic.id())) {
                topics.forget(name);
                updateTopic(topic, seen.get(), ongoing, observation);
            } else if (seen.isPresent()
                    && topics.recordAndCheckStable(name, seen.get().id(), now, USUAL_LAG)) {
                String detail = "topic " + name + " was deleted and recreated with id "
                        + seen.get().id();
                settleAll(topic, MoveState.SKIPPED_RECREATED, detail, observation);
            } else if (seen.isEmpty()
                    && state.topics().isComplete()
                    && topics.recordAndCheckStable(name, "gone", now, USUAL_LAG)) {
                settleAll(topic, MoveState.SKIPPED_DELETED, "topic " + name + " was deleted", observation);
            }
        }
        return observation;
    }

    private void settleAll(MoveTable.TopicMoves topic, MoveState state, String detail, Observation observation) {
        for (int move = topic.first(); move < topic.end(); move++) {
            if (!table.state(move).isSettled()) {
                observation.settled().add(settle(move, state, detail));
            }
        }
    }

    private void updateTopic(MoveTable.TopicMoves topic, Topic seen, Ongoing ongoing, Observation observation) {
        for (int move = topic.first(); move < topic.end(); move++) {
            TopicPartition name = table.partition(move);
            if (!table.state(move).isSettled() && name.partition() < seen.partitionCount()) {
                Partition partition = seen.partition(name.partition());
                boolean isOwn = ongoing.of(name).filter(table::hasRequested).isPresent();
                updateMove(
                        new ObservedMove(move, name, table.route(move), partition, ongoing.of(name), isOwn),
                        observation);
            }
        }
    }

    private void updateMove(ObservedMove observed, Observation observation) {
        int move = observed.number();
        Standing standing = standing(observed);
        switch (standing) {
            case ARRIVED -> {
                if (confirmArrival(observed)) {
                    observation.settled().add(settle(move, MoveState.DONE, ""));
                }
            }
            case DRIFTED -> {
                if (confirmStable(move, standing, USUAL_LAG)) {
                    observation.settled().add(settle(move, MoveState.DRIFTED, describeDrift(observed)));
                }
            }
            case ON_THE_WAY -> {
                if (wasChangedByAnotherClient(observed)) {
                    // A broker cannot lag behind a request that was never sent.
                    Duration lag = table.isRollback() && !wasRequested(observed) ? USUAL_LAG : BUSY_LAG;
                    if (confirmStable(move, observed.partition().replicas(), lag)) {
                        observation.settled().add(settleChanged(observed));
                    }
                } else if (!deferIfOutdated(observed)) {
                    setState(move, MoveState.PENDING);
                    observation.idle().add(observed);
                }
            }
            case IN_FLIGHT -> {
                moves.forget(move);
                markRequested(move, observed.reassignment().target());
                observation.inFlight().add(observed);
            }
            case WEDGED, FOREIGN -> {
                moves.forget(move);
                if (standing == Standing.FOREIGN) {
                    // When it has ended, a broker may still show its old and new replicas together.
                    requestedReplicas.put(move, observed.reassignment().target());
                }
                setState(move, MoveState.WAITING_FOR_OTHERS);
                (standing == Standing.WEDGED ? observation.wedged() : observation.foreign()).add(observed);
            }
        }
    }

    /** Classifies a partition by its route, and corrects that by who has requested its reassignment. */
    private Standing standing(ObservedMove observed) {
        Standing standing = observed.route().standing(observed.partition(), observed.ongoing());
        if (observed.ongoing().isPresent() && table.isRollback() && !wasRequested(observed)) {
            // There is nothing to undo, so the rollback does not wait for the other client.
            return Standing.DRIFTED;
        } else if (standing == Standing.IN_FLIGHT && !observed.isOwnReassignment()) {
            return Standing.FOREIGN;
        } else if (standing == Standing.FOREIGN && table.hasAdopted(observed.number(), observed.reassignment())) {
            // A reassignment that this run has taken over (see Adoption) is its own, wherever it leads.
            return Standing.IN_FLIGHT;
        }
        return standing;
    }

    /**
     * A rollback has nothing to undo if the partition is where an earlier run of the plan may have left it, and this run has not touched it.
     * The journal of a drained run is gone, so only the replicas tell.
     */
    private Settled settleChanged(ObservedMove observed) {
        List<Integer> seen = observed.partition().replicas();
        Route back = observed.route();
        boolean isStepOfPlan = !back.endsAt(seen)
                && Route.without(back.from(), seen).stream().noneMatch(back.to()::contains)
                && !hasExtraReplicas(observed)
                && !lacksReplicas(observed);
        if (table.isRollback() && !wasRequested(observed) && (isStepOfPlan || seen.equals(back.from()))) {
            table.redirect(observed.number(), seen);
            return settle(observed.number(), MoveState.DONE, "it was not moved by this run");
        }
        return settle(observed.number(), MoveState.DRIFTED, describeDrift(observed));
    }

    private boolean wasRequested(ObservedMove observed) {
        return table.requests().latestReplicas(observed.name()).isPresent();
    }

    /** Whether an idle partition, which has replicas only on the brokers of its route, has a set of them that the run did not cause. */
    private boolean wasChangedByAnotherClient(ObservedMove observed) {
        if (table.isRollback()) {
            List<Integer> seen = observed.partition().replicas();
            // A cancelled copy leaves the original replicas, which are the target here, in another order.
            boolean onlyOrderDiffers =
                    wasRequested(observed) && observed.route().endsAt(seen);
            return !onlyOrderDiffers && !table.requests().leadsTo(observed.name(), seen);
        }
        // No step of a route ends with these: the replication factor was changed after the plan was made.
        return !begun.get(observed.number()) && (hasExtraReplicas(observed) || lacksReplicas(observed));
    }

    /**
     * Whether a partition that shows its target replicas really has them. The target of a rollback is also what a broker shows that has not
     * seen the forward move yet. So it counts at once only if the partition was never moved, or this rollback has just requested it.
     */
    private boolean confirmArrival(ObservedMove observed) {
        int move = observed.number();
        List<Integer> target = observed.route().to();
        if (table.isRollback() && wasRequested(observed) && !target.equals(requestedReplicas.get(move))) {
            boolean isExpected =
                    table.requests().latestReplicas(observed.name()).equals(Optional.of(target));
            return confirmStable(move, Standing.ARRIVED, isExpected ? USUAL_LAG : BUSY_LAG);
        }
        return isInSync(observed) || confirmStable(move, Standing.ARRIVED, USUAL_LAG);
    }

    private static boolean hasExtraReplicas(ObservedMove observed) {
        Route route = observed.route();
        return observed.partition().replicas().size()
                > Math.max(route.from().size(), route.to().size());
    }

    private static boolean lacksReplicas(ObservedMove observed) {
        Route route = observed.route();
        return observed.partition().replicas().size()
                < Math.min(route.from().size(), route.to().size());
    }

    private static String describeDrift(ObservedMove observed) {
        if (observed.ongoing().isPresent()) {
            return "another client is reassigning it to "
                    + observed.reassignment().target();
        }
        return "found replicas " + observed.partition().replicas() + ", but the plan expects "
                + observed.route().from() + " -> " + observed.route().to();
    }

    /**
     * Whether all target replicas are in sync, which proves that the move is done. The replica list alone does not: a partition that only
     * gains replicas lists them from the request on, and a lagging broker may still show them after a cancellation.
     */
    private static boolean isInSync(ObservedMove observed) {
        return observed.partition().isr().containsAll(observed.route().to());
    }

    private boolean confirmStable(int move, Object what, Duration lag) {
        // The next polls must read this move, even if it is not in flight.
        active.add(move);
        return moves.recordAndCheckStable(move, what, now, lag);
    }

    /**
     * Returns true, and has the next polls read the move again, if the observed replicas may be outdated, so that no step must be based on
     * them. A lagging broker shows the replicas from before the last request, or the old and new ones together, and a step from those could
     * copy data back. So the requested replicas count at once, and any others only once they are stable. If no request is known, the
     * observed replicas count at once, unless they are too many: then the route's target is expected. The expectation is forgotten as soon
     * as the replicas count.
     */
    private boolean deferIfOutdated(ObservedMove observed) {
        int move = observed.number();
        Route route = observed.route();
        List<Integer> seen = observed.partition().replicas();
        boolean tooMany = hasExtraReplicas(observed);
        List<Integer> target = requestedReplicas.getOrDefault(move, tooMany ? route.to() : seen);
        if (Route.same(target, seen)
                || confirmStable(
                        move, seen, tooMany && table.state(move) == MoveState.IN_FLIGHT ? BUSY_LAG : USUAL_LAG)) {
            requestedReplicas.remove(move);
            moves.forget(move);
            return false;
        }
        requestedReplicas.put(move, target);
        return true;
    }
}
