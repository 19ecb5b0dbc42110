// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.cluster.Gap;
import io.quorate.internal.StreamsApplications;
import io.quorate.internal.text.Text;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Compares where a group resumes in both clusters. Checksums and counts decide whether it skips records; timestamps alone never do. */
final class CommitRule {
    private final Cutover cutover;
    private final Findings findings = new Findings(CutoverRule.COMMITS_NOT_AHEAD);
    private Duration longest = Duration.ZERO;

    CommitRule(Cutover cutover) {
        this.cutover = cutover;
    }

    CutoverItem judge() {
        cutover.readGroups(findings);
        int compared = 0;
        // An application loads the changelogs that the target has, whether or not this check selects them.
        var streams = new StreamsApplications(
                cutover.source().groups().orElse(Map.of()).keySet(),
                cutover.target().state().topics().orElse(Map.of()).keySet());
        for (Map.Entry<String, Map<TopicPartition, Long>> group :
                cutover.commits().entrySet()) {
            List<String> changelogs = streams.changelogs(group.getKey());
            for (Map.Entry<TopicPartition, Long> one : group.getValue().entrySet()) {
                // One that is not there is told by another rule.
                Optional<Long> there = cutover.targetCommit(group.getKey(), one.getKey());
                if (there.isPresent()) {
                    compared++;
                    String subject = "group " + group.getKey() + " in " + one.getKey();
                    cutover.mirrored(one.getKey())
                            .ifPresentOrElse(
                                    log -> new Commit(subject, log, one.getValue(), there.get(), changelogs).judge(),
                                    () -> findings.unread(subject, "its log could not be read in both clusters"));
                }
            }
        }
        return findings.item(
                Text.count(compared, "committed offset") + " compared, none is ahead; at most " + Text.duration(longest)
                        + " of records will be reprocessed",
                cutover.settings().accepted());
    }

    private final class Commit {
        private final String subject;
        private final MirroredLog log;
        private final long here;
        private final long there;
        private final List<String> changelogs;
        private final List<RecordStamp> unread;
        private final Optional<RecordStamp> next;
        private final Optional<RecordStamp> resumed;
        private final Optional<Long> exact;

        Commit(String subject, MirroredLog log, long here, long there, List<String> changelogs) {
            this.subject = subject;
            this.log = log;
            this.here = here;
            this.there = there;
            this.changelogs = changelogs;
            this.unread = log.source.from(here).stream()
                    .filter(record -> !log.isCompacted(record))
                    .toList();
            this.next = unread.stream().findFirst();
            this.resumed = log.target.next(there);
            this.exact = matchFromEnd().or(() -> next.flatMap(log::copyOf).map(RecordStamp::offset));
        }

        /** The highest offset of the target from which the group gets all its unread records. */
        private Optional<Long> matchFromEnd() {
            List<RecordStamp> copies = log.target.all();
            long offset = log.target.log().end();
            int left = unread.size();
            for (int i = copies.size() - 1; i >= 0 && left > 0; i--) {
                if (log.same(unread.get(left - 1), copies.get(i))) {
                    offset = copies.get(i).offset();
                    left--;
                }
            }
            return left == 0 && log.source.isCompleteFrom(here) ? Optional.of(offset) : Optional.empty();
        }

        void judge() {
            if (!wasRead(cutover.source(), log.source, here) || !wasRead(cutover.target(), log.target, there)) {
                return;
            }
            List<RecordStamp> skipped =
                    log.target.isCompleteFrom(there) ? log.missing(unread, log.target.from(there)) : List.of();
            long leftHere =
                    log.source.log().end() - Math.max(here, log.source.log().start());
            long leftThere = Math.max(0, log.target.log().end() - there);
            if (!skipped.isEmpty()) {
                skips(skipped, "");
            } else if (log.source.isCompleteFrom(here) && (unread.isEmpty() || log.target.isCompleteFrom(there))) {
                repeats();
            } else if (log.countable && leftThere < leftHere) {
                skips(
                        unread.stream().limit(leftHere - leftThere).toList(),
                        "; " + Text.count(leftHere, "record is", "records are") + " left to read at the source, "
                                + leftThere + " at the target (list a topic with transactions in transactionalTopics)");
            } else {
                bySamples();
            }
        }

        private boolean wasRead(SeenCluster cluster, LogSample sample, long commit) {
            if (sample.next(commit).isPresent() || sample.isCompleteFrom(commit)) {
                return true;
            }
            List<Gap> gaps = cluster.records().isComplete()
                    ? List.of(new Gap("record at offset " + commit, Gap.Kind.NOT_ASKED, "it was not read"))
                    : cluster.records().gaps().subList(0, 1);
            findings.unread(subject, Gaps.describe(gaps), "Give the observer of each cluster a consumer");
            return false;
        }

