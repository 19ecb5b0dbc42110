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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.GroupType;
import org.jspecify.annotations.Nullable;

/**
 * Describes groups with their members, for the readers of lag and of resets. Each group type needs its own Admin call, and every call
 * returns a separate result for each group.
 */
final class DescribedGroups {

    private final AdminCalls calls;
    private final Map<String, GroupDescription> known;
    private final @Nullable BiConsumer<String, GroupCalls.Traits> traitsListener;

    DescribedGroups(AdminCalls calls) {
        this(calls, Map.of(), null);
    }

    /**
     * @param known the descriptions that the operation has just read, which are not requested again
     * @param traitsListener see {@link GroupCalls#reportingTraitsTo}
     */
    DescribedGroups(
            AdminCalls calls,
            Map<String, GroupDescription> known,
            @Nullable BiConsumer<String, GroupCalls.Traits> traitsListener) {
        this.calls = calls;
        this.known = known;
        this.traitsListener = traitsListener;
    }

    /** A group that was found by its id. */
    record Identified(ListedGroup listed, GroupDescription description) {}

    private enum Call {
        CONSUMER,
        CLASSIC,
        SHARE,
        STREAMS
    }

    /** The topics that are assigned to members in the descriptions that are already known. */
    Set<String> knownAssignedTopics() {
        return known.values().stream()
                .flatMap(group -> GroupObservation.assignedTopics(group).stream())
                .collect(Collectors.toSet());
    }

    /** Describes all groups in parallel and waits for the results. A group that cannot be described maps to a gap. */
    Map<String, Observed<GroupDescription>> read(Collection<ListedGroup> groups) {
        Map<String, Observed<GroupDescription>> answers = new TreeMap<>();
        ask(groups).forEach((id, answer) -> answers.put(id, answer.get()));
        return answers;
    }

    /** Sends the requests without waiting. The supplier of each group blocks until its response has arrived. */
    Map<String, Supplier<Observed<GroupDescription>>> ask(Collection<ListedGroup> groups) {
        Map<String, Supplier<Observed<GroupDescription>>> asked = new TreeMap<>();
        Map<Call, List<String>> byCall = new EnumMap<>(Call.class);
        List<GroupType> types = new ArrayList<>();
        for (ListedGroup group : groups) {
            GroupDescription description = known.get(group.groupId());
            if (description == null) {
                byCall.computeIfAbsent(callFor(group), _ -> new ArrayList<>()).add(group.groupId());
                types.add(group.type());
            } else {
                asked.put(group.groupId(), () -> Observed.present(description));
            }
        }
        GroupCalls batched = calls.groups().batchedIfSupported(types);
        // Brokers that list the types can also report the traits.
        GroupCalls groupCalls = traitsListener == null || types.contains(GroupType.UNKNOWN)
                ? batched
                : batched.reportingTraitsTo(traitsListener);
        byCall.forEach((call, ids) -> ask(groupCalls, call, ids, asked));
        return asked;
    }

    /**
     * Finds these groups by describing them, which avoids listing all groups. Leaves out a group after any error, and a classic group of
     * another protocol, such as Connect's.
     */
    Map<String, Identified> identify(Collection<String> ids) {
        Map<String, Identified> groups = new TreeMap<>();
        Set<String> notFound = new TreeSet<>();
        calls.groups()
                .describeConsumerGroups(
                        ids, group -> identified(description(group), group.isSimpleConsumerGroup() ? "" : "consumer"))
                .forEach((id, reply) -> {
                    Observed<Identified> consumer = reply.observed(subject(id));
                    consumer.value().ifPresent(group -> groups.put(id, group));
                    if (isNotFound(consumer)) {
                        notFound.add(id);
                    }
                });
        // Brokers before 4.0 describe a missing group as dead. Later ones report "not found", also for a group of
        // another type.
        for (String type : notFound.isEmpty() ? List.<String>of() : readEnabledNewerTypes()) {
            List<ListedGroup> guesses = notFound.stream()
                    .filter(id -> !groups.containsKey(id))
                    .map(id -> new ListedGroup(id, GroupType.parse(type), type, GroupPhase.UNKNOWN))
                    .toList();
            read(guesses)
                    .forEach((id, answer) ->
                            answer.value().ifPresent(group -> groups.put(id, identified(group, type))));
        }
        groups.values().removeIf(group -> group.listed().phase() == GroupPhase.DEAD);
        return groups;
    }

    private static Identified identified(GroupDescription group, String protocol) {
        return new Identified(new ListedGroup(group.groupId(), group.type(), protocol, group.phase()), group);
    }

    /** The client logs an error if it asks for a type that the cluster has not enabled. */
    private List<String> readEnabledNewerTypes() {
        Set<String> features = calls.cluster()
                .describeFeatures()
                .map(found -> found.finalizedFeatures().keySet())
                .observed("features")
                .orElse(Set.of());
        return Stream.of("share", "streams")
                .filter(type -> features.contains(type + ".version"))
                .toList();
    }

    static boolean isNotFound(Observed<?> answer) {
        return answer.value().isEmpty() && answer.gaps().getFirst().category() == Gap.Category.VANISHED;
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
            case CONSUMER -> calls.describeConsumerGroups(ids, DescribedGroups::description);
            case CLASSIC -> GroupsOfEveryType.describeClassicGroups(calls, ids);
            case SHARE -> GroupsOfEveryType.describeShareGroups(calls, ids);
            case STREAMS -> StreamsGroups.describe(calls, ids);
        };
        answers.forEach((id, reply) -> asked.put(id, reply.observedLater(subject(id))));
    }

    private static Subject subject(String groupId) {
        return new Subject.Group(groupId);
    }

    private static GroupDescription description(ConsumerGroupDescription group) {
        return new GroupDescription(
                group.groupId(),
                group.type(),
                phase(group),
                group.coordinator().id(),
                group.members().stream().map(DescribedGroups::member).toList());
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
