// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.text.Text;
import io.quorate.topic.TopicStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Compares an existing topic with a request to create it whose outcome is unknown, so that the caller can tell whether that request created
 * the topic. Values that the request left to the brokers are not compared. {@link TopicChangeRun} and {@link TopicEdits} use it.
 *
 * @param differences the signs that another client created the topic
 * @param unverified the requested values that could not be read from the cluster
 */
record CreatedTopic(List<String> differences, List<String> unverified) {
    /** The topic must exist in {@code state}. */
    static CreatedTopic compare(NewTopic wanted, ClusterState state) {
        Topic found = state.topic(wanted.name()).orElseThrow();
        List<String> differences = new ArrayList<>();
        List<String> unverified = new ArrayList<>();
        Map<Integer, List<Integer>> assignment = wanted.replicasAssignments();
        int partitions = assignment == null ? wanted.numPartitions() : assignment.size();
        if (partitions >= 0 && partitions != found.partitionCount()) {
            differences.add("expected " + Text.count(partitions, "partition") + ", found " + found.partitionCount());
        } else if (assignment != null || wanted.replicationFactor() > 0) {
            found.replicaGap()
                    .ifPresentOrElse(
                            gap -> unverified.add("could not read " + gap.describe()),
                            () -> IntStream.range(0, found.partitionCount())
                                    .mapToObj(index -> replicaDifference(wanted, index, found.targetReplicas(index)))
                                    .flatMap(Optional::stream)
                                    .findFirst()
                                    .ifPresent(differences::add));
        }
        Map<String, String> given = new TreeMap<>(Objects.requireNonNullElse(wanted.configs(), Map.of()));
        ConfigSet configs = state.topicConfigs().orElse(Map.of()).get(wanted.name());
        if (configs != null) {
            given.forEach((key, value) ->
                    configDifference(key, String.valueOf(value), configs).ifPresent(differences::add));
        } else if (!given.isEmpty()) {
            unverified.add("could not read "
                    + state.topicConfigs().gaps().stream()
                            .map(Gap::describe)
                            .findFirst()
                            .orElse("its configs"));
        }
        return new CreatedTopic(List.copyOf(differences), List.copyOf(unverified));
    }

    /**
     * Describes how a topic that another client created first differs from the plan; empty if it serves as well. Unlike {@link #compare},
     * this accepts an inherited value, because it does not matter who created the topic. What cannot be read is no difference.
     */
    static Optional<String> describeMismatchWithPlan(TopicStep.Create step, ClusterState state) {
        Topic found = state.topic(step.topic()).orElseThrow();
        int factor = found.replicaGap().isPresent() ? step.replicationFactor() : found.replicationFactor(0);
        ConfigSet configs = state.topicConfigs().orElse(Map.of()).get(step.topic());
        Map<String, String> expectedValues = new TreeMap<>();
        Map<String, String> foundValues = new TreeMap<>();
        if (configs != null) {
            step.configs().forEach((key, wanted) -> {
                ConfigValue value = configs.values().get(key);
                if (value == null || !(value.isHidden() || ConfigRisk.isSame(key, wanted, value.value()))) {
                    expectedValues.put(key, wanted);
                    foundValues.put(key, value == null ? "" : value.value());
                }
            });
        }
        String expected = describeSettings(
                step.partitions(), step.replicationFactor() > 0 ? step.replicationFactor() : factor, expectedValues);
        String actual = describeSettings(found.partitionCount(), factor, foundValues);
        return actual.equals(expected) ? Optional.empty() : Optional.of("expected " + expected + ", found " + actual);
    }

    private static String describeSettings(
            int partitions, int replicationFactor, Map<String, String> differingConfigs) {
        return "partitions=" + partitions + " replicationFactor=" + replicationFactor
                + (differingConfigs.isEmpty() ? "" : " configs=" + differingConfigs);
    }

    private static Optional<String> replicaDifference(NewTopic wanted, int partition, List<Integer> found) {
        if (wanted.replicasAssignments() == null) {
            return found.size() == wanted.replicationFactor()
                    ? Optional.empty()
                    : Optional.of(
                            "expected replication factor " + wanted.replicationFactor() + ", found " + found.size());
        }
        List<Integer> expected = wanted.replicasAssignments().get(partition);
        return found.equals(expected)
                ? Optional.empty()
                : Optional.of("expected replicas " + expected + " for partition " + partition + ", found " + found);
    }

    /** An inherited value is a difference even if it is the same: the request would have set it on the topic. */
    private static Optional<String> configDifference(String key, String wanted, ConfigSet configs) {
        ConfigValue found = configs.values().get(key);
        if (found == null || found.source() != ConfigValue.Source.DYNAMIC_TOPIC) {
            return Optional.of("expected " + key + " to be set on the topic, but it is not");
        }
        return found.isHidden() || ConfigRisk.isSame(key, wanted, found.value())
                ? Optional.empty()
                : Optional.of("expected " + key + "=" + wanted + ", found " + found.value());
    }
}
