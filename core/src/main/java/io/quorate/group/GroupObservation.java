// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.internal.UncommittedLog;
import io.quorate.internal.gap.Observations;
import io.quorate.internal.topic.ByPartition;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * What {@link GroupReader} has read of a group before it reads the log offsets: its listing, members and committed offsets.
 *
 * @param partitions the partitions that have a committed offset or are assigned to a member
 */
record GroupObservation(
        ListedGroup listed,
        Observed<GroupDescription> description,
        Observed<Map<TopicPartition, GroupCommits.Commit>> commits,
        Set<TopicPartition> partitions) {
    /** Marks a group whose lag was skipped on purpose. {@link GroupReader} leaves it out of the gaps of the whole result. */
    static final Gap NO_READER = new Gap("lag", Gap.Category.NOT_ASKED, "the group reads none of the selected topics");

    static GroupObservation of(
            ListedGroup listed,
            Observed<GroupDescription> description,
            Observed<Map<TopicPartition, GroupCommits.Commit>> commits) {
        return new GroupObservation(listed, description, commits, partitions(description, commits));
    }

    private static Set<TopicPartition> partitions(
            Observed<GroupDescription> description, Observed<Map<TopicPartition, GroupCommits.Commit>> commits) {
        if (commits.value().isEmpty()) {
            return Set.of();
        }
        Set<TopicPartition> committed = commits.value().get().keySet();
        Set<TopicPartition> all = new HashSet<>();
        for (GroupMember member :
                description.value().map(GroupDescription::members).orElse(List.of())) {
            if (!committed.containsAll(member.assignment())) {
                all.addAll(member.assignment());
            }
        }
        // Every assigned partition has a commit, so the committed ones need no copy.
        if (all.isEmpty()) {
            return committed;
        }
        all.addAll(committed);
        return all;
    }

    String id() {
        return listed.groupId();
    }

    /** Drops the partitions of a group that is known to read none of the topics. */
    GroupObservation withoutLagUnlessReaderOf(Set<String> topics) {
        boolean mayRead = !description.isComplete()
                || !commits.isComplete()
                || partitions.stream().anyMatch(partition -> topics.contains(partition.topic()));
        return mayRead ? this : of(listed, description, Observed.unavailable(NO_READER));
    }

    /** Drops the assigned partitions that are outside the scope. The commits have been read within it. */
    GroupObservation within(TopicScope scope) {
        return partitions.stream().allMatch(scope::includes)
                ? this
                : new GroupObservation(
                        listed,
                        description,
                        commits,
                        partitions.stream().filter(scope::includes).collect(Collectors.toSet()));
    }

    /** Whether the coordinator has answered that it has no such group of the listed type. */
    boolean wasNotFound() {
        return DescribedGroups.isNotFound(description) || DescribedGroups.isNotFound(commits);
    }

    /** The same partitions with commits that were read later. */
    GroupObservation withCommits(Observed<Map<TopicPartition, GroupCommits.Commit>> later) {
        return new GroupObservation(listed, description, later, partitions);
    }

    ConsumerGroup toConsumerGroup(LogRanges ends, PartitionCounts counts) {
        return new ConsumerGroup(
                id(),
                description.value().map(GroupDescription::type).orElse(listed.type()),
                description.value().map(GroupDescription::phase).orElse(listed.phase()),
                description
                        .value()
                        .map(described -> OptionalInt.of(described.members().size()))
                        .orElse(OptionalInt.empty()),
                // Without the description, partitions that are assigned and have no commit are missing.
                Observations.flatMap(
                        commits,
                        offsets -> Observed.of(
                                lagByPartition(offsets, ends, counts),
                                Stream.concat(description.gaps().stream(), commits.gaps().stream())
                                        .toList())),
                description.value().map(GroupObservation::assignedTopics));
    }

    /** Returns the readable logs of the partitions without a commit. {@code ranges} must cover all partitions of {@code withLag}. */
    List<UncommittedLog> uncommittedLogs(ConsumerGroup withLag, LogRanges ranges) {
        List<UncommittedLog> logs = new ArrayList<>();
        withLag.partitions().orElse(Map.of()).forEach((partition, position) -> {
            if (position.lag() instanceof PartitionLag.NoCommit) {
                boolean assigned = description.value().stream()
                        .flatMap(described -> described.members().stream())
                        .anyMatch(member -> member.assignment().contains(partition));
                ranges.range(partition)
                        .value()
                        .ifPresent(
                                range -> logs.add(new UncommittedLog(partition, assigned, range.start(), range.end())));
            }
        });
        return logs;
    }

    static Set<String> assignedTopics(GroupDescription description) {
        Set<String> topics = new HashSet<>();
        description
                .members()
                .forEach(member -> member.assignment().forEach(partition -> topics.add(partition.topic())));
        return topics;
    }

    private Map<TopicPartition, GroupPartition> lagByPartition(
            Map<TopicPartition, GroupCommits.Commit> offsets, LogRanges ends, PartitionCounts counts) {
        Map<TopicPartition, GroupPartition> progress = new TreeMap<>(ByPartition.ORDER);
        counts.otherPartitionsOfSameTopics(offsets.keySet())
                .forEach(partition ->
                        progress.put(partition, new GroupPartition(Optional.empty(), new PartitionLag.NoCommit())));
        for (TopicPartition partition : partitions) {
            GroupCommits.Commit found = offsets.get(partition);
            progress.put(
                    partition,
                    found == null || found.commit().isEmpty()
                            ? new GroupPartition(Optional.empty(), lagWithoutCommit(found))
                            : new GroupPartition(
                                    found.commit(),
                                    found.pending()
                                            ? lagOfPendingCommit(partition)
                                            : correctShareLag(
                                                    ends.lag(
                                                            partition,
                                                            found.commit().get().offset()),
                                                    found.lag())));
        }
        return progress;
    }

    private static PartitionLag lagWithoutCommit(GroupCommits.@Nullable Commit found) {
        return found != null && found.hiddenBy().isPresent()
                ? new PartitionLag.EndUnknown(found.hiddenBy().get())
                : new PartitionLag.NoCommit();
    }

    /**
     * Corrects the lag of a share group with the lag that the brokers report, which excludes acknowledged records and so can be less than
     * the distance to the log end. Other groups have no reported lag, and theirs stays unchanged.
     */
    private static PartitionLag correctShareLag(PartitionLag toEnd, OptionalLong reportedLag) {
        if (toEnd instanceof PartitionLag.BelowLogStart below && reportedLag.isPresent()) {
            // The stored start offset trails the acknowledgements, and only unacknowledged records can be lost.
            long lost = Math.min(below.lost(), reportedLag.getAsLong() - below.remaining());
            return lost > 0
                    ? new PartitionLag.BelowLogStart(lost, below.remaining())
                    : new PartitionLag.Lag(Math.max(0, reportedLag.getAsLong()));
        }
        return toEnd instanceof PartitionLag.Lag && reportedLag.isPresent()
                ? new PartitionLag.Lag(Math.max(0, reportedLag.getAsLong()))
                : toEnd;
    }

    private PartitionLag lagOfPendingCommit(TopicPartition partition) {
        return new PartitionLag.EndUnknown(new Gap(
                new Subject.Part("offset", new Subject.GroupOffset(id(), partition)),
                Gap.Category.FAILED,
                "the last commit is below the log start, but a transactional commit is pending;"
                        + " records may be lost if that transaction is aborted"));
    }
}
