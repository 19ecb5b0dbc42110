// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.internal.UncommittedLog;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.ListingVisibility;
import io.quorate.internal.gap.Observations;
import io.quorate.internal.gap.UnknownGroups;
import io.quorate.internal.topic.ByPartition;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Reads groups with their lag, for {@link ConsumerGroups}. It lists the groups, then reads their members and committed offsets, and only
 * then the start and end offsets of the logs.
 */
final class GroupReader {
    /** Classic consumers, and groups that only commit: a group without members has no protocol. */
    private static final Set<String> CONSUMER_PROTOCOLS = Set.of("consumer", "");

    /** The types that are read only on request. They are names, because older clients lack the constants. */
    private static final Set<String> NEWER_TYPES = Set.of("SHARE", "STREAMS");

    private final AdminCalls calls;
    private final Predicate<String> readCommitted;

    private final UnaryOperator<GroupObservation> selection;
    private final TopicScope scope;
    private final @Nullable BiConsumer<String, UncommittedLog> uncommittedLogListener;

    GroupReader(
            AdminCalls calls,
            Predicate<String> readCommitted,
            UnaryOperator<GroupObservation> selection,
            TopicScope scope,
            @Nullable BiConsumer<String, UncommittedLog> uncommittedLogListener) {
        this.uncommittedLogListener = uncommittedLogListener;
        this.selection = selection;
        this.scope = scope;
        this.calls = calls;
        this.readCommitted = readCommitted;
    }

    /**
     * Lists the groups that consume partitions; share and Streams groups only with {@code everyType}. The filter runs here, because brokers
     * before 3.8 refuse to filter by type.
     */
    static Observed<Map<String, ListedGroup>> listConsumingGroups(
            AdminCalls calls, Predicate<String> wanted, boolean everyType, LeaderCalls leaders) {
        Set<String> unknown = new TreeSet<>();
        Observed<Map<String, ListedGroup>> all = new GroupListings(calls, unknown::add).readAll(wanted, leaders);
        unknown.removeIf(wanted.negate());
        return Observations.flatMap(all, groups -> {
            Map<String, ListedGroup> listed = new TreeMap<>(groups);
            listed.values()
                    .removeIf(group -> NEWER_TYPES.contains(group.type().name())
                            ? !everyType
                            // Workers of Connect are classic groups that read no partitions.
                            : !CONSUMER_PROTOCOLS.contains(group.protocol()));
            // An old client lists all consumer groups, so its gap matters only if every type is wanted.
            List<Gap> gaps = new ArrayList<>(all.gaps());
            gaps.removeIf(gap -> !everyType && gap.needsNewerClient());
            if (everyType && !unknown.isEmpty()) {
                gaps.add(UnknownGroups.gapFor(unknown));
            }
            return Observed.of(listed, gaps);
        });
    }

    /** Leaves out the groups that have been deleted since they were listed. */
    Observed<Map<String, ConsumerGroup>> read(
            Map<String, ListedGroup> listed, List<Gap> listingGaps, DescribedGroups descriptions, LeaderCalls leaders) {
        boolean checksForHiddenTopics = scope.extent() != TopicScope.Extent.NAMED && !listed.isEmpty();
        if (checksForHiddenTopics) {
            leaders.describeWithNextTopics(Set.of(ListingVisibility.UNUSED_NAME));
        }
        List<GroupObservation> observed = readDescriptionsAndCommits(listed, descriptions, leaders);

        // Request the log offsets only after all commits have arrived, or a busy group could seem ahead of its log.
        Set<String> committedTopics = new HashSet<>();
        for (GroupObservation group : observed) {
            group.commits().orElse(Map.of()).keySet().forEach(partition -> committedTopics.add(partition.topic()));
        }
        PartitionCounts counts = PartitionCounts.ask(leaders, committedTopics);
        Map<IsolationLevel, LogRanges> ends = askForLogRanges(observed, counts, leaders);

        List<Gap> gaps = new ArrayList<>(listingGaps);
        gaps.addAll(counts.gaps());
        if (checksForHiddenTopics) {
            new ListingVisibility(calls, leaders).findHiddenCommitsGap().ifPresent(gaps::add);
        }
        Map<String, ConsumerGroup> groups = new TreeMap<>();
        for (GroupObservation group : observed) {
            LogRanges ranges = Objects.requireNonNull(ends.get(isolation(group.id())));
            ConsumerGroup withLag = group.toConsumerGroup(ranges, counts);
            groups.put(group.id(), withLag);
            if (uncommittedLogListener != null) {
                for (UncommittedLog log : group.uncommittedLogs(withLag, ranges)) {
                    uncommittedLogListener.accept(group.id(), log);
                }
            }
        }
        // A group may commit and then delete what it has read, as Kafka Streams does. Only a commit that was read
        // after the log start proves a loss, and it must in turn be compared with a later end.
        List<GroupObservation> suspects = observed.stream()
                .filter(group -> isBelowLogStart(Objects.requireNonNull(groups.get(group.id()))))
                .toList();
        for (GroupObservation group : rereadChangedCommits(suspects, ends, leaders)) {
            IsolationLevel isolation = isolation(group.id());
            LogRanges later =
                    Objects.requireNonNull(ends.get(isolation)).withLaterEnds(leaders, group.partitions(), isolation);
            groups.put(group.id(), group.toConsumerGroup(later, counts));
        }
        groups.values().forEach(group -> gaps.addAll(group.partitions().gaps()));
        // Lag that the selection skipped does not make the result incomplete.
        gaps.removeIf(GroupObservation.NO_READER::equals);
        return Observed.of(Collections.unmodifiableMap(groups), gaps);
    }

