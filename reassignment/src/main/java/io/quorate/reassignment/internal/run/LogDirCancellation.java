// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.internal.topic.Partitions;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.internal.bugs.KafkaBugWarnings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Cancels copies between log dirs, whichever process started them. A request for the log dir in which a replica is cancels its copy.
 * {@code LogDirPlacement}, {@code LogDirAdmission} and {@code Leftovers} use it.
 *
 * @param warnings receives a warning about the replicas whose retention stays off
 */
public record LogDirCancellation(ClusterGateway gateway, RunControl control, Consumer<String> warnings) {
    /** A copy that ends during each of these rounds is too short to need a throttle. */
    private static final int MAX_ROUNDS = 3;

    /**
     * Cancels those of the moves that are in progress. Returns a sentence for each that may continue.
     *
     * <p>If a copy ends just before the request that cancels it, the broker takes that request for a new move, back to the source. So
     * each round cancels the copies that the requests of the round before have started.
     */
    public List<String> run(Set<LogDirMove> moves) {
        List<String> left = new ArrayList<>();
        Set<LogDirMove> candidates = moves;
        for (int round = 0; round < MAX_ROUNDS && !candidates.isEmpty(); round++) {
            Set<LogDirMove> requested = new HashSet<>();
            left.addAll(cancelWithRetries(candidates, requested));
            candidates = requested;
        }
        return left.stream().distinct().toList();
    }

    private List<String> cancelWithRetries(Set<LogDirMove> moves, Set<LogDirMove> requested) {
        List<String> left = new ArrayList<>();
        control.retry(
                        2,
                        () -> control.retryOnce(() -> moveBack(moves, requested)),
                        errors -> errors.values().stream().noneMatch(CallErrors::isRetriable))
                .forEach((move, error) -> left.add("The log dir copy of " + move.topic() + "-" + move.partition()
                        + " on broker " + move.broker()
                        + " could not be cancelled, and may continue without a throttle: " + error.getMessage()));
        return left;
    }

    /** Adds the requests that it sends to {@code requested}, and returns the errors. */
    private Map<LogDirMove, KafkaException> moveBack(Set<LogDirMove> moves, Set<LogDirMove> requested) {
        ClusterState state = gateway.observe(Set.of(Section.LOG_DIRS), name -> false);
        Map<LogDirMove, KafkaException> errors = new HashMap<>();
        Set<Integer> online = state.onlineBrokers();
        Set<Integer> brokers = new HashSet<>();
        List<LogDirMove> offline = new ArrayList<>();
        for (LogDirMove move : moves) {
            if (online.contains(move.broker())) {
                brokers.add(move.broker());
            } else {
                offline.add(move);
            }
        }
        mayHaveStarted(offline).forEach(move -> errors.put(move, new KafkaException("the broker is offline")));
        List<LogDirMove> back = new ArrayList<>();
        for (LogDirMove copy : gateway.futureReplicas(brokers).keySet()) {
            // A copy out of a failed log dir has stopped, and no request can name its source.
            if (moves.contains(copy) && failedSources(state, copy).isEmpty()) {
                current(state, copy)
                        .ifPresentOrElse(
                                back::add,
                                () -> errors.put(copy, new TimeoutException("the broker did not report its log dirs")));
            }
        }
        if (!back.isEmpty()) {
            requested.addAll(back);
            errors.putAll(request(back));
        }
        return errors;
    }

    /** Cancels running copies by requesting the log dirs that their replicas are in. Returns the errors. */
    Map<LogDirMove, KafkaException> request(List<LogDirMove> back) {
        Map<LogDirMove, KafkaException> errors = control.cancelUrgently(() -> gateway.moveLogDirs(back));
        // A request without an answer may have been carried out.
        warnOfRetention(back.stream()
                .filter(move -> !errors.containsKey(move) || CallErrors.isRetriable(errors.get(move)))
                .toList());
        return errors;
    }

    void warnOfRetention(List<LogDirMove> cancelled) {
        if (!cancelled.isEmpty() && stopsRetention()) {
            cancelled.stream()
                    .collect(Collectors.groupingBy(LogDirMove::broker))
                    .forEach((broker, copies) ->
                            warnings.accept(KafkaBugWarnings.warningForCancelledCopies(broker, copies)));
        }
    }

    /** Whether a cancellation leaves the retention of its replica off; assumed if the release cannot be read. */
    boolean stopsRetention() {
        try {
            return !KafkaBugWarnings.resumesRetentionAfterCancel(
                    gateway.observe(Set.of(Section.FEATURES), name -> false));
        } catch (ClusterObservationException | KafkaException _) {
            return true;
        }
    }

    /** The same replica with the log dir that it is in now. */
    static Optional<LogDirMove> current(ClusterState state, LogDirMove move) {
        TopicPartition partition = new TopicPartition(move.topic(), move.partition());
        return state.logDirs().orElse(Map.of()).getOrDefault(move.broker(), List.of()).stream()
                .filter(dir -> dir.size(partition).isPresent())
                .map(dir -> new LogDirMove(move.topic(), move.partition(), move.broker(), dir.path()))
                .findFirst();
    }

    /** Returns the paths of the broker's failed log dirs if none of its other log dirs lists the replica, and otherwise none. */
    static List<String> failedSources(ClusterState state, LogDirMove move) {
        return current(state, move).isPresent()
                ? List.of()
                : state.logDirs().orElse(Map.of()).getOrDefault(move.broker(), List.of()).stream()
                        .filter(dir -> dir.problem().isPresent())
                        .map(LogDir::path)
                        .toList();
    }

    /**
     * Selects the moves whose replica has arrived on its broker. A plan also names the log dirs of new replicas, but none of those is
     * copied between log dirs before it has arrived.
     */
    private List<LogDirMove> mayHaveStarted(List<LogDirMove> moves) {
        if (moves.isEmpty()) {
            return moves;
        }
        Set<String> topics = moves.stream().map(LogDirMove::topic).collect(Collectors.toSet());
        ClusterState state = gateway.observe(Set.of(Section.TOPICS, Section.REASSIGNMENTS), topics::contains);
        Ongoing ongoing = Ongoing.in(state);
        return moves.stream()
                .filter(move -> {
                    TopicPartition name = new TopicPartition(move.topic(), move.partition());
                    boolean assigned = Partitions.find(state, name)
                            .map(partition -> partition.replicas().contains(move.broker()))
                            .orElse(!state.topics().isComplete());
                    boolean arriving = ongoing.of(name)
                            .filter(found -> found.adding().contains(move.broker()))
                            .isPresent();
                    return assigned && !arriving;
                })
                .toList();
    }
}
