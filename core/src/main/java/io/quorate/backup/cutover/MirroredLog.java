// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.backup.cutover.internal.RecordStamp;
import io.quorate.internal.config.EffectiveConfigs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Matches the sampled records of a source partition (originals) with those of its mirror (copies), for {@link DrainedPartition} and
 * {@link CommitRule}. Offsets differ between the clusters, so records are matched by checksum, and also by timestamp if the target keeps
 * timestamps. A mirror preserves the order of records, but repeats some after a restart.
 */
final class MirroredLog {
    static final String READ_MORE =
            "Raise sampleSize and callTimeout of both observers, or compare the records yourself and use acceptUnknown";

    /** Timestamps that go back further are taken for event times, which say nothing about a record's position. */
    private static final Duration MAX_SKEW = Duration.ofMinutes(1);

    /** A cleaner that ran after the mirror is unlikely to have removed nothing between so many records. */
    private static final int CONVINCING_RUN = 100;

    final String topic;
    final LogSample source;
    final LogSample target;
    /** The target's brokers may have replaced the timestamps. */
    final boolean restamped;
    /** Every offset is a record, as far as is known. */
    final boolean countable;
    /** The target's cleaner keeps only the latest record of each key. */
    final boolean compacted;

    private final Duration skew;
    private final Instant requiredSince;
    private final Instant tombstonesSince;
    private final Map<Identity, List<RecordStamp>> originals;
    private final Map<Identity, List<RecordStamp>> copies;
    private final Map<Integer, Long> newestOfKey = new HashMap<>();
    private final Set<Integer> copiedKeys = new HashSet<>();

    private record Identity(long checksum, Instant timestamp) {}

    MirroredLog(Cutover cutover, TopicPartition partition, LogSample source, LogSample target) {
        this.source = source;
        this.target = target;
        topic = partition.topic();
        restamped = !cutover.targetConfigs(topic).is(EffectiveConfigs.TIMESTAMP_TYPE, "CreateTime");
        countable = cutover.offsetsCountRecords(partition) && !source.skipsOffsets() && !target.skipsOffsets();
        compacted = cutover.targetConfigs(topic).compacts();
        // The target may have deleted what expired between the two observations.
        Instant now = Collections.max(List.of(
                cutover.source().state().observedAt(),
                cutover.target()
                        .state()
                        .observedAt()
                        .plus(cutover.target().logs().between())));
        // The source's retention excuses missing records only if the copy has been trimmed at all.
        boolean expires =
                target.log().start() > 0 && cutover.sourceConfigs(topic).expires();
        requiredSince = Collections.max(List.of(
                expires ? since(now, cutover.sourceConfigs(topic), "retention.ms") : Instant.MIN,
                cutover.settings()
                        .history()
                        .apply(topic)
                        .filter(age -> age.toSeconds() < now.getEpochSecond())
                        .map(now::minus)
                        .orElse(Instant.MIN)));
        tombstonesSince = since(now, cutover.sourceConfigs(topic), "delete.retention.ms");
        skew = Collections.max(List.of(source.disorder(), target.disorder()));
        originals = source.all().stream().collect(Collectors.groupingBy(this::identity));
        copies = target.all().stream().collect(Collectors.groupingBy(this::identity));
        if (compacted) {
            source.all().forEach(record -> newestOfKey.put(record.keyChecksum(), record.offset()));
            target.all().forEach(record -> copiedKeys.add(record.keyChecksum()));
        }
    }

    private static Instant since(Instant now, EffectiveConfigs configs, String ageKey) {
        return configs.finiteLimit(ageKey).map(now::minusMillis).orElse(Instant.MIN);
    }

    private Identity identity(RecordStamp record) {
        return new Identity(record.checksum(), restamped ? Instant.EPOCH : record.timestamp());
    }

    boolean same(RecordStamp original, RecordStamp copy) {
        return identity(original).equals(identity(copy));
    }

    boolean isCopied(RecordStamp original) {
        return copies.containsKey(identity(original));
    }

    boolean isUnique(RecordStamp record) {
        return originals.getOrDefault(identity(record), List.of()).size() == 1;
    }

    /** Returns the last sampled copy of a record; empty if there is none, or if the match is ambiguous. */
    Optional<RecordStamp> copyOf(RecordStamp original) {
        return copies.getOrDefault(identity(original), List.of()).stream()
                .filter(copy -> isUnambiguousMatch(original, copy))
                .reduce((earlier, later) -> later);
    }

    Optional<RecordStamp> originalOf(RecordStamp copy) {
        return originals.getOrDefault(identity(copy), List.of()).stream()
                .findFirst()
                .filter(original -> isUnambiguousMatch(original, copy));
    }

    /** A value may recur outside the sample, so without timestamps the following records must match too. */
    private boolean isUnambiguousMatch(RecordStamp original, RecordStamp copy) {
        return isUnique(original)
                && (!restamped
                        || source.isCompleteFrom(0)
                        || source.next(original.offset() + 1)
                                .map(this::identity)
                                .equals(target.next(copy.offset() + 1).map(this::identity)));
    }

    /**
     * Returns the wanted originals that have no match among the candidates, except those that compaction may have removed. Each candidate
     * matches only one original.
     */
    List<RecordStamp> missingOriginals(List<RecordStamp> wanted, List<RecordStamp> candidates) {
        Map<Identity, Integer> left = new HashMap<>();
        candidates.forEach(copy -> left.merge(identity(copy), 1, Integer::sum));
        List<RecordStamp> missing = new ArrayList<>();
        for (int i = wanted.size() - 1; i >= 0; i--) {
            RecordStamp record = wanted.get(i);
            if (left.merge(identity(record), -1, Integer::sum) < 0 && !mayBeCompacted(record)) {
                missing.add(record);
            }
        }
        Collections.reverse(missing);
        return missing;
    }

