// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.Replies;
import io.quorate.internal.client.ClientFeature;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.admin.ClassicGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.common.GroupType;

/**
 * Converts group listings, and describes classic and share groups, with the types that kafka-clients 4.0 added. Use this class only if
 * {@link ClientFeature#GROUPS_OF_EVERY_TYPE} is available.
 */
final class GroupsOfEveryType {
    /** The group types that Quorate can read. They are names, because a client's enum may have fewer constants, or more. */
    private static final Set<String> TYPES = Set.of("CLASSIC", "CONSUMER", "SHARE", "STREAMS");

    private GroupsOfEveryType() {}

    /**
     * Returns a converter that also passes the id of each group of an unsupported type to the callback. A {@link ListedGroup} cannot show
     * that: it does not distinguish an unknown type from none, which is what brokers before 3.8 report.
     */
    static Function<GroupListing, ListedGroup> translator(Consumer<String> onUnknownType) {
        return listing -> {
            if (listing.type().filter(type -> !TYPES.contains(type.name())).isPresent()) {
                onUnknownType.accept(listing.groupId());
            }
            return listed(listing);
        };
    }

    private static ListedGroup listed(GroupListing listing) {
        return new ListedGroup(
                listing.groupId(),
                listing.type().orElse(GroupType.UNKNOWN),
                listing.protocol(),
                listing.groupState()
                        .map(state -> GroupPhase.parse(state.toString()))
                        .orElse(GroupPhase.UNKNOWN));
    }

    static Replies<String, GroupDescription> describeClassicGroups(GroupCalls calls, Collection<String> ids) {
        return calls.describeClassicGroups(ids, GroupsOfEveryType::classic);
    }

    private static GroupDescription classic(ClassicGroupDescription group) {
        return new GroupDescription(
                group.groupId(),
                GroupType.CLASSIC,
                GroupPhase.parse(group.state().toString()),
                group.coordinator().id(),
                group.members().stream().map(DescribedGroups::member).toList());
    }

    static Replies<String, GroupDescription> describeShareGroups(GroupCalls calls, Collection<String> ids) {
        return calls.describeShareGroups(ids, GroupsOfEveryType::share);
    }

    private static GroupDescription share(ShareGroupDescription group) {
        return new GroupDescription(
                group.groupId(),
                GroupType.SHARE,
                GroupPhase.parse(group.groupState().toString()),
                group.coordinator().id(),
                group.members().stream().map(GroupsOfEveryType::member).toList());
    }

    private static GroupMember member(ShareMemberDescription member) {
        return new GroupMember(
                member.consumerId(),
                Optional.empty(),
                member.clientId(),
                member.host(),
                ClientFeature.MEMBER_RACKS.isAvailable() ? member.rackId() : Optional.empty(),
                List.copyOf(member.assignment().topicPartitions()));
    }
}
