// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.GroupBackup;
import io.quorate.backup.LogRange;
import io.quorate.backup.OffsetBackup;
import io.quorate.backup.TopicBackup;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Keeps groups from skipping records in partitions for which the backup has no usable offset: those of a new log, those that the backup
 * lacks, and those whose offset has expired. {@link RestorePlanner} runs it after all sections, to give stopped groups the log start.
 * {@link TopicRestoreRules} asks it for the consent that the other groups need.
 *
 * <p>Log starts are committed only on the backup's own cluster. Another one may be about to get a copy of the records, which its groups
 * have already read.
 */
final class LogStartRules {
    private static final List<Risk> SKIPPING = List.of(Risk.SKIPPED_RECORDS);
    private static final Set<Gap.Category> PASSING_GAPS =
            Set.of(Gap.Category.UNREACHABLE, Gap.Category.FAILED, Gap.Category.VANISHED);

    private final ClusterBackup backup;
    private final RestoreTarget target;
    private final RestoreOptions options;
    private final boolean sameCluster;
    private final Map<String, GroupBackup> current;
    private final Map<String, Set<String>> readersByTopic = new HashMap<>();

    LogStartRules(ClusterBackup backup, RestoreTarget target, RestoreOptions options) {
        this.backup = backup;
        this.target = target;
        this.options = options;
        this.sameCluster = ClusterIdentityRules.isSameCluster(backup, target);
        this.current = target.cluster().groups().orElse(Map.of());
        current.forEach(this::addReader);
        if (sameCluster) {
            backup.groups().orElse(Map.of()).forEach(this::addReader);
        }
    }

    private void addReader(String id, GroupBackup group) {
        topicsOf(group)
                .forEach(topic -> readersByTopic
                        .computeIfAbsent(topic, _ -> new TreeSet<>())
                        .add(id));
    }

    private static Set<String> topicsOf(GroupBackup group) {
        return group.offsets().orElse(Map.of()).keySet().stream()
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
    }

    /** Adds a step that creates a topic, or its refusal if a stopped group cannot be given the log start. */
    void createOrRefuse(RestoreStep.CreateTopic creation, Steps steps) {
        // RunningConsumers has judged the groups with members.
        addOrRefuse(creation, describeUnmovableReaders(creation.topic(), id -> !isActive(id)), steps);
    }

    /** Adds a step that adds partitions, or its refusal if a group cannot be given their log start. */
    void growOrRefuse(RestoreStep.AddPartitions growth, Steps steps) {
        addOrRefuse(growth, describeVictimsOfGrowth(growth.topic()), steps);
    }

    /** Returns the reason why adding partitions needs the further consent, so that one refusal can name all risks. */
    Optional<String> describeSkippingByGrowth(String topic) {
        return Optional.of(describeVictimsOfGrowth(topic))
                .filter(victims -> !victims.isEmpty())
                .map(LogStartRules::describeSkipping);
    }

    private List<String> describeVictimsOfGrowth(String topic) {
        List<String> victims = describeUnmovableReaders(topic, _ -> true);
        // Groups that ACLs hide do not count, or adding partitions would need access to all groups.
        Stream.concat(
                        target.cluster().groups().gaps().stream(),
                        current.values().stream().flatMap(group -> group.offsets().gaps().stream()))
                .filter(gap -> gap.category() == Gap.Category.UNREACHABLE || gap.category() == Gap.Category.FAILED)
                .findFirst()
                .ifPresent(gap -> victims.add("groups that could not be read (" + gap.describe() + ")"));
        return victims;
    }

    private static String describeSkipping(List<String> victims) {
        return "the restore cannot commit the start of the new partitions for " + String.join(", ", victims)
                + ", whose consumers by default skip the records that are written before they find these partitions";
    }