    private List<GroupObservation> readDescriptionsAndCommits(
            Map<String, ListedGroup> listed, DescribedGroups described, LeaderCalls leaders) {
        Map<String, Supplier<Observed<GroupDescription>>> descriptions = described.ask(listed.values());
        var commits = new GroupCommits(calls).read(listed, leaders, scope);
        List<GroupObservation> observed = new ArrayList<>();
        listed.forEach((id, listing) -> observed.add(GroupObservation.of(
                        listing, awaitReply(descriptions.get(id), id), commits.getOrDefault(id, unanswered(id)))
                .within(scope)));
        Set<String> deleted = new GroupListings(calls)
                .findDeleted(observed.stream()
                        .filter(GroupObservation::wasNotFound)
                        .map(GroupObservation::listed)
                        .toList());
        observed.removeIf(group -> deleted.contains(group.id()));
        // If the caller selected topics, this drops the partitions of groups that read none of them.
        observed.replaceAll(selection);
        return observed;
    }

    private Map<IsolationLevel, LogRanges> askForLogRanges(
            List<GroupObservation> observed, PartitionCounts counts, LeaderCalls leaders) {
        Map<IsolationLevel, ByPartition<TopicPartition>> wanted = new EnumMap<>(IsolationLevel.class);
        for (GroupObservation group : observed) {
            ByPartition<TopicPartition> partitions =
                    wanted.computeIfAbsent(isolation(group.id()), _ -> new ByPartition<>());
            group.partitions().forEach(partition -> partitions.put(partition, partition));
        }
        if (uncommittedLogListener != null) {
            // The partitions that have neither a commit nor an owner join the same requests.
            for (GroupObservation group : observed) {
                ByPartition<TopicPartition> partitions = Objects.requireNonNull(wanted.get(isolation(group.id())));
                counts.otherPartitionsOfSameTopics(
                                group.commits().orElse(Map.of()).keySet())
                        .forEach(partition -> partitions.put(partition, partition));
            }
        }
        Map<IsolationLevel, LogRanges> ends = new EnumMap<>(IsolationLevel.class);
        wanted.forEach(
                (isolation, partitions) -> ends.put(isolation, LogRanges.ask(leaders, partitions.values(), isolation)));
        return ends;
    }

    private static boolean isBelowLogStart(ConsumerGroup group) {
        return group.partitions().orElse(Map.of()).values().stream()
                .anyMatch(partition -> partition.lag() instanceof PartitionLag.BelowLogStart);
    }

    /** Reads the commits again, and returns the groups whose answer differs. */
    private List<GroupObservation> rereadChangedCommits(
            List<GroupObservation> groups, Map<IsolationLevel, LogRanges> ends, LeaderCalls leaders) {
        if (groups.isEmpty()) {
            return List.of();
        }
        var commits = SettledCommits.read(
                calls,
                groups.stream().collect(Collectors.toMap(GroupObservation::id, GroupObservation::listed)),
                id -> Objects.requireNonNull(ends.get(isolation(id))),
                leaders,
                scope);
        List<GroupObservation> changed = new ArrayList<>();
        for (GroupObservation group : groups) {
            var later = commits.getOrDefault(group.id(), group.commits());
            if (!later.equals(group.commits())) {
                changed.add(group.withCommits(later));
            }
        }
        return changed;
    }

    private IsolationLevel isolation(String groupId) {
        return readCommitted.test(groupId) ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    }

    private static <T> Observed<T> awaitReply(@Nullable Supplier<Observed<T>> asked, String groupId) {
        return asked == null ? unanswered(groupId) : asked.get();
    }

    private static <T> Observed<T> unanswered(String groupId) {
        return Observed.unavailable(
                new Gap(new Subject.Group(groupId), Gap.Category.NOT_ASKED, "missing from the client's response"));
    }
}
