// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.Observed;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.ConsumerGroups;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.position.GroupStandings;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.StreamsApplications;
import io.quorate.topic.GrowthWarning;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the visible groups and Kafka Streams applications that read a topic, for the warnings before it is deleted or gets partitions. */
final class TopicReaders {
    static final String UNSEEN_READERS_NOTE = "readers without a group cannot be seen";

    private final Observed<Map<String, ConsumerGroup>> groups;
    private final Observed<Set<String>> topics;
    private final StreamsApplications streams;

    TopicReaders(Observed<Map<String, ConsumerGroup>> groups, Observed<Set<String>> topics) {
        this.groups = groups;
        this.topics = topics;
        this.streams = new StreamsApplications(groups.orElse(Map.of()).keySet(), topics.orElse(Set.of()));
    }

    /** Lists the topic names. This needs no ACL: Kafka leaves out what the principal may not describe. */
    static Observed<Set<String>> topics(AdminCalls calls) {
        return calls.topics().listNames().observed("topics");
    }

    static ConsumerGroups groups(AdminCalls calls, Collection<String> names) {
        return GroupStandings.observerOfReaders(calls, names);
    }

    /** Reads the groups only if an internal topic of Kafka Streams is visible. For callers that need the groups for nothing else. */
    static Optional<TopicReaders> ifStreamsIsUsed(AdminCalls calls, Collection<String> names) {
        Observed<Set<String>> topics = topics(calls);
        return topics.orElse(Set.of()).stream().anyMatch(StreamsApplications::isStreamsInternalTopic)
                ? Optional.of(new TopicReaders(groups(calls, names).observe(), topics))
                : Optional.empty();
    }

    /** Describes who reads a topic, as clauses to append to the description of a step that adds partitions. */
    GrowthWarning describeGrowth(String topic) {
        List<String> ids = groupsReading(topic).stream().map(Text::printable).toList();
        String text = (ids.isEmpty() ? "; no visible group reads it" : "; it is read by " + Text.named("group", ids))
                + (groups.isComplete() ? "" : " (not all groups could be read)")
                + "; " + UNSEEN_READERS_NOTE
                + growthWarnings(topic).stream().map(warning -> "; " + warning).collect(Collectors.joining());
        return new GrowthWarning(text, streams.warningsForAddedPartitions(topic, groupsReading(topic)));
    }

    List<String> growthWarnings(String topic) {
        return orUnchecked(streams.warningsForAddedPartitions(topic, groupsReading(topic)));
    }

    List<String> deletionWarnings(String topic) {
        return orUnchecked(streams.warningsForDeletion(topic, groupsReading(topic)));
    }

    /** Returns the warnings, or, if the topics could not be listed, one warning that Kafka Streams applications were not checked. */
    private List<String> orUnchecked(List<String> warnings) {
        return topics.value().isPresent()
                ? warnings
                : List.of("the topics could not be listed, so Kafka Streams applications were not checked");
    }

    static boolean reads(ConsumerGroup group, String topic) {
        return GroupStandings.reads(group, topic);
    }

    List<String> groupsReading(String topic) {
        return groups.orElse(Map.of()).values().stream()
                .filter(group -> reads(group, topic))
                .map(ConsumerGroup::groupId)
                .sorted()
                .toList();
    }
}
