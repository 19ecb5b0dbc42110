// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.text.Text;
import io.quorate.topic.TopicStep;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the topic of an applied step is usable: the broker that was asked shows the change, and every partition has a leader and
 * enough in-sync replicas to accept writes. {@link TopicChangeRun} polls this after its writes.
 */
final class Usability {
    private Usability() {}

    /** Returns why the topic is not usable yet; empty if it is. {@code withConfigs} selects the topics whose configs were requested. */
    static Optional<String> reasonNotUsable(ClusterState state, StepResult result, Predicate<String> withConfigs) {
        String name = result.step().topic();
        Optional<Topic> topic = state.topic(name);
        if (topic.isEmpty()) {
            return Optional.of("topic " + name + " is not visible yet"
                    + state.topics().gaps().stream()
                            .filter(gap -> GapSubjects.isOfTopic(gap, name))
                            .map(gap -> ", " + gap.describe())
                            .collect(Collectors.joining()));
        }
        if (withConfigs.test(name)
                && !state.topicConfigs().orElse(Map.of()).containsKey(name)
                && !areConfigsWithheld(state, name)) {
            // The configs were requested from another broker than the topic, and that broker does not know the topic
            // yet.
            return Optional.of("the configs of topic " + name + " are not visible yet");
        }
        return reasonChangeNotVisible(state, topic.get(), result.step())
                .or(() -> reasonNotWritable(state, topic.get()));
    }

    /** Waiting does not help if the principal may not read them, or the service does not report them. */
    private static boolean areConfigsWithheld(ClusterState state, String topic) {
        return state.topicConfigs().gaps().stream()
                .anyMatch(gap -> GapSubjects.isOfConfigs(gap, topic)
                        && (gap.category() == Gap.Category.DENIED || gap.category() == Gap.Category.UNSUPPORTED));
    }

    private static Optional<String> reasonChangeNotVisible(ClusterState state, Topic topic, TopicStep step) {
        return switch (step) {
            case TopicStep.Create _ -> Optional.empty();
            case TopicStep.GrowPartitions growth ->
                topic.partitionCount() < growth.to()
                        ? Optional.of("topic " + topic.name() + " still has "
                                + Text.count(topic.partitionCount(), "partition"))
                        : Optional.empty();
            case TopicStep.ChangeReplicationFactor change ->
                IntStream.range(0, topic.partitionCount())
                        .filter(index -> topic.replicationFactor(index) != change.to())
                        .mapToObj(index -> topic.topicPartition(index) + " still has "
                                + Text.count(topic.replicationFactor(index), "replica"))
                        .findFirst();
            case TopicStep.AlterConfigs alteration -> reasonConfigsNotVisible(state, topic, alteration);
        };
    }

    private static Optional<String> reasonConfigsNotVisible(
            ClusterState state, Topic topic, TopicStep.AlterConfigs alteration) {
        Map<String, ConfigValue> seen = Optional.ofNullable(
                        state.topicConfigs().orElse(Map.of()).get(topic.name()))
                .map(ConfigSet::values)
                .orElse(Map.of());
        return alteration.set().keySet().stream()
                .filter(key -> isConfigChangePending(alteration, key, seen.get(key)))
                .findFirst()
                .or(() -> alteration.removed().stream()
                        .filter(key -> isSetOnTopic(seen.get(key)))
                        .findFirst())
                .map(key -> key + " of topic " + topic.name() + " does not show the change yet");
    }

    /**
     * Whether a config that the step sets does not show the change yet. Brokers may format a value differently from the request, so any
     * override counts as the change, unless it still has the old value and the step sets another.
     */
    private static boolean isConfigChangePending(
            TopicStep.AlterConfigs alteration, String key, @Nullable ConfigValue seen) {
        if (seen == null || !isSetOnTopic(seen)) {
            return true;
        }
        String before = alteration.before().get(key);
        return seen.value().equals(before)
                && !seen.value().equals(alteration.set().get(key));
    }

    private static boolean isSetOnTopic(@Nullable ConfigValue seen) {
        return seen != null && seen.source() == ConfigValue.Source.DYNAMIC_TOPIC;
    }

    private static Optional<String> reasonNotWritable(ClusterState state, Topic topic) {
        // An empty replica list means that the service reports none, so only the leader is checked then.
        int minIsr = state.minInSyncReplicas(topic.name()).orElse(1);
        return topic.partitions().stream()
                .filter(partition -> partition.isOffline()
                        || (!partition.replicas().isEmpty()
                                && partition.isr().size() < state.minIsr().required(topic, partition.index(), minIsr)))
                .map(partition -> topic.topicPartition(partition.index()) + " has "
                        + (partition.isOffline() ? "no leader" : "leader " + partition.leader()) + " and ISR "
                        + partition.isr() + " with replicas " + partition.replicas()
                        + (minIsr > partition.replicas().size() ? ", and min.insync.replicas=" + minIsr : ""))
                .findFirst();
    }
}
