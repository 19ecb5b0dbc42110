// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.group.CommittedOffset;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.group.GroupPhase;
import io.quorate.group.PartitionLag;
import io.quorate.reassignment.plan.TrafficRates;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntConsumer;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** A cluster with one partition, which a test changes between the 13 polls of a sample of 60 s. */
final class SimulatedPartition {
    static final TopicPartition NAME = new TopicPartition("orders", 0);

    final Map<String, String> config = new HashMap<>(Map.of("cleanup.policy", "delete"));
    /** By group; -1 for a group without a commit. */
    final Map<String, Long> commits = new HashMap<>();

    TopicVisibility visibility = TopicVisibility.complete();
    Uuid id = new Uuid(1, 1);
    boolean exists = true;
    long start;
    long end = 10_000;
    long size = 1_000_000;
    int leader = 1;

    @Nullable
    Gap clusterGap;

    @Nullable
    Gap offsetsGap;

    @Nullable
    Gap sizesGap;

    @Nullable
    Gap groupsGap;

    void append(long records, long bytesEach) {
        end += records;
        size += records * bytesEach;
    }

    /** Calls {@code interval} with 1 to 12 before the polls after the first. */
    TrafficRates sample(IntConsumer interval) {
        TrafficEstimator estimator = new TrafficEstimator();
        estimator.add(poll(0));
        for (int number = 1; number <= 12; number++) {
            interval.accept(number);
            estimator.add(poll(number * 5_000_000_000L));
        }
        Map<String, ConfigValue> values = new HashMap<>();
        config.forEach((key, value) -> values.put(key, new ConfigValue(value, ConfigValue.Source.DEFAULT)));
        return estimator.rates(
                ClusterState.builder("cluster", Instant.EPOCH)
                        .topicConfigs(Observed.present(Map.of(NAME.topic(), new ConfigSet(values))))
                        .topicVisibility(visibility)
                        .build(),
                Duration.ofSeconds(60));
    }

    private TrafficPoll poll(long nanos) {
        if (clusterGap != null) {
            return TrafficPoll.failed(clusterGap);
        }
        Topic topic = Topic.builder(NAME.topic())
                .id(id)
                .partition(Partition.builder(0)
                        .leader(leader)
                        .replicas(List.of(1, 2))
                        .isr(List.of(1, 2))
                        .build())
                .build();
        var log = new LogReading(nanos, start, end, leader, sizesGap == null ? size : LogReading.UNKNOWN);
        Map<String, ConsumerGroup> groups = new HashMap<>();
        commits.forEach((group, offset) -> groups.put(group, group(group, offset)));
        return new TrafficPoll(
                Observed.present(exists ? Map.of(NAME.topic(), topic) : Map.of()),
                Observed.of(exists && offsetsGap == null ? Map.of(NAME, log) : Map.of(), listOf(offsetsGap)),
                listOf(sizesGap),
                groupsGap == null ? Observed.present(groups) : Observed.unavailable(groupsGap));
    }

    private static List<Gap> listOf(@Nullable Gap gap) {
        return gap == null ? List.of() : List.of(gap);
    }

    private static ConsumerGroup group(String name, long offset) {
        var commit = offset < 0
                ? Optional.<CommittedOffset>empty()
                : Optional.of(new CommittedOffset(offset, Optional.empty(), ""));
        return new ConsumerGroup(
                name,
                GroupType.CLASSIC,
                GroupPhase.STABLE,
                OptionalInt.of(1),
                Observed.present(Map.of(NAME, new GroupPartition(commit, new PartitionLag.Lag(0)))),
                Optional.empty());
    }
}
