// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.backup.cutover.internal.ClusterEvidence;
import io.quorate.backup.cutover.internal.SeenLog;
import io.quorate.cluster.Broker;
import io.quorate.cluster.Topic;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.topic.ByPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The input that all rules of one {@link CutoverCheck} share: both observed clusters, the settings, and the topics, partitions and groups
 * that are selected for migration. A <em>copy</em> is the mirrored topic or partition at the target.
 */
final class Cutover {
    private final ClusterEvidence source;
    private final ClusterEvidence target;
    private final CutoverSettings settings;
    private final List<Topic> topics;
    private final List<TopicPartition> partitions;
    private final Map<TopicPartition, TopicPartition> originalsByCopy;
    private final Map<String, Map<TopicPartition, Long>> commits;
    private final Map<TopicPartition, MirroredLog> mirrored = new HashMap<>();

    Cutover(ClusterEvidence source, ClusterEvidence target, CutoverSettings settings) {
        this.source = source;
        this.target = target;
        this.settings = settings;
        this.topics = source.state().topics().orElse(Map.of()).values().stream()
                .filter(topic -> !topic.isInternal() && settings.topics().test(topic.name()))
                .toList();
        this.partitions = topics.stream()
                .flatMap(topic -> IntStream.range(0, topic.partitionCount())
                        .mapToObj(index -> new TopicPartition(topic.name(), index)))
                .toList();
        this.originalsByCopy =
                partitions.stream().collect(Collectors.toUnmodifiableMap(this::copyOf, original -> original));
        this.commits = commitsOfGroups();
        Map<TopicPartition, LogSample> copied = LogSample.of(target);
        LogSample.of(source).forEach((partition, original) -> {
            @Nullable LogSample copy = copied.get(copyOf(partition));
            if (copy != null && isMigrated(partition)) {
                mirrored.put(partition, new MirroredLog(this, partition, original, copy));
            }
        });
    }

    /** Empty unless the log was read in both clusters. */
    Optional<MirroredLog> mirrored(TopicPartition partition) {
        return Optional.ofNullable(mirrored.get(partition));
    }

    ClusterEvidence source() {
        return source;
    }

    ClusterEvidence target() {
        return target;
    }

    CutoverSettings settings() {
        return settings;
    }

    /** The topics of the source that move, by name. */
    List<Topic> topics() {
        return topics;
    }

    List<TopicPartition> partitions() {
        return partitions;
    }

    /** The partitions of the target that are copies. */
    Set<TopicPartition> copies() {
        return originalsByCopy.keySet();
    }

    /** The source's committed offsets in the selected topics, by group id. Only selected groups that have such an offset are included. */
    Map<String, Map<TopicPartition, Long>> commits() {
        return commits;
    }

    boolean isMigrated(TopicPartition partition) {
        return settings.topics().test(partition.topic())
                && source.state()
                        .topic(partition.topic())
                        .filter(Topic::isInternal)
                        .isEmpty();
    }

    String targetName(String topic) {
        return settings.mapping().targetName(topic);
    }

    TopicPartition copyOf(TopicPartition partition) {
        return new TopicPartition(targetName(partition.topic()), partition.partition());
    }

    Optional<SeenLog> sourceLog(TopicPartition partition) {
        return log(source, partition);
    }

    Optional<SeenLog> targetLog(TopicPartition partition) {
        return log(target, copyOf(partition));
    }

    private static Optional<SeenLog> log(ClusterEvidence cluster, TopicPartition partition) {
        return Optional.ofNullable(cluster.logs().partitions().orElse(Map.of()).get(partition));
    }

    private Map<String, Map<TopicPartition, Long>> commitsOfGroups() {
        Map<String, Map<TopicPartition, Long>> all = new TreeMap<>();
        source.groups().orElse(Map.of()).forEach((id, group) -> {
            Map<TopicPartition, Long> ofGroup = commits(group);
            if (settings.groups().test(id) && !ofGroup.isEmpty()) {
                all.put(id, ofGroup);
            }
        });
        return all;
    }

