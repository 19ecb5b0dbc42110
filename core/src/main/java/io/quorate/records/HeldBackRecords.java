// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * The records that a copy's query selects, but that {@link Copying} cannot take yet: those behind an open transaction, and those behind a
 * record that is too new for the query's end time. A copy never passes either, so that one offset per partition says what has been copied.
 * Records can also be held back by a new leader whose high watermark has not caught up, but these cannot be counted. Not thread-safe.
 */
final class HeldBackRecords<K, V> {
    /** Long enough for a transaction that is about to end. One that lasts until a checkpoint or its timeout is reported instead. */
    private static final Duration TRANSACTION_WAIT = Duration.ofSeconds(5);

    private static final String HOW_TO_ACCEPT =
            "If a later copy continues at nextOffsets(), accept this with allowHeldBack()";

    private final Reading<K, V> reading;
    private final Decoding<K, V> decoding;

    /** By partition, how many records that may be selected follow the first one that is too new. */
    private final SortedMap<Integer, Long> behindNewerRecord = new TreeMap<>();

    HeldBackRecords(Reading<K, V> reading, Decoding<K, V> decoding) {
        this.reading = reading;
        this.decoding = decoding;
    }

    /** Returns whether the copy of the record's partition has stopped at a newer record. If so, counts the record if it may be selected. */
    boolean countIfBehindNewerRecord(ConsumerRecord<byte[], byte[]> raw) {
        if (!reading.firstOffsetPastEndTime.containsKey(raw.partition())) {
            return false;
        }
        // A filter that drops repeats would reject the record in the next copy, so ask it only if success depends on
        // it.
        if (mayBeWithinTimeBounds(raw) && (reading.selection.allowHeldBack || mayPassFilter(raw))) {
            behindNewerRecord.merge(raw.partition(), 1L, Long::sum);
        }
        return true;
    }

    private boolean mayBeWithinTimeBounds(ConsumerRecord<byte[], byte[]> raw) {
        return raw.timestamp() < 0 || reading.selection.includesTime(raw.timestamp());
    }

    private boolean mayPassFilter(ConsumerRecord<byte[], byte[]> raw) {
        try {
            return decoding.filter().test(decoding.decode().apply(raw));
        } catch (RuntimeException _) {
            return true; // the copy that reaches the record reports this
        }
    }

    /**
     * Once the spans have been read, waits briefly for the transactions that cut them short, and extends the spans by what has become
     * readable. No span grows beyond the high watermark that it had at the start. Returns whether there is more to read.
     */
    boolean awaitTransactionsAndExtendSpans() {
        if (reading.isStopped()) {
            return false;
        }
        Map<Span, Long> wantedEnds = new LinkedHashMap<>();
        for (Span span : reading.spans) {
            Long offsets = reading.heldBack.get(span.partition.partition());
            if (offsets != null && !span.failed) {
                wantedEnds.put(span, firstUnreadableOffset(span) + offsets);
            }
        }
        if (!wantedEnds.isEmpty() && (reading.selection.fromTime != null || reading.selection.untilTime != null)) {
            narrowToTimeBounds(wantedEnds);
        }
        if (!reading.selection.allowHeldBack && !blockedPartitions(wantedEnds).isEmpty()) {
            Poller.every(Duration.ofMillis(100), Time.system())
                    .timeout(Collections.min(
                            List.of(TRANSACTION_WAIT, reading.cluster.calls().callTimeout())))
                    .until(
                            "the open transactions in topic " + reading.selection.topic,
                            () -> extendToLastStableOffsets(wantedEnds),
                            List::isEmpty);
        }
        wantedEnds.forEach(
                (span, end) -> reading.heldBack.put(span.partition.partition(), end - firstUnreadableOffset(span)));
        reading.heldBack.values().removeIf(offsets -> offsets <= 0);
        return reading.spans.stream().anyMatch(Span::isOpen);
    }

    private static long firstUnreadableOffset(Span span) {
        return Math.max(span.next, span.end);
    }

    private static List<TopicPartition> blockedPartitions(Map<Span, Long> wantedEnds) {
        return wantedEnds.entrySet().stream()
                .filter(wanted -> firstUnreadableOffset(wanted.getKey()) < wanted.getValue())
                .map(wanted -> wanted.getKey().partition)
                .toList();
    }

