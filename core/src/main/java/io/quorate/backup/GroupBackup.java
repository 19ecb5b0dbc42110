// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.group.GroupPhase;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.gap.Observations;
import io.quorate.internal.topic.ByPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * The committed offsets of a consumer group.
 *
 * @param typeName Kafka's name of the group type, for example {@code Classic} or {@code Consumer}; stored verbatim, so that it is preserved
 *     when the backup is read with a kafka-clients version that does not know the type
 * @param phase the group state when it was read, such as empty or stable; the offsets of a non-empty group may advance during the read
 * @param offsets the committed offsets, by topic and partition
 */
public record GroupBackup(String typeName, GroupPhase phase, Observed<Map<TopicPartition, OffsetBackup>> offsets) {
    /** Copies the offsets and sorts them by topic and partition. */
    public GroupBackup {
        offsets = offsets.map(all -> Sections.sorted(all, ByPartition.ORDER));
    }

    /**
     * Creates the backup of a group whose type this kafka-clients version knows.
     *
     * @param type classic or consumer
     * @param phase the group state when it was read, such as empty or stable
     * @param offsets the committed offsets
     */
    public GroupBackup(GroupType type, GroupPhase phase, Observed<Map<TopicPartition, OffsetBackup>> offsets) {
        this(type.toString(), phase, offsets);
    }

    /** {@return the group type, classic or consumer; unknown if this kafka-clients version does not know {@link #typeName()}} */
    public GroupType type() {
        return GroupType.parse(typeName);
    }

    /**
     * {@return the committed offsets by partition, without the record timestamps and log offset ranges that the backup also stores} The
     * offsets can be used with {@link io.quorate.group.ResetTarget#fromBackup}.
     */
    public Observed<Map<TopicPartition, CommittedOffset>> commits() {
        return Observations.map(
                GapSubjects.withoutMarkerChecks(offsets),
                all -> Sections.mapValues(all, ByPartition.ORDER, OffsetBackup::commit));
    }

    /** {@return the partitions whose {@linkplain OffsetBackup#isRecordTimeUnchecked() record time is unchecked}} */
    public Set<TopicPartition> uncheckedRecordTimes() {
        return offsets.orElse(Map.of()).entrySet().stream()
                .filter(offset -> offset.getValue().isRecordTimeUnchecked())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the partitions in which the group has no committed offset. This method considers only topics in which the group has at least
     * one committed offset. In the returned partitions, the consumers' {@code auto.offset.reset} determines the start position, both before
     * and after a restore.
     *
     * @param topics the topics of the same backup
     * @return the partitions, in order
     */
    public List<TopicPartition> withoutCommit(Map<String, TopicBackup> topics) {
        Set<TopicPartition> committed = offsets.orElse(Map.of()).keySet();
        Set<String> read = committed.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        return topics.entrySet().stream()
                .filter(topic -> read.contains(topic.getKey()))
                .flatMap(topic -> IntStream.range(0, topic.getValue().replicas().size())
                        .mapToObj(index -> new TopicPartition(topic.getKey(), index)))
                .filter(partition -> !committed.contains(partition))
                .sorted(ByPartition.ORDER)
                .toList();
    }
}
