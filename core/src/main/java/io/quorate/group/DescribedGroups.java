// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.Replies;
import io.quorate.internal.client.ClientFeature;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.GroupType;

/**
 * Describes groups with their members, for the readers of lag and of resets. Each group type needs its own Admin call, and every call
 * returns a separate result for each group.
 */
final class DescribedGroups {

    private final AdminCalls calls;

    DescribedGroups(AdminCalls calls) {
        this.calls = calls;
    }

    private enum Call {
        CONSUMER,
        CLASSIC,
        SHARE,
        STREAMS
    }

    /** Describes all groups in parallel and waits for the results. A group that cannot be described maps to a gap. */
    Map<String, Observed<GroupDescription>> read(Collection<ListedGroup> groups) {
        Map<String, Observed<GroupDescription>> answers = new TreeMap<>();
        ask(groups).forEach((id, answer) -> answers.put(id, answer.get()));
        return answers;
    }

    /** Sends the requests without waiting. The supplier of each group blocks until its response has arrived. */
    Map<String, Supplier<Observed<GroupDescription>>> ask(Collection<ListedGroup> groups) {
        Map<Call, List<String>> byCall = new EnumMap<>(Call.class);
        groups.forEach(group ->
                byCall.computeIfAbsent(callFor(group), _ -> new ArrayList<>()).add(group.groupId()));
        Map<String, Supplier<Observed<GroupDescription>>> asked = new TreeMap<>();
        GroupCalls groupCalls = calls.groups()
                .batchedIfSupported(groups.stream().map(ListedGroup::type).toList());
        byCall.forEach((call, ids) -> ask(groupCalls, call, ids, asked));
        return asked;
    }

    /**
     * Builds the listing entries of these groups by describing them, which avoids listing all groups. Leaves out a group after any error,
     * and a classic group of another protocol, such as Connect's.
     */
    Map<String, ListedGroup> identify(Collection<String> ids) {
        Map<String, ListedGroup> groups = new TreeMap<>();
        calls.groups()
                .describeConsumerGroups(
                        ids,
                        group -> new ListedGroup(
                                group.groupId(),
                                group.type(),
                                group.isSimpleConsumerGroup() ? "" : "consumer",
                                phase(group)))
                .forEach((id, reply) -> {
                    Observed<ListedGroup> consumer = reply.observed(subject(id));
                    // Brokers before 4.0 describe a missing group as dead. Later ones report "not found", also for a
                    // group of another type, so the other types are tried next.
                    Optional<ListedGroup> found =
                            consumer.gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.VANISHED)
                                    ? identify(id, "share").or(() -> identify(id, "streams"))
                                    : consumer.value();
                    found.filter(group -> group.phase() != GroupPhase.DEAD).ifPresent(group -> groups.put(id, group));
                });
        return groups;
    }

    /**
     * Tries to describe the group as a share or streams group. Checks the cluster's features first, because the client logs an error if it
     * asks for a type that the cluster has not enabled.
     */
    private Optional<ListedGroup> identify(String id, String type) {
        return calls.cluster()
                .describeFeatures()
                .observed("features")
                .value()
                .filter(features -> features.finalizedFeatures().containsKey(type + ".version"))
                .map(_ -> new ListedGroup(id, GroupType.parse(type), type, GroupPhase.UNKNOWN))
                .map(guess -> read(List.of(guess)).get(id))
                .flatMap(Observed::value)
                .map(group -> new ListedGroup(id, group.type(), type, group.phase()));
    }

    private static Call callFor(ListedGroup group) {
        return switch (group.type().name()) {
            // Connect workers form classic groups that are not consumer groups. Only describeClassicGroups finds them.
            case "CLASSIC" -> ClientFeature.GROUPS_OF_EVERY_TYPE.isAvailable() ? Call.CLASSIC : Call.CONSUMER;
            case "SHARE" -> Call.SHARE;
            case "STREAMS" -> Call.STREAMS;
            // An older client may not know the type STREAMS, but still reports the protocol.
            default -> group.protocol().equals("streams") ? Call.STREAMS : Call.CONSUMER;
        };
    }

    private static void ask(
            GroupCalls calls, Call call, List<String> ids, Map<String, Supplier<Observed<GroupDescription>>> asked) {
        if (call == Call.STREAMS && !ClientFeature.STREAMS_GROUPS.isAvailable()) {
            ids.forEach(id -> asked.put(id, () -> Observed.unavailable(ClientFeature.STREAMS_GROUPS.gap(subject(id)))));
            return;
        }
        Replies<String, GroupDescription> answers = switch (call) {
            case CONSUMER -> describeConsumerGroups(calls, ids);
            case CLASSIC -> GroupsOfEveryType.describeClassicGroups(calls, ids);
            case SHARE -> GroupsOfEveryType.describeShareGroups(calls, ids);
            case STREAMS -> StreamsGroups.describe(calls, ids);
        };
        answers.forEach((id, reply) -> asked.put(id, reply.observedLater(subject(id))));
    }

    private static Subject subject(String groupId) {
        return new Subject.Group(groupId);
    }

    private static Replies<String, GroupDescription> describeConsumerGroups(GroupCalls calls, List<String> ids) {
        return calls.describeConsumerGroups(
                ids,
                group -> new GroupDescription(
                        group.groupId(),
                        group.type(),
                        phase(group),
                        group.coordinator().id(),
                        group.members().stream().map(DescribedGroups::member).toList()));
    }

    @SuppressWarnings("removal") // the only one before 4.0
    static GroupPhase phase(ConsumerGroupDescription group) {
        return GroupPhase.parse(
                ClientFeature.GROUPS_OF_EVERY_TYPE.isAvailable()
                        ? group.groupState().toString()
                        : group.state().toString());
    }

    static GroupMember member(MemberDescription member) {
        return new GroupMember(
                member.consumerId(),
                member.groupInstanceId(),
                member.clientId(),
                member.host(),
                ClientFeature.MEMBER_RACKS.isAvailable() ? member.rackId() : Optional.empty(),
                List.copyOf(member.assignment().topicPartitions()));
    }
}
