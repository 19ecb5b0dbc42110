// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.gap;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.topic.ReplicationFactorEvidence;
import io.quorate.problem.Subject;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Builds and recognizes the subjects of gaps that several features share. Plans and checks use this class to find the gaps that affect a
 * given topic or group.
 *
 * <p>Backups store these subjects as text, so their wording must not change: the gaps of an older backup would no longer be recognized.
 */
public final class GapSubjects {
    public static final Subject FENCED_BROKERS = new Subject.Other("fenced brokers");

    private static final String HIDDEN_SHARE_OFFSETS = "some offsets";
    private static final String MARKER_CHECK = "check for transaction markers";

    private GapSubjects() {}

    /** Returns the topic's name if a gap concerns one topic, a part of it such as its configs, or one of its partitions. */
    public static Optional<String> affectedTopic(Gap gap) {
        return switch (whole(gap.subject())) {
            case Subject.Topic topic -> Optional.of(topic.name());
            case Subject.Partition partition -> Optional.of(partition.name().topic());
            default -> Optional.empty();
        };
    }

    /** Returns the group's id if a gap concerns one group, or a part of it such as its offsets. */
    public static Optional<String> affectedGroup(Gap gap) {
        return whole(gap.subject()) instanceof Subject.Group group ? Optional.of(group.groupId()) : Optional.empty();
    }

    private static Subject whole(Subject subject) {
        return subject instanceof Subject.Part part ? whole(part.whole()) : subject;
    }

    public static Subject brokerConfigsSubject(int nodeId) {
        return new Subject.Part("configs", new Subject.Broker(nodeId));
    }

    public static Subject logDirsSubject(int nodeId) {
        return new Subject.Part("log dirs", new Subject.Broker(nodeId));
    }

    public static Subject groupOffsetsSubject(String groupId) {
        return new Subject.Part("offsets", new Subject.Group(groupId));
    }

    public static Subject shareOffsetsSubject(String groupId) {
        return new Subject.Part("offsets", "of share", new Subject.Group(groupId));
    }

    /** Returns the subject for a topic config that the brokers do not report, such as {@code retention.ms of topic orders}. */
    public static Subject configKeySubject(String key, String topic) {
        return new Subject.Part(key, Gap.topicSubject(topic));
    }

    /** Returns the config's key if the subject is one that {@link #configKeySubject} builds for this topic. */
    public static Optional<String> affectedConfigKey(Gap gap, String topic) {
        return gap.subject() instanceof Subject.Part part && part.equals(configKeySubject(part.name(), topic))
                ? Optional.of(part.name())
                : Optional.empty();
    }

    /** Returns the subject that a backup has for a topic whose replication factor is {@linkplain ReplicationFactorEvidence#unconfirmedPartitions unconfirmed}. */
    public static Subject replicationFactorSubject(String topic) {
        return configKeySubject("replication factor", topic);
    }

    public static boolean isOfReplicationFactor(Gap gap) {
        return affectedTopic(gap)
                .map(GapSubjects::replicationFactorSubject)
                .filter(gap.subject()::equals)
                .isPresent();
    }

    /** Returns the subject that a backup has for a committed offset whose saved time may be that of a transaction marker. */
    public static Subject markerCheckSubject(TopicPartition partition, long offset) {
        return new Subject.Part(
                MARKER_CHECK, "at", new Subject.Part(String.valueOf(offset), new Subject.Partition(partition)));
    }

    /**
     * Drops the gaps with a {@link #markerCheckSubject} subject. They matter only to a restore by timestamp, because the offset itself is saved.
     */
    public static <T> Observed<T> withoutMarkerChecks(Observed<T> offsets) {
        return Observations.withoutGaps(offsets, gap -> isPartNamed(MARKER_CHECK, gap));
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

    private static Stream<Gap> gapsHidingSubject(Observed<?> section, Subject subject) {
        return section.gaps().stream()
                .filter(gap -> section.value().isEmpty() || gap.subject().equals(subject));
    }

    /** The subject of the gap for start offsets that an outage may hide. */
    public static Subject hiddenShareOffsetsSubject(String groupId) {
        return new Subject.Part(HIDDEN_SHARE_OFFSETS, "of share", new Subject.Group(groupId));
    }

    public static boolean isOfHiddenShareOffsets(Gap gap) {
        return isPartNamed(HIDDEN_SHARE_OFFSETS, gap);
    }

    private static boolean isPartNamed(String name, Gap gap) {
        return gap.subject() instanceof Subject.Part part && part.name().equals(name);
    }
}