    /** Returns the partitions that are still blocked, which include those that do not answer. */
    private List<TopicPartition> extendToLastStableOffsets(Map<Span, Long> wantedEnds) {
        reading.cluster.requireOpen();
        Map<TopicPartition, Long> stable = new HashMap<>();
        reading.cluster
                .calls()
                .leaders(List.of())
                .listOffsets(OffsetQuery.end(IsolationLevel.READ_COMMITTED), blockedPartitions(wantedEnds))
                .forEach((partition, reply) ->
                        reply.observed("").value().ifPresent(offset -> stable.put(partition, offset)));
        wantedEnds.forEach((span, end) ->
                span.end = Math.max(span.end, Math.min(end, stable.getOrDefault(span.partition, 0L))));
        return blockedPartitions(wantedEnds);
    }

    /**
     * Moves each end back to just after the last record that the time bounds may select, because a transaction that only blocks other
     * records does not affect the copy. Only the timestamps of uncommitted records are used. An end stays if its records cannot be read.
     */
    private void narrowToTimeBounds(Map<Span, Long> wantedEnds) {
        Map<Integer, Long> starts = new HashMap<>();
        Map<Integer, Long> ends = new HashMap<>();
        wantedEnds.forEach((span, end) -> {
            starts.put(span.partition.partition(), firstUnreadableOffset(span));
            ends.put(span.partition.partition(), end);
        });
        RecordQuery<byte[], byte[]> query = RecordQuery.bytes(reading.selection.topic)
                .partitions(starts.keySet())
                .fromOffsets(starts)
                .untilOffsets(ends)
                .includeUncommitted();
        Long scanLimit = reading.selection.scanLimit;
        Reading<byte[], byte[]> blocked =
                new Reading<>(reading.cluster, scanLimit == null ? query : query.scanLimit(scanLimit));
        blocked.locate(Scan.Mode.BOUNDED);
        Map<Integer, Long> narrowed = new HashMap<>(starts);
        new Streaming<>(blocked, (raw, decoded) -> {
                    if (mayBeWithinTimeBounds(raw)) {
                        narrowed.put(raw.partition(), raw.offset() + 1);
                    }
                    return true;
                })
                .readToEnd();
        if (blocked.gaps.isEmpty() && blocked.nextOffsets().equals(ends)) {
            wantedEnds.replaceAll((span, end) -> requireNonNull(narrowed.get(span.partition.partition())));
        }
    }

    /** By partition, the offsets that a transaction blocks plus the records that wait behind a newer one. */
    SortedMap<Integer, Long> counts() {
        SortedMap<Integer, Long> counts = new TreeMap<>(reading.heldBack);
        behindNewerRecord.forEach((partition, records) -> counts.merge(partition, records, Long::sum));
        return counts;
    }

    /** The lines about records behind a newer one. {@link ReadResult} describes the open transactions. */
    List<String> notes() {
        return behindNewerRecord.entrySet().stream()
                .map(waiting -> "Offset " + reading.firstOffsetPastEndTime.get(waiting.getKey()) + " of "
                        + reading.selection.topic + "-" + waiting.getKey()
                        + " is too new for until(time), and holds back "
                        + Text.count(waiting.getValue(), "older record") + ".")
                .toList();
    }

    /** Empty if the query accepts held-back records, or if the copy has ended earlier, at its limit or at a failure. */
    List<Gap> gaps() {
        List<Gap> gaps = new ArrayList<>();
        if (reading.selection.allowHeldBack || reading.isStopped()) {
            return gaps;
        }
        if (!reading.heldBack.isEmpty()) {
            gaps.add(gap(
                    reading.heldBack.keySet(),
                    Problem.Kind.CONFLICT,
                    "they are behind an open transaction. Continue once it has been committed or aborted. "
                            + HOW_TO_ACCEPT));
        }
        if (!behindNewerRecord.isEmpty()) {
            gaps.add(gap(
                    behindNewerRecord.keySet(),
                    Problem.Kind.FAILED,
                    "they are behind a newer record, at which until(time) stops a copy. To copy them now and pass over the newer"
                            + " records, continue with a filter on the timestamp in place of until(time). "
                            + HOW_TO_ACCEPT));
        }
        if (!reading.endNotConfirmed.isEmpty()) {
            gaps.add(gap(
                    reading.endNotConfirmed,
                    Problem.Kind.UNREACHABLE,
                    "a new leader cannot tell its log end yet, so acknowledged records may follow. Continue once enough replicas are in sync. "
                            + HOW_TO_ACCEPT));
        }
        return gaps;
    }

    private Gap gap(Set<Integer> numbers, Problem.Kind kind, String cause) {
        List<String> partitions = numbers.stream()
                .map(number -> reading.selection.topic + "-" + number)
                .toList();
        return new Gap(
                Gap.Category.FAILED,
                Reason.of(kind, new Subject.Other("held-back records of " + Text.list(partitions)), cause));
    }
}
