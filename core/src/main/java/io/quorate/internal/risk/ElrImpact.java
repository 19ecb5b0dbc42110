// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Describes whether changing {@code min.insync.replicas} now would clear eligible leader replicas (ELR, KIP-966). With
 * ELR enabled, the controller clears the ELR when that config is written. If a partition is waiting for an eligible replica at that moment,
 * the partition stays offline until an unclean election, which loses records. Quorate checks for this risk before every such write.
 *
 * <p>The rules come from {@code ConfigurationControlManager.createClearElrRecordsAsNeeded} in Kafka 4.3.1. Writing the config on a topic
 * clears the ELR of that topic, unless the same value is already set on the topic. Writing the config on a broker or as the cluster-wide
 * default clears the ELR of every topic. That happens even if the value does not change, and even for topics that override the value. If
 * {@code eligible.leader.replicas.version} is lowered to 0, the next change of a partition clears its ELR. A partition with its full ISR
 * has no ELR, so it has none to lose.
 *
 * @param partitions the partitions that have no leader, or an ISR that is not full
 * @param gaps the state that could not be read; unobserved partitions may have an ELR
 */
public record ElrImpact(List<TopicPartition> partitions, List<Gap> gaps) {
    /** The name of the ELR feature. ELR is enabled if the level of this feature is 1 or higher. */
    public static final String FEATURE = "eligible.leader.replicas.version";

    /** The config that clears the ELR when it is written. */
    public static final String CONFIG = "min.insync.replicas";

    private static final ElrImpact NONE = new ElrImpact(List.of(), List.of());

    /** Copies the lists. */
    public ElrImpact {
        partitions = List.copyOf(partitions);
        gaps = List.copyOf(gaps);
    }

    /**
     * Computes the impact of setting or removing {@code min.insync.replicas} on topics.
     *
     * @param state the observed cluster state, which must include the topics and the features
     * @param topics the topic names; a topic that was not observed is reported in {@link #gaps()}
     * @return the impact
     */
    public static ElrImpact ofTopics(ClusterState state, Set<String> topics) {
        if (topics.isEmpty() || !mayHaveElr(state)) {
            return NONE;
        }
        List<TopicPartition> partitions = new ArrayList<>();
        List<Gap> gaps = new ArrayList<>();
        for (String name : new TreeSet<>(topics)) {
            state.topic(name)
                    .ifPresentOrElse(
                            topic -> addExposed(topic, partitions),
                            () -> gaps.add(new Gap(Gap.topicSubject(name), Gap.Category.VANISHED, "not observed")));
        }
        return new ElrImpact(partitions, gaps);
    }

    /**
     * Computes the impact of setting or removing {@code min.insync.replicas} on a broker or as the cluster-wide default, or of lowering
     * {@link #FEATURE}.
     *
     * @param state the observed cluster state, which must include all topics and the features
     * @return the impact
     */
    public static ElrImpact ofBrokers(ClusterState state) {
        if (!mayHaveElr(state)) {
            return NONE;
        }
        List<TopicPartition> partitions = new ArrayList<>();
        state.topics().orElse(Map.of()).values().forEach(topic -> addExposed(topic, partitions));
        List<Gap> gaps = new ArrayList<>(state.topics().gaps());
        state.topics().value().flatMap(listed -> state.topicVisibility().gap()).ifPresent(gaps::add);
        return new ElrImpact(partitions, gaps);
    }

    /**
     * Checks whether it is safe to set or remove the given configs now. Call this method immediately before writing them.
     *
     * @param state the observed cluster state, which must include the features. For a topic config, it must include that topic. For a
     *     broker config or the cluster-wide default, it must include all topics
     * @param resource the config resource
     * @param keys the config keys to be written
     * @return a phrase that says why the write is unsafe and what to do; empty if the write is safe or does not include
     *     {@code min.insync.replicas}
     */
    public static Optional<String> objection(ClusterState state, ConfigResource resource, Set<String> keys) {
        ElrImpact impact = of(state, resource, keys);
        return impact.isHarmless()
                ? Optional.empty()
                : Optional.of(impact.describe() + "; to accept that, change it with configs().apply(plan, risks)");
    }

    /**
     * Computes the impact of setting or removing configs.
     *
     * @param state as for {@link #objection}
     * @param resource the config resource
     * @param keys the config keys to be written
     * @return the impact
     */
    public static ElrImpact of(ClusterState state, ConfigResource resource, Set<String> keys) {
        if (!keys.contains(CONFIG)) {
            return NONE;
        }
        return switch (resource.type()) {
            case TOPIC -> ofTopics(state, Set.of(resource.name()));
            case BROKER -> ofBrokers(state);
            default -> NONE;
        };
    }

    /** A release without the features API has no ELR. If the features are unreadable for another reason, ELR may be enabled. */
    private static boolean mayHaveElr(ClusterState state) {
        return state.features()
                .value()
                .map(features -> features.level(FEATURE).orElse(0) > 0)
                .orElseGet(() ->
                        state.features().gaps().stream().anyMatch(gap -> gap.category() != Gap.Category.UNSUPPORTED));
    }

    private static void addExposed(Topic topic, List<TopicPartition> partitions) {
        for (int index = 0; index < topic.partitionCount(); index++) {
            if (topic.leader(index) == Partition.NO_LEADER
                    || topic.inSyncCount(index) < topic.replicationFactor(index)) {
                partitions.add(topic.topicPartition(index));
            }
        }
    }

    /**
     * {@return whether the write would clear no eligible leader replicas} The write is harmless if ELR is not enabled, or if every affected
     * partition was observed with a leader and a full ISR.
     */
    public boolean isHarmless() {
        return partitions.isEmpty() && gaps.isEmpty();
    }

    /** {@return a human-readable phrase that describes the impact of the write} */
    public String describe() {
        if (isHarmless()) {
            return "no eligible leader replicas would be cleared";
        }
        List<String> saw = new ArrayList<>();
        if (!partitions.isEmpty()) {
            saw.add(Text.count(partitions.size(), "partition has", "partitions have") + " no leader or a shrunken ISR ("
                    + Text.list(partitions) + ")");
        }
        gaps.forEach(gap -> saw.add("could not read " + gap.describe()));
        return "the controller would clear eligible leader replicas, and " + String.join(", ", saw)
                + "; a partition that has no leader, or loses it, may then need an unclean election";
    }
}
