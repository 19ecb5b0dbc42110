// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.position;

import io.quorate.internal.text.Text;
import io.quorate.internal.topic.ByPartition;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.ChangeResult;
import io.quorate.result.OperationResult.Changed;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * What {@link LogStartCommits} did for one group.
 *
 * @param groupId the group
 * @param committed the log start offsets that the group was given
 * @param kept the valid commits that the group already had in the other partitions
 * @param problem why the group may still lack a valid commit in a partition that is in neither map; its kind is {@code CONFLICT} if the
 *     group has members
 */
public record LogStartCommit(
        String groupId, Map<TopicPartition, Long> committed, Map<TopicPartition, Long> kept, Optional<Reason> problem) {
    public LogStartCommit {
        committed = ByPartition.sorted(committed);
        kept = ByPartition.sorted(kept);
    }

    /** Returns this as a step of a result, which fails if there is a problem. */
    public ChangeResult toResult() {
        String group = "Group " + Text.printable(groupId);
        String done = committed.isEmpty()
                ? group + " needed no move."
                : group + " was moved to the start of "
                        + Text.named(
                                "partition",
                                committed.keySet().stream()
                                        .map(TopicPartition::toString)
                                        .toList()) + ".";
        Optional<Reason> failure = problem.map(reason -> reason.withMessage(
                group + " was not moved to the log start, and may skip records: " + reason.message()));
        List<Problem> problems = List.copyOf(failure.stream().toList());
        return new ChangeResult(
                new Subject.Group(groupId),
                Changed.of(committed.size(), problems),
                failure.map(reason -> (committed.isEmpty() ? "" : done + "\n") + reason.message())
                        .orElse(done),
                problems,
                List.of());
    }
}
