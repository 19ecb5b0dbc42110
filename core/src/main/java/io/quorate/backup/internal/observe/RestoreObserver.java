// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.GroupBackup;
import io.quorate.backup.OffsetBackup;
import io.quorate.backup.plan.OffsetRestore;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.backup.plan.RestoreTarget;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.EditEvidenceReader;
import io.quorate.internal.admin.LogDirReader;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.risk.ReplicaDefaults;
import io.quorate.records.Records;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state of the target cluster, to
 * which a backup will be restored. It changes nothing in the cluster. Thread-safe.
 */
public final class RestoreObserver {
    private final ClusterExport export;
    private final AdminCalls calls;
    private final Time time;
    private final @Nullable Records records;

    /**
     * @param context the settings of the {@code Quorate}
     * @param records its reader of records, if it has client settings
     */
    public RestoreObserver(FeatureContext context, Optional<Records> records) {
        this.export = new ClusterExport(context, Optional.empty(), Duration.ZERO);
        this.calls = context.calls();
        this.time = context.time();
        this.records = records.orElse(null);
    }

    /**
     * Reads the state of the target cluster once.
     *
     * @param backup the backup to restore, which determines the logs and configs to read
     * @param options what the restore may do
     * @return the current state of the target
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public RestoreTarget observe(ClusterBackup backup, RestoreOptions options) {
        Set<String> keys = backup.configs(ConfigScope.TOPIC).orElse(Map.of()).values().stream()
                .flatMap(configs -> configs.values().keySet().stream())
                .collect(Collectors.toCollection(HashSet::new));
        keys.addAll(ConfigRisk.contextKeys());
        keys.add("message.timestamp.type");
        ClusterExport.Seen seen = export.observeRestoreTarget(
                keys, backup.topics().orElse(Map.of()).keySet());
        Map<TopicPartition, List<OffsetBackup>> offsets = options.sections().contains(RestoreSection.OFFSETS)
                ? offsets(backup, seen.state().topics().orElse(Map.of()))
                : Map.of();
        LogOffsets logs = new LogOffsets(
                calls.leaders(seen.state().topics().orElse(Map.of()).values()));
        var ranges = logs.ranges(
                options.sections().contains(RestoreSection.OFFSETS)
                        ? partitionsOfReadTopics(backup, seen.state())
                        : Set.of());
        var times = new TimeMatches(backup, seen.state(), new RecordWindows(calls, records, time));
        boolean restoresAcls = options.sections().contains(RestoreSection.ACLS)
                && !backup.access().acls().orElse(List.of()).isEmpty();
        boolean restoresConfigs = options.sections().contains(RestoreSection.CONFIGS);
        ClusterState state = restoresAcls || restoresConfigs
                ? calls.configs().readBrokerValuesInto(seen.state(), key -> true)
                : seen.state();
        return new RestoreTarget(
                withLogDirs(withDescribedDefaults(state, backup, options), backup, options),
                seen.backup(),
                ranges,
                options.offsets() == OffsetRestore.BY_TIMESTAMP ? times.find(logs, offsets, ranges) : Map.of(),
                options.sections().contains(RestoreSection.TOPICS)
                        ? UnmovableGroups.read(calls, backup, seen)
                        : Map.of());
    }

    /**
     * Asks the brokers whose configs were not read for their defaults, if a saved value could delete records of an existing topic, or if a
     * topic that lacks partitions could be compacted on one of them.
     */
    private ClusterState withDescribedDefaults(ClusterState state, ClusterBackup backup, RestoreOptions options) {
        List<ReplicaDefaults> edits = new ArrayList<>();
        Set<Topic> growing = new HashSet<>();
        if (options.sections().contains(RestoreSection.CONFIGS)) {
            Map<String, Map<String, String>> values = new HashMap<>();
            backup.configs(ConfigScope.TOPIC)
                    .orElse(Map.of())
                    .forEach((topic, saved) -> values.put(topic, saved.values()));
            edits.addAll(ReplicaDefaults.ofTopicsAtRisk(state, values));
        }
        if (options.sections().contains(RestoreSection.TOPICS)) {
            backup.topics()
                    .orElse(Map.of())
                    .forEach((name, saved) -> state.topic(name)
                            .filter(topic ->
                                    topic.partitionCount() < saved.replicas().size())
                            .filter(topic -> InheritedConfigs.mayInheritCompactionElsewhere(state, name))
                            .ifPresent(growing::add));
        }
        return new EditEvidenceReader(calls).readInto(state, edits, growing);
    }

    /** Includes the partitions that the backup lacks, because a group may need their log start. */
    private static Set<TopicPartition> partitionsOfReadTopics(ClusterBackup backup, ClusterState state) {
        return backup.groups().orElse(Map.of()).values().stream()
                .flatMap(group -> group.offsets().orElse(Map.of()).keySet().stream())
                .map(TopicPartition::topic)
                .distinct()
                .flatMap(name -> state.topic(name).stream())
                .flatMap(topic -> IntStream.range(0, topic.partitionCount()).mapToObj(topic::topicPartition))
                .collect(Collectors.toSet());
    }

    /** Returns the saved offsets of all groups, for the partitions that exist at the target. */
    private static Map<TopicPartition, List<OffsetBackup>> offsets(ClusterBackup backup, Map<String, Topic> topics) {
        Map<TopicPartition, List<OffsetBackup>> offsets = new HashMap<>();
        for (GroupBackup group : backup.groups().orElse(Map.of()).values()) {
            group.offsets().orElse(Map.of()).forEach((partition, offset) -> {
                Topic topic = topics.get(partition.topic());
                if (topic != null && partition.partition() < topic.partitionCount()) {
                    offsets.computeIfAbsent(partition, _ -> new ArrayList<>()).add(offset);
                }
            });
        }
        return offsets;
    }

    /** Reads the log dirs, which show the cordoned brokers, if a topic is to be created. If the read is denied, the controller has the last word. */
    private ClusterState withLogDirs(ClusterState state, ClusterBackup backup, RestoreOptions options) {
        boolean createsTopics = options.sections().contains(RestoreSection.TOPICS)
                && backup.topics().orElse(Map.of()).keySet().stream()
                        .anyMatch(name -> state.topic(name).isEmpty());
        return createsTopics
                ? state.toBuilder()
                        .logDirs(new LogDirReader(calls)
                                .request(state.onlineBrokers())
                                .get())
                        .build()
                : state;
    }
}
