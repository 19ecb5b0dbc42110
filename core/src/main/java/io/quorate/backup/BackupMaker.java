// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.internal.config.TopicOverrides;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.gap.Observations;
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
        List<Gap> hiddenGaps = state.topicVisibility().gap().stream().toList();

        var savedTopics = Observations.map(state.topics(), BackupMaker::userTopics);
        List<Gap> topicGaps = Stream.concat(savedTopics.gaps().stream(), unconfirmedReplicaGaps(state).stream())
                .toList();
        var checkedTopics = Observations.listingWithGaps(
                Observations.withOnlyGaps(savedTopics, topicGaps),
                state.replicaGap().stream().toList());
        var savedConfigs = Observations.map(state.topicConfigs(), configs -> userTopicOverrides(configs, state));
        return ClusterBackup.builder(state.clusterId(), state.observedAt())
                .features(Observations.map(state.features(), seen -> new ClusterFeatures(seen.finalized())))
                .racks(Observations.map(state.brokers(), BackupMaker::racks))
                .topics(Observations.listingWithGaps(checkedTopics, hiddenGaps))
                .configs(ConfigScope.TOPIC, Observations.listingWithGaps(savedConfigs, hiddenGaps))
                .groups(Observations.map(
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
                if (unlisted.category() != Gap.Category.NOT_ASKED && !topic.isInternal()) {
                    ReplicationFactorEvidence.suspectPartitions(topic).stream()
                            .findFirst()
                            .map(index -> ReplicationFactorEvidence.describeDoubt(topic, index, state.reassignments()))
                            .ifPresent(doubt -> gaps.add(new Gap(
                                    unlisted.category(),
                                    unlisted.withMessage(doubt)
                                            .about(GapSubjects.replicationFactorSubject(topic.name())))));
                }
            }
        }
        return gaps;
    }

    private static Map<String, ConfigBackup> userTopicOverrides(Map<String, ConfigSet> configs, ClusterState state) {
        Map<String, ConfigBackup> overridesByTopic = new TreeMap<>();
        configs.forEach((name, config) -> {
            if (state.topic(name).filter(Topic::isInternal).isEmpty()) {
                // No topic config of Kafka is sensitive.
                overridesByTopic.put(name, ConfigBackup.of(TopicOverrides.of(config)));
            }
        });
        return overridesByTopic;
    }

    /** Such a gap stays with its group only, because on the section it would say that other groups may be missing. */
    private static <T> Observed<T> withoutGapsOfShareGroups(Observed<T> groups) {
        return Observations.withoutGaps(groups, GapSubjects::isOfHiddenShareOffsets);
    }

    private static GroupBackup group(ConsumerGroup group) {
        return new GroupBackup(group.type(), group.phase(), Observations.map(group.partitions(), BackupMaker::commits));
    }

    private static Map<TopicPartition, OffsetBackup> commits(Map<TopicPartition, GroupPartition> partitions) {
        Map<TopicPartition, OffsetBackup> commits = new TreeMap<>(ByPartition.ORDER);
        partitions.forEach((partition, seen) ->
                seen.commit().ifPresent(commit -> commits.put(partition, OffsetBackup.of(commit))));
        return commits;
    }
}
