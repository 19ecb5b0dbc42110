// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses which moves start now. Pure: the same candidates and traffic give the same choice. {@code StartDecision} calls it.
 *
 * <ol>
 *   <li>By {@link Urgency}: repairs first, and under-replicated partitions last.
 *   <li>Within one urgency, the move whose leader and receivers are least busy, so that work is
 *       spread and no broker is a hot spot.
 *   <li>Among those, the order in which the candidates came.
 * </ol>
 */
public final class Admission {
    /** How urgent a move is. */
    public enum Urgency {
        /** The partition is at or under its min ISR and has a replica on a broker that is gone. */
        REPAIR,
        /** The partition is neither of the other two cases. */
        USUAL,
        /** The partition is under-replicated without having lost a broker. It is already catching up, and should not be disturbed. */
        UNDER_REPLICATED
    }

    /**
     * A move that could start.
     *
     * @param move its number in the table
     * @param before the replicas that the partition has
     * @param target the replicas to ask for
     * @param leader the broker that the copy comes from
     * @param adding the brokers that it goes to
     * @param bytes how large the partition is; negative if that is unknown
     * @param urgency how urgent it is
     */
    public record Candidate(
            int move,
            List<Integer> before,
            List<Integer> target,
            int leader,
            List<Integer> adding,
            long bytes,
            Urgency urgency) {
        /** Returns the brokers that have or get a replica. */
        public List<Integer> brokers() {
            return Stream.concat(before.stream(), adding.stream()).toList();
        }
    }

    private record Pair(int leader, List<Integer> adding) {}

    private Admission() {}

    /** Chooses up to {@code maxMoves} candidates, and adds them to the traffic. Every candidate that {@code reserve} accepts is chosen. */
    static List<Candidate> choose(
            List<Candidate> candidates, Traffic traffic, int maxMoves, Predicate<Candidate> reserve) {
        List<Candidate> chosen = new ArrayList<>();
        Comparator<Pair> byLoad = Comparator.comparingDouble((Pair pair) -> traffic.load(pair.leader(), pair.adding()))
                .thenComparingDouble(pair -> traffic.sending(pair.leader()));
        for (Urgency urgency : Urgency.values()) {
            Map<Pair, Queue<Candidate>> waiting = new LinkedHashMap<>();
            for (Candidate each : candidates) {
                if (each.urgency() == urgency) {
                    waiting.computeIfAbsent(new Pair(each.leader(), each.adding()), pair -> new ArrayDeque<>())
                            .add(each);
                }
            }
            while (chosen.size() < maxMoves && !waiting.isEmpty()) {
                var least = Collections.min(waiting.entrySet(), Map.Entry.comparingByKey(byLoad));
                Candidate next = least.getValue().poll();
                if (next == null || !traffic.hasRoom(next.leader(), next.adding(), next.bytes())) {
                    // The whole queue waits for room, or a large move at its head would never get its turn.
                    waiting.remove(least.getKey());
                } else if (reserve.test(next)) {
                    traffic.add(next.leader(), next.adding(), next.bytes());
                    chosen.add(next);
                }
            }
        }
        return chosen;
    }
}
