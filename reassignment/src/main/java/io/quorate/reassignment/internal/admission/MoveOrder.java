// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import io.quorate.reassignment.internal.admission.Admission.Candidate;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.progress.MoveState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The order in which moves take their turns, repairs first, and the topics of those that come next. {@code MoveLoop} polls those topics,
 * and {@code StartDecision} follows the order. Not thread-safe.
 */
public final class MoveOrder {
    /** The number of pending moves whose topics one poll reads. */
    private static final int WINDOW = 1_000;

    private final MoveTable table;
    private final int[] order;
    private final int[] rank;
    private int first;
    private int windowOffset;
    private final boolean oneTopicAtATime;
    private Optional<String> currentTopic = Optional.empty();

    /** How moves of the same urgency are ordered, and whether those of different topics may overlap. */
    public record Policy(Comparator<Long> bySize, boolean oneTopicAtATime) {}

    /** Orders the moves that are as urgent as each other by their sizes. */
    public MoveOrder(MoveTable table, Policy policy) {
        this.oneTopicAtATime = policy.oneTopicAtATime();
        this.table = table;
        this.order = IntStream.range(0, table.size())
                .boxed()
                .sorted(Comparator.comparing((Integer move) -> !table.isRepair(move))
                        .thenComparing(table::bytes, policy.bySize()))
                .mapToInt(Integer::intValue)
                .toArray();
        this.rank = new int[order.length];
        for (int i = 0; i < order.length; i++) {
            rank[order[i]] = i;
        }
    }

    int rank(int move) {
        return rank[move];
    }

    /**
     * Lets {@code admission} choose among the candidates, which are in order. With one topic at a time, the next topic starts when nothing
     * is in flight and the current one can start nothing more. So a topic that waits for a broker does not block the others.
     */
    List<Candidate> choose(List<Candidate> candidates, UnaryOperator<List<Candidate>> admission) {
        if (!oneTopicAtATime) {
            return admission.apply(candidates);
        }
        Set<String> busy = IntStream.range(0, table.size())
                .filter(move -> table.state(move) == MoveState.IN_FLIGHT)
                .mapToObj(move -> table.partition(move).topic())
                .collect(Collectors.toSet());
        if (busy.size() > 1) {
            // Adopted copies can belong to several topics. They finish before anything starts.
            return List.of();
        }
        currentTopic = busy.stream().findAny().or(() -> currentTopic);
        Map<String, List<Candidate>> byTopic = new LinkedHashMap<>();
        currentTopic.ifPresent(topic -> byTopic.put(topic, new ArrayList<>()));
        candidates.forEach(
                step -> byTopic.computeIfAbsent(table.partition(step.move()).topic(), topic -> new ArrayList<>())
                        .add(step));
        for (var topic : byTopic.entrySet()) {
            List<Candidate> chosen = admission.apply(topic.getValue());
            if (!chosen.isEmpty() || !busy.isEmpty()) {
                currentTopic = Optional.of(topic.getKey());
                return chosen;
            }
        }
        return List.of();
    }

    /** The topics of the moves whose turn is next. */
    public Set<String> topics() {
        while (first < order.length && table.state(order[first]).isSettled()) {
            first++;
        }
        Set<String> topics = topicsFrom(windowOffset);
        if (topics.isEmpty() && windowOffset > 0) {
            windowOffset = 0;
            topics = topicsFrom(0);
        }
        currentTopic.ifPresent(topics::add);
        return topics;
    }

    private Set<String> topicsFrom(int skipped) {
        Set<String> topics = new LinkedHashSet<>();
        int found = 0;
        int skip = skipped;
        for (int i = first; i < order.length && found < WINDOW; i++) {
            if (table.state(order[i]) == MoveState.PENDING && skip-- <= 0) {
                topics.add(table.partition(order[i]).topic());
                found++;
            }
        }
        return topics;
    }

    /** Moves the window on to the next pending moves, because none in it could start. After the last, it returns to the front. */
    public void advanceWindow() {
        windowOffset += WINDOW;
    }

    public void resetWindow() {
        windowOffset = 0;
    }
}
