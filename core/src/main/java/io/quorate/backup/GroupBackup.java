// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.group.GroupPhase;
import io.quorate.internal.ByPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * The committed offsets of a consumer group.
 *
 * @param typeName its type as Kafka spells it, for example {@code Classic} or {@code Consumer}; kept as it is, so that a
 *     backup loses nothing when it is read by a kafka-clients that does not know the type
 * @param phase whether it was empty or stable when it was read; the offsets of a group that is not empty move on while they
 *     are read
 * @param offsets its commits, by topic and partition
 */
public record GroupBackup(String typeName, GroupPhase phase, Observed<Map<TopicPartition, OffsetBackup>> offsets) {
    /** Copies the offsets, sorted. */
    public GroupBackup {
        offsets = Sections.map(offsets, all -> Sections.sorted(all, ByPartition.ORDER));
    }

    /**
     * Describes a group of a type that this kafka-clients knows.
     *
     * @param type classic or consumer
     * @param phase whether it was empty or stable when it was read
     * @param offsets its commits
     */
    public GroupBackup(GroupType type, GroupPhase phase, Observed<Map<TopicPartition, OffsetBackup>> offsets) {
        this(type.toString(), phase, offsets);
    }

    /**
     * Describes a group by Kafka's own type of state.
     *
     * @param type classic or consumer
     * @param state its state when it was read
     * @param offsets its commits
     * @deprecated use the constructor with a {@link GroupPhase}, which every kafka-clients can load
     */
    @Deprecated
    public GroupBackup(GroupType type, GroupState state, Observed<Map<TopicPartition, OffsetBackup>> offsets) {
        this(type, GroupPhase.parse(state.toString()), offsets);
    }

    /**
     * Returns the type.
     *
     * @return classic or consumer; unknown if this kafka-clients does not know {@link #typeName()}
     */
    public GroupType type() {
        return GroupType.parse(typeName);
    }

    /**
     * Returns the state as Kafka's own type.
     *
     * @return the state
     * @deprecated use {@link #phase()}: kafka-clients before 4.0 has no such type, and then this fails
     */
    @Deprecated
    public GroupState state() {
        return GroupState.parse(phase.toString());
    }

    /**
     * Returns the commits alone, for example for {@link io.quorate.group.ResetTarget#fromBackup}.
     *
     * @return the commits, by topic and partition
     */
    public Observed<Map<TopicPartition, CommittedOffset>> commits() {
        return Sections.map(offsets, all -> Sections.values(all, ByPartition.ORDER, OffsetBackup::commit));
    }

    /**
     * Returns where the group had no commit, in topics that it had commits in. It begins there where {@code auto.offset.reset} of its
     * clients says, before and after a restore.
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
