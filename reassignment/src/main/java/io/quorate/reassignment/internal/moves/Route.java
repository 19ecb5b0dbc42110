// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The original and the target replicas of one partition. It classifies what a poll shows of the partition, and chooses its next step.
 * {@code MoveTracker} uses the classification, and {@code StartDecision} the step.
 *
 * @param from the replicas before the run, in order
 * @param to the replicas that it should have, in order
 * @param own every node that this run may have put a replica on, or may still: the original ones, the planned ones, and those of reroutes
 */
public record Route(List<Integer> from, List<Integer> to, Set<Integer> own) {
    /** Copies the collections. */
    public Route {
        from = List.copyOf(from);
        to = List.copyOf(to);
        own = Set.copyOf(own);
    }

    public static Route of(List<Integer> from, List<Integer> to) {
        Set<Integer> own = new HashSet<>(from);
        own.addAll(to);
        return new Route(from, to, own);
    }

    /** Returns the route with another target. The nodes of the earlier target stay in {@code own}. */
    public Route redirected(List<Integer> target) {
        return of(from, target).via(own);
    }

    /** The same route, on which the run may have used these nodes too. */
    public Route via(Collection<Integer> nodes) {
        Set<Integer> more = new HashSet<>(own);
        more.addAll(nodes);
        return new Route(from, to, more);
    }

    /** Whether a reassignment is a step towards the target. */
    public boolean includes(OngoingReassignment found) {
        return owns(found)
                && to.containsAll(found.adding())
                && found.removing().stream().noneMatch(to::contains);
    }

    public boolean endsAt(List<Integer> replicas) {
        return same(to, replicas);
    }

    /** Whether this run may have asked for a reassignment. */
    public boolean owns(OngoingReassignment ongoing) {
        return own.containsAll(ongoing.target());
    }

    /** Returns the route for a rollback. */
    public Route reversed() {
        return new Route(to, from, own);
    }

    /** Where a partition stands on its way. */
    public enum Standing {
        /** It has the replicas of the target in their order, and nothing is in flight. */
        ARRIVED,
        /** Nothing is in flight, and it is somewhere between start and target. */
        ON_THE_WAY,
        /** It is being copied to where this route leads. */
        IN_FLIGHT,
        /** It is being reassigned to somewhere else. */
        FOREIGN,
        /** A broker is being added and removed at once; it never ends. */
        WEDGED,
        /** Nothing is in flight, and it has replicas that this route never gave it. */
        DRIFTED
    }

    /** Classifies a partition from one poll alone. */
    public Standing standing(Partition seen, Optional<OngoingReassignment> ongoing) {
        if (ongoing.isPresent()) {
            OngoingReassignment found = ongoing.get();
            if (found.adding().stream().anyMatch(found.removing()::contains)) {
                return Standing.WEDGED;
            }
            return includes(found) ? Standing.IN_FLIGHT : Standing.FOREIGN;
        }
        if (seen.replicas().equals(to)) {
            return Standing.ARRIVED;
        }
        return own.containsAll(seen.replicas()) ? Standing.ON_THE_WAY : Standing.DRIFTED;
    }

    /** How many new replicas a partition gets at a time. */
    public enum Pace {
        ONE_REPLICA_AT_A_TIME,
        ALL_AT_ONCE
    }

    /**
     * Returns the replicas to ask for next. One new replica is added, or as many as replace those on brokers that are not {@code usable}: up
     * to Kafka 4.2 nothing completes while a replica that stays is out of sync (KAFKA-15665), and Kafka 4.4 rejects a target that keeps a
     * cordoned broker. The original preferred leader is dropped last, unless it is not usable or that would cost a rack, because a run may
     * end after any step.
     *
     * @param racks counts the racks of some brokers
     * @param isSafe chooses among intermediate steps. If it accepts none, the usual step is returned, and the caller must refuse it.
     */
    public List<Integer> nextStep(
            List<Integer> current,
            Set<Integer> usable,
            Pace pace,
            ToIntFunction<List<Integer>> racks,
            Predicate<List<Integer>> isSafe) {
        List<Integer> missing = new ArrayList<>(without(to, current));
        if (pace == Pace.ALL_AT_ONCE || missing.size() <= 1) {
            return to;
        }
        // Usable brokers are added first.
        missing.sort(Comparator.comparing((Integer node) -> !usable.contains(node)));
        List<Integer> leaving = new ArrayList<>(without(current, to));
        // Leaving replicas on unusable brokers are all dropped in this step. Of the others at most one is: preferably
        // one that is not original, and then the last in the original order.
        List<Integer> leavingUnusable = without(leaving, usable);
        leaving.removeAll(leavingUnusable);
        leaving.sort(Comparator.comparingInt((Integer node) -> from.contains(node) ? from.indexOf(node) : from.size())
                .reversed());

        // Builds a step for each choice of replica to drop and to add, the preferred choice first.
        List<List<Integer>> steps = new ArrayList<>();
        for (int drop = 0; drop < Math.max(1, leaving.size()); drop++) {
            for (int add = 0; add < missing.size(); add++) {
                List<Integer> step = new ArrayList<>(without(current, leavingUnusable));
                missing.stream().limit(Math.max(1, leavingUnusable.size())).forEach(step::add);
                // Nothing more is dropped while the step only raises the replication factor towards the target.
                boolean tooMany = step.size() > Math.max(current.size(), to.size());
                steps.add(without(step, leaving.stream().limit(tooMany ? 1 : 0).toList()));
                Collections.rotate(missing, -1);
            }
            Collections.rotate(leaving, -1);
        }
        // With the new replica first, a step that drops the leader hands the lead to that replica instead of an old
        // one.
        for (List<Integer> step : List.copyOf(steps)) {
            List<Integer> adding = without(step, current);
            steps.add(Stream.concat(adding.stream(), without(step, adding).stream())
                    .toList());
        }
        // The safe step that loses the fewest racks wins, then the one with the fewest unusable brokers, then the
        // first.
        // More racks than the current replicas or the target have give no advantage.
        int racksToKeep = Math.min(racks.applyAsInt(current), racks.applyAsInt(to));
        steps.sort(Comparator.comparingInt((List<Integer> step) -> -Math.min(racksToKeep, racks.applyAsInt(step)))
                .thenComparingInt(step -> without(step, usable).size()));
        return steps.stream().filter(isSafe).findFirst().orElse(steps.getFirst());
    }

    /**
     * Returns the brokers that {@link #nextStep} may keep: the usable ones, without one replica that is to leave and is out of sync, so that
     * it leaves first. That never adds a copy to the step, so none is left out if an unusable replica leaves anyway. Without a leader, the
     * ISR does not tell which replicas lag.
     */
    public Set<Integer> withoutLaggingLeaver(Set<Integer> usable, Partition seen) {
        List<Integer> leaving = without(seen.replicas(), to);
        List<Integer> lagging = without(leaving, seen.isr());
        return lagging.isEmpty() || seen.isOffline() || !usable.containsAll(leaving)
                ? usable
                : Set.copyOf(without(usable, List.of(lagging.getLast())));
    }

    public static List<Integer> without(Collection<Integer> some, Collection<Integer> others) {
        return some.stream().filter(node -> !others.contains(node)).toList();
    }

    public static boolean same(Collection<Integer> some, Collection<Integer> others) {
        return some.size() == others.size() && others.containsAll(some);
    }
}
