// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.topic.ByPartition;
import io.quorate.internal.topic.ReplicationFactorEvidence;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Converts an observed cluster state and its groups into the sections of a backup, for {@link ClusterBackup#of}. */
final class BackupMaker {
    private BackupMaker() {}

    static ClusterBackup.Builder backup(ClusterState state, Observed<Map<String, ConsumerGroup>> groups) {
        Optional<Gap> hidden = state.topicVisibility().gap();

        var savedTopics = Sections.map(state.topics(), BackupMaker::userTopics);
        var savedConfigs = Sections.map(state.topicConfigs(), configs -> userTopicOverrides(configs, state));
        return ClusterBackup.builder(state.clusterId(), state.observedAt())
                .features(Sections.map(state.features(), seen -> new ClusterFeatures(seen.finalized())))
                .racks(Sections.map(state.brokers(), BackupMaker::racks))
                .topics(withGap(
                        withGap(withGaps(savedTopics, unconfirmedReplicaGaps(state)), state.replicaGap()), hidden))
                .configs(ConfigScope.TOPIC, withGap(savedConfigs, hidden))
                .groups(Sections.map(
                        withoutGapsOfShareGroups(groups), all -> Sections.mapValues(all, BackupMaker::group)));
    }

    private static Map<Integer, Optional<String>> racks(List<Broker> brokers) {
        Map<Integer, Optional<String>> racks = new TreeMap<>();
        brokers.forEach(broker -> racks.put(broker.nodeId(), Optional.ofNullable(broker.rack())));
        return racks;
    }

    private static Map<String, TopicBackup> userTopics(Map<String, Topic> topics) {
        Map<String, TopicBackup> userTopics = new TreeMap<>();
        topics.forEach((name, topic) -> {
            if (!topic.isInternal()) {
                List<List<Integer>> replicas = topic.partitions().stream()
                        .map(Partition::targetReplicas)
                        .toList();
                userTopics.put(name, new TopicBackup(topic.id(), replicas));
            }
        });
        return userTopics;
    }

    /**
     * Returns gaps for the topics whose saved replica lists may hold both the old and the new replicas of a reassignment that could not be
     * listed.
     */
    private static List<Gap> unconfirmedReplicaGaps(ClusterState state) {
        List<Gap> gaps = new ArrayList<>();
        for (Gap unlisted : state.reassignments().gaps()) {
            for (Topic topic : state.topics().orElse(Map.of()).values()) {
                if (unlisted.kind() != Gap.Kind.NOT_ASKED && !topic.isInternal()) {
                    ReplicationFactorEvidence.suspectPartitions(topic).stream()
                            .findFirst()
                            .map(index -> ReplicationFactorEvidence.describeDoubt(topic, index, state.reassignments()))
                            .ifPresent(doubt -> gaps.add(new Gap(
                                    GapSubjects.replicationFactorSubject(topic.name()), unlisted.kind(), doubt)));
                }
            }
        }
        return gaps;
    }

    private static Map<String, ConfigBackup> userTopicOverrides(Map<String, ConfigSet> configs, ClusterState state) {
        Map<String, ConfigBackup> overridesByTopic = new TreeMap<>();
        configs.forEach((name, config) -> {
            if (state.topic(name).filter(Topic::isInternal).isEmpty()) {
                overridesByTopic.put(name, topicOverrides(config));
            }
        });
        return overridesByTopic;
    }

    private static ConfigBackup topicOverrides(ConfigSet config) {
        Map<String, String> set = new TreeMap<>();
        config.values().forEach((key, value) -> {
            if (value.source() == ConfigValue.Source.DYNAMIC_TOPIC) {
                set.put(key, value.value());
            }
        });
        // No topic config of Kafka is sensitive.
        return ConfigBackup.of(set);
    }

    /** Such a gap stays with its group only, because on the section it would say that other groups may be missing. */
    private static <T> Observed<T> withoutGapsOfShareGroups(Observed<T> groups) {
        List<Gap> others = groups.gaps().stream()
                .filter(gap -> !GapSubjects.isHiddenShareOffsetsSubject(gap.subject()))
                .toList();
        return groups.value().map(all -> Observed.of(all, others)).orElse(groups);
    }

    private static GroupBackup group(ConsumerGroup group) {
        return new GroupBackup(group.type(), group.phase(), Sections.map(group.partitions(), BackupMaker::commits));
    }

    private static Map<TopicPartition, OffsetBackup> commits(Map<TopicPartition, GroupPartition> partitions) {
        Map<TopicPartition, OffsetBackup> commits = new TreeMap<>(ByPartition.ORDER);
        partitions.forEach((partition, seen) ->
                seen.commit().ifPresent(commit -> commits.put(partition, OffsetBackup.of(commit))));
        return commits;
    }

    private static <T> Observed<T> withGaps(Observed<T> section, List<Gap> more) {
        List<Gap> all = Stream.concat(section.gaps().stream(), more.stream()).toList();
        return section.value().map(value -> Observed.of(value, all)).orElse(section);
    }

    /** An empty listing with a gap becomes unavailable, so that it is not taken for an empty cluster. */
    private static <T> Observed<Map<String, T>> withGap(Observed<Map<String, T>> listing, Optional<Gap> gap) {
        if (gap.isEmpty() || listing.value().isEmpty()) {
            return listing;
        }
        Map<String, T> listed = listing.value().get();
        return listed.isEmpty()
                ? Observed.unavailable(gap.get())
                : Observed.of(
                        listed,
                        Stream.concat(gap.stream(), listing.gaps().stream()).toList());
    }
}
