// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.gap;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Builds and parses the subjects of gaps that concern a topic. A {@link Gap} records something that could not be read, and names it only in
 * text, its subject. Plans and checks use this class to find the gaps that affect a given topic.
 *
 * <p>Backups store these subjects, so their wording must not change: the gaps of an older backup would no longer be recognized.
 */
public final class GapSubjects {
    private static final String HIDDEN_SHARE_OFFSETS = "some offsets of share group ";
    /**
     * Matches {@code topic NAME} and {@code ... of topic NAME}, with the name as group 1. Also matches a subject that ends with a
     * partition, {@code NAME-3}, with the name as group 2, unless the subject mentions a consumer group.
     */
    private static final Pattern TOPIC_OR_PARTITION_SUBJECT =
            Pattern.compile("(?:.* of )?topic (\\S+)|(?!.*\\bgroup )(?:.* )?(\\S+)-\\d+");

    private static final String MARKER_CHECK_PREFIX = "check for transaction markers at ";

    private GapSubjects() {}

    /** Returns the topic's name if a gap concerns one topic, a part of it such as its configs, or one of its partitions. */
    public static Optional<String> affectedTopic(Gap gap) {
        return Optional.of(TOPIC_OR_PARTITION_SUBJECT.matcher(gap.subject()))
                .filter(Matcher::matches)
                .map(found -> found.group(found.group(1) == null ? 2 : 1));
    }

    /** Returns the subject for a topic config that the brokers do not report, such as {@code retention.ms of topic orders}. */
    public static String configKeySubject(String key, String topic) {
        return key + " of " + Gap.topicSubject(topic);
    }

    /** Returns the config's key if the subject is one that {@link #configKeySubject} builds for this topic. */
    public static Optional<String> parseConfigKeySubject(String subject, String topic) {
        return Optional.of(subject.split(" ", 2)[0]).filter(key -> subject.equals(configKeySubject(key, topic)));
    }

    /** Returns the subject that a backup has for a topic whose replication factor is {@linkplain ReplicationFactorEvidence#unconfirmedPartitions unconfirmed}. */
    public static String replicationFactorSubject(String topic) {
        return configKeySubject("replication factor", topic);
    }

    public static boolean isOfReplicationFactor(Gap gap) {
        return gap.subject().startsWith(replicationFactorSubject(""));
    }

    /** Returns the subject that a backup has for a committed offset whose saved time may be that of a transaction marker. */
    public static String markerCheckSubject(TopicPartition partition, long offset) {
        return MARKER_CHECK_PREFIX + offset + " of " + partition;
    }

    /**
     * Drops the gaps with a {@link #markerCheckSubject} subject. They matter only to a restore by timestamp, because the offset itself is saved.
     */
    public static <T> Observed<T> withoutMarkerChecks(Observed<T> offsets) {
        return Observations.withoutGaps(offsets, gap -> gap.subject().startsWith(MARKER_CHECK_PREFIX));
    }

    /** Returns the topic's name if the subject is a whole topic, as {@link Gap#topicSubject} builds it. */
    public static Optional<String> parseTopicSubject(String subject) {
        String prefix = Gap.topicSubject("");
        return subject.startsWith(prefix) ? Optional.of(subject.substring(prefix.length())) : Optional.empty();
    }

    public static boolean isOfTopic(Gap gap, String topic) {
        return gap.subject().equals(Gap.topicSubject(topic));
    }

    public static boolean isOfConfigs(Gap gap, String topic) {
        return gap.subject().equals(Gap.topicConfigsSubject(topic));
    }

    /** Returns the gaps that explain why a state lacks a topic: those of this topic, or all gaps of the topics if none was read. */
    public static Stream<Gap> gapsHidingTopic(ClusterState state, String topic) {
        return gapsHidingSubject(state.topics(), Gap.topicSubject(topic));
    }

    /**
     * Returns the gaps that explain why a state lacks a topic's configs: those of these configs, or all gaps of the configs if none were
     * read.
     */
    public static Stream<Gap> gapsHidingConfigs(ClusterState state, String topic) {
        return gapsHidingSubject(state.topicConfigs(), Gap.topicConfigsSubject(topic));
    }

    private static Stream<Gap> gapsHidingSubject(Observed<?> section, String subject) {
        return section.gaps().stream()
                .filter(gap -> section.value().isEmpty() || gap.subject().equals(subject));
    }

    /** The subject of the gap for start offsets that an outage may hide. */
    public static String hiddenShareOffsetsSubject(String groupId) {
        return HIDDEN_SHARE_OFFSETS + groupId;
    }

    public static boolean isHiddenShareOffsetsSubject(String subject) {
        return subject.startsWith(HIDDEN_SHARE_OFFSETS);
    }
}
