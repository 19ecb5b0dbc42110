// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.backup.cutover.internal.RecordStamp;
import io.quorate.backup.cutover.internal.SeenLog;
import io.quorate.cluster.Gap;
import io.quorate.internal.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Checks {@link CutoverRule#DRAINED} for one partition, for {@link LogRules}. The copy must end with the source's last record, and must
 * reach back to the oldest record that has neither expired nor been compacted away. It must not keep a key that the source has
 * deleted, or another latest value of a compacted key. The source must hold no records that the mirror cannot see yet.
 *
 * <p>Often only samples of the logs were read. So once the last records allow it ({@link #checkLastRecords}), {@link #judge} goes down this
 * ladder, and the first step that applies decides about the history:
 *
 * <ol>
 *   <li>An unexpired record is missing, and the copy was read whole or is too short to reach back to it: a violation, or undecided if
 *       {@code retention.bytes} may explain it.
 *   <li>Both logs were read whole: the copy is complete.
 *   <li>Offsets count records, the copy was never trimmed but is shorter, and no shorter history was asked for: a violation.
 *   <li>An unexpired record seems to be missing, or the mirror has skipped records: undecided.
 *   <li>One of the proofs below shows that the copy starts early enough: it is complete, because a mirror copies in order.
 *   <li>Otherwise: undecided.
 * </ol>
 *
 * <p>The proofs of {@link #startsEarlyEnough}, of which one suffices:
 *
 * <ul>
 *   <li>The copy has the oldest needed record, or had it before compaction; or the whole source has no needed record.
 *   <li>The copy is as long as the source or longer, and ends at the same offset.
 *   <li>By the first records: the copy is untrimmed, and starts with the same record or is at least as long as a trimmed source; it lacks
 *       only expired records; or it starts with an older record, and no count shows it to be shorter.
 *   <li>Without both first records: the copy is empty, and all records have expired; or it is untrimmed, and is long enough or no samples
 *       were taken of the source.
 * </ul>
 */
final class DrainedPartition {
    private static final String GIVE_CONSUMER = "Give the observer of each cluster a consumer";
    private static final String MIRROR_AGAIN =
            "Give the target the source's retention, delete the copy, and mirror only this topic again"
                    + " under a new source alias; if you want a shorter history, set requiredHistory";

    private final Cutover cutover;
    private final TopicPartition partition;
    private final MirroredLog log;
    private final SeenLog source;
    private final SeenLog target;
    private final CutoverRuleFindings findings;

    DrainedPartition(Cutover cutover, TopicPartition partition, MirroredLog log, CutoverRuleFindings findings) {
        this.cutover = cutover;
        this.partition = partition;
        this.log = log;
        this.source = log.source.log();
        this.target = log.target.log();
        this.findings = findings;
    }

    /** Adds the partition's findings. Returns whether the record counts could be compared too, which the rule's summary mentions. */
    boolean judge() {
        checkSourceEnd();
        // Unless both logs end alike, the mirror may be behind, or may have copied keys since the source was observed.
        if (endsAlike()) {
            checkDeletedKeys();
            checkLatestValues();
        }
        if (source.isEmpty() || !checkLastRecords()) {
            return false;
        }
        List<RecordStamp> suspected = suspectedLosses();
        // A restarted mirror may have written a suspected record again further on. So it counts as lost only if the
        // whole copy was read, or if the copy is too short to reach back to it.
        List<RecordStamp> lost = suspected.stream()
                .filter(record -> log.target.isCompleteFrom(0)
                        || (log.countable && record.offset() < source.end() - log.target.length()))
                .toList();
        if (!lost.isEmpty()) {
            reportLost(lost);
        } else if (log.areBothFullyRead()) {
            return true;
        } else if (log.countable
                && target.start() == 0
                && target.end() < log.source.length()
                && cutover.settings().history().apply(partition.topic()).isEmpty()) {
            findings.addViolation(
                    partition.toString(),
                    Text.count(target.end(), "record") + " at the target, " + log.source.length() + " at the source",
                    "If the topic has transactions, list it in transactionalTopics. Otherwise records were lost. "
                            + MIRROR_AGAIN);
        } else if (!suspected.isEmpty()) {
            reportUndecided(
                    "the copy has probably lost unexpired records, such as "
                            + suspected.getFirst().describe() + " at the source: " + describeStarts(),
                    MirroredLog.READ_MORE);
        } else if (log.mirrorSkippedRecords()) {
            reportUndecided(
                    "the mirror has skipped records, which is harmless only if they were aborted or their keys have newer values: "
                            + describeStarts(),
                    "Delete the copy and mirror only this topic again under a new source alias, or compare the records yourself and use acceptUnknown");
        } else if (!startsEarlyEnough()) {
            reportUndecided(
                    "the samples do not show that the copy has all unexpired records: " + describeStarts(),
                    MirroredLog.READ_MORE);
        }
        return log.countable && isLongEnough();
    }

    /** The finding cannot be accepted for one topic, or an acceptance of that topic's compaction would hide waiting records too. */
    private void checkSourceEnd() {
        Optional.ofNullable(cutover.source().unconfirmedEnds().get(partition))
                .ifPresent(gap -> findings.addUnverified(
                        partition.toString(),
                        "the source may hold records from offset " + source.end()
                                + " on, which the mirror may not have seen: " + gap.cause(),
                        gap.category() == Gap.Category.NOT_ASKED
                                ? GIVE_CONSUMER
                                : "Keep the mirror running, and check again when the producers have stopped and the followers"
                                        + " of this partition have caught up"));
    }

    private boolean endsAlike() {
        return source.lastRecord()
                .map(last ->
                        target.lastRecord().filter(copy -> log.same(last, copy)).isPresent())
                .orElse(true);
    }

    /** The finding is undecided, because another producer may have written these values to the target on purpose. */
    private void checkLatestValues() {
        List<RecordStamp> values = log.compacted ? log.differingLatestValues() : List.of();
        if (!values.isEmpty()) {
            reportUndecided(
                    Text.count(values.size(), "key has", "keys have")
                            + " another latest value at the target than at the source, the first at "
                            + values.getFirst().describe()
                            + " of the copy; compaction will keep only the target's value",
                    "Stop other producers at the target, and write the latest record of each such key to this partition of the source"
                            + " again while the mirror runs; if the target's values are right, use acceptUnknown");
        }
    }

    /**
     * Reports keys that have a value only in the copy. That happens if the source's cleaner removes a tombstone before the mirror has read
     * it. The finding is undecided, because another producer may have written these keys to the target.
     */
    private void checkDeletedKeys() {
        // With any other policy, retention may have removed the key from the source, and the copy may keep it longer.
        if (!cutover.sourceConfigs(partition.topic()).onlyCompacts() || !log.areBothFullyRead()) {
            return;
        }
        boolean sourceHasRemovedRecords = log.source.all().size() < source.end();
        List<RecordStamp> values = log.valuesOnlyInCopy();
        if (sourceHasRemovedRecords && !values.isEmpty()) {
            reportUndecided(
                    Text.count(values.size(), "key has", "keys have")
                            + " a value at the target but none at the source, the first at "
                            + values.getFirst().describe() + " of the copy; the mirror may have missed a tombstone",
                    "If the source has deleted such a key, write its tombstone to this partition of the source again"
                            + " while the mirror runs; if the keys belong at the target, use acceptUnknown");
        }
    }

    /**
     * Compares the last records of both logs, and adds findings. Returns whether the history is worth checking: false if the ends differ or
     * were not read, or if the source has no record to copy.
     */
    private boolean checkLastRecords() {
        if (source.last().value().isEmpty() || target.last().value().isEmpty()) {
            findings.addUnverified(
                    "last record of " + partition,
                    Gaps.describe((source.last().value().isEmpty() ? source : target)
                            .last()
                            .gaps()),
                    GIVE_CONSUMER);
        }
        // Transaction markers and aborted records are not copied.
        if (log.source.isCompleteFrom(0) && log.source.next(0).isEmpty()) {
            return false;
        }
        if (target.end() == 0) {
            findings.addViolation(
                    partition.toString(),
                    "the target partition is empty, but the source ends at offset " + source.end(),
                    "Let MirrorMaker catch up");
            return false;
        }
        if (source.lastRecord().isEmpty() || target.last().value().isEmpty()) {
            return false;
        }
        RecordStamp last = source.lastRecord().orElseThrow();
        // The copy has had records, but has no last one to compare. The check of the history decides.
        if (target.isEmpty() || (target.lastRecord().isEmpty() && log.isExpired(last))) {
            return true;
        }
        if (target.lastRecord().filter(copy -> log.same(last, copy)).isEmpty()) {
            findings.addViolation(
                    partition.toString(),
                    "its last record at the source is " + last.describe() + ", at the target "
                            + target.lastRecord().map(RecordStamp::describe).orElse("there is none"),
                    "Let MirrorMaker catch up, and do not produce to the target until the check passes");
            return false;
        }
        boolean counted = log.areBothFullyRead()
                ? !log.restamped || log.source.all().size() >= log.target.all().size()
                : log.countable && !log.restamped;
        // An equal last record proves nothing if it recurs in the log, unless counts or end offsets confirm it.
        if (!log.isUnique(last) && !counted && source.end() != target.end()) {
            reportUndecided(
                    "its last record equals earlier ones, so it does not show that the mirror has caught up",
                    "Check that MirrorMaker has no lag, then use acceptUnknown");
        }
        return true;
    }

    /**
     * Returns the unexpired records of the source's sample that the copy seems to lack. If the copy was only sampled, these are limited to
     * records that precede the copy's first record, by offset at the source or by timestamp.
     */
    private List<RecordStamp> suspectedLosses() {
        List<RecordStamp> unseen = log.missingOriginals(
                log.source.all().stream()
                        .filter(record -> !log.isExpired(record))
                        .toList(),
                log.target.all());
        if (log.target.isCompleteFrom(0)) {
            return unseen;
        }
        Optional<RecordStamp> first = log.target.next(0);
        boolean copyWasTrimmed = target.start() > 0;
        // The offset at the source where the copy starts: matched by record, or else estimated from the length of the
        // copy. If unknown, it is 0, so that no record is suspected for its offset.
        long copiedFrom = first.flatMap(log::originalOf)
                .map(RecordStamp::offset)
                .orElse(copyWasTrimmed && log.countable ? source.end() - log.target.length() : 0);
        return unseen.stream()
                .filter(record -> record.offset() < copiedFrom
                        || (copyWasTrimmed
                                && first.isPresent()
                                && log.precedes(record, first.get().timestamp())))
                .toList();
    }

    private void reportLost(List<RecordStamp> lost) {
        String seen =
                "the copy lacks " + (log.areBothFullyRead() ? "" : "at least ") + Text.count(lost.size(), "record")
                        + ", from " + lost.getFirst().describe() + " at the source; " + describeStarts();
        String topic = partition.topic();
        long copiedFrom = log.target
                .next(0)
                .flatMap(log::originalOf)
                .map(RecordStamp::offset)
                .orElse(source.end());
        // Kafka deletes whole segments, so with equal limits either log may keep more than the other.
        if (cutover.sourceConfigs(topic).finiteLimit("retention.bytes").isPresent()
                && target.start() > 0
                && !target.isEmpty()
                && lost.getLast().offset() < copiedFrom
                && Stream.of("retention.bytes", "retention.ms")
                        .allMatch(key -> cutover.sourceConfigs(topic)
                                .value(key)
                                .equals(cutover.targetConfigs(topic).value(key)))) {
            reportUndecided(
                    seen + "; either they exceed retention.bytes at the source too, or the copy takes more space",
                    "If you can do without them, set requiredHistory or use acceptUnknown; otherwise raise retention.bytes at the source,"
                            + " delete the copy, and mirror only this topic again under a new source alias");
        } else {
            String first = (target.isEmpty() ? "Check that MirrorMaker has caught up. " : "")
                    + (log.source.skipsOffsets()
                            ? "Check that the consumers have MirrorMaker's isolation.level. "
                            : "");
            findings.addViolation(partition.toString(), seen, first + MIRROR_AGAIN);
        }
    }

    private String describeStarts() {
        return "the source starts at " + describeStart(log.source) + ", the copy at " + describeStart(log.target);
    }

    private static String describeStart(LogSample sample) {
        return sample.next(0)
                .map(RecordStamp::describe)
                .orElse("offset " + sample.log().start());
    }

    private void reportUndecided(String why, String remedy) {
        findings.addUndecided(partition.topic(), partition.toString(), why, remedy);
    }

    /** Whether the copy reaches back to the oldest record that it needs. One proof suffices, because a mirror copies in order. */
    private boolean startsEarlyEnough() {
        Optional<RecordStamp> needed =
                log.source.from(0).stream().filter(log::isNeeded).findFirst();
        boolean hasOldestNeededRecord = needed.flatMap(log::copyOf).isPresent();
        boolean needsNoRecord = needed.isEmpty() && log.source.isCompleteFrom(0);
        boolean coversSameOffsets = isLongEnough() && source.end() == target.end();
        return hasOldestNeededRecord
                || needsNoRecord
                || coversSameOffsets
                || needed.filter(log::wasCopiedThenCompacted).isPresent()
                || firstRecordsProveStart(needed);
    }

    private boolean firstRecordsProveStart(Optional<RecordStamp> needed) {
        Optional<RecordStamp> original = log.source.next(0);
        Optional<RecordStamp> copy = log.target.next(0);
        if (original.isEmpty() || copy.isEmpty()) {
            return target.isEmpty() ? allRecordsExpired() : isUncutByOffsetsAlone();
        }
        boolean startsWithSameRecord = target.start() == 0 && log.same(original.get(), copy.get());
        boolean onlySourceWasCut = target.start() == 0 && source.start() > 0 && isLongEnough();
        boolean lacksOnlyExpiredRecords = needed.isEmpty() && log.followsOnlyExpiredRecords(copy.get());
        boolean startsWithOlderRecord = (isLongEnough() || !log.countable)
                && log.precedes(copy.get(), original.get().timestamp());
        return startsWithSameRecord || onlySourceWasCut || lacksOnlyExpiredRecords || startsWithOlderRecord;
    }

    private boolean allRecordsExpired() {
        return source.lastRecord().filter(log::followsOnlyExpiredRecords).isPresent();
    }

    /** If the source was observed without samples, the copy's start offset is all the evidence there is. */
    private boolean isUncutByOffsetsAlone() {
        return target.start() == 0
                && (isLongEnough() || cutover.source().samples().value().isEmpty());
    }

    private boolean isLongEnough() {
        return log.target.length() >= log.source.length();
    }
}
