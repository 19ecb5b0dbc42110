// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.ClusterReadException;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ListingVisibility;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.TextTable;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/** Reads one group by its id for {@link ConsumerGroups}, and formats it as a table. */
final class SingleGroupReader {
    private final AdminCalls calls;
    private final Function<TopicScope, GroupReader> readerOfScope;

    SingleGroupReader(AdminCalls calls, Function<TopicScope, GroupReader> readerOfScope) {
        this.calls = calls;
        this.readerOfScope = readerOfScope;
    }

    Observed<ConsumerGroup> read(String groupId) {
        GroupListings.Found found = new GroupListings(calls).find(Set.of(groupId));
        Observed<Map<String, ListedGroup>> listed = found.listed();
        if (!listed.orElse(Map.of()).containsKey(groupId)) {
            // A listing silently leaves out a group that is denied, or whose coordinator is offline. A request for its
            // offsets reports those errors, and so tells them from a group that does not exist.
            List<Gap> commitGaps = new ListingVisibility(calls.briefly()).hasNoGroups()
                    ? List.of()
                    : new ResetReader(calls, FeatureContext.withDefaults(calls.admin()))
                            .readCommits(groupId)
                            .gaps();
            return Observed.unavailable(
                    Stream.concat(commitGaps.stream(), listed.gaps().stream().filter(gap -> !gap.needsNewerClient()))
                            .findFirst()
                            .orElse(missingGroupGap(groupId)));
        }
        var scope = new TopicScope(
                TopicScope.Extent.READ_BY_GROUPS, found.descriptions().knownAssignedTopics());
        Observed<Map<String, ConsumerGroup>> read = readerOfScope
                .apply(scope)
                .read(listed.orElse(Map.of()), List.of(), found.descriptions(), calls.leaders(List.of()));
        ConsumerGroup group = read.orElse(Map.of()).get(groupId);
        return group == null ? Observed.unavailable(missingGroupGap(groupId)) : Observed.of(group, read.gaps());
    }

    private static Gap missingGroupGap(String groupId) {
        return new Gap(
                Gap.Category.VANISHED,
                Reason.of(
                        GroupIdNotFoundException.class,
                        new Subject.Group(groupId),
                        "it does not exist; check the name and the cluster"));
    }

    String table(String groupId) {
        return table(read(groupId));
    }

    String tableOrThrow(String groupId) {
        Observed<ConsumerGroup> observed = read(groupId);
        Observed<?> needed =
                observed.value().isPresent() ? observed.value().get().partitions() : observed;
        if (needed.value().isEmpty()) {
            throw new ClusterReadException(needed.gaps().getFirst(), null);
        }
        return table(observed);
    }

    private String table(Observed<ConsumerGroup> observed) {
        Set<Gap> gaps = new LinkedHashSet<>(observed.gaps());
        return observed.value().map(group -> table(group, gaps)).orElse("")
                + gaps.stream()
                        .map(gap -> Lines.terminated("Could not read " + gap.describe()))
                        .collect(Collectors.joining());
    }

    private String table(ConsumerGroup group, Set<Gap> gaps) {
        ListedGroup listed = new ListedGroup(group.groupId(), group.type(), "", group.phase());
        Map<TopicPartition, GroupPartition> partitions = group.partitions().orElse(Map.of());
        LogRanges ends = LogRanges.ask(calls.leaders(List.of()), partitions.keySet());
        List<GroupMember> members = new ArrayList<>();
        new DescribedGroups(calls).read(List.of(listed)).values().forEach(described -> {
            described.value().ifPresent(found -> members.addAll(found.members()));
            gaps.addAll(described.gaps());
        });
        // Members of a share group share partitions.
        Map<TopicPartition, List<GroupMember>> owners = new HashMap<>();
        members.forEach(member -> member.assignment()
                .forEach(partition -> owners.computeIfAbsent(partition, _ -> new ArrayList<>())
                        .add(member)));
        TextTable table = new TextTable(
                "TOPIC", "PARTITION", "CURRENT-OFFSET", "LOG-END-OFFSET", "LAG", "CONSUMER-ID", "HOST", "CLIENT-ID");
        partitions.forEach((partition, one) -> {
            Observed<ResetObservation.Range> log = ends.range(partition);
            gaps.addAll(log.gaps());
            List<GroupMember> owner = owners.getOrDefault(partition, List.of());
            table.addRow(
                    partition.topic(),
                    partition.partition(),
                    one.commit().map(commit -> String.valueOf(commit.offset())).orElse("-"),
                    log.value().map(range -> String.valueOf(range.end())).orElse("?"),
                    lag(one.lag()),
                    joined(owner, GroupMember::memberId),
                    joined(owner, GroupMember::host),
                    joined(owner, GroupMember::clientId));
        });
        members.stream()
                .filter(member -> member.assignment().isEmpty())
                .forEach(member ->
                        table.addRow("-", "-", "-", "-", "-", member.memberId(), member.host(), member.clientId()));
        return group.describe() + "\n" + table.text();
    }

    private static String joined(List<GroupMember> members, Function<GroupMember, String> field) {
        return members.isEmpty() ? "-" : members.stream().map(field).collect(Collectors.joining(","));
    }

    private static String lag(PartitionLag lag) {
        return switch (lag) {
            case PartitionLag.Lag known -> String.valueOf(known.offsets());
            case PartitionLag.BelowLogStart below -> below.remaining() + " (" + below.lost() + " lost)";
            case PartitionLag.BeyondLogEnd beyond -> "-" + beyond.missing();
            case PartitionLag.NoCommit _ -> "-";
            case PartitionLag.EndUnknown _ -> "?";
        };
    }
}
