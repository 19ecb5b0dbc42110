// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Writes and reads the subjects of gaps that concern a topic. Backups store them, so their words must not change. */
public final class GapSubjects {
    private static final Pattern OF_TOPIC =
            Pattern.compile("(?:.* of )?topic (\\S+)|(?!.*\\bgroup )(?:.* )?(\\S+)-\\d+");
    private static final String MARKER_CHECK = "check for transaction markers at ";

    private GapSubjects() {}

    /** The topic, if a gap concerns one topic, a part of it, or one of its partitions. */
    public static Optional<String> topicOf(Gap gap) {
        return Optional.of(OF_TOPIC.matcher(gap.subject()))
                .filter(Matcher::matches)
                .map(found -> found.group(found.group(1) == null ? 2 : 1));
    }

    /** The subject for a config that the brokers do not report. */
    public static String key(String key, String topic) {
        return key + " of " + Gap.topicSubject(topic);
    }

    /** The inverse of {@link #key}. */
    public static Optional<String> keyIn(String subject, String topic) {
        return Optional.of(subject.split(" ", 2)[0]).filter(key -> subject.equals(key(key, topic)));
    }

    /** The subject that a backup has for a topic with {@linkplain ReplicaLists#unconfirmed unconfirmed} partitions. */
    public static String replicationFactor(String topic) {
        return key("replication factor", topic);
    }

    public static boolean isOfReplicationFactor(Gap gap) {
        return gap.subject().startsWith(replicationFactor(""));
    }

    /** The subject that a backup has for a committed offset whose saved time may be that of a transaction marker. */
    public static String markerCheck(TopicPartition partition, long offset) {
        return MARKER_CHECK + offset + " of " + partition;
    }

    /** Such a gap matters only to a restore by timestamp: the offset itself is saved. */
    public static <T> Observed<T> withoutMarkerChecks(Observed<T> offsets) {
        var gaps = offsets.gaps().stream()
                .filter(gap -> !gap.subject().startsWith(MARKER_CHECK))
                .toList();
        return offsets.value().map(value -> Observed.of(value, gaps)).orElse(offsets);
    }

    /** The inverse of {@link Gap#topicSubject}. */
    public static Optional<String> topicIn(String subject) {
        String prefix = Gap.topicSubject("");
        return subject.startsWith(prefix) ? Optional.of(subject.substring(prefix.length())) : Optional.empty();
    }

    public static boolean isOfTopic(Gap gap, String topic) {
        return gap.subject().equals(Gap.topicSubject(topic));
    }

    public static boolean isOfConfigs(Gap gap, String topic) {
        return gap.subject().equals(Gap.topicConfigsSubject(topic));
    }

    /** The gaps of one topic, or that of all topics if none was read. */
    public static Stream<Gap> hidingTopic(ClusterState state, String topic) {
        return hiding(state.topics(), Gap.topicSubject(topic));
    }

    /** The gaps of one topic's configs, or that of all configs if none was read. */
    public static Stream<Gap> hidingConfigs(ClusterState state, String topic) {
        return hiding(state.topicConfigs(), Gap.topicConfigsSubject(topic));
    }

    private static Stream<Gap> hiding(Observed<?> section, String subject) {
        return section.gaps().stream()
                .filter(gap -> section.value().isEmpty() || gap.subject().equals(subject));
    }
}
