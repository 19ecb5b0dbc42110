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
 * Compares what was seen with what is wanted, and keeps the states of the moves. Nothing that the process remembers counts,
 * but for one thing: what a broker shows may be older than the last request.
 *
 * <p>Not thread-safe.
 */
public final class MoveTracker {
    private static final Duration USUAL_LAG = Duration.ofSeconds(1);

    /** Brokers that delete thousands of replicas continue showing old and new ones together for seconds (seen on 4.4.0). */
    private static final Duration BUSY_LAG = Duration.ofSeconds(10);

    private final MoveTable table;
    private final Lasting<Integer> moves = new Lasting<>();
    private final Lasting<String> topics = new Lasting<>();
    /** Where the last request leads, until that has been seen. */
    private final Map<Integer, List<Integer>> asked = new HashMap<>();
    /** In flight, waiting for others, or in doubt: these are looked at whatever else happens. */
    private final TreeSet<Integer> active = new TreeSet<>();

    /** Moves for which this run has seen or sent a request. */
    private final BitSet begun = new BitSet();

    private long now;

    /** A move about which nothing more is done. */
    public record Settled(int move, MoveState state, String detail) {}

    /** What one look has brought: the moves by what can be done about them. */
    public record Observation(
            List<ObservedMove> inFlight,
            List<ObservedMove> standing,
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

    /** Kafka is going to be asked to give these replicas to a partition. */
    public void asked(int move, List<Integer> target) {
        begun.set(move);
        asked.put(move, target);
        set(move, MoveState.IN_FLIGHT);
    }

    /** Kafka is going to be asked to cancel, which gives a partition back what it had. */
    public void cancelled(int move, List<Integer> before) {
        begun.set(move);
        asked.put(move, before);
    }

    /** The controller did not do it, or says so. */
    public void refused(int move) {
        asked.remove(move);
        set(move, MoveState.PENDING);
    }

    /** Nothing more is done about a move. */
    public Settled settle(int move, MoveState state, String detail) {
        set(move, state);
        table.settle(move, state, detail);
        asked.remove(move);
        moves.forget(move);
        return new Settled(move, state, detail);
    }

    /** Returns the moves to look at in any case. */
    public Collection<Integer> active() {
        return active;
    }

    private void set(int move, MoveState state) {
        table.set(move, state);
        if (state == MoveState.IN_FLIGHT || state == MoveState.WAITING_FOR_OTHERS) {
            active.add(move);
        } else {
            active.remove(move);
        }
    }

    /** Takes a look at topics, of which at least those in {@code looked} were asked for. */
    public Observation look(ClusterState state, Ongoing ongoing, Iterable<String> looked, long nanos) {
        now = nanos;
        Observation observation = new Observation();
        for (String name : looked) {
            MoveTable.TopicMoves topic = table.topic(name);
            Optional<Topic> seen = state.topic(name);
            if (seen.isPresent() && seen.get().id().equals(topic.id())) {
                topics.forget(name);
                look(topic, seen.get(), ongoing, observation);
            } else if (seen.isPresent() && topics.lasts(name, seen.get().id(), now, USUAL_LAG)) {
                String detail = "topic " + name + " was deleted and recreated with id "
                        + seen.get().id();
                settleAll(topic, MoveState.SKIPPED_RECREATED, detail, observation);
            } else if (seen.isEmpty() && state.topics().isComplete() && topics.lasts(name, "gone", now, USUAL_LAG)) {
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

    private void look(MoveTable.TopicMoves topic, Topic seen, Ongoing ongoing, Observation observation) {
        for (int move = topic.first(); move < topic.end(); move++) {
            TopicPartition name = table.partition(move);
            if (!table.state(move).isSettled() && name.partition() < seen.partitionCount()) {
                Partition partition = seen.partition(name.partition());
                look(new ObservedMove(move, name, table.route(move), partition, ongoing.of(name)), observation);
            }
        }
    }

    private void look(ObservedMove observed, Observation observation) {
        int move = observed.number();
        Standing standing = observed.route().standing(observed.partition(), observed.ongoing());
        if (standing == Standing.FOREIGN && table.isAdopted(move, observed.reassignment())) {
            standing = Standing.IN_FLIGHT;
        }
        switch (standing) {
            case ARRIVED -> {
                if (isInSync(observed) || lasts(move, standing, USUAL_LAG)) {
                    observation.settled().add(settle(move, MoveState.DONE, ""));
                }
            }
            case DRIFTED -> {
                if (lasts(move, standing, USUAL_LAG)) {
                    observation.settled().add(settle(move, MoveState.DRIFTED, drift(observed)));
                }
            }
            case ON_THE_WAY -> {
                if (!begun.get(move) && (hasExtraReplicas(observed) || lacksReplicas(observed))) {
                    // No step of a route ends with these: the replication factor was changed after the plan was made.
                    if (lasts(move, observed.partition().replicas(), BUSY_LAG)) {
                        observation.settled().add(settle(move, MoveState.DRIFTED, drift(observed)));
                    }
                } else if (!mayBeOld(observed)) {
                    set(move, MoveState.PENDING);
                    observation.standing().add(observed);
                }
            }
            case IN_FLIGHT -> {
                moves.forget(move);
                asked(move, observed.reassignment().target());
                observation.inFlight().add(observed);
            }
            case WEDGED, FOREIGN -> {
                moves.forget(move);
                set(move, MoveState.WAITING_FOR_OTHERS);
                (standing == Standing.WEDGED ? observation.wedged() : observation.foreign()).add(observed);
            }
        }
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

    private static String drift(ObservedMove observed) {
        return "found replicas " + observed.partition().replicas() + ", but the plan expects "
                + observed.route().from() + " -> " + observed.route().to();
    }

    /**
     * A partition that only grows has its last replicas from the moment of the request on. Who has just cancelled that may be
     * shown them by a broker that lags, with nothing going on any more. What is in sync has arrived for sure.
     */
    private static boolean isInSync(ObservedMove observed) {
        return observed.partition().isr().containsAll(observed.route().to());
    }

    private boolean lasts(int move, Object what, Duration lag) {
        // It is looked at again even if it is in nobody's way.
        active.add(move);
        return moves.lasts(move, what, now, lag);
    }

    /**
     * A broker that lags shows the replicas of before the last request, or of while it was carried out. Asking once more for
     * what is over already would copy data back, and the replicas of both together are nobody's. So only what was asked for
     * counts at once; anything else counts when it lasts.
     */
    private boolean mayBeOld(ObservedMove observed) {
        int move = observed.number();
        Route route = observed.route();
        List<Integer> seen = observed.partition().replicas();
        boolean tooMany = hasExtraReplicas(observed);
        List<Integer> target = asked.getOrDefault(move, tooMany ? route.to() : seen);
        if (Route.same(target, seen)
                || lasts(move, seen, tooMany && table.state(move) == MoveState.IN_FLIGHT ? BUSY_LAG : USUAL_LAG)) {
            asked.remove(move);
            moves.forget(move);
            return false;
        }
        asked.put(move, target);
        return true;
    }
}
