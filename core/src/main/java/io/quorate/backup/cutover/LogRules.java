// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.backup.cutover.internal.SeenLog;
import io.quorate.backup.cutover.internal.SeenLogs;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.ByPartition;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** Checks two rules for {@link CutoverCheck}: the source's end offsets have stopped moving, and every partition is fully mirrored. */
final class LogRules {
    private final Cutover cutover;

    LogRules(Cutover cutover) {
        this.cutover = cutover;
    }

    CutoverItem producersStopped() {
        CutoverRuleFindings findings = new CutoverRuleFindings(CutoverRule.PRODUCERS_STOPPED);
        SeenLogs logs = cutover.source().logs();
        var asked = cutover.settings().stableFor();
        if (logs.between().compareTo(asked) < 0) {
            findings.addUnverified(
                    "end offsets of the source",
                    "sampled only " + Text.duration(logs.between()) + " apart, which is too short",
                    "Sample them at least " + Text.duration(asked) + " apart");
        }
        if (cutover.checkSourceTopics(findings)) {
            findings.valueOrReportGaps("logs of the source", logs.partitions());
        }
        for (TopicPartition partition : cutover.partitions()) {
            Optional<SeenLog> log = cutover.sourceLog(partition);
            if (log.isEmpty()) {
                findings.addUnverified(partition.toString(), "its log could not be read at the source");
            } else if (log.get().firstEnd() != log.get().end()) {
                findings.addViolation(
                        partition.toString(),
                        "its end offset moved from " + log.get().firstEnd() + " to "
                                + log.get().end() + " within " + Text.duration(logs.between()),
                        "Stop its producers, or revoke their WRITE ACL");
            }
        }
        return findings.toItem(
                "the end offsets of " + Text.count(cutover.partitions().size(), "partition") + " were stable for "
                        + Text.duration(logs.between()),
                cutover.settings().accepted());
    }

    CutoverItem drained() {
        CutoverRuleFindings findings = new CutoverRuleFindings(CutoverRule.DRAINED);
        int counted = 0;
        if (cutover.checkSourceTopics(findings)) {
            findings.valueOrReportGaps(
                    "logs of the source", cutover.source().logs().partitions());
            findings.valueOrReportGaps(
                    "logs of the target", cutover.target().logs().partitions());
        }
        for (TopicPartition partition : cutover.partitions()) {
            Optional<MirroredLog> log = cutover.mirrored(partition);
            if (log.isEmpty()) {
                findings.addUnverified(
                        partition.toString(),
                        "its log could not be read at the "
                                + (cutover.sourceLog(partition).isEmpty() ? "source" : "target"));
            } else if (new DrainedPartition(cutover, partition, log.get(), findings).judge()) {
                counted++;
            }
        }
        List<String> shortened = cutover.topics().stream()
                .flatMap(topic -> cutover
                        .settings()
                        .history()
                        .apply(topic.name())
                        .map(age -> Text.duration(age) + " of " + topic.name())
                        .stream())
                .toList();
        return findings.toItem(
                "last records match in " + Text.count(cutover.partitions().size(), "partition")
                        + ", and no copy was cut too short; record counts were also compared in " + counted
                        + (shortened.isEmpty() ? "" : "; required history: " + Text.list(shortened)),
                cutover.settings().accepted());
    }

    /** Returns the partitions whose records were not all compared. An empty source has none to lose. */
    List<TopicPartition> sampledPartitions() {
        return cutover.partitions().stream()
                .filter(partition -> cutover.mirrored(partition)
                        .filter(log -> log.source.log().isEmpty() || log.areBothFullyRead())
                        .isEmpty())
                .sorted(ByPartition.ORDER)
                .toList();
    }
}
