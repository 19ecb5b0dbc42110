// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.ListingVisibility;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.gap.Observations;
import io.quorate.internal.records.PrecedingRecords;
import io.quorate.internal.topic.ByPartition;
import io.quorate.internal.topic.RecordTime;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.problem.Subject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads what {@link ResetDecision} needs to plan an offset reset or to check it again: the group's state, its committed offsets, and the
 * ranges of the logs. {@link GroupChanges} and {@link SingleGroupReader} also read committed offsets through it.
 */
final class ResetReader {
    private final AdminCalls calls;
    private final FeatureContext context;

    ResetReader(AdminCalls calls, FeatureContext context) {
        this.calls = calls;
        this.context = context;
    }

    /** Reads all commits before the logs, so that no commit is beyond a log end. What the groups share is read once. */
    Reading read(List<ResetRequest> requests, PrecedingRecords preceding, LeaderCalls leaders) {
        Set<String> ids = requests.stream().map(ResetRequest::groupId).collect(Collectors.toSet());
        GroupListings.Found found = new GroupListings(calls).find(ids);
        var described = new GroupListings(calls)
                .describeExisting(found.listed().orElse(Map.of()).values(), found.descriptions());
        var listed = withOnly(described.keySet(), found.listed());
        var positions = readPositions(listed, ids);
        TopicScope scope = scopeOf(requests);
        leaders.describeWithNextTopics(
                scope.extent() == TopicScope.Extent.NAMED ? scope.named() : Set.of(ListingVisibility.UNUSED_NAME));
        new ShareGroupOutages(calls, leaders, scope).addHiddenOffsets(listed.orElse(Map.of()), positions);

        Map<String, Set<TopicPartition>> toReset = new HashMap<>();
        requests.forEach(request -> toReset.put(
                request.groupId(),
                partitionsToReset(
                        leaders, request, offsets(entryFor(positions, request)).orElse(Map.of()))));
        LogRanges ends = readLogsAndSettlePositions(leaders, requests, listed, positions, toReset);
        // A reset of all commits misses those in topics that the principal may not describe.
        Predicate<ResetRequest> resetsAllCommits = request -> !request.hasExplicitSelection()
                && entryFor(positions, request).value().isPresent();
        List<Gap> hidden = requests.stream().anyMatch(resetsAllCommits)
                ? new ListingVisibility(calls, leaders)
                        .findHiddenTopicsGap().or(this::hiddenTopics).stream().toList()
                : List.of();
        Map<ResetTarget, Map<TopicPartition, Observed<Long>>> atTime = new HashMap<>();
        requests.stream()
                .collect(Collectors.groupingBy(
                        ResetRequest::target,
                        Collectors.flatMapping(request -> entryFor(toReset, request).stream(), Collectors.toSet())))
                .forEach((target, partitions) ->
                        atTime.put(target, readOffsetsAtTime(leaders, target, partitions, preceding)));
        return new Reading(ends.leaderEpochs(), request -> {
            Observed<Map<TopicPartition, Long>> commits = offsets(entryFor(positions, request));
            var logs = ranges(ends, entryFor(toReset, request));
            // A named topic that cannot be described has no partitions to reset. Record its gap as that of partition 0,
            // so that the plan is refused instead of leaving the topic out.
            request.topics()
                    .forEach(topic -> leaders.partitionCounts(Set.of(topic))
                            .gaps()
                            .forEach(gap -> logs.putIfAbsent(new TopicPartition(topic, 0), Observed.unavailable(gap))));
            addAcknowledgedCounts(entryFor(positions, request), logs);
            Set<TopicPartition> leftOut =
                    new HashSet<>(partitionsLeftOut(leaders, request, entryFor(toReset, request)));
            leftOut.removeAll(addHiddenShareOffsets(request, entryFor(positions, request), logs));
            List<Gap> missing = new ArrayList<>(hidden);
            missing.addAll(entryFor(positions, request).gaps());
            var ofTarget = atTime.getOrDefault(request.target(), Map.of());
            Map<TopicPartition, Observed<Long>> times = entryFor(toReset, request).stream()
                    .filter(ofTarget::containsKey)
                    .collect(Collectors.toMap(one -> one, ofTarget::get));
            return new ResetObservation(
                    standing(request.groupId(), listed, described, commits.gaps()),
                    resetsAllCommits.test(request) ? Observed.of(commits.orElse(Map.of()), missing) : commits,
                    logs,
                    leftOut,
                    times);
        });
    }

