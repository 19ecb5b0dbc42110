// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.reassignment.internal.admission.DiskLedger;
import io.quorate.reassignment.internal.admission.DiskLedger.Copy;
import io.quorate.reassignment.internal.admission.DiskLedger.Place;
import io.quorate.reassignment.internal.admission.DiskWatch;
import io.quorate.reassignment.internal.moves.ProgressMeter;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.throttle.DataRate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Chooses the copies between log dirs that start, and cancels those that would fill their disk. {@code LogDirPlacement} calls it at each
 * poll. Not thread-safe.
 */
final class LogDirAdmission {
    /**
     * Kafka suspends the retention of every requested replica, but copies only one for each log dir at a time. So a broker gets this many
     * requests, or one for each log dir.
     */
    private static final int COPIES_PER_BROKER = 4;

    /** A broker gets more requests while its whole queue takes only this long, so that small replicas do not wait for polls. */
    private static final long QUEUE_SECONDS = 5;

    private static final long UNTHROTTLED_BYTES_PER_SECOND = 200_000_000;

    private final RunContext context;
    private final LogDirCancellation cancellation;

    /** The size of each replica when the run first saw it. */
    private final Map<LogDirMove, Long> sizes = new HashMap<>();

    /** The log dir in which each replica was last seen. A failed log dir does not list its replicas. */
    private final Map<LogDirMove, String> sources = new HashMap<>();

    private final Map<LogDirMove, Integer> cancellations = new HashMap<>();

    /** Cancelled copies that must not start again. They are watched until their broker no longer reports them. */
    private final Set<LogDirMove> givenUp = new HashSet<>();

    /**
     * The outcome of one poll.
     *
     * @param admitted the copies that may start or continue
     * @param abandoned those that this run will not request again, and why
     * @param reasons why others wait for space, or could not be cancelled
     */
    record Decision(Set<LogDirMove> admitted, Map<LogDirMove, String> abandoned, List<String> reasons) {}

    LogDirAdmission(RunContext context, LogDirCancellation cancellation) {
        this.context = context;
        this.cancellation = cancellation;
    }

    /** {@code futures} has the size of every running copy on the brokers of the {@code pending} moves, also those of other clients. */
    Decision poll(ClusterState state, List<LogDirMove> pending, Map<LogDirMove, Long> futures) {
        Map<Integer, List<LogDir>> dirs = state.logDirs().orElse(Map.of());
        Map<LogDirMove, Copy> copies = new LinkedHashMap<>();
        Decision decision = new Decision(new HashSet<>(), new HashMap<>(), new ArrayList<>());
        for (LogDirMove move : pending) {
            LogDirCancellation.current(state, move).ifPresent(found -> sources.put(move, found.logDir()));
            List<String> failedSources = LogDirCancellation.failedSources(state, move).stream()
                    .filter(path -> path.equals(sources.getOrDefault(move, path)))
                    .toList();
            if (dirs.getOrDefault(move.broker(), List.of()).stream()
                    .anyMatch(dir ->
                            dir.path().equals(move.logDir()) && dir.problem().isPresent())) {
                String actual = LogDirCancellation.current(state, move)
                        .map(found -> " The replica is in " + found.logDir() + ".")
                        .orElse("");
                decision.abandoned()
                        .put(
                                move,
                                move + " is impossible: that log dir has failed. Repair it, or plan again." + actual);
            } else if (!failedSources.isEmpty()) {
                decision.abandoned().put(move, describeFailedSource(move, failedSources, futures.containsKey(move)));
            } else if (givenUp.contains(move) && dirs.containsKey(move.broker()) && !futures.containsKey(move)) {
                decision.abandoned().put(move, move + " was not started again; " + DiskLedger.REMEDY);
            } else if (dirs.containsKey(move.broker())) {
                copies.put(move, copy(move, dirs, futures));
            }
        }
        copies.forEach((move, copy) -> sizes.putIfAbsent(move, copy.size()));
        Map<Place, Long> planned = new HashMap<>();
        sizes.forEach((move, size) -> planned.merge(place(move), size, Long::sum));
        DiskLedger ledger = DiskLedger.betweenLogDirs(dirs, planned);
        futures.keySet().stream()
                .filter(move -> !copies.containsKey(move))
                .forEach(move -> ledger.add(copy(move, dirs, futures)));

        cancel(admit(state, copies, futures.keySet(), ledger, decision), state, decision);
        return decision;
    }

    private static String describeFailedSource(LogDirMove move, List<String> failedSources, boolean hasCopy) {
        return move + " is impossible: the replica is in log dir " + String.join(" or ", failedSources)
                + ", which has failed. Plan RepairLogDirs, and keep the disk if no other broker has an in-sync replica."
                + (hasCopy ? " An unfinished copy stays in " + move.logDir() + "." : "");
    }

