// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.topic;

import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognizes Kafka Streams applications by their internal topics, which also works while they are stopped: the group id is the
 * {@code application.id}, and the topics are named {@code ID-NAME-SUFFIX}. Immutable.
 *
 * <p>Plans that add partitions or delete a topic use it to warn of the applications that would stop. Restores and cutover checks use it to
 * find the changelogs whose state belongs to a group's offsets.
 */
public final class StreamsApplications {
    /** Ends the name of a changelog, a repartition topic, or a topic of a foreign-key join, which may be named or numbered. */
    private static final Pattern SUFFIX =
            Pattern.compile("-(changelog|repartition|subscription-(registration|response)-topic"
                    + "|(?<=.-KTABLE-)FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\\d+-topic)$");

    private static final String RESET_ADVICE =
            "reset it with kafka-streams-application-reset.sh --input-topics, and delete its local state";

    private final Map<String, List<String>> internalTopicsByApplication = new TreeMap<>();

    /**
     * Takes all visible groups and topics. Ids can contain dashes and begin alike, so a topic belongs to the longest group id that fits:
     * {@code shop-eu-counts-changelog} belongs to {@code shop-eu}, not to {@code shop}. A topic that fits no group is ignored.
     */
    public StreamsApplications(Set<String> groups, Collection<String> topics) {
        for (String topic : topics.stream().sorted().toList()) {
            // Skip the suffix, then cut the name at each earlier dash until the rest is a group id.
            Matcher suffix = SUFFIX.matcher(topic);
            int idEnd = suffix.find() ? suffix.start() : 0;
            do {
                idEnd = topic.lastIndexOf('-', idEnd - 1);
            } while (idEnd > 0 && !groups.contains(topic.substring(0, idEnd)));
            if (idEnd > 0) {
                internalTopicsByApplication
                        .computeIfAbsent(topic.substring(0, idEnd), id -> new ArrayList<>())
                        .add(topic);
            }
        }
    }

    /** Whether the name is one that Kafka's {@code StreamsResetter} takes for an internal topic. */
    public static boolean isStreamsInternalTopic(String topic) {
        return SUFFIX.matcher(topic).find();
    }

    /** Whether Kafka Streams deletes the records that it has processed, as it does in all internal topics but changelogs. */
    public static boolean isPurgedByStreams(String topic) {
        return isStreamsInternalTopic(topic) && !topic.endsWith("-changelog");
    }

    /** Returns the topics that hold the state of a group; empty if it has no state, or is no Streams application. */
    public List<String> changelogs(String group) {
        return internalTopicsByApplication.getOrDefault(group, List.of()).stream()
                .filter(topic -> topic.endsWith("-changelog"))
                .toList();
    }

    /**
     * Returns a warning clause for each application that may stop if the topic gets more partitions.
     *
     * @param readers the ids of the groups that read the topic
     */
    public List<String> warningsForAddedPartitions(String topic, Collection<String> readers) {
        return describeDependents(topic, readers)
                .map(application ->
                        application + " and stops if the partition counts no longer match; to start it again, "
                                + RESET_ADVICE + " (its state is rebuilt only from input that is still retained)")
                .toList();
    }

    /** Like {@link #warningsForAddedPartitions}, for the deletion of the topic. */
    public List<String> warningsForDeletion(String topic, Collection<String> readers) {
        return describeDependents(topic, readers)
                .map(application ->
                        application + " and stops or loses state without it; retire or change the application first")
                .toList();
    }

    /** Returns the start of a warning for each application that reads the topic, or has it as an internal topic. */
    private Stream<String> describeDependents(String topic, Collection<String> readers) {
        return internalTopicsByApplication.entrySet().stream()
                .filter(application -> readers.contains(application.getKey())
                        || application.getValue().contains(topic))
                .map(application -> "Kafka Streams application " + application.getKey() + " ("
                        + Text.named("internal topic", application.getValue()) + ") depends on this topic");
    }
}