    /** A request that selects no topics or partitions itself covers the group's offsets in all topics. */
    private static TopicScope scopeOf(List<ResetRequest> requests) {
        if (!requests.stream().allMatch(ResetRequest::hasExplicitSelection)) {
            return TopicScope.CLUSTER;
        }
        Set<String> topics = new HashSet<>();
        for (ResetRequest request : requests) {
            topics.addAll(request.topics());
            request.partitions().forEach(partition -> topics.add(partition.topic()));
        }
        return new TopicScope(TopicScope.Extent.NAMED, topics);
    }

    private static Observed<Map<String, ListedGroup>> withOnly(
            Set<String> ids, Observed<Map<String, ListedGroup>> listed) {
        return listed.map(groups -> {
            Map<String, ListedGroup> kept = new TreeMap<>(groups);
            kept.keySet().retainAll(ids);
            return kept;
        });
    }

    /**
     * Makes a partition unreadable in {@code logs} if an outage may hide a share group's offset there, and the request covers it. So the
     * plan is refused, instead of leaving the partition out. Returns all such partitions, also those that the request does not cover.
     */
    private static Set<TopicPartition> addHiddenShareOffsets(
            ResetRequest request,
            Observed<Map<TopicPartition, GroupCommits.Commit>> positions,
            Map<TopicPartition, Observed<ResetObservation.Range>> logs) {
        boolean coversAll = !request.hasExplicitSelection() && !(request.target() instanceof ResetTarget.Offsets);
        Set<TopicPartition> hidden = new HashSet<>();
        positions
                .orElse(Map.of())
                .forEach((partition, position) -> position.hiddenBy().ifPresent(gap -> {
                    hidden.add(partition);
                    if (coversAll || logs.containsKey(partition)) {
                        logs.put(partition, Observed.unavailable(gap));
                    }
                }));
        return hidden;
    }

    /**
     * The result of {@link #read}.
     *
     * @param leaderEpochs from the same responses as the log ends; a later read could miss an unclean election in between
     * @param observations gives the observation for one of the requests
     */
    record Reading(Map<TopicPartition, Integer> leaderEpochs, Function<ResetRequest, ResetObservation> observations) {}

    private static <T> T entryFor(Map<String, T> byGroup, ResetRequest request) {
        return Objects.requireNonNull(byGroup.get(request.groupId()));
    }

    /**
     * Reads the ranges of the logs. If a group's commit is below a log start, the group may have committed and purged the log between the
     * two reads. Its entry in {@code positions} is then replaced by a new read, and the log ends are read again.
     */
    private LogRanges readLogsAndSettlePositions(
            LeaderCalls leaders,
            List<ResetRequest> requests,
            Observed<Map<String, ListedGroup>> listed,
            Map<String, Observed<Map<TopicPartition, GroupCommits.Commit>>> positions,
            Map<String, Set<TopicPartition>> toReset) {
        Set<TopicPartition> all = toReset.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        LogRanges ends = LogRanges.ask(leaders, all);
        Map<String, ListedGroup> behind = new HashMap<>();
        positions.forEach((id, found) -> offsets(found).orElse(Map.of()).forEach((partition, commit) -> {
            if (toReset.getOrDefault(id, Set.of()).contains(partition)
                    && ends.range(partition).isComplete()
                    && ends.startsAfter(partition, commit)) {
                behind.put(id, listed(listed, id));
            }
        }));
        if (behind.isEmpty()) {
            return ends;
        }
        positions.putAll(SettledCommits.read(calls, behind, _ -> ends, leaders, TopicScope.CLUSTER));
        // A group may have been deleted since the first read, and then has nothing left to reset.
        requests.forEach(request -> offsets(entryFor(positions, request))
                .value()
                .ifPresent(
                        commits -> entryFor(toReset, request).retainAll(partitionsToReset(leaders, request, commits))));
        return ends.withLaterEnds(leaders, all, IsolationLevel.READ_UNCOMMITTED);
    }

