// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Recognises Kafka Streams applications by their internal topics, which also works while they are stopped: the group id is the
 * {@code application.id}, and the topics are named {@code ID-NAME-changelog} or {@code ID-NAME-repartition}. Immutable.
 */
public final class StreamsApplications {
    private static final String RESET =
            "reset it with kafka-streams-application-reset.sh --input-topics, and delete its local state";

    private final Map<String, List<String>> internalTopics = new TreeMap<>();

    /** Takes all visible groups and topics. A topic belongs to the longest group id that fits, as ids may begin alike. */
    public StreamsApplications(Set<String> groups, Collection<String> topics) {
        topics.stream().filter(StreamsApplications::isInternal).sorted().forEach(topic -> {
            int end = topic.lastIndexOf('-');
            do {
                end = topic.lastIndexOf('-', end - 1);
            } while (end > 0 && !groups.contains(topic.substring(0, end)));
            if (end > 0) {
                internalTopics
                        .computeIfAbsent(topic.substring(0, end), id -> new ArrayList<>())
                        .add(topic);
            }
        });
    }

    public static boolean isInternal(String topic) {
        return topic.endsWith("-changelog") || topic.endsWith("-repartition");
    }

    /** The topics that hold the state of a group; empty if it has none, or is no Streams application. */
    public List<String> changelogs(String group) {
        return internalTopics.getOrDefault(group, List.of()).stream()
                .filter(topic -> topic.endsWith("-changelog"))
                .toList();
    }

    /** A clause for each application that more partitions may stop; {@code readers} are the groups that read the topic. */
    public List<String> ofGrowth(String topic, Collection<String> readers) {
        return dependents(topic, readers)
                .map(application ->
                        application + " and stops if the partition counts no longer match; to start it again, " + RESET
                                + " (its state is rebuilt only from input that is still retained)")
                .toList();
    }

    /** The same for the deletion of a topic. */
    public List<String> ofDeletion(String topic, Collection<String> readers) {
        return dependents(topic, readers)
                .map(application ->
                        application + " and stops or loses state without it; retire or change the application first")
                .toList();
    }

    private Stream<String> dependents(String topic, Collection<String> readers) {
        return internalTopics.entrySet().stream()
                .filter(one -> readers.contains(one.getKey()) || one.getValue().contains(topic))
                .map(one -> "Kafka Streams application " + one.getKey() + " ("
                        + Text.named("internal topic", one.getValue()) + ") depends on this topic");
    }
}
