// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.Replies;
import io.quorate.internal.client.ClientFeature;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupSubtopologyDescription;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * Describes Streams groups, and converts the active tasks of their members to partitions. Use this class only if
 * {@link ClientFeature#STREAMS_GROUPS} is available.
 */
final class StreamsGroups {
    private StreamsGroups() {}

    static Replies<String, GroupDescription> describe(GroupCalls calls, Collection<String> ids) {
        return calls.describeStreamsGroups(ids, StreamsGroups::group);
    }

    private static GroupDescription group(StreamsGroupDescription group) {
        Map<String, Set<String>> sources = new HashMap<>();
        for (StreamsGroupSubtopologyDescription part : group.subtopologies()) {
            Set<String> topics = new HashSet<>(part.sourceTopics());
            topics.addAll(part.repartitionSourceTopics().keySet());
            sources.put(part.subtopologyId(), topics);
        }
        return new GroupDescription(
                group.groupId(),
                GroupType.STREAMS,
                GroupPhase.parse(group.groupState().toString()),
                group.coordinator().id(),
                group.members().stream().map(member -> member(member, sources)).toList());
    }

    private static GroupMember member(StreamsGroupMemberDescription member, Map<String, Set<String>> sources) {
        List<TopicPartition> assignment = new ArrayList<>();
        member.assignment()
                .activeTasks()
                .forEach(task -> sources.getOrDefault(task.subtopologyId(), Set.of())
                        .forEach(topic -> task.partitions()
                                .forEach(partition -> assignment.add(new TopicPartition(topic, partition)))));
        return new GroupMember(
                member.memberId(),
                member.instanceId(),
                member.clientId(),
                member.clientHost(),
                member.rackId(),
                assignment);
    }
}
