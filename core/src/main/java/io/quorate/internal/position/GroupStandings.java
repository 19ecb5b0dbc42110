// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.position;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.ConsumerGroups;
import io.quorate.group.GroupPhase;
import io.quorate.group.internal.ReaderSearch;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.ListingVisibility;
import io.quorate.internal.admin.Replies;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.topic.GroupStanding;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Finds the visible groups that read some topics, and whether each can be moved, for the plans that create partitions or delete records. It
 * asks the brokers what the principal may do, which needs only DESCRIBE. If they do not say, the group counts as one that can be moved.
 */
public final class GroupStandings {
    private final AdminCalls calls;
    private final LeaderCalls leaders;
    private final Map<String, GroupCalls.Traits> traits = new ConcurrentHashMap<>();
    private final Observed<Map<String, ConsumerGroup>> allGroups;

    private GroupStandings(AdminCalls calls, Set<String> topics) {
        this.calls = calls;
        Duration timeout = callTimeoutOfReading(calls);
        // The topics are described after the listing, together with that of the group coordinators.
        this.leaders =
                new AdminCalls(calls.admin(), timeout).within(timeLeft(calls)).leaders(List.of());
        leaders.includeAuthorizedOperations();
        leaders.describeWithNextTopics(topics);
        var builder = new ConsumerGroups.Builder(
                new ReaderSearch(topics, leaders, traits::put), FeatureContext.withDefaults(calls.admin()));
        this.allGroups = withLimitsOf(calls, builder).observe();
    }

    /** Reads all groups, with their partitions in these topics only. The caller must have described the topics. */
    public static GroupStandings observe(AdminCalls calls, Collection<String> topics) {
        return new GroupStandings(calls, Set.copyOf(topics));
    }

    public Observed<Map<String, ConsumerGroup>> groups() {
        return allGroups;
    }

    /**
     * Returns the standings by topic and then by group id, with an entry for every given topic. A group reads a topic if it has a commit in
     * it, or a member to which it is assigned. The gaps say which groups may be missing.
     */
    public static Observed<Map<String, SortedMap<String, GroupStanding>>> read(
            AdminCalls calls, Collection<String> topics) {
        if (topics.isEmpty()) {
            return Observed.present(Map.of());
        }
        GroupStandings observed = observe(calls, topics);
        return Observed.of(
                observed.of(topics, observed.groups().orElse(Map.of()).values()),
                gapsThatMayHideReaders(observed.groups()));
    }

    /** Kafka cannot look up groups by topic, so the members and commits of all groups are read. Only readers get their lag, in all topics. */
    public static ConsumerGroups observerOfReaders(AdminCalls calls, Collection<String> topics) {
        return withLimitsOf(calls, ConsumerGroups.builder(calls.admin()).lagOfReaders(Set.copyOf(topics)));
    }

    private static ConsumerGroups withLimitsOf(AdminCalls calls, ConsumerGroups.Builder builder) {
        return builder.callTimeout(callTimeoutOfReading(calls))
                .observeTimeout(timeLeft(calls))
                .everyType()
                .build();
    }

    /** One call gets a quarter of the overall limit, so that a frozen broker leaves time for the groups of the others. */
    private static Duration callTimeoutOfReading(AdminCalls calls) {
        return Collections.min(
                List.of(calls.callTimeout(), timeLeft(calls).dividedBy(4).plusMillis(1)));
    }

    private static Duration timeLeft(AdminCalls calls) {
        return Collections.max(List.of(calls.timeLeft(), Duration.ofMillis(1)));
    }

    /** Drops the gaps about hidden or unreadable topics: the caller has described its own topics, so these gaps concern others. */
    public static List<Gap> gapsThatMayHideReaders(Observed<Map<String, ConsumerGroup>> groups) {
        return groups.gaps().stream()
                .filter(gap -> !ListingVisibility.isHiddenCommitsGap(gap) && !(gap.subject() instanceof Subject.Topic))
                .toList();
    }

    public static boolean reads(ConsumerGroup group, String topic) {
        return group.lagByTopic().containsKey(topic)
                || group.assignedTopics().orElse(Set.of()).contains(topic);
    }

