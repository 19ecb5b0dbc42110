// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.backup.LogRange;
import io.quorate.backup.internal.observe.RecordTimes.Position;
import io.quorate.backup.internal.observe.RecordWindows.Window;
import io.quorate.backup.plan.PartitionTime;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;

/**
 * During a backup, replaces timestamps that may belong to a transaction marker or an aborted record. A mirror copies neither, and a marker
 * has the broker's time, which can be later than that of records that the group has not consumed. A restore from such a timestamp would
 * skip records. The replacement is the highest timestamp among the nearby committed records up to the group's next record, which skips
 * nothing.
 *
 * <p>A timestamp whose check does not finish is kept, with a gap. Without READ on a topic, nothing shows whether it has transactions. Its
 * timestamps are then kept without a gap, and {@link CommitEnricher} marks them as unchecked.
 */
record MarkerTimes(LeaderCalls leaders, RecordWindows windows) {
    /** The default of {@code producer.id.expiration.ms}: leaders know nothing of earlier transactions. */
    private static final Duration PRODUCER_EXPIRY = Duration.ofDays(1);

    /** How many offsets on each side of a committed offset are read: first a few, then many if those held no usable record. */
    private static final List<Integer> REACHES = List.of(32, 4096);

    /**
     * Returns the replacement timestamps, and with a gap the saved timestamps that could not be confirmed. A position without an entry
     * keeps its timestamp. Only the {@code readable} topics are checked.
     */
    Map<Position, Observed<Optional<Instant>>> replaceMarkerTimes(
            Map<Position, Instant> saved, Map<TopicPartition, LogRange> logs, Set<String> readable, Instant deadline) {
        var producers = leaders.describeProducers(logs.keySet().stream()
                        .filter(one -> readable.contains(one.topic()))
                        .toList())
                .observed(Subject.Partition::new)
                .orElse(Map.of());
        Instant producerExpiryCutoff = windows.time().now().minus(PRODUCER_EXPIRY);
        Set<Position> transactional = new HashSet<>();
        Map<Position, PartitionTime> maybeTransactional = new HashMap<>();
        // A position needs a replacement if its partition has a transactional producer. If the producers were not
        // read, or the timestamp is so old that the leader may have forgotten them, the record at that time decides.
        saved.forEach((position, time) -> {
            var state = producers.get(position.partition());
            if (state != null && state.activeProducers().stream().anyMatch(MarkerTimes::isTransactional)) {
                transactional.add(position);
            } else if (readable.contains(position.partition().topic())
                    && (state == null || time.isBefore(producerExpiryCutoff))) {
                maybeTransactional.put(position, new PartitionTime(position.partition(), time));
            }
        });
        Set<Position> unchecked = new HashSet<>(transactional);
        unchecked.addAll(maybeTransactional.keySet());
        var nearest = nearestTimes(transactional, logs, deadline);
        nearest.putAll(nearestTimes(findTimesWithoutRecord(maybeTransactional, deadline, unchecked), logs, deadline));
        String unreadCause = windows.time().now().isBefore(deadline)
                ? "the backup could not read the records there; check that Quorate.records() can, and back up again"
                : "the backup ran out of time; back up closer to the cluster, or give quorate.backup(Duration) more time";
        Map<Position, Observed<Optional<Instant>>> times = new HashMap<>();
        for (Position at : unchecked) {
            Subject subject = GapSubjects.markerCheckSubject(at.partition(), at.offset());
            Optional<Instant> found = nearest.getOrDefault(at, Optional.empty());
            Optional<Instant> kept = Optional.ofNullable(saved.get(at));
            // Three outcomes: a replacement was found; the records were not read (no entry); or they were read, and
            // none is a committed record with a timestamp (an empty entry).
            if (found.isPresent()) {
                times.put(at, Observed.present(found));
            } else if (!nearest.containsKey(at)) {
                times.put(at, Observed.of(kept, List.of(new Gap(subject, Gap.Category.UNREACHABLE, unreadCause))));
            } else if (Objects.requireNonNull(logs.get(at.partition())).end() - at.offset() > 1) {
                // More than a last marker is unread. The log has no better time to save, so the backup stays complete.
                String cause = "the backup found no committed record near that offset";
                times.put(at, Observed.of(kept, List.of(new Gap(subject, Gap.Category.UNSUPPORTED, cause))));
            }
        }
        return times;
    }

    private static boolean isTransactional(ProducerState producer) {
        return producer.coordinatorEpoch().orElse(-1) >= 0
                || producer.currentTransactionStartOffset().isPresent();
    }

    /** The positions whose time does not lead to a committed record. Removes from {@code unchecked} those whose time does. */
    private Set<Position> findTimesWithoutRecord(
            Map<Position, PartitionTime> saved, Instant deadline, Set<Position> unchecked) {
        var firsts = new LogOffsets(leaders).atTimes(saved.values());
        Map<Position, Window> firstRecordWindows = new HashMap<>();
        Set<Position> without = new HashSet<>();
        saved.forEach((position, time) -> Objects.requireNonNull(firsts.get(time))
                .value()
                .ifPresent(first -> {
                    if (first.offset() < 0) { // its record has been deleted
                        without.add(position);
                    } else {
                        firstRecordWindows.put(
                                position, new Window(time.partition(), first.offset(), first.offset() + 1));
                    }
                }));
        windows.read(firstRecordWindows, deadline, (position, times) -> {
            if (times.isEmpty()) {
                without.add(position);
            } else {
                unchecked.remove(position);
            }
        });
        return without;
    }

    /** Has no entry for a position that was not read, and an empty one if no committed record is near it. */
    private Map<Position, Optional<Instant>> nearestTimes(
            Set<Position> positions, Map<TopicPartition, LogRange> logs, Instant deadline) {
        Map<Position, Optional<Instant>> nearest = new HashMap<>();
        positions.forEach(at -> nearest.put(at, Optional.empty()));
        for (int reach : REACHES) {
            Map<Position, Window> open = new HashMap<>();
            for (Position at : positions) {
                // Read only around the positions that have no result yet. Their entry stays removed if the read fails.
                if (nearest.remove(at, Optional.<Instant>empty())) {
                    LogRange log = Objects.requireNonNull(logs.get(at.partition()));
                    long from = Math.max(log.start(), at.offset() - reach);
                    open.put(at, new Window(at.partition(), from, Math.min(log.end(), at.offset() + reach)));
                }
            }
            windows.read(open, deadline, (at, times) -> {
                // Take the highest timestamp up to the group's next record. A negative timestamp means that a record
                // has none.
                long next = Objects.requireNonNullElse(times.ceilingKey(at.offset()), at.offset());
                nearest.put(
                        at,
                        times.headMap(next, true).values().stream()
                                .filter(millis -> millis >= 0)
                                .max(Long::compare)
                                .map(Instant::ofEpochMilli));
            });
        }
        return nearest;
    }
}