        private void bySamples() {
            Optional<Long> original = resumed.flatMap(log::originalOf).map(RecordStamp::offset);
            List<RecordStamp> skipped = unread.stream()
                    .filter(record -> record.offset() < original.orElse(0L) && !log.mayBeCompacted(record))
                    .toList();
            if (exact.filter(offset -> there <= offset).isPresent()
                    || original.filter(offset -> offset <= here).isPresent()) {
                repeats();
            } else if (!skipped.isEmpty()) {
                skips(skipped, "");
            } else if (log.countable && countIsConfirmed()) {
                repeats();
            } else {
                unknown("its next records could not be matched in the samples of both clusters");
            }
        }

        /** Records that the mirror wrote twice can make up for skipped ones, so a sufficient count needs a second sign. */
        private boolean countIsConfirmed() {
            return log.source.log().end() == log.target.log().end()
                    || (resumed.isPresent()
                            && next.isPresent()
                            && log.precedes(resumed.get(), next.get().timestamp()));
        }

        private void skips(List<RecordStamp> skipped, String counts) {
            String seen = resumed.map(record -> "would skip records: it resumes at " + record.describe())
                            .orElse("nothing is left to read")
                    + " at the target, but " + skipped.get(0).describe() + " at the source is unread" + counts;
            String consume = "Let the group read these records at the source";
            if (there <= log.target.log().start() && skipped.stream().allMatch(log::isExpired)) {
                findings.undecided(
                        log.topic, subject, seen + "; that record has expired", consume + ", or use acceptUnknown");
            } else if (log.target.isCompleteFrom(0) && !skipped.stream().allMatch(log::isCopied)) {
                findings.wrong(subject, seen, consume + ", or mirror them: the copy lacks some");
            } else {
                findings.wrong(
                        subject,
                        seen,
                        reset().orElse(
                                        "Reset the group at the target to an earlier offset; a larger sampleSize of both observers lets the check name it"));
            }
        }

        private void repeats() {
            if (resumed.isEmpty()
                    || exact.filter(offset -> resumed.get().offset() >= offset).isPresent()) {
                return;
            }
            boolean equalLag = log.countable
                    && log.source.log().end() - here == log.target.log().end() - there;
            if (!changelogs.isEmpty() && (exact.isPresent() || !equalLag)) {
                repeatsIntoState();
            }
            Optional<RecordStamp> from = log.restamped ? resumed.flatMap(log::originalOf) : resumed;
            Optional<RecordStamp> to =
                    log.source.next(here).or(log.source.log()::lastRecord).or(log.target.log()::lastRecord);
            if (to.isEmpty()) {
                unknown("the group has no lag at the source, and the newest record could not be read");
            } else if (from.isEmpty() || !from.get().hasTimestamp() || !to.get().hasTimestamp()) {
                unknown("it skips nothing, but how much it would reprocess is unknown");
            } else {
                Duration again = Duration.between(
                                from.get().timestamp(), to.get().timestamp())
                        .abs();
                Duration budget = cutover.settings().repeatBudget();
                if (again.compareTo(budget) > 0) {
                    findings.wrong(
                            subject,
                            "would reprocess " + Text.duration(again) + " of records, from "
                                    + from.get().timestamp() + "; the budget is " + Text.duration(budget),
                            reset().orElse("Let the group catch up at the source, lower offset.lag.max")
                                    + ", or raise repeatBudget");
                }
                longest = again.compareTo(longest) > 0 ? again : longest;
            }
        }

        /** Not a failure, because only its owner knows whether the application's updates are idempotent. */
        private void repeatsIntoState() {
            findings.undecided(
                    log.topic,
                    subject,
                    "resumes at offset " + there
                            + " at the target, so Kafka Streams may count records twice: its state ("
                            + Text.list(changelogs) + ") already includes those before offset " + here
                            + " of the source",
                    reset().orElse("Let the application catch up at the source, and stop it again")
                            + ", or use acceptUnknown if repeats do not change its state");
        }

        private void unknown(String why) {
            boolean undated = Stream.concat(next.stream(), resumed.stream()).anyMatch(record -> !record.hasTimestamp());
            findings.undecided(
                    log.topic,
                    subject,
                    why
                            + (undated ? "; a record to compare has no timestamp" : "")
                            + (log.restamped ? "; the target's brokers may have set the timestamps" : ""),
                    reset().map(text -> text + ", or use acceptUnknown").orElse(MirroredLog.READ_MORE));
        }

        private Optional<String> reset() {
            return exact.filter(offset -> offset != there)
                    .map(offset -> "Reset the group at the target to offset " + offset);
        }
    }
}
