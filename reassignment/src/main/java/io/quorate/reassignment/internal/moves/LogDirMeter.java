// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import io.quorate.cluster.LogDir;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.PartitionProgress;
import io.quorate.reassignment.progress.ReassignmentPhase;
import io.quorate.reassignment.progress.ReassignmentProgress;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.common.TopicPartition;

/**
 * Measures the progress of copies between log dirs, by comparing each future replica with its source. Kafka queues these copies, so the lag
 * of one is tracked only once it grows. {@code LogDirPlacement} updates it. Not thread-safe.
 */
public final class LogDirMeter {
    private final TransferRate rate = new TransferRate();
    private final Map<Integer, TransferRate> net = new HashMap<>();
    private final Map<Integer, Long> gained = new HashMap<>();
    private final Map<LogDirMove, Lag> lags = new HashMap<>();
    private final Set<LogDirMove> complete = new HashSet<>();
    private Map<LogDirMove, PartitionProgress> copies = Map.of();
    private long copied;

    /** What was copied before this meter first saw it, which says nothing about the rate. */
    private long carried;

    private boolean hasMeasured;

    /** Counts the moves that were done before the first poll, as in a resumed run. */
    public void countAlreadyDone(Stream<LogDirMove> done, Map<Integer, List<LogDir>> dirs) {
        if (!hasMeasured) {
            carried = done.mapToLong(move -> Math.max(
                            0,
                            ProgressMeter.replicaSize(
                                    dirs, move.broker(), new TopicPartition(move.topic(), move.partition()))))
                    .sum();
        }
    }

    /** Takes the sizes of one poll. A size that is not reported stays as it was. */
    public void measure(
            List<LogDirMove> pending,
            Map<Integer, List<LogDir>> dirs,
            Map<LogDirMove, ReplicaInfo> futures,
            long nanos) {
        hasMeasured = true;
        complete.clear();
        Map<LogDirMove, PartitionProgress> now = new LinkedHashMap<>();
        for (LogDirMove move : pending) {
            var name = new TopicPartition(move.topic(), move.partition());
            var before =
                    copies.getOrDefault(move, new PartitionProgress(name, List.of(move.broker()), 0, 0, Duration.ZERO));
            long size = ProgressMeter.replicaSize(dirs, move.broker(), name);
            long total = size < 0 ? before.bytesTotal() : size;
            ReplicaInfo future = futures.get(move);
            long bytes = Math.min(total, future == null ? before.bytes() : future.size());
            if (future != null && future.offsetLag() == 0) {
                // The rest of the source's first segment is deleted records, which are not copied.
                complete.add(move);
            }
            carried += copies.containsKey(move) ? 0 : bytes;
            long grown = copies.containsKey(move) ? Math.max(0, bytes - before.bytes()) : 0;
            Lag lag = grown > 0 ? lags.computeIfAbsent(move, _ -> new Lag(nanos)) : lags.get(move);
            if (lag != null) {
                long written = Math.max(0, total - before.bytesTotal());
                lag.recordAppends(written, 1, grown, nanos);
                gained.merge(move.broker(), grown - written, Long::sum);
            }
            copied += grown;
            now.put(
                    move,
                    new PartitionProgress(
                            name, before.adding(), bytes, total, lag == null ? Duration.ZERO : lag.sinceGain(nanos)));
        }
        copies = now;
        lags.keySet().retainAll(now.keySet());
        rate.record(copied, nanos);
        gained.forEach((broker, bytes) ->
                net.computeIfAbsent(broker, _ -> new TransferRate()).record(bytes, nanos));
    }

    /** Forgets the lag of copies that have caught up, are held back on purpose, or whose broker is offline. */
    public void excuse(List<LogDirMove> moves) {
        moves.forEach(lags::remove);
    }

    /** Returns the copies that have fallen behind for this long, with the throttle at which each just keeps up. A broker's copies share it evenly. */
    public Map<PartitionProgress, Double> behindFor(Duration time, long nanos) {
        Map<PartitionProgress, Double> behind = new HashMap<>();
        copies.forEach((move, copy) -> {
            Lag lag = lags.get(move);
            if (lag != null && lag.fallsBehind(nanos) && copy.sinceGrowth().compareTo(time) >= 0) {
                behind.put(
                        copy,
                        lags.entrySet().stream()
                                .filter(other -> other.getKey().broker() == move.broker())
                                .mapToDouble(other -> Math.max(other.getValue().writeRate(), lag.writeRate()))
                                .sum());
            }
        });
        return behind;
    }

    /** The slowest broker decides the ETA. There is no ETA while a broker does not gain on its producers, or a copy falls behind. */
    public ReassignmentProgress progress(Instant at, Map<MoveState, Integer> moves, long nanos) {
        Map<Integer, Long> left = new HashMap<>();
        copies.forEach((move, copy) ->
                left.merge(move.broker(), complete.contains(move) ? 0 : copy.bytesTotal() - copy.bytes(), Long::sum));
        // NaN stands for a broker without an estimate. It wins Math.max and fails the filter, so there is no ETA.
        Optional<Duration> eta = left.entrySet().stream()
                .map(of -> net.getOrDefault(of.getKey(), new TransferRate())
                        .seconds(of.getValue())
                        .orElse(Double.NaN))
                .reduce(Math::max)
                .filter(seconds ->
                        seconds > 0 && behindFor(Duration.ZERO, nanos).isEmpty())
                .filter(_ -> lags.values().stream().anyMatch(lag -> lag.isKnown(nanos)))
                .map(seconds -> Duration.ofMillis(Math.round(seconds * 1000)));
        long total = carried
                + copied
                + left.values().stream().mapToLong(Long::longValue).sum();
        var sum = new ReassignmentProgress.Copied(carried + copied, total, rate.bytesPerSecond());
        return new ReassignmentProgress(
                at, ReassignmentPhase.MOVING_LOG_DIRS, moves, sum, eta, List.of(), List.copyOf(copies.values()));
    }
}
