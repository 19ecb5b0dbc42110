// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.delivery.Footprint.Group;
import io.quorate.testkit.delivery.Footprint.Member;
import io.quorate.testkit.load.WorkloadException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/** Reads the groups with {@code group.protocol=streams}, which are not listed as consumer groups. Needs kafka-clients 4.1. */
final class StreamsGroups {
    private StreamsGroups() {}

    static List<Group> describe(Admin admin) throws InterruptedException {
        // Old brokers reject a request that filters by type.
        List<String> ids = Footprint.get("groups", admin.listGroups().valid()).stream()
                .filter(listing -> listing.type().equals(Optional.of(GroupType.STREAMS)))
                .map(listing -> listing.groupId())
                .toList();
        List<Group> groups = new ArrayList<>();
        for (var answer : admin.describeStreamsGroups(ids).describedGroups().values()) {
            try {
                Footprint.getIfVisible("streams groups", answer)
                        .map(StreamsGroups::group)
                        .ifPresent(groups::add);
            } catch (WorkloadException e) {
                // The group was deleted since, or has no topology yet, which the client reports as an illegal state.
                if (!(e.getCause() instanceof GroupIdNotFoundException
                        || e.getCause() instanceof IllegalStateException)) {
                    throw e;
                }
            }
        }
        return groups;
    }

    private static Group group(StreamsGroupDescription group) {
        List<Member> members = new ArrayList<>();
        for (var member : group.members()) {
            Set<TopicPartition> partitions = new HashSet<>();
            for (var subtopology : group.subtopologies()) {
                Set<String> topics = new HashSet<>(subtopology.sourceTopics());
                topics.addAll(subtopology.repartitionSourceTopics().keySet());
                member.assignment().activeTasks().stream()
                        .filter(tasks -> tasks.subtopologyId().equals(subtopology.subtopologyId()))
                        .flatMap(tasks -> tasks.partitions().stream())
                        .forEach(number -> topics.forEach(topic -> partitions.add(new TopicPartition(topic, number))));
            }
            members.add(new Member(member.memberId(), partitions));
        }
        return new Group(group.groupId(), group.coordinator().id(), false, members);
    }
}
