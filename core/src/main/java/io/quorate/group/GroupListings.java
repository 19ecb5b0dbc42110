// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.ListingVisibility;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.gap.Observations;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ConsumerGroupListing;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaException;

/** Lists the groups of a cluster, or finds given groups by id, with their type, protocol and state. */
final class GroupListings {
    private final AdminCalls calls;
    private final Consumer<String> onUnknownType;

    GroupListings(AdminCalls calls) {
        this(calls, id -> {});
    }

    /** Passes on the id of each group, wanted or not, for which the brokers report a type that Quorate cannot read. */
    GroupListings(AdminCalls calls, Consumer<String> onUnknownType) {
        this.calls = calls;
        this.onUnknownType = onUnknownType;
    }

    /** Lists the wanted groups. Adds a gap if groups may be missing because their coordinator is offline or ACLs hide them. */
    Observed<Map<String, ListedGroup>> readAll(Predicate<String> wanted, LeaderCalls leaders) {
        Observed<Map<String, ListedGroup>> listed = read(wanted);
        // The listing is already known to be incomplete, and more requests would only wait for the same brokers.
        if (listed.value().isEmpty()
                || listed.gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.UNREACHABLE)) {
            return listed;
        }
        // No broker lists the groups of an offline partition, and none reports an error.
        List<Integer> offline = leaders.offlinePartitions(GroupCalls.OFFSETS_TOPIC);
        if (!offline.isEmpty()) {
            listed = Observations.withGap(
                    listed,
                    Optional.of(new Gap(
                            "groups whose coordinator is offline",
                            Gap.Category.UNREACHABLE,
                            "partitions " + offline
                                    + " of __consumer_offsets have no leader; start a broker that hosts them,"
                                    + " or run an unclean election if no in-sync replica returns")));
        }
        return Observations.listingWithGaps(
                listed,
                new ListingVisibility(calls, leaders)
                        .findHiddenGroupsGap().stream().toList());
    }

    /**
     * The groups that were looked up by id.
     *
     * @param descriptions describes them, without another request for those that their coordinator has just described
     */
    record Found(Observed<Map<String, ListedGroup>> listed, DescribedGroups descriptions) {}

    /** Asks the coordinators to describe the groups. Only if that fails are all groups listed, which different ACLs may allow. */
    Found find(Set<String> ids) {
        AdminCalls brief = calls.briefly();
        return find(ids, brief, brief.leaders(List.of()));
    }

    /** Like the method above, for calls that share one description of {@code __consumer_offsets} in {@code leaders}. */
    Found find(Set<String> ids, LeaderCalls leaders) {
        return find(ids, calls.briefly(), leaders);
    }

    /** Describing gets only part of the timeout and no retries, because the listing can make up for a failure. */
    private Found find(Set<String> ids, AdminCalls brief, LeaderCalls leaders) {
        Map<String, ListedGroup> found = new TreeMap<>();
        Map<String, GroupDescription> described = new TreeMap<>();
        new DescribedGroups(brief)
                .identify(ids.stream()
                        .filter(GroupCalls.mayHaveCoordinator(leaders))
                        .toList())
                .forEach((id, group) -> {
                    found.put(id, group.listed());
                    described.put(id, group.description());
                });
        DescribedGroups descriptions = new DescribedGroups(calls, described, null);
        if (found.size() == ids.size()) {
            return new Found(Observed.present(found), descriptions);
        }
        Observed<Map<String, ListedGroup>> listed = read(ids::contains);
        listed.orElse(Map.of()).forEach(found::putIfAbsent);
        return new Found(found.isEmpty() ? listed : Observed.of(found, listed.gaps()), descriptions);
    }

    /**
     * Returns the ids of those listed groups that were deleted before their coordinator answered "not found". It gives the same answer for a
     * group that has changed its type and still has offsets, and for one of a type that Quorate cannot read, so the groups are listed again.
     * Sends nothing for no groups.
     */
    Set<String> findDeleted(Collection<ListedGroup> notFound) {
        if (notFound.isEmpty()) {
            return Set.of();
        }
        Set<String> ofUnknownType = new HashSet<>();
        Observed<Map<String, ListedGroup>> later = new GroupListings(calls, ofUnknownType::add).read(_ -> true);
        if (later.value().isEmpty() || !later.gaps().stream().allMatch(Gap::needsNewerClient)) {
            return Set.of();
        }
        // A group that is listed with its former type has been created again, too late for this reading.
        return notFound.stream()
                .filter(group -> !ofUnknownType.contains(group.groupId()))
                .filter(group -> later.orElse(Map.of())
                                .getOrDefault(group.groupId(), group)
                                .type()
                        == group.type())
                .map(ListedGroup::groupId)
                .collect(Collectors.toSet());
    }

    /** Describes the groups, and leaves out those that have been deleted since they were listed. */
    Map<String, Observed<GroupDescription>> describeExisting(
            Collection<ListedGroup> listed, DescribedGroups descriptions) {
        Map<String, Observed<GroupDescription>> described = descriptions.read(listed);
        described
                .keySet()
                .removeAll(findDeleted(listed.stream()
                        .filter(group -> DescribedGroups.isNotFound(requireNonNull(described.get(group.groupId()))))
                        .toList()));
        return described;
    }

    Observed<Map<String, ListedGroup>> read(Predicate<String> wanted) {
        if (ClientFeature.GROUPS_OF_EVERY_TYPE.isAvailable()) {
            return read(calls.groups()::list, GroupsOfEveryType.translator(onUnknownType), wanted, List.of());
        }
        Gap others = ClientFeature.GROUPS_OF_EVERY_TYPE.gap("groups other than consumer groups");
        return read(calls.groups()::listConsumerGroups, GroupListings::listed, wanted, List.of(others));
    }

    /** Converts the listing of a client before 4.0. A group that only commits offsets has no protocol. */
    @SuppressWarnings({"deprecation", "removal"})
    private static ListedGroup listed(ConsumerGroupListing listing) {
        return new ListedGroup(
                listing.groupId(),
                listing.type().orElse(GroupType.UNKNOWN),
                listing.isSimpleConsumerGroup() ? "" : "consumer",
                listing.state().map(Object::toString).map(GroupPhase::parse).orElse(GroupPhase.UNKNOWN));
    }

    private <L> Observed<Map<String, ListedGroup>> read(
            Supplier<GroupCalls.Listing<L>> list,
            Function<L, ListedGroup> translate,
            Predicate<String> wanted,
            List<Gap> clientGaps) {
        try {
            GroupCalls.Listing<L> reply = list.get();
            Map<String, ListedGroup> listed = new TreeMap<>();
            for (L listing : reply.groups()) {
                ListedGroup group = translate.apply(listing);
                if (wanted.test(group.groupId())) {
                    listed.put(group.groupId(), group);
                }
            }
            List<Gap> gaps = new ArrayList<>(clientGaps);
            for (Throwable error : reply.errors()) {
                Throwable cause =
                        AdminErrors.unwrap(error) instanceof KafkaException kafka ? calls.explain(kafka) : error;
                // Kafka wraps the error if it could not even list the brokers.
                if (error.getClass() == KafkaException.class && !AdminErrors.isTransient(cause)) {
                    return Observed.unavailable(AdminErrors.gap("groups", cause));
                }
                gaps.add(AdminErrors.gap("groups of some coordinator", cause));
            }
            return Observed.of(listed, gaps);
        } catch (KafkaException e) {
            return Observed.unavailable(AdminErrors.gap("groups", e));
        }
    }
}