    /** Like {@link #read}, for some of the observed topics and groups. It sends requests only for Streams groups and to brokers before 3.8. */
    public Map<String, SortedMap<String, GroupStanding>> of(
            Collection<String> topics, Collection<ConsumerGroup> groups) {
        Map<String, SortedMap<String, GroupStanding>> standings = new TreeMap<>();
        topics.forEach(topic -> standings.put(topic, new TreeMap<>()));
        Map<String, Set<String>> topicsByGroup = new TreeMap<>();
        for (ConsumerGroup group : groups) {
            Set<String> read = new HashSet<>(group.lagByTopic().keySet());
            read.addAll(group.assignedTopics().orElse(Set.of()));
            read.retainAll(standings.keySet());
            topicsByGroup.put(group.groupId(), read);
        }
        List<ConsumerGroup> readers = groups.stream()
                .filter(group ->
                        !topicsByGroup.getOrDefault(group.groupId(), Set.of()).isEmpty())
                .toList();
        List<ConsumerGroup> stopped = readers.stream()
                .filter(group -> !isOfType(group, "SHARE") && isStopped(group))
                .toList();
        Map<String, GroupStanding> ofStopped = readStandingsOfStoppedGroups(stopped);
        for (ConsumerGroup group : readers) {
            GroupStanding standing = ofStopped.getOrDefault(
                    group.groupId(), isOfType(group, "SHARE") ? GroupStanding.SHARE_GROUP : GroupStanding.MEMBERS);
            for (String topic : topicsByGroup.getOrDefault(group.groupId(), Set.of())) {
                requireNonNull(standings.get(topic))
                        .put(
                                group.groupId(),
                                standing.canBeMoved() && lacksRead(leaders.authorizedOperations(topic))
                                        ? GroupStanding.NO_READ_ON_TOPIC
                                        : standing);
            }
        }
        return standings;
    }

    /** The type is compared by name, because old Kafka clients lack the constants for share groups and Streams groups. */
    private static boolean isOfType(ConsumerGroup group, String type) {
        return group.type().name().equals(type);
    }

    private static boolean isStopped(ConsumerGroup group) {
        return group.phase() == GroupPhase.EMPTY
                || group.phase() == GroupPhase.DEAD
                || (group.phase() == GroupPhase.UNKNOWN && group.members().orElse(1) == 0);
    }

    /**
     * A commit for an unknown group creates a classic group without a protocol type, whichever protocol its consumer is set to. The first
     * member gives the group a protocol type or another group type, which it keeps when it is empty again.
     */
    private Map<String, GroupStanding> readStandingsOfStoppedGroups(List<ConsumerGroup> stopped) {
        Map<String, GroupStanding> standings = new TreeMap<>();
        List<ConsumerGroup> groups = new ArrayList<>();
        for (ConsumerGroup group : stopped) {
            GroupCalls.Traits known = traits.get(group.groupId());
            if (known == null) {
                groups.add(group);
            } else if (lacksRead(known.authorizedOperations())) {
                standings.put(group.groupId(), GroupStanding.NO_READ_ON_GROUP);
            } else {
                standings.put(
                        group.groupId(),
                        known.lacksProtocolType() ? GroupStanding.NEVER_HAD_MEMBERS : GroupStanding.STOPPED);
            }
        }
        if (groups.isEmpty()) {
            return standings;
        }
        GroupCalls groupCalls = calls.groups()
                .batchedIfSupported(groups.stream().map(ConsumerGroup::type).toList());
        List<String> streams = groups.stream()
                .filter(group -> isOfType(group, "STREAMS"))
                .map(ConsumerGroup::groupId)
                .toList();
        List<String> others = groups.stream()
                .filter(group -> !isOfType(group, "STREAMS"))
                .map(ConsumerGroup::groupId)
                .toList();
        Map<String, Boolean> lacksProtocolType = groupCalls
                .describeConsumerGroups(others, ConsumerGroupDescription::isSimpleConsumerGroup)
                .observed(Subject.Group::new)
                .orElse(Map.of());
        streams.forEach(id -> standings.put(id, GroupStanding.STOPPED));
        // Without an answer, the group gets the standing that promises less.
        others.forEach(id -> standings.put(
                id,
                lacksProtocolType.getOrDefault(id, true) ? GroupStanding.NEVER_HAD_MEMBERS : GroupStanding.STOPPED));
        Set<String> denied = namesWithoutRead(groupCalls.readAuthorizedOperations(others));
        if (!streams.isEmpty() && ClientFeature.STREAMS_GROUPS.isAvailable()) {
            denied.addAll(namesWithoutRead(groupCalls.readAuthorizedOperationsOfStreamsGroups(streams)));
        }
        denied.forEach(id -> standings.put(id, GroupStanding.NO_READ_ON_GROUP));
        return standings;
    }

    public static Set<String> namesWithoutRead(Replies<String, Set<AclOperation>> replies) {
        Set<String> denied = new HashSet<>();
        replies.observed(Subject.Other::new).orElse(Map.of()).forEach((name, allowed) -> {
            if (lacksRead(allowed)) {
                denied.add(name);
            }
        });
        return denied;
    }

    /** A principal that could ask has DESCRIBE, so an empty set means that the cluster does not report what is allowed. */
    private static boolean lacksRead(Set<AclOperation> allowed) {
        return !allowed.isEmpty() && !allowed.contains(AclOperation.READ) && !allowed.contains(AclOperation.ALL);
    }
}