    /** Fills in the decision, and returns the running copies that would fill their disk, with the reason. */
    private Map<LogDirMove, String> admit(
            ClusterState state,
            Map<LogDirMove, Copy> copies,
            Set<LogDirMove> running,
            DiskLedger ledger,
            Decision decision) {
        Map<Integer, List<LogDir>> dirs = state.logDirs().orElse(Map.of());
        Map<Integer, LongSummaryStatistics> queues = new HashMap<>();
        Map<LogDirMove, String> overflowing = new LinkedHashMap<>();
        // Running copies get the space first, and of those the ones that are closest to their end.
        var ordered = new ArrayList<>(copies.entrySet());
        ordered.sort(Comparator.comparingLong(
                one -> running.contains(one.getKey()) ? one.getValue().remaining() : Long.MAX_VALUE));
        long queueBytes = QUEUE_SECONDS
                * Math.min(
                        UNTHROTTLED_BYTES_PER_SECOND,
                        context.throttle().rate().map(DataRate::bytesPerSecond).orElse(Long.MAX_VALUE));
        for (var one : ordered) {
            LogDirMove move = one.getKey();
            Copy copy = one.getValue();
            LongSummaryStatistics queue = queues.computeIfAbsent(move.broker(), _ -> new LongSummaryStatistics());
            int slots = Math.max(
                    COPIES_PER_BROKER,
                    dirs.getOrDefault(move.broker(), List.of()).size());
            Optional<String> objection;
            // A running copy goes on unless it overflows. A new one is considered only if no copy to its log dir has
            // overflowed, and its broker's queue has a free slot or is short.
            if (running.contains(move)) {
                objection = ledger.overflow(copy);
                objection.ifPresent(why -> overflowing.put(move, why));
            } else if (overflowing.keySet().stream()
                            .noneMatch(other -> place(other).equals(copy.place()))
                    && (queue.getCount() < slots || queue.getSum() + copy.size() <= queueBytes)) {
                objection = ledger.refusal(copy);
                objection.ifPresent(why -> decision.reasons().add(name(move) + " is waiting: " + why));
            } else {
                continue;
            }
            if (objection.isEmpty()) {
                decision.admitted().add(move);
                ledger.add(copy);
                // A replica that its broker does not report, as in a failed log dir, must not hold up the others.
                LogDirCancellation.current(state, move).ifPresent(_ -> queue.accept(copy.remaining()));
            }
        }
        return overflowing;
    }

    private void cancel(Map<LogDirMove, String> overflowing, ClusterState state, Decision decision) {
        if (overflowing.isEmpty()) {
            return;
        }
        // Only a replica that has a size can be a danger, so its log dir is known.
        UnaryOperator<LogDirMove> back =
                move -> LogDirCancellation.current(state, move).orElseThrow();
        List<LogDirMove> requests = overflowing.keySet().stream().map(back).toList();
        Map<LogDirMove, KafkaException> errors = cancellation.request(requests);
        boolean stopsRetention = cancellation.stopsRetention();
        overflowing.forEach((move, why) -> {
            KafkaException error = errors.get(back.apply(move));
            if (error != null) {
                decision.reasons()
                        .add(
                                0,
                                why + ", and the copy of " + name(move) + " could not be cancelled ("
                                        + error.getMessage()
                                        + "): free space now, or uncordon its source if that is in cordoned.log.dirs");
            } else {
                context.reporter().cancelledForSpace(move.broker(), List.of(name(move)), why);
            }
            // A request without an answer may have been carried out.
            if ((error == null || CallErrors.isRetriable(error))
                    && (stopsRetention || cancellations.merge(move, 1, Integer::sum) >= DiskWatch.MAX_ATTEMPTS)) {
                givenUp.add(move);
            }
        });
        // A request that came just after its copy had ended has started a copy back.
        cancellation.run(Set.copyOf(requests)).forEach(context.reporter()::alert);
    }

    private static Copy copy(LogDirMove move, Map<Integer, List<LogDir>> dirs, Map<LogDirMove, Long> futures) {
        return new Copy(
                place(move),
                Math.max(0, ProgressMeter.replicaSize(dirs, move.broker(), name(move))),
                futures.getOrDefault(move, 0L));
    }

    private static Place place(LogDirMove move) {
        return new Place(move.broker(), Optional.of(move.logDir()));
    }

    private static TopicPartition name(LogDirMove move) {
        return new TopicPartition(move.topic(), move.partition());
    }
}
