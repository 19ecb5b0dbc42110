// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.TopicOverrides;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.internal.text.TextTable;
import io.quorate.internal.topic.ByPartition;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Computes the topic table, the topic sizes and the partition filters of {@link TopicOperations} from a state. Sends no request. */
final class TopicSurvey {
    private TopicSurvey() {}

    static String table(ClusterState state, Topic topic) {
        TextTable table = new TextTable("PARTITION", "LEADER", "REPLICAS", "ISR", "ELR", "TARGET");
        for (Partition partition : topic.partitions()) {
            table.addRow(
                    partition.index(),
                    partition.isOffline() ? "none" : String.valueOf(partition.leader()),
                    ids(partition.replicas()),
                    ids(partition.isr()),
                    ids(partition.elr()),
                    ids(partition.isReassigning() ? partition.targetReplicas() : List.of()));
        }
        String factors = topic.partitions().stream()
                .map(Partition::targetReplicationFactor)
                .distinct()
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(" or "));
        return "topic " + topic.name() + ": id " + topic.id() + ", " + Text.count(topic.partitionCount(), "partition")
                + (topic.replicaGap().isPresent() ? "" : ", replication factor " + factors) + "\n"
                + TopicOverrides.of(state, topic.name()).entrySet().stream()
                        .map(config -> Lines.terminated("  " + config.getKey() + "=" + config.getValue()))
                        .sorted()
                        .collect(Collectors.joining())
                + table.text()
                + Stream.of(
                                state.topicConfigs().gaps(),
                                state.reassignments().gaps(),
                                topic.replicaGap().stream().toList())
                        .flatMap(List::stream)
                        .map(gap -> "Could not read " + gap.describe() + "\n")
                        .collect(Collectors.joining());
    }

    private static String ids(List<Integer> nodeIds) {
        return nodeIds.isEmpty() ? "-" : nodeIds.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    static Observed<Map<String, Long>> sizes(ClusterState state) {
        Map<Integer, List<LogDir>> byBroker = state.logDirs().orElse(Map.of());
        List<Gap> gaps = new ArrayList<>(state.logDirs().gaps());
        if (byBroker.isEmpty() && !gaps.isEmpty()) {
            return Observed.unavailable(gaps.getFirst());
        }
        Map<String, Long> sizes = new TreeMap<>();
        byBroker.forEach((broker, dirs) -> dirs.forEach(dir -> {
            dir.problem()
                    .ifPresent(problem -> gaps.add(new Gap(
                            new Subject.Part("log dir " + dir.path(), new Subject.Broker(broker)),
                            Gap.Category.FAILED,
                            problem)));
            dir.sizes().forEach((partition, bytes) -> sizes.merge(partition.topic(), bytes, Long::sum));
        }));
        // Collect the brokers of all replicas; the online ones are removed below.
        Set<Integer> offline = new TreeSet<>();
        Set<String> unreported = new TreeSet<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            topic.partitions().forEach(partition -> offline.addAll(partition.replicas()));
            if (!sizes.containsKey(topic.name())) {
                unreported.add(topic.name());
            }
        }
        offline.removeAll(state.onlineBrokers());
        offline.forEach(broker -> gaps.add(new Gap(
                new Subject.Part("log dirs", new Subject.Broker(broker)), Gap.Category.UNREACHABLE, "it is offline")));
        gaps.addAll(state.topics().gaps());
        if (gaps.isEmpty() && !unreported.isEmpty()) {
            gaps.add(new Gap("sizes of topics " + unreported, Gap.Category.UNSUPPORTED, "no log dir reports them"));
        }
        return Observed.of(Collections.unmodifiableMap(sizes), gaps);
    }

    static Observed<List<TopicPartition>> partitions(ClusterState state, PartitionCondition condition) {
        if (state.topics().value().isEmpty()) {
            return Observed.unavailable(state.topics().gaps().getFirst());
        }
        Set<Gap> gaps = new LinkedHashSet<>(state.topics().gaps());
        state.topicVisibility().gap().ifPresent(gaps::add);
        boolean needsMinIsr =
                condition == PartitionCondition.UNDER_MIN_ISR || condition == PartitionCondition.AT_MIN_ISR;
        // These conditions need the replica lists, and either the min ISR or the replicas that are being added.
        if (condition != PartitionCondition.UNAVAILABLE) {
            if (state.replicaGap().isPresent()) {
                return Observed.unavailable(state.replicaGap().get());
            }
            gaps.addAll(
                    needsMinIsr
                            ? state.topicConfigs().gaps()
                            : state.reassignments().gaps());
        }
        Map<TopicPartition, Integer> adding = new HashMap<>();
        state.reassignments()
                .orElse(List.of())
                .forEach(move -> adding.put(move.partition(), move.adding().size()));
        List<TopicPartition> found = new ArrayList<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            if (needsMinIsr) {
                state.minIsr().unreported(topic.name()).ifPresent(gaps::add);
            }
            for (Partition partition : topic.partitions()) {
                TopicPartition name = topic.topicPartition(partition.index());
                int inSync = partition.isr().size();
                // An unknown min ISR is -1, which no ISR size equals or falls below.
                int minIsr = state.minIsr().of(topic.name(), partition.leader()).orElse(-1);
                boolean matches = switch (condition) {
                    case UNAVAILABLE -> partition.isOffline();
                    case UNDER_REPLICATED -> inSync < partition.replicas().size() - adding.getOrDefault(name, 0);
                    case UNDER_MIN_ISR -> partition.isOffline() || inSync < minIsr;
                    case AT_MIN_ISR -> inSync == minIsr;
                };
                if (matches) {
                    found.add(name);
                }
            }
        }
        return Observed.of(found.stream().sorted(ByPartition.ORDER).toList(), List.copyOf(gaps));
    }
}
