// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import io.quorate.backup.LogRange;
import io.quorate.backup.plan.RestoreItem;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreStep.CommitLogStarts;
import io.quorate.cluster.Gap;
import io.quorate.internal.position.LogStartCommit;
import io.quorate.internal.position.LogStartCommits;
import io.quorate.problem.Reason;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Commits the log starts of a restore for {@link ClusterRestore}, after all its other steps. */
final class LogStartWrites {
    private final Map<String, CommitLogStarts> stepsByGroup = new TreeMap<>();

    /**
     * Takes the steps of both plans. The current one knows what has expired since the review. A step that only the reviewed one has is
     * still tried, because its group may have got members instead of a commit.
     */
    LogStartWrites(RestorePlan reviewed, RestorePlan current) {
        Stream.concat(reviewed.writes().stream(), current.writes().stream()).forEach(step -> {
            if (step instanceof CommitLogStarts starts) {
                stepsByGroup.merge(starts.group(), starts, LogStartWrites::merge);
            }
        });
    }

    private static CommitLogStarts merge(CommitLogStarts reviewed, CommitLogStarts current) {
        Map<TopicPartition, LogRange> expired = new HashMap<>(reviewed.expired());
        expired.putAll(current.expired());
        return new CommitLogStarts(
                current.group(),
                Stream.concat(reviewed.partitions().stream(), current.partitions().stream())
                        .toList(),
                expired);
    }

    /** Leaves out the topics whose own step has failed, because their partitions may not exist, and returns a result for each group. */
    List<RestoreStepResult> write(LogStartCommits commits, Collection<RestoreStepResult> otherResults) {
        Set<RestoreItem> failed = otherResults.stream()
                .filter(result -> !result.isSuccess())
                .map(result -> result.step().item())
                .collect(Collectors.toSet());
        Map<String, List<TopicPartition>> partitions = new HashMap<>();
        stepsByGroup.forEach((id, step) -> partitions.put(
                id,
                step.partitions().stream()
                        .filter(partition -> !failed.contains(new RestoreItem.OfTopic(partition.topic())))
                        .toList()));
        return commits.commit(partitions).stream().map(this::toResult).toList();
    }

    private RestoreStepResult toResult(LogStartCommit commit) {
        CommitLogStarts step = Objects.requireNonNull(stepsByGroup.get(commit.groupId()));
        if (commit.problem().isPresent()) {
            Reason problem = commit.problem().get();
            return new RestoreStepResult.Failed(
                    step,
                    new Gap(
                            Gap.Category.FAILED,
                            problem.withMessage(
                                    problem.message()
                                            + "; the group may skip records, so before you start it, reset it to earliest in these partitions (GroupChanges)")));
        }
        if (commit.committed().isEmpty()) {
            return commit.kept().size() == step.partitions().size()
                    ? new RestoreStepResult.AlreadyDone(step)
                    : new RestoreStepResult.NotTried(step);
        }
        Map<TopicPartition, LogRange> expired = new HashMap<>(step.expired());
        expired.keySet().retainAll(commit.committed().keySet());
        return new RestoreStepResult.Done(
                new CommitLogStarts(step.group(), List.copyOf(commit.committed().keySet()), expired));
    }
}
