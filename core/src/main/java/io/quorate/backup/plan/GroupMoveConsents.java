// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.LogRange;
import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.StreamsApplications;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.topic.Risk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Asks for the consents that {@link OffsetRules} needs to move a group to a position that it has found. They are no terms of a ticket,
 * because a ticket without them must stay valid, and the facts already name each move.
 */
final class GroupMoveConsents {
    private static final List<Risk> SKIPPING = List.of(Risk.SKIPPED_RECORDS);
    private static final List<Risk> COUNTING_TWICE = List.of(Risk.PRODUCER_BREAK);

    private final ClusterBackup backup;
    private final RestoreTarget target;
    private final RestoreOptions options;
    private final StreamsApplications streams;

    GroupMoveConsents(ClusterBackup backup, RestoreTarget target, RestoreOptions options) {
        this.backup = backup;
        this.target = target;
        this.options = options;
        this.streams = new StreamsApplications(
                backup.groups().orElse(Map.of()).keySet(),
                target.state().topics().orElse(Map.of()).keySet());
    }

    /** Adds the commits of a stopped group, and refuses those that lack their consent. */
    void commitOrRefuse(RestoreStep.CommitOffsets step, Steps steps) {
        Map<TopicPartition, CommittedOffset> commits = new HashMap<>(step.commits());
        step.commits()
                .forEach((partition, commit) -> findSkip(step, partition, commit.offset())
                        .ifPresent(reason -> {
                            if (!acceptOrRefuseSkip(step, partition, reason, steps)) {
                                commits.remove(partition);
                            }
                        }));
        Map<TopicPartition, Long> before = new HashMap<>(step.before());
        before.keySet().retainAll(commits.keySet());
        if (!commits.isEmpty()) {
            commitOrRefuseRepeats(new RestoreStep.CommitOffsets(step.group(), commits, before, step.typeName()), steps);
        }
    }

    private Optional<String> findSkip(RestoreStep.CommitOffsets step, TopicPartition partition, long offset) {
        Long current = step.before().get(partition);
        Optional<LogRange> log =
                Optional.ofNullable(target.logs().get(partition)).flatMap(Observed::value);
        if (log.isEmpty() || (current != null && current >= offset)) {
            return Optional.empty();
        }
        if (isSameTopic(partition)) {
            return current != null && log.get().contains(current) && !isAskedFor(step.group())
                    ? Optional.of("it may have been rewound on purpose, and moving it from " + current
                            + " to the saved offset " + offset + " skips the records between them")
                    : Optional.empty();
        }
        return Optional.ofNullable(backup.groups().orElse(Map.of()).get(step.group()))
                .map(group -> group.offsets().orElse(Map.of()).get(partition))
                .filter(saved -> options.offsets() == OffsetRestore.BY_TIMESTAMP
                        && new AppendTimeBound(backup, target)
                                .isBeyondSavedPosition(partition, saved, log.get(), offset))
                .map(_ -> "the copy has LogAppendTime, and offset " + offset
                        + " may skip records, because it may have more records before it than the group had read");
    }

    /** A caller who restores only offsets, or names the group, wants it to be at the saved offsets. */
    private boolean isAskedFor(String groupId) {
        return options.sections().equals(Set.of(RestoreSection.OFFSETS))
                || options.selection()
                        .filter(only -> only.groups().contains(groupId))
                        .isPresent();
    }

    /** Only the partition is refused, so that the group still gets the commits that it lacks. An option for the group covers all its partitions. */
    private boolean acceptOrRefuseSkip(
            RestoreStep.CommitOffsets step, TopicPartition partition, String reason, Steps steps) {
        RestoreItem item = new RestoreItem.OfGroup(step.group(), Optional.of(partition));
        if (options.acceptedRisks(step.item()).containsAll(SKIPPING)
                || options.acceptedRisks(item).containsAll(SKIPPING)) {
            steps.warn(item, reason);
            return true;
        }
        Reason refusal = Reason.of(Problem.Kind.NEEDS_CONSENT, item.subject(), reason);
        if (options.skips(step.item()) || options.skips(item)) {
            steps.addSkipped(item, refusal);
        } else {
            String otherWay = isSameTopic(partition)
                    ? "to leave the group alone, name what you restore with RestoreOptions.Builder.only"
                    : "reset the group (GroupChanges) to where it should resume";
            steps.refuse(item, refusal, otherWay + "; or, " + steps.askForConsent(step.item(), SKIPPING));
        }
        return false;
    }

    /** Even a group without lag repeats a record if its offsets are found by timestamp, because its saved time is that of the last record. */
    private void commitOrRefuseRepeats(RestoreStep.CommitOffsets step, Steps steps) {
        List<String> changelogs = streams.changelogs(step.group());
        if (options.offsets() != OffsetRestore.BY_TIMESTAMP
                || changelogs.isEmpty()
                || step.commits().keySet().stream().allMatch(this::isSameTopic)) {
            steps.add(step);
            return;
        }
        String reason = "offsets found by timestamp may repeat records that its state (" + Text.list(changelogs)
                + ") already includes, so Kafka Streams may count them twice";
        String reset = "before you start it, reset the group to its exact offsets (docs/backup.md#offsets-in-a-copy)";
        if (options.acceptedRisks(step.item()).containsAll(COUNTING_TWICE)) {
            steps.warn(step.item(), reason + "; " + reset);
            steps.add(step);
        } else {
            steps.refuse(
                    step.item(),
                    Problem.Kind.NEEDS_CONSENT,
                    reason,
                    reset + "; or, " + steps.askForConsent(step.item(), COUNTING_TWICE));
        }
    }

    private boolean isSameTopic(TopicPartition partition) {
        return target.state()
                .topic(partition.topic())
                .filter(topic -> ClusterIdentityRules.isSameTopic(backup, target, topic))
                .isPresent();
    }
}
