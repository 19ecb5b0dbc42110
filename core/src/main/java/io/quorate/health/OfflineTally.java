// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.health.StartFirst.Recovery;
import io.quorate.internal.topic.Partitions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * Collects the offline partitions during a {@link PartitionScan}, and suggests the order in which to start brokers. The first broker is the
 * one that recovers the most partitions without loss, the second recovers the most of the rest, and so on. Brokers whose recovery may lose
 * records come last.
 */
final class OfflineTally {
    private final Roster roster;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final Map<RecoveryOption, Integer> partitionCountByOption = new HashMap<>();

    OfflineTally(Roster roster) {
        this.roster = roster;
    }

    /** The brokers that could lead an offline partition again, and whether records would be lost. */
    private record RecoveryOption(Recovery recovery, Set<Integer> brokers) {}

    void add(Topic topic, int index) {
        partitions.add(topic.topicPartition(index));
        partitionCountByOption.merge(recoveryOption(topic.partition(index)), 1, Integer::sum);
    }

    private static RecoveryOption recoveryOption(Partition partition) {
        Set<Integer> eligible = new TreeSet<>(Partitions.electableReplicas(partition));
        return eligible.isEmpty()
                ? new RecoveryOption(Recovery.UNCLEAN, new TreeSet<>(partition.replicas()))
                : new RecoveryOption(
                        Partitions.replicasWithAllRecords(partition).isEmpty()
                                ? Recovery.LAST_KNOWN
                                : Recovery.NOTHING_LOST,
                        eligible);
    }

    Optional<HealthFinding> finding() {
        return partitions.isEmpty()
                ? Optional.empty()
                : Optional.of(new PartitionFinding.Offline(partitions, startOrder()));
    }

    private List<StartFirst> startOrder() {
        List<StartFirst> order = new ArrayList<>();
        for (Recovery recovery : Recovery.values()) {
            List<Map.Entry<RecoveryOption, Integer>> left = new ArrayList<>(partitionCountByOption.entrySet().stream()
                    .filter(option -> option.getKey().recovery() == recovery
                            && !option.getKey().brokers().isEmpty())
                    .toList());
            while (!left.isEmpty()) {
                StartFirst next = bestBrokerToStart(left, recovery);
                order.add(next);
                left.removeIf(option -> option.getKey().brokers().contains(next.nodeId()));
            }
        }
        return order;
    }

    private StartFirst bestBrokerToStart(Collection<Map.Entry<RecoveryOption, Integer>> left, Recovery recovery) {
        Map<Integer, Integer> byBroker = new TreeMap<>();
        left.forEach(option ->
                option.getKey().brokers().forEach(nodeId -> byBroker.merge(nodeId, option.getValue(), Integer::sum)));
        // On a tie, prefer the broker that is down: the one that is running has not recovered the partitions.
        Map.Entry<Integer, Integer> best = byBroker.entrySet().stream()
                .min(Comparator.comparingInt((Map.Entry<Integer, Integer> found) -> -found.getValue())
                        .thenComparing(found -> roster.isOnline(found.getKey())))
                .orElseThrow();
        return new StartFirst(best.getKey(), best.getValue(), recovery, roster.isOnline(best.getKey()));
    }
}