    private List<String> describeUnmovableReaders(String topic, Predicate<String> wanted) {
        Set<String> readers = new TreeSet<>(readersByTopic.getOrDefault(topic, Set.of()));
        readers.addAll(target.unmovableGroups().getOrDefault(topic, Set.of()));
        return readers.stream()
                .filter(current::containsKey)
                .filter(wanted)
                .flatMap(id ->
                        findObstacle(id, topic)
                                .map(obstacle -> Phrases.group(Text.printable(id)) + " (" + obstacle + ")")
                                .stream())
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Returns why the restore cannot give a group a log start in the topic. */
    private Optional<String> findObstacle(String id, String topic) {
        GroupBackup group =
                current.getOrDefault(id, backup.groups().orElse(Map.of()).get(id));
        if (group != null && OffsetRules.isShare(group)) {
            return Optional.of("a share group");
        }
        if (isActive(id)) {
            return Optional.of("it has members");
        }
        if (!sameCluster) {
            return Optional.of("the backup is from another cluster");
        }
        return target.unmovableGroups().getOrDefault(topic, Set.of()).contains(id)
                ? Optional.of("the principal lacks READ on it or on the topic")
                : Optional.empty();
    }

    private boolean isActive(String id) {
        return OffsetRules.isActive(Optional.ofNullable(current.get(id)));
    }

    /** The consent is no term of a ticket, because a ticket without it must stay valid. */
    private void addOrRefuse(RestoreStep step, List<String> victims, Steps steps) {
        String reason = describeSkipping(victims);
        if (victims.isEmpty()) {
            steps.add(step);
        } else if (options.acceptedRisks(step.item()).containsAll(SKIPPING)) {
            steps.warn(step.item(), reason);
            steps.add(step);
        } else {
            steps.refuse(
                    step.item(),
                    Problem.Kind.NEEDS_CONSENT,
                    reason,
                    "if their consumers start at the earliest offset, or no producer writes until they have found the partitions, nothing is skipped; "
                            + steps.askForConsent(step.item(), SKIPPING));
        }
    }

    /** Adds one step for each stopped group that the other steps leave without a valid commit. */
    void decide(Steps steps) {
        if (!sameCluster) {
            return;
        }
        Map<String, List<TopicPartition>> partitionsByGroup = new TreeMap<>();
        Set<RestoreItem> decided = new HashSet<>();
        for (RestoreStep step : steps.steps()) {
            if (step instanceof RestoreStep.CreateTopic create) {
                addNewPartitions(
                        create.topic(), IntStream.range(0, create.replicas().size()), partitionsByGroup);
            } else if (step instanceof RestoreStep.AddPartitions grow) {
                addNewPartitions(grow.topic(), IntStream.range(grow.from(), grow.to()), partitionsByGroup);
            } else if (step instanceof RestoreStep.CommitOffsets commit) {
                commit.commits()
                        .keySet()
                        .forEach(partition ->
                                decided.add(new RestoreItem.OfGroup(commit.group(), Optional.of(partition))));
            } else if (step instanceof RestoreStep.Refused
                    || (step instanceof RestoreStep.NotPossible skipped
                            && skipped.reason().kind() != Problem.Kind.UNSUPPORTED)) {
                // A refusal leaves the position to the user, and so does one that the options skip.
                decided.add(step.item());
            }
        }
        Map<String, GroupBackup> restored = restoredGroups();
        restored.forEach((id, saved) -> topicsOf(saved).stream()
                .filter(_ -> !decided.contains(new RestoreItem.OfGroup(id, Optional.empty())))
                .flatMap(name -> target.state().topic(name).stream())
                .flatMap(topic -> IntStream.range(0, topic.partitionCount())
                        .mapToObj(topic::topicPartition)
                        .filter(partition -> needsLogStart(id, saved, topic, partition)))
                .filter(partition -> !decided.contains(new RestoreItem.OfGroup(id, Optional.of(partition))))
                .forEach(partition -> partitionsByGroup
                        .computeIfAbsent(id, _ -> new ArrayList<>())
                        .add(partition)));
        partitionsByGroup.forEach((id, partitions) -> {
            partitions.removeIf(partition -> findObstacle(id, partition.topic()).isPresent());
            if (!partitions.isEmpty() && !mayBeHidden(id)) {
                steps.add(new RestoreStep.CommitLogStarts(id, partitions, findExpired(id, partitions)));
            }
        });
    }

    private void addNewPartitions(
            String topic, IntStream indexes, Map<String, List<TopicPartition>> partitionsByGroup) {
        List<TopicPartition> partitions =
                indexes.mapToObj(index -> new TopicPartition(topic, index)).toList();
        readersByTopic
                .getOrDefault(topic, Set.of())
                .forEach(id -> partitionsByGroup
                        .computeIfAbsent(id, _ -> new ArrayList<>())
                        .addAll(partitions));
    }

    private Map<String, GroupBackup> restoredGroups() {
        return !options.sections().contains(RestoreSection.OFFSETS)
                ? Map.of()
                : options.selection()
                        .map(only -> only.selectFrom(backup, RestoreSection.OFFSETS))
                        .orElse(backup)
                        .groups()
                        .orElse(Map.of());
    }

    /**
     * Returns whether ACLs or the client's age may hide the group's commits, so that a write is bound to fail. Any other gap is no reason to
     * leave the group out: the write reads the commits again, keeps the valid ones, and reports what it could not do.
     */
    private boolean mayBeHidden(String id) {
        GroupBackup there = current.get(id);
        if (there != null && there.offsets().value().isPresent()) {
            return false;
        }
        return (there != null
                        ? there.offsets().gaps()
                        : target.cluster().groups().gaps())
                .stream()
                        .filter(gap -> there != null || !gap.needsNewerClient())
                        .anyMatch(gap -> !PASSING_GAPS.contains(gap.category()));
    }

    private boolean needsLogStart(String id, GroupBackup saved, Topic topic, TopicPartition partition) {
        Optional<LogRange> log = findLog(partition);
        TopicBackup savedTopic = backup.topics().orElse(Map.of()).get(topic.name());
        Optional<Long> commit = findCommit(current.get(id), partition);
        if (log.isEmpty()
                || savedTopic == null
                || commit.filter(log.get()::contains).isPresent()) {
            return false;
        }
        if (ClusterIdentityRules.isRecreated(backup, target, topic)
                || partition.partition() >= savedTopic.replicas().size()) {
            return true;
        }
        OffsetBackup savedOffset = saved.offsets().orElse(Map.of()).get(partition);
        // A commit that had expired before the backup, and is still there, is as the backup has it.
        if (savedOffset == null
                || (commit.equals(Optional.of(savedOffset.commit().offset()))
                        && savedOffset
                                .log()
                                .filter(then -> commit.get() < then.start())
                                .isPresent())) {
            return false;
        }
        // In the same log, an offset beyond the end is no reason to read everything again.
        return findPosition(id, partition)
                .filter(offset -> offset < log.get().start())
                .isPresent();
    }

    private Map<TopicPartition, LogRange> findExpired(String id, List<TopicPartition> partitions) {
        Map<TopicPartition, LogRange> expired = new HashMap<>();
        for (TopicPartition partition : partitions) {
            if (target.state()
                    .topic(partition.topic())
                    .filter(topic -> !ClusterIdentityRules.isRecreated(backup, target, topic))
                    .isPresent()) {
                findLog(partition)
                        .flatMap(log -> findPosition(id, partition)
                                .filter(offset -> offset < log.start())
                                .map(offset -> new LogRange(offset, log.start())))
                        .ifPresent(lost -> expired.put(partition, lost));
            }
        }
        return expired;
    }

    /** Returns the higher of the saved and the current commit. */
    private Optional<Long> findPosition(String id, TopicPartition partition) {
        return Stream.concat(
                        findCommit(backup.groups().orElse(Map.of()).get(id), partition).stream(),
                        findCommit(current.get(id), partition).stream())
                .max(Long::compare);
    }

    private Optional<LogRange> findLog(TopicPartition partition) {
        return Optional.ofNullable(target.logs().get(partition)).flatMap(Observed::value);
    }

    private static Optional<Long> findCommit(@Nullable GroupBackup group, TopicPartition partition) {
        return Optional.ofNullable(group)
                .map(found -> found.offsets().orElse(Map.of()).get(partition))
                .map(offset -> offset.commit().offset());
    }
}
