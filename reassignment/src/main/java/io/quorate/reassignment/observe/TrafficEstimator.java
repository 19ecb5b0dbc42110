// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.group.ConsumerGroup;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.topic.InternalTopics;
import io.quorate.reassignment.observe.Limitations.Kind;
import io.quorate.reassignment.observe.LogHistory.OffsetSize;
import io.quorate.reassignment.plan.TrafficRates;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Turns the polls of one sample into rates. Reads neither a cluster nor a clock. Not thread-safe. Used by {@link TrafficSampler}. */
final class TrafficEstimator {
    private static final String COMPRESSION = "compression.type";
    private static final String TOPICS_MISSING = "Topics may be missing";

    static final Set<String> CONFIG_KEYS =
            Set.of(EffectiveConfigs.CLEANUP_POLICY, COMPRESSION, EffectiveConfigs.REMOTE_STORAGE);

    private final Map<String, TopicHistory> topics = new HashMap<>();
    private final Limitations limitations = new Limitations();
    private final Set<String> groupsWithMembers = new HashSet<>();

    private record TopicHistory(Uuid id, List<LogHistory> partitions) {}

    void add(TrafficPoll poll) {
        limitations.add(TOPICS_MISSING, poll.topics().gaps());
        limitations.add("Some polls missed partitions", poll.logs().gaps());
        limitations.add("Some polls missed log sizes", poll.sizeGaps());
        limitations.add("Bytes out may be too low", poll.groups().gaps());
        Map<String, Topic> listed = poll.topics().orElse(Map.of());
        // Forget deleted topics, but only if no topic can be missing from this poll because of a failed read.
        if (poll.topics().gaps().stream().allMatch(gap -> gap.category() == Gap.Category.VANISHED)) {
            topics.keySet().retainAll(listed.keySet());
        }
        listed.values().forEach(this::track);
        Map<TopicPartition, LogReading> logs = poll.logs().orElse(Map.of());
        logs.forEach((partition, reading) -> history(partition).add(reading));
        for (ConsumerGroup group : poll.groups().orElse(Map.of()).values()) {
            if (group.members().orElse(0) > 0) {
                groupsWithMembers.add(group.groupId());
            }
            group.partitions().orElse(Map.of()).forEach((partition, position) -> {
                if (logs.containsKey(partition)) {
                    position.commit()
                            .ifPresent(commit -> history(partition).addCommit(group.groupId(), commit.offset()));
                }
            });
        }
    }

    /** A topic that was recreated starts again. */
    private void track(Topic topic) {
        TopicHistory known = topics.get(topic.name());
        if (known == null || !known.id().equals(topic.id())) {
            known = new TopicHistory(topic.id(), new ArrayList<>());
            topics.put(topic.name(), known);
        }
        while (known.partitions().size() < topic.partitionCount()) {
            known.partitions().add(new LogHistory());
        }
    }

    private LogHistory history(TopicPartition partition) {
        return Objects.requireNonNull(topics.get(partition.topic()))
                .partitions()
                .get(partition.partition());
    }

    /** Ends the sample. {@code cluster} supplies the topic configs and the visibility of topics. */
    TrafficRates rates(ClusterState cluster, Duration sample) {
        limitations.add(TOPICS_MISSING, cluster.topicVisibility().gap().stream().toList());
        limitations.add(
                "Compression by brokers cannot be ruled out",
                cluster.topicConfigs().gaps());
        Map<String, ConfigSet> configs = cluster.topicConfigs().orElse(Map.of());
        Map<TopicPartition, TrafficRates.Rate> rates = new HashMap<>();
        topics.forEach((name, topic) -> {
            ConfigSet config = configs.getOrDefault(name, new ConfigSet(Map.of()));
            for (int index = 0; index < topic.partitions().size(); index++) {
                TopicPartition partition = new TopicPartition(name, index);
                LogHistory log = topic.partitions().get(index);
                Optional<TrafficRates.Rate> rate = rate(partition, log, config);
                if (rate.isEmpty()) {
                    limitations.add(Kind.UNMEASURED, partition.toString());
                    continue;
                }
                rates.put(partition, rate.get());
                if (log.seconds() < (double) sample.toMillis() / 2000) {
                    limitations.add(Kind.PART_OF_SAMPLE, partition.toString());
                }
            }
        });
        addGroupLimitations();
        return TrafficRates.of(rates).withLimitations(limitations.sentences());
    }

    private Optional<TrafficRates.Rate> rate(TopicPartition partition, LogHistory log, ConfigSet config) {
        double seconds = log.seconds();
        if (seconds <= 0) {
            return Optional.empty();
        }
        long written = log.newOffsets();
        double readPerSecond = log.commits().values().stream()
                .mapToDouble(CommitHistory::offsetsPerSecond)
                .sum();
        if (written == 0 && readPerSecond == 0) {
            return Optional.of(new TrafficRates.Rate(0, 0));
        }
        Optional<OffsetSize> size = log.offsetSize();
        if (size.isEmpty()) {
            return Optional.empty();
        }
        if (size.get().rough()) {
            limitations.add(Kind.ROUGH, partition.toString());
        }
        double typicalBytesPerOffset = size.get().bytes();
        // Nothing was produced, but consumers read older records.
        if (written == 0) {
            return Optional.of(new TrafficRates.Rate(0, rounded(readPerSecond * typicalBytesPerOffset)));
        }
        // The brokers write their internal topics themselves.
        if (!InternalTopics.contains(partition.topic())
                && !config.value(COMPRESSION).orElse("producer").equals("producer")) {
            limitations.add(Kind.RECOMPRESSED, partition.topic());
        }
        double measured = isPlain(config)
                ? log.bytesOfPlainLog(typicalBytesPerOffset)
                : log.bytesOfShrinkingLog(typicalBytesPerOffset);
        double bytes = measured > 0 ? measured : (double) written * typicalBytesPerOffset;
        return Optional.of(
                new TrafficRates.Rate(rounded(bytes / seconds), rounded(readPerSecond * bytes / (double) written)));
    }

    /**
     * Whether the log shrinks only when its start offset moves: it is neither compacted nor tiered. An unknown policy counts as compacted.
     */
    private static boolean isPlain(ConfigSet config) {
        EffectiveConfigs effective = EffectiveConfigs.of(config);
        return !effective.mayCompact() && !effective.isTiered();
    }

    /** To hundredths, but never down to idle. */
    private static double rounded(double rate) {
        return rate == 0 ? 0 : Math.min(1e15, Math.max(1, Math.rint(rate * 100)) / 100);
    }

    private void addGroupLimitations() {
        Set<String> committing = new HashSet<>();
        Set<String> advanced = new HashSet<>();
        Set<String> silent = new HashSet<>();
        for (TopicHistory topic : topics.values()) {
            topic.partitions()
                    .forEach(log -> log.commits().forEach((group, commits) -> {
                        committing.add(group);
                        if (commits.advanced()) {
                            advanced.add(group);
                        } else if (commits.isSilent()) {
                            silent.add(group);
                        }
                        if (commits.jumped()) {
                            limitations.add(Kind.JUMPED, group);
                        }
                    }));
        }
        // Report a group with members if it has no commit at all, or is silent in some partition and advanced in none.
        groupsWithMembers.stream()
                .filter(group -> !committing.contains(group) || (silent.contains(group) && !advanced.contains(group)))
                .forEach(group -> limitations.add(Kind.SILENT, group));
    }
}