    /**
     * Reads the logs at once. The returned function reads a group's members and then its commits, so call it right before that group's
     * write. Kafka itself rejects the write if a member has joined in between.
     */
    Rereading readAgain(List<ResetPlan> plans, LeaderCalls leaders) {
        PartitionCounts counts = PartitionCounts.ask(
                leaders, partitions(plans).stream().map(TopicPartition::topic).collect(Collectors.toSet()));
        Set<TopicPartition> all = partitionsToCheck(plans, counts);
        LogRanges ends = LogRanges.ask(leaders, all);
        var shared = ranges(ends, all);
        Map<TopicPartition, Integer> leaderEpochs = ends.leaderEpochs();
        Set<TopicPartition> unreachable = shared.entrySet().stream()
                .filter(log ->
                        log.getValue().gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.UNREACHABLE))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        // A broker that has failed meanwhile may also have been a coordinator.
        LeaderCalls coordinators = unreachable.isEmpty() ? leaders : calls.leaders(List.of());
        return new Rereading(ends.answeredEnds(), unreachable, plan -> {
            String id = plan.request().groupId();
            GroupListings.Found found = new GroupListings(calls).find(Set.of(id), coordinators);
            var listed = found.listed();
            var described = found.descriptions().read(listed.orElse(Map.of()).values());
            Set<TopicPartition> toCheck = partitionsToCheck(List.of(plan), counts);
            // The position of a share group is derived from the log end, which must therefore be recent.
            var logs = GroupCommits.isShare(listed(listed, id)) && plans.size() > 1
                    ? ranges(calls.leaders(List.of()), toCheck)
                    : new TreeMap<>(shared);
            logs.keySet().retainAll(toCheck);
            var positions = entryFor(readPositions(listed, Set.of(id)), plan.request());
            addAcknowledgedCounts(positions, logs);
            return new ResetObservation(
                    standing(id, listed, described, positions.gaps()),
                    offsets(positions),
                    logs,
                    counts.otherPartitionsOfSameTopics(partitions(List.of(plan))),
                    Map.of(),
                    wholeCommits(positions.orElse(Map.of()), leaderEpochs));
        });
    }

    /** Drops a leader epoch that the partition has not reached, as after a copy from another cluster, because it is not of this log. */
    private static Map<TopicPartition, CommittedOffset> wholeCommits(
            Map<TopicPartition, GroupCommits.Commit> positions, Map<TopicPartition, Integer> leaderEpochs) {
        Map<TopicPartition, CommittedOffset> commits = new HashMap<>();
        positions.forEach((partition, position) -> position.commit().ifPresent(commit -> {
            int current = leaderEpochs.getOrDefault(partition, Integer.MAX_VALUE);
            Optional<Integer> epoch = commit.leaderEpoch().filter(committed -> committed <= current);
            commits.put(partition, new CommittedOffset(commit.offset(), epoch, commit.metadata()));
        }));
        return commits;
    }

    /**
     * The result of {@link #readAgain}.
     *
     * @param ends the end and the leader epoch of each log whose leader has answered
     * @param unreachableLogs the partitions whose leader is offline or could not report the range of the log
     * @param observations reads the group of one plan, and adds what the plans share
     */
    record Rereading(
            Map<TopicPartition, ListOffsetsResultInfo> ends,
            Set<TopicPartition> unreachableLogs,
            Function<ResetPlan, ResetObservation> observations) {}

    /**
     * Adds to each range in {@code logs} how many offsets after its start offset a share group has acknowledged.
     *
     * <p>The stored start offset trails the acknowledgements; only the lag shows how many there are. While records are written, the count
     * is too high if the lag was read before the log (for a plan), and too low if after it (to check a plan).
     */
    private static void addAcknowledgedCounts(
            Observed<Map<TopicPartition, GroupCommits.Commit>> positions,
            Map<TopicPartition, Observed<ResetObservation.Range>> logs) {
        positions.orElse(Map.of()).forEach((partition, position) -> {
            if (position.commit().isPresent()
                    && position.lag().isPresent()
                    && logs.get(partition) instanceof Observed.Present<ResetObservation.Range> log) {
                ResetObservation.Range range = log.content();
                long acknowledged = range.end()
                        - position.commit().get().offset()
                        - Math.max(0, position.lag().getAsLong());
                logs.put(
                        partition,
                        Observed.present(
                                new ResetObservation.Range(range.start(), range.end(), Math.max(0, acknowledged))));
            }
        });
    }

    /**
     * Detects hidden topics that {@link ListingVisibility#findHiddenTopicsGap} misses with its probe of an unused name, such as a topic with its own DENY ACL.
     * This is expensive, because it reads all topics and their ACLs.
     */
    private Optional<Gap> hiddenTopics() {
        if (!new ListingVisibility(calls.briefly()).mayFindHiddenTopics()) {
            return Optional.empty();
        }
        try {
            return new ClusterObserver.Builder(context)
                    .sections(Set.of(Section.TOPICS))
                    .topics(name -> false)
                    .build()
                    .observe()
                    .topicVisibility()
                    .gap(name -> true);
        } catch (ClusterObservationException e) {
            return Optional.of(e.gap());
        }
    }

    /**
     * Returns the other partitions of the topics that are reset, so that the plan can name them in a note. Returns none if the request
     * selects topics or partitions itself.
     */
    private Set<TopicPartition> partitionsLeftOut(
            LeaderCalls leaders, ResetRequest request, Set<TopicPartition> toReset) {
        if (request.hasExplicitSelection()) {
            return Set.of();
        }
        Set<String> topics = toReset.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        return PartitionCounts.ask(leaders, topics).otherPartitionsOfSameTopics(toReset);
    }

    private Set<TopicPartition> partitionsToReset(
            LeaderCalls leaders, ResetRequest request, Map<TopicPartition, Long> commits) {
        Set<TopicPartition> toReset = new HashSet<>(request.partitions());
        if (!request.topics().isEmpty()) {
            Map<String, Integer> counts =
                    leaders.partitionCounts(request.topics()).orElse(Map.of());
            for (String topic : request.topics()) {
                IntStream.range(0, counts.getOrDefault(topic, 0))
                        .forEach(index -> toReset.add(new TopicPartition(topic, index)));
            }
        } else if (!request.hasExplicitSelection()) {
            toReset.addAll(
                    request.target() instanceof ResetTarget.Offsets each
                            ? each.offsets().keySet()
                            : commits.keySet());
        }
        return toReset;
    }

    private static Set<TopicPartition> partitions(List<ResetPlan> plans) {
        return plans.stream()
                .flatMap(plan -> plan.changes().stream())
                .map(OffsetChange::partition)
                .collect(Collectors.toSet());
    }

    /** Returns the partitions of the plans, and those that have since been added to the topics that they reset as a whole. */
    private static Set<TopicPartition> partitionsToCheck(List<ResetPlan> plans, PartitionCounts counts) {
        Set<TopicPartition> toCheck = new HashSet<>(partitions(plans));
        plans.forEach(plan -> counts.otherPartitionsOfSameTopics(partitions(List.of(plan))).stream()
                .filter(plan.basis()::isAddedSincePlanning)
                .forEach(toCheck::add));
        return toCheck;
    }

    private static SortedMap<TopicPartition, Observed<ResetObservation.Range>> ranges(
            LeaderCalls leaders, Set<TopicPartition> partitions) {
        return ranges(LogRanges.ask(leaders, partitions), partitions);
    }

    private static SortedMap<TopicPartition, Observed<ResetObservation.Range>> ranges(
            LogRanges ends, Set<TopicPartition> partitions) {
        SortedMap<TopicPartition, Observed<ResetObservation.Range>> logs = new TreeMap<>(ByPartition.ORDER);
        partitions.forEach(partition -> logs.put(partition, ends.range(partition)));
        return logs;
    }

    private Map<TopicPartition, Observed<Long>> readOffsetsAtTime(
            LeaderCalls leaders, ResetTarget target, Set<TopicPartition> partitions, PrecedingRecords preceding) {
        Optional<Instant> instant = switch (target) {
            case ResetTarget.Timestamp at -> Optional.of(at.time());
            case ResetTarget.Ago ago ->
                Optional.of(RecordTime.clampedMinus(context.time().now(), ago.ago()));
            case ResetTarget.Earliest _,
                    ResetTarget.Latest _,
                    ResetTarget.Current _,
                    ResetTarget.Offset _,
                    ResetTarget.Offsets _,
                    ResetTarget.Shift _ -> Optional.empty();
        };
        return instant.map(then -> leaders.findFirstOffsetsNotOlderThan(
                        partitions, _ -> RecordTime.clampedMillis(then), preceding::timestamps))
                .orElse(Map.of());
    }

    /**
     * Returns the group's type, state and member count, or a present but empty value if the group does not exist.
     *
     * <p>Kafka silently omits from its listing the groups that the principal may not describe; only the request for their offsets is
     * denied. So an unlisted group counts as missing only if neither that request nor the listing has a gap, other than an unsupported
     * feature.
     */
    private static Observed<Optional<ResetObservation.Standing>> standing(
            String groupId,
            Observed<Map<String, ListedGroup>> listed,
            Map<String, Observed<GroupDescription>> descriptions,
            List<Gap> commitGaps) {
        ListedGroup group = listed.orElse(Map.of()).get(groupId);
        if (group == null) {
            return Stream.concat(commitGaps.stream(), listed.gaps().stream())
                    .filter(gap -> gap.category() != Gap.Category.UNSUPPORTED)
                    .findFirst()
                    .<Observed<Optional<ResetObservation.Standing>>>map(Observed::unavailable)
                    .orElseGet(() -> Observed.present(Optional.empty()));
        }
        Observed<GroupDescription> described = descriptions.getOrDefault(
                groupId,
                Observed.unavailable(new Gap(
                        new Subject.Group(groupId), Gap.Category.NOT_ASKED, "missing from the client's response")));
        return described
                .value()
                .map(one -> Observed.present(Optional.of(new ResetObservation.Standing(
                        one.type(), one.phase(), one.members().size(), group.protocol()))))
                // The description can fail, for example on an unparsable assignment. If the listing shows an active
                // group, that is enough to refuse the reset.
                .orElseGet(() -> described.gaps().getFirst().category() == Gap.Category.FAILED
                                && group.phase() != GroupPhase.EMPTY
                                && group.phase() != GroupPhase.DEAD
                        ? Observed.present(Optional.of(
                                new ResetObservation.Standing(group.type(), group.phase(), -1, group.protocol())))
                        : Observed.unavailable(described.gaps().getFirst()));
    }

    /** Whether the group is a share group, and this version of kafka-clients can read and write its offsets. */
    boolean isShareGroup(String groupId) {
        return ClientFeature.SHARE_OFFSETS.isAvailable()
                && GroupCommits.isShare(
                        listed(new GroupListings(calls).find(Set.of(groupId)).listed(), groupId));
    }

    /** Returns the group's listing entry. An unlisted group is treated as a dead classic group without a protocol. */
    private static ListedGroup listed(Observed<Map<String, ListedGroup>> listed, String groupId) {
        return listed.orElse(Map.of())
                .getOrDefault(groupId, new ListedGroup(groupId, GroupType.CLASSIC, "", GroupPhase.DEAD));
    }

    Observed<Map<TopicPartition, Long>> readCommits(String groupId) {
        return offsets(Objects.requireNonNull(
                readPositions(new GroupListings(calls).find(Set.of(groupId)).listed(), Set.of(groupId))
                        .get(groupId)));
    }

    private Map<String, Observed<Map<TopicPartition, GroupCommits.Commit>>> readPositions(
            Observed<Map<String, ListedGroup>> listed, Set<String> ids) {
        Map<String, Observed<Map<TopicPartition, GroupCommits.Commit>>> positions = new HashMap<>();
        Map<String, ListedGroup> reachable = new HashMap<>();
        LeaderCalls coordinators = calls.leaders(List.of());
        for (String id : ids) {
            ListedGroup group = listed(listed, id);
            // A group that seems dead may only be unlisted because its coordinator is offline.
            Optional<KafkaException> offline = group.phase() == GroupPhase.DEAD
                    ? GroupCalls.errorIfCoordinatorOffline(id, coordinators)
                    : Optional.empty();
            offline.ifPresentOrElse(
                    error -> positions.put(
                            id, Observed.unavailable(AdminErrors.gap(GapSubjects.groupOffsetsSubject(id), error))),
                    () -> reachable.put(id, group));
        }
        new GroupCommits(calls).ask(reachable).forEach((id, reply) -> positions.put(id, reply.get()));
        return positions;
    }

    private static Observed<Map<TopicPartition, Long>> offsets(
            Observed<Map<TopicPartition, GroupCommits.Commit>> commits) {
        return Observations.flatMap(commits, found -> {
            Map<TopicPartition, Long> offsets = new HashMap<>();
            found.forEach(
                    (partition, one) -> one.commit().ifPresent(commit -> offsets.put(partition, commit.offset())));
            return Observed.present(offsets);
        });
    }
}
