// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds what would be lost if a newer backup replaced an older one of the same cluster. {@link BackupFile} asks before it replaces a file.
 * An entry that the newer backup lacks is lost if a gap may hide it. Without such a gap it was deleted, which matters only for
 * {@linkplain #findDeletedTopics a topic}. Pure.
 */
final class BackupLosses {
    private final ClusterBackup older;
    private final ClusterBackup newer;
    private final List<Loss> losses = new ArrayList<>();

    /**
     * An entry of the older backup that the newer one could not see.
     *
     * @param subject the entry, for example {@code topic orders}
     * @param isSavedIn whether another backup has this entry with the same value
     */
    record Loss(String subject, Predicate<ClusterBackup> isSavedIn) {}

    private BackupLosses(ClusterBackup older, ClusterBackup newer) {
        this.older = older;
        this.newer = newer;
    }

    /**
     * Returns whether the cluster looks as it does after a loss of its metadata. Applications may have created their topics again by the
     * time of the backup, but those have new ids.
     */
    static boolean hasStartedEmpty(ClusterBackup older, ClusterBackup newer) {
        Map<String, TopicBackup> topicsBefore = older.topics().orElse(Map.of());
        if (topicsBefore.isEmpty()) {
            return isEmpty(newer) && !isEmpty(older);
        }
        return findDeletedTopics(older, newer).size() == topicsBefore.size();
    }

    /** Brokers, features and configs do not count, because a new cluster has some too. */
    private static boolean isEmpty(ClusterBackup backup) {
        return backup.topics().orElse(Map.of()).isEmpty()
                && backup.groups().orElse(Map.of()).isEmpty()
                && backup.access().acls().orElse(List.of()).isEmpty()
                && backup.access().quotas().orElse(List.of()).isEmpty()
                && backup.access().scramUsers().orElse(Map.of()).isEmpty();
    }

    static List<Loss> find(ClusterBackup older, ClusterBackup newer) {
        BackupLosses search = new BackupLosses(older, newer);
        Predicate<String> mayHideTopic = mayHide(newer.topics().gaps(), GapSubjects::affectedTopic);
        search.addHidden(
                backup -> backup.topics().orElse(Map.of()),
                mayHideTopic,
                name -> Gap.topicSubject(name).text());
        Predicate<String> topicMayExist = mayHideTopic.or(newer.topics().orElse(Map.of())::containsKey);
        search.addHiddenOffsets(topicMayExist);
        for (ConfigScope scope : ConfigScope.values()) {
            search.addHiddenConfigs(scope, topicMayExist);
        }
        search.addHiddenOfList("ACLs", backup -> backup.access().acls());
        search.addHiddenOfList("quotas", backup -> backup.access().quotas());
        search.addHidden(
                backup -> backup.access().scramUsers().orElse(Map.of()),
                user -> !newer.access().scramUsers().isComplete(),
                user -> "SCRAM user " + user);
        search.addHidden(
                backup -> backup.racks().orElse(Map.of()),
                nodeId -> !newer.racks().isComplete(),
                nodeId -> "broker " + nodeId);
        search.addHidden(
                backup -> backup.features()
                        .value()
                        .map(ClusterFeatures::finalized)
                        .orElse(Map.of()),
                feature -> !newer.features().isComplete(),
                feature -> "feature " + feature);
        return search.losses;
    }

    /** Returns the topics of the older backup that no longer exist. One that a client has created again has another id, so it counts too. */
    static List<String> findDeletedTopics(ClusterBackup older, ClusterBackup newer) {
        Map<String, TopicBackup> topicsNow = newer.topics().orElse(Map.of());
        Predicate<String> mayHideTopic = mayHide(newer.topics().gaps(), GapSubjects::affectedTopic);
        return older.topics().orElse(Map.of()).entrySet().stream()
                .filter(topic -> {
                    TopicBackup now = topicsNow.get(topic.getKey());
                    return now == null
                            ? !mayHideTopic.test(topic.getKey())
                            : !now.id().equals(topic.getValue().id());
                })
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns whether the gaps may hide a name. A gap that is about one name hides no other, and any other gap may hide all. */
    private static Predicate<String> mayHide(List<Gap> gaps, Function<Gap, Optional<String>> nameInGap) {
        Set<Optional<String>> names = gaps.stream().map(nameInGap).collect(Collectors.toSet());
        return name -> names.contains(Optional.<String>empty()) || names.contains(Optional.of(name));
    }

    private <K> void addHidden(
            Function<ClusterBackup, Map<K, ?>> section, Predicate<K> mayBeHidden, Function<K, String> subject) {
        Map<K, ?> seen = section.apply(newer);
        section.apply(older).forEach((key, value) -> {
            if (!seen.containsKey(key) && mayBeHidden.test(key)) {
                losses.add(new Loss(
                        subject.apply(key),
                        other -> value.equals(section.apply(other).get(key))));
            }
        });
    }

    private <T> void addHiddenOfList(String subject, Function<ClusterBackup, Observed<List<T>>> section) {
        if (section.apply(newer).isComplete()) {
            return;
        }
        Set<T> hidden = new HashSet<>(section.apply(older).orElse(List.of()));
        section.apply(newer).orElse(List.of()).forEach(hidden::remove);
        if (!hidden.isEmpty()) {
            losses.add(new Loss(
                    subject,
                    other -> Set.copyOf(section.apply(other).orElse(List.of())).containsAll(hidden)));
        }
    }

    private void addHiddenConfigs(ConfigScope scope, Predicate<String> topicMayExist) {
        Map<String, ConfigBackup> saved = older.configs(scope).orElse(Map.of());
        Map<Subject, String> namesBySubject = new LinkedHashMap<>();
        Stream.concat(
                        saved.keySet().stream(),
                        newer.racks().orElse(Map.of()).keySet().stream().map(String::valueOf))
                .forEach(name -> namesBySubject.put(scope.subject(name), name));
        Predicate<String> hasGap =
                mayHide(newer.configs(scope).gaps(), gap -> Optional.ofNullable(namesBySubject.get(gap.subject())));
        // A broker that is down is not listed before Kafka 4.0, so its configs are missing without a gap of their own.
        // The brokers then have a gap, and the broker itself counts as lost.
        addHidden(
                backup -> backup.configs(scope).orElse(Map.of()),
                name -> !saved.getOrDefault(name, ConfigBackup.NONE).isEmpty()
                        && hasGap.test(name)
                        && (scope != ConfigScope.TOPIC || topicMayExist.test(name)),
                name -> scope.subject(name).text());
    }

    private void addHiddenOffsets(Predicate<String> topicMayExist) {
        Set<String> groupIds = new HashSet<>(older.groups().orElse(Map.of()).keySet());
        groupIds.addAll(newer.groups().orElse(Map.of()).keySet());
        Predicate<String> mayHideGroup = mayHide(
                groupGapsExceptStandingDenials(),
                gap -> GapSubjects.affectedGroup(gap).filter(groupIds::contains));
        for (String groupId : older.groups().orElse(Map.of()).keySet()) {
            Observed<Map<TopicPartition, OffsetBackup>> seen = offsets(newer, groupId);
            Predicate<String> hasGapInTopic =
                    mayHide(GapSubjects.withoutMarkerChecks(seen).gaps(), GapSubjects::affectedTopic);
            offsets(older, groupId).orElse(Map.of()).forEach((partition, saved) -> {
                OffsetBackup now = seen.orElse(Map.of()).get(partition);
                boolean hasGap = hasGapInTopic.test(partition.topic());
                boolean isLost = now == null
                        ? hasGap || mayHideGroup.test(groupId)
                        : hasGap
                                && saved.recordTime().isPresent()
                                && now.recordTime().isEmpty();
                if (isLost && topicMayExist.test(partition.topic())) {
                    losses.add(new Loss(
                            (now == null ? "" : "record time at the ") + "offset of group " + groupId + " in "
                                    + partition,
                            other -> isSamePosition(saved, offsets(other, groupId), partition)));
                }
            });
        }
    }

    /**
     * Leaves out the denials that the older backup had too, because they did not hide the groups that it saw. Kafka deletes idle groups by
     * itself, so a principal that may never see all groups would otherwise keep a file every night.
     */
    private List<Gap> groupGapsExceptStandingDenials() {
        Set<Subject> deniedBefore = older.groups().gaps().stream()
                .filter(gap -> gap.category() == Gap.Category.DENIED)
                .map(Gap::subject)
                .collect(Collectors.toSet());
        return newer.groups().gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.DENIED || !deniedBefore.contains(gap.subject()))
                .toList();
    }

    private static Observed<Map<TopicPartition, OffsetBackup>> offsets(ClusterBackup backup, String groupId) {
        GroupBackup group = backup.groups().orElse(Map.of()).get(groupId);
        return group == null ? Observed.present(Map.of()) : group.offsets();
    }

    /** The log's range is not compared: it moves with every record, even if the group does not. */
    private static boolean isSamePosition(
            OffsetBackup saved, Observed<Map<TopicPartition, OffsetBackup>> offsets, TopicPartition partition) {
        OffsetBackup other = offsets.orElse(Map.of()).get(partition);
        return other != null
                && other.commit().equals(saved.commit())
                && (saved.recordTime().isEmpty() || saved.recordTime().equals(other.recordTime()));
    }
}