    /** Returns the copy's newest record of each key that has a value there, but in no sampled record of the source; in log order. */
    List<RecordStamp> valuesOnlyInCopy() {
        Map<Integer, RecordStamp> newest = latestByKey(target.all());
        source.all().stream()
                .filter(original -> !original.isTombstone())
                .forEach(original -> newest.remove(original.keyChecksum()));
        return newest.values().stream()
                .filter(copy -> copy.keyChecksum() != 0 && !copy.isTombstone())
                .sorted(Comparator.comparingLong(RecordStamp::offset))
                .toList();
    }

    /** Returns the copy's latest record of each key whose latest record was read in both logs, and differs; in log order. */
    List<RecordStamp> differingLatestValues() {
        Map<Integer, RecordStamp> latestOriginals = latestByKey(source.tail());
        return latestByKey(target.tail()).values().stream()
                .filter(copy -> copy.keyChecksum() != 0
                        && latestOriginals
                                        .getOrDefault(copy.keyChecksum(), copy)
                                        .checksum()
                                != copy.checksum())
                .sorted(Comparator.comparingLong(RecordStamp::offset))
                .toList();
    }

    private static Map<Integer, RecordStamp> latestByKey(List<RecordStamp> records) {
        Map<Integer, RecordStamp> latest = new HashMap<>();
        records.forEach(record -> latest.put(record.keyChecksum(), record));
        return latest;
    }

    /** Older than the source's retention, or than the history that the caller requires. */
    boolean isExpired(RecordStamp record) {
        return record.hasTimestamp() && record.timestamp().isBefore(requiredSince);
    }

    /** Compaction explains why the record was not seen at the target. */
    boolean isCompacted(RecordStamp record) {
        // 0 means that the record has no key. Compaction removes a record whose key has a newer one, or an old
        // tombstone together with its key.
        int key = record.keyChecksum();
        return mayLackCopy(record)
                && key != 0
                && (newestOfKey.getOrDefault(key, 0L) > record.offset()
                        || (record.isTombstone()
                                && record.timestamp().isBefore(tombstonesSince)
                                && !copiedKeys.contains(key)));
    }

    /**
     * Like {@link #isCompacted}, but also true if a newer record with the same key may be among the source's records that were not read.
     */
    boolean mayBeCompacted(RecordStamp record) {
        return isCompacted(record) || (mayLackCopy(record) && !source.isCompleteFrom(record.offset()));
    }

    boolean isNeeded(RecordStamp record) {
        return !isExpired(record) && !isCompacted(record);
    }

    /**
     * Whether a record of the source's first sample was copied, and then removed by the target's cleaner. Compaction keeps offsets, so
     * if the source's n-th record is at offset n of the copy, the mirror has written all before it. A higher offset proves nothing,
     * because duplicates can make up for skipped records.
     */
    boolean wasCopiedThenCompacted(RecordStamp record) {
        List<RecordStamp> head = source.from(0);
        int index = head.indexOf(record);
        List<RecordStamp> kept = target.from(0).stream()
                .filter(copy -> copy.offset() > index && copy.offset() < head.size())
                .toList();
        if (!mayBeCompacted(record)
                || target.log().start() > index
                || kept.isEmpty()
                || target.next(index).filter(kept.getFirst()::equals).isEmpty()
                || !kept.stream().allMatch(copy -> same(head.get((int) copy.offset()), copy))) {
            return false;
        }
        // Records that the source has since removed can make up for skipped ones too, so its holes must predate the
        // mirror.
        int first = (int) kept.getFirst().offset();
        int last = (int) kept.getLast().offset();
        return !hasHoles(head, index, first) || (kept.size() >= CONVINCING_RUN && hasHoles(head, first, last));
    }

    private static boolean hasHoles(List<RecordStamp> run, int from, int to) {
        return run.get(to).offset() - run.get(from).offset() > to - from;
    }

    /** Whether a compacted copy has too few offsets for the source's records, before or between those that were matched. */
    boolean mirrorSkippedRecords() {
        if (!compacted || restamped) {
            return false;
        }
        long previous = -1;
        int unmatched = 0;
        for (RecordStamp record : source.all()) {
            Optional<RecordStamp> copy = isUnique(record) ? copyOf(record) : Optional.empty();
            if (copy.isPresent()) {
                // Negative if the previous match is a duplicate from after a restart.
                long room = copy.get().offset() - previous - 1;
                if (room >= 0 && room < unmatched) {
                    return true;
                }
                previous = copy.get().offset();
                unmatched = 0;
            } else if (isNeeded(record)) {
                unmatched++;
            }
        }
        return false;
    }

    private boolean mayLackCopy(RecordStamp record) {
        return compacted
                && copies.getOrDefault(identity(record), List.of()).size()
                        < originals.getOrDefault(identity(record), List.of()).size();
    }

    /**
     * Returns whether timestamps prove that a record precedes, in the log, the records of a given time. That requires original timestamps
     * that rise in both samples, apart from a small skew.
     */
    boolean precedes(RecordStamp record, Instant time) {
        return !restamped
                && record.hasTimestamp()
                && skew.compareTo(MAX_SKEW) <= 0
                && record.timestamp().plus(skew).isBefore(time);
    }

    boolean followsOnlyExpiredRecords(RecordStamp copy) {
        return precedes(copy, requiredSince);
    }

    boolean areBothFullyRead() {
        return source.isCompleteFrom(0) && target.isCompleteFrom(0);
    }
}
