// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.observe;

import io.quorate.backup.LogRange;
import io.quorate.backup.observe.RecordTimes.Position;
import io.quorate.backup.observe.RecordWindows.Window;
import io.quorate.backup.plan.PartitionTime;
import io.quorate.internal.admin.LeaderCalls;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;

/**
 * Replaces saved times that may belong to a transaction marker or an aborted record. A mirror copies neither, and a marker has the broker's
 * time, which can be later than that of unread records. The time of any committed record up to the first unread one skips nothing.
 * A time that cannot be checked stays, and {@link TimeMatches} judges it during the restore.
 */
record MarkerTimes(LeaderCalls leaders, RecordWindows windows) {
    /** The default of {@code producer.id.expiration.ms}: leaders know nothing of earlier transactions. */
    private static final Duration PRODUCER_EXPIRY = Duration.ofDays(1);

    /** Most logs without recent transactions never had any, so they get little time. */
    private static final Duration FOR_OLD_TIMES = Duration.ofSeconds(5);

    private static final List<Integer> REACHES = List.of(32, 4096);

    /** Returns the times that replace saved ones. */
    Map<Position, Instant> corrections(
            Map<Position, Instant> saved, Map<TopicPartition, LogRange> logs, Instant deadline) {
        Set<String> readable = windows.readable(saved.keySet().stream().map(Position::partition));
        var producers = leaders.producers(logs.keySet().stream()
                        .filter(one -> readable.contains(one.topic()))
                        .toList())
                .observed(TopicPartition::toString)
                .orElse(Map.of());
        Instant forgotten = windows.time().now().minus(PRODUCER_EXPIRY);
        Set<Position> transactional = new HashSet<>();
        Map<Position, PartitionTime> unknown = new HashMap<>();
        saved.forEach((position, time) -> {
            var state = producers.get(position.partition());
            if (state != null && state.activeProducers().stream().anyMatch(MarkerTimes::isTransactional)) {
                transactional.add(position);
            } else if (readable.contains(position.partition().topic()) && (state == null || time.isBefore(forgotten))) {
                unknown.put(position, new PartitionTime(position.partition(), time));
            }
        });
        Map<Position, Instant> corrected = correct(transactional, logs, deadline);
        Instant soon = Collections.min(List.of(deadline, windows.time().now().plus(FOR_OLD_TIMES)));
        corrected.putAll(correct(withoutRecord(unknown, soon), logs, deadline));
        return corrected;
    }

    private static boolean isTransactional(ProducerState producer) {
        return producer.coordinatorEpoch().orElse(-1) >= 0
                || producer.currentTransactionStartOffset().isPresent();
    }

    /** The positions whose time does not lead to a committed record. */
    private Set<Position> withoutRecord(Map<Position, PartitionTime> saved, Instant deadline) {
        var firsts = new LogOffsets(leaders).atTimes(saved.values());
        Map<Position, Window> owners = new HashMap<>();
        saved.forEach((position, time) -> Objects.requireNonNull(firsts.get(time))
                .value()
                .filter(first -> first.offset() >= 0)
                .ifPresent(first ->
                        owners.put(position, new Window(time.partition(), first.offset(), first.offset() + 1))));
        Set<Position> without = new HashSet<>();
        windows.read(owners, deadline, (position, times) -> {
            if (times.isEmpty()) {
                without.add(position);
            }
        });
        return without;
    }

    private Map<Position, Instant> correct(
            Set<Position> positions, Map<TopicPartition, LogRange> logs, Instant deadline) {
        Map<Position, Instant> corrected = new HashMap<>();
        for (int reach : REACHES) {
            Map<Position, Window> open = new HashMap<>();
            for (Position at : positions) {
                LogRange log = Objects.requireNonNull(logs.get(at.partition()));
                long from = Math.max(log.start(), at.offset() - reach);
                open.put(at, new Window(at.partition(), from, Math.min(log.end(), at.offset() + reach)));
            }
            open.keySet().removeAll(corrected.keySet());
            windows.read(open, deadline, (at, times) -> {
                long next = Objects.requireNonNullElse(times.ceilingKey(at.offset()), at.offset());
                times.headMap(next, true).values().stream()
                        .filter(millis -> millis >= 0)
                        .max(Long::compare)
                        .ifPresent(millis -> corrected.put(at, Instant.ofEpochMilli(millis)));
            });
        }
        return corrected;
    }
}
