// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.backup.cutover.internal.ClusterEvidence;
import io.quorate.backup.cutover.internal.RecordStamp;
import io.quorate.backup.cutover.internal.SeenLog;
import io.quorate.cluster.Gap;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.StreamsApplications;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Checks {@link CutoverRule#COMMITS_NOT_AHEAD} for {@link CutoverCheck}, by comparing where each group resumes at the source and at the
 * target. A group must skip no record that it has not consumed, and must not reprocess more than the repeat budget. Checksums and counts
 * decide whether it skips records; timestamps alone never do.
 */
final class CommitRule {
    private final Cutover cutover;
    private final CutoverRuleFindings findings = new CutoverRuleFindings(CutoverRule.COMMITS_NOT_AHEAD);
    private Duration longestRepeat = Duration.ZERO;

    CommitRule(Cutover cutover) {
        this.cutover = cutover;
    }

    CutoverItem judge() {
        cutover.reportUnreadGroups(findings);
        int compared = 0;
        // An application loads the changelogs that the target has, whether or not this check selects them.
        var streams = new StreamsApplications(
                cutover.source().groups().orElse(Map.of()).keySet(),
                cutover.target().state().topics().orElse(Map.of()).keySet());
        for (Map.Entry<String, Map<TopicPartition, Long>> group :
                cutover.commits().entrySet()) {
            List<String> changelogs = streams.changelogs(group.getKey());
            for (Map.Entry<TopicPartition, Long> one : group.getValue().entrySet()) {
                // GROUPS_PRESENT reports an offset that is missing at the target.
                Optional<Long> targetOffset = cutover.targetCommit(group.getKey(), one.getKey());
                if (targetOffset.isPresent()) {
                    compared++;
                    String subject = "group " + group.getKey() + " in " + one.getKey();
                    cutover.mirrored(one.getKey())
                            .ifPresentOrElse(
                                    log -> new Commit(subject, log, one.getValue(), targetOffset.get(), changelogs)
                                            .judge(),
                                    () -> findings.addUnverified(
                                            subject, "its log could not be read in both clusters"));
                }
            }
        }
        reportCommitsOnlyAtTarget();
        return findings.toItem(
                Text.count(compared, "committed offset") + " compared, none is ahead; at most "
                        + Text.duration(longestRepeat) + " of records will be reprocessed",
                cutover.settings().accepted());
    }

    /**
     * Reports the offsets that a group of the source has committed only at the target, as after a trial run. Groups that the source does
     * not have are the target's own. If a group's offsets at the source were not read completely, that has been reported already.
     */
    private void reportCommitsOnlyAtTarget() {
        new TreeMap<>(cutover.source().groups().orElse(Map.of())).forEach((id, group) -> {
            if (cutover.settings().groups().test(id) && group.partitions().isComplete()) {
                Map<TopicPartition, Long> atSource = cutover.commits().getOrDefault(id, Map.of());
                for (TopicPartition partition : cutover.partitionsCommittedAtTarget(id)) {
                    if (!atSource.containsKey(partition)) {
                        checkCommitOnlyAtTarget(id, partition);
                    }
                }
            }
        });
    }

    /** The finding is undecided rather than a violation, because the group may have read the records before its source offset expired. */
    private void checkCommitOnlyAtTarget(String groupId, TopicPartition partition) {
        long offset = cutover.targetCommit(groupId, partition).orElseThrow();
        String subject = "group " + groupId + " in " + partition;
        String seen = "committed offset " + offset + " at the target, none at the source";
        Optional<SeenLog> log = cutover.targetLog(partition);
        if (log.isEmpty()) {
            findings.addUnverified(subject, seen + ", and the log could not be read at the target");
        } else if (offset > log.get().start()) {
            findings.addUndecided(
                    partition.topic(),
                    subject,
                    seen + ", so it may skip the records from offset "
                            + log.get().start() + " up to there",
                    "If the group needs these records, reset it at the target to offset "
                            + log.get().start() + "; otherwise use acceptUnknown");
        }
    }

    /** Compares one group's committed offsets in one partition and in its copy. */
    private final class Commit {
        private final String subject;
        private final MirroredLog log;
        private final long sourceOffset;
        private final long targetOffset;
        private final List<String> changelogs;
        /** The consecutive sampled records of the source from the committed offset on, except those that the target has compacted away. */
        private final List<RecordStamp> unconsumed;

        private final Optional<RecordStamp> nextAtSource;
        private final Optional<RecordStamp> nextAtTarget;
        /** The offset of the target that corresponds to the source's committed offset; empty if the samples do not show it. */
        private final Optional<Long> equivalentOffset;

        Commit(String subject, MirroredLog log, long sourceOffset, long targetOffset, List<String> changelogs) {
            this.subject = subject;
            this.log = log;
            this.sourceOffset = sourceOffset;
            this.targetOffset = targetOffset;
            this.changelogs = changelogs;
            this.unconsumed = log.source.from(sourceOffset).stream()
                    .filter(record -> !log.isCompacted(record))
                    .toList();
            this.nextAtSource = unconsumed.stream().findFirst();
            this.nextAtTarget = log.target.next(targetOffset);
            this.equivalentOffset =
                    matchFromEnd().or(() -> nextAtSource.flatMap(log::copyOf).map(RecordStamp::offset));
        }

        /**
         * Returns the highest offset of the target from which the group gets all its unconsumed records, by matching both samples backwards
         * from the end. Empty if a record has no match, or if the source was not sampled up to its end.
         */
        private Optional<Long> matchFromEnd() {
            List<RecordStamp> copies = log.target.all();
            long offset = log.target.log().end();
            int unmatched = unconsumed.size();
            for (int i = copies.size() - 1; i >= 0 && unmatched > 0; i--) {
                if (log.same(unconsumed.get(unmatched - 1), copies.get(i))) {
                    offset = copies.get(i).offset();
                    unmatched--;
                }
            }
            return unmatched == 0 && log.source.isCompleteFrom(sourceOffset) ? Optional.of(offset) : Optional.empty();
        }

        void judge() {
            if (!checkSampled(cutover.source(), log.source, sourceOffset)
                    || !checkSampled(cutover.target(), log.target, targetOffset)) {
                return;
            }
            List<RecordStamp> skipped = log.target.isCompleteFrom(targetOffset)
                    ? log.missingOriginals(unconsumed, log.target.from(targetOffset))
                    : List.of();
            // Unless the samples are complete enough to decide, the lags are compared: if offsets count records, a
            // smaller lag at the target means that the group skips some.
            long lagAtSource = log.source.log().end()
                    - Math.max(sourceOffset, log.source.log().start());
            long lagAtTarget = Math.max(0, log.target.log().end() - targetOffset);
            if (!skipped.isEmpty()) {
                reportSkipped(skipped, "");
            } else if (log.source.isCompleteFrom(sourceOffset)
                    && (unconsumed.isEmpty() || log.target.isCompleteFrom(targetOffset))) {
                checkRepeats();
            } else if (log.countable && lagAtTarget < lagAtSource) {
                reportSkipped(
                        unconsumed.stream().limit(lagAtSource - lagAtTarget).toList(),
                        "; " + Text.count(lagAtSource, "record is", "records are") + " left to read at the source, "
                                + lagAtTarget
                                + " at the target (list a topic with transactions in transactionalTopics)");
            } else {
                judgeByPartialSamples();
            }
        }

        /** Returns whether the sample shows what follows a committed offset. If it does not, adds a finding. */
        private boolean checkSampled(ClusterEvidence cluster, LogSample sample, long commit) {
            if (sample.next(commit).isPresent() || sample.isCompleteFrom(commit)) {
                return true;
            }
            List<Gap> gaps = cluster.records().isComplete()
                    ? List.of(new Gap("record at offset " + commit, Gap.Category.NOT_ASKED, "it was not read"))
                    : cluster.records().gaps().subList(0, 1);
            findings.addUnverified(subject, Gaps.describe(gaps), "Give the observer of each cluster a consumer");
            return false;
        }

        /**
         * Decides from partial samples. The group skips nothing if it resumes at or before the equivalent offset, or at the copy of a
         * record that is not after its position at the source. It does skip if an unconsumed record precedes the original of the record at
         * which it resumes. Otherwise only the counts are left as evidence.
         */
        private void judgeByPartialSamples() {
            Optional<Long> original = nextAtTarget.flatMap(log::originalOf).map(RecordStamp::offset);
            List<RecordStamp> skipped = unconsumed.stream()
                    .filter(record -> record.offset() < original.orElse(0L) && !log.mayBeCompacted(record))
                    .toList();
            if (equivalentOffset.filter(offset -> targetOffset <= offset).isPresent()
                    || original.filter(offset -> offset <= sourceOffset).isPresent()) {
                checkRepeats();
            } else if (!skipped.isEmpty()) {
                reportSkipped(skipped, "");
            } else if (log.countable && countIsConfirmed()) {
                checkRepeats();
            } else {
                reportUndecided("its next records could not be matched in the samples of both clusters");
            }
        }

        /**
         * Records that the mirror wrote twice can make up for skipped ones, so a sufficient count needs more evidence: both logs end at the
         * same offset, or timestamps show that the group resumes before its next record of the source.
         */
        private boolean countIsConfirmed() {
            return log.source.log().end() == log.target.log().end()
                    || (nextAtTarget.isPresent()
                            && nextAtSource.isPresent()
                            && log.precedes(
                                    nextAtTarget.get(), nextAtSource.get().timestamp()));
        }

        /**
         * Reports that the group would skip records. The finding is only undecided if the group resumes at the start of the copy and all
         * those records have expired.
         */
        private void reportSkipped(List<RecordStamp> skipped, String counts) {
            String seen = nextAtTarget
                            .map(record -> "would skip records: it resumes at " + record.describe())
                            .orElse("nothing is left to read")
                    + " at the target, but " + skipped.getFirst().describe() + " at the source is unread" + counts;
            String consume = "Let the group read these records at the source";
            if (targetOffset <= log.target.log().start() && skipped.stream().allMatch(log::isExpired)) {
                findings.addUndecided(
                        log.topic, subject, seen + "; that record has expired", consume + ", or use acceptUnknown");
            } else if (log.target.isCompleteFrom(0) && !skipped.stream().allMatch(log::isCopied)) {
                findings.addViolation(subject, seen, consume + ", or mirror them: the copy lacks some");
            } else {
                findings.addViolation(
                        subject,
                        seen,
                        resetRemedy()
                                .orElse(
                                        "Reset the group at the target to an earlier offset; a larger sampleSize of both observers lets the check name it"));
            }
        }

        /**
         * For a group that skips nothing, measures by timestamps how much it would reprocess, and reports it if that exceeds the budget.
         */
        private void checkRepeats() {
            // Nothing is reprocessed if nothing is left to read, or if the group resumes at or after the equivalent
            // offset.
            if (nextAtTarget.isEmpty()
                    || equivalentOffset
                            .filter(offset -> nextAtTarget.get().offset() >= offset)
                            .isPresent()) {
                return;
            }
            // A group with changelogs is a Kafka Streams application with state. If the equivalent offset is unknown,
            // an equal lag in both clusters is taken to mean that it repeats no record.
            boolean equalLag = log.countable
                    && log.source.log().end() - sourceOffset == log.target.log().end() - targetOffset;
            if (!changelogs.isEmpty() && (equivalentOffset.isPresent() || !equalLag)) {
                reportRepeatsIntoState();
            }
            // If the target may have replaced the timestamps, measure from the original record's timestamp.
            Optional<RecordStamp> from = log.restamped ? nextAtTarget.flatMap(log::originalOf) : nextAtTarget;
            Optional<RecordStamp> to = log.source
                    .next(sourceOffset)
                    .or(log.source.log()::lastRecord)
                    .or(log.target.log()::lastRecord);
            if (to.isEmpty()) {
                reportUndecided("the group has no lag at the source, and the newest record could not be read");
            } else if (from.isEmpty() || !from.get().hasTimestamp() || !to.get().hasTimestamp()) {
                reportUndecided("it skips nothing, but how much it would reprocess is unknown");
            } else {
                Duration repeated = Duration.between(
                                from.get().timestamp(), to.get().timestamp())
                        .abs();
                Duration budget = cutover.settings().repeatBudget();
                if (repeated.compareTo(budget) > 0) {
                    findings.addViolation(
                            subject,
                            "would reprocess " + Text.duration(repeated) + " of records, from "
                                    + from.get().timestamp() + "; the budget is " + Text.duration(budget),
                            resetRemedy().orElse("Let the group catch up at the source, lower offset.lag.max")
                                    + ", or raise repeatBudget");
                }
                longestRepeat = repeated.compareTo(longestRepeat) > 0 ? repeated : longestRepeat;
            }
        }

        /**
         * Reports that a Kafka Streams application may apply records to its state twice. This is undecided rather than a violation, because
         * only its owner knows whether the application's updates are idempotent.
         */
        private void reportRepeatsIntoState() {
            findings.addUndecided(
                    log.topic,
                    subject,
                    "resumes at offset " + targetOffset
                            + " at the target, so Kafka Streams may count records twice: its state ("
                            + Text.list(changelogs) + ") already includes those before offset " + sourceOffset
                            + " of the source",
                    resetRemedy().orElse("Let the application catch up at the source, and stop it again")
                            + ", or use acceptUnknown if repeats do not change its state");
        }

        private void reportUndecided(String why) {
            boolean undated = Stream.concat(nextAtSource.stream(), nextAtTarget.stream())
                    .anyMatch(record -> !record.hasTimestamp());
            findings.addUndecided(
                    log.topic,
                    subject,
                    why
                            + (undated ? "; a record to compare has no timestamp" : "")
                            + (log.restamped ? "; the target's brokers may have set the timestamps" : ""),
                    resetRemedy().map(text -> text + ", or use acceptUnknown").orElse(MirroredLog.READ_MORE));
        }

        private Optional<String> resetRemedy() {
            return equivalentOffset
                    .filter(offset -> offset != targetOffset)
                    .map(offset -> "Reset the group at the target to offset " + offset);
        }
    }
}