    private Map<TopicPartition, Long> commits(ConsumerGroup group) {
        Map<TopicPartition, Long> found = new TreeMap<>(ByPartition.ORDER);
        group.partitions().orElse(Map.of()).forEach((partition, seen) -> {
            if (isMigrated(partition)) {
                seen.commit().ifPresent(commit -> found.put(partition, commit.offset()));
            }
        });
        return found;
    }

    /** Returns a group's committed offset in the copy of a source partition. */
    Optional<Long> targetCommit(String groupId, TopicPartition partition) {
        @Nullable ConsumerGroup group = target.groups().orElse(Map.of()).get(groupId);
        return Optional.ofNullable(group)
                .map(found -> found.partitions().orElse(Map.of()).get(copyOf(partition)))
                .flatMap(GroupPartition::commit)
                .map(commit -> commit.offset());
    }

    /** Returns the selected partitions of the source in whose copies a group has a committed offset. */
    List<TopicPartition> partitionsCommittedAtTarget(String groupId) {
        return Optional.ofNullable(target.groups().orElse(Map.of()).get(groupId)).stream()
                .flatMap(group -> group.partitions().orElse(Map.of()).keySet().stream())
                .flatMap(copy -> Optional.ofNullable(originalsByCopy.get(copy)).stream())
                .filter(partition -> targetCommit(groupId, partition).isPresent())
                .sorted(ByPartition.ORDER)
                .toList();
    }

    /**
     * Returns whether offsets can be used to count records: the topic is not declared transactional, is compacted in neither cluster, and
     * both logs end with a record rather than a transaction marker.
     */
    boolean offsetsCountRecords(TopicPartition partition) {
        return !settings.transactional().contains(partition.topic())
                && !sourceConfigs(partition.topic()).mayCompact()
                && !targetConfigs(partition.topic()).mayCompact()
                && sourceLog(partition).filter(SeenLog::endsWithRecord).isPresent()
                && targetLog(partition).filter(SeenLog::endsWithRecord).isPresent();
    }

    EffectiveConfigs sourceConfigs(String topic) {
        return EffectiveConfigs.of(source.state(), topic);
    }

    EffectiveConfigs targetConfigs(String topic) {
        return EffectiveConfigs.of(target.state(), targetName(topic));
    }

    /** Adds findings if the source's topics could not be read completely, or if none is selected. Returns whether any topic is selected. */
    boolean checkSourceTopics(CutoverRuleFindings findings) {
        findings.valueOrReportGaps("topics of the source", source.state().topics());
        if (mayHideTopicsThatMove()) {
            source.state()
                    .topicVisibility()
                    .gap()
                    .ifPresent(gap -> findings.addUnverified("topics of the source", gap.cause()));
        }
        if (source.state().topics().value().isPresent() && topics().isEmpty()) {
            findings.addUnverified(
                    "topics of the source",
                    "no topic is selected",
                    "Check the topic filter, and that the principal may describe the topics");
        }
        return !topics().isEmpty();
    }

    /** Adds a finding for each cluster whose groups, and each selected group whose committed offsets, could not be read completely. */
    void reportUnreadGroups(CutoverRuleFindings findings) {
        reportUnreadGroups("source", source, findings);
        reportUnreadGroups("target", target, findings);
    }

    private void reportUnreadGroups(String side, ClusterEvidence cluster, CutoverRuleFindings findings) {
        findings.valueOrReportGaps("groups of the " + side, cluster.groups())
                .ifPresent(all -> new TreeMap<>(all).forEach((id, group) -> {
                    if (settings.groups().test(id)) {
                        findings.valueOrReportGaps("commits of group " + id + " at the " + side, group.partitions());
                    }
                }));
    }

    /**
     * Returns false only if the hidden topics are known by name and none is selected. Only online brokers reveal the names of their hidden
     * topics, so a fenced broker may host more.
     */
    private boolean mayHideTopicsThatMove() {
        Set<String> hidden = source.state().topicVisibility().hiddenTopics();
        return hidden.isEmpty()
                || hidden.stream().anyMatch(settings.topics())
                || source.state().brokers().orElse(List.of()).stream().anyMatch(Broker::fenced);
    }
}
