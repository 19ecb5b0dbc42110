// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.cluster.ClusterState;
import io.quorate.topic.PartitionRange;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.apply.StartUpResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * Tells {@link TopicCheck} which {@code NewTopic} beans {@code KafkaAdmin} must not get, and what to apply in their place. {@code KafkaAdmin}
 * applies a bean as a whole, so one that it got for an allowed change would also bring those that the merged policy forbids.
 */
final class OverruledBeans {
    private final ClusterTopics cluster;
    private final Map<String, TopicPolicy> policies;
    private final ClusterState state;
    private final Set<String> mustNotGrow;
    private final Map<String, Risk> risksOfGrowth = new HashMap<>();

    /** @param mustNotGrow topics to which no bean may add partitions, although their policies do not say so */
    OverruledBeans(ClusterTopics cluster, StartUpResult found, Set<String> mustNotGrow) {
        this.cluster = cluster;
        this.mustNotGrow = mustNotGrow;
        this.policies = cluster.policies().policies().stream()
                .filter(policy -> policy.topic().isPresent())
                .collect(Collectors.toMap(TopicPolicy::subject, policy -> policy));
        this.state = found.details().after().state();
        for (TopicDrift drift : found.details().after().violations()) {
            if (drift instanceof TopicDrift.TooFewPartitions) {
                risksOfGrowth.put(drift.topic(), drift.risk());
            }
        }
    }

    /** Whether the bean contradicts its topic's policy, or would add partitions that the policy does not allow. */
    boolean contains(NewTopic bean) {
        TopicPolicy policy = policies.get(bean.name());
        if (policy == null) {
            // The check has not adopted the bean, or it is that of another KafkaAdmin.
            return addsPartitions(bean) && dependsOnPartitionCount(bean.name());
        }
        // A bean overrides the patterns that match it, so only an entry of the properties can contradict it. A retry
        // bean overrides nothing.
        return addsForbiddenPartitions(bean, policy)
                || ((cluster.isInProperties(bean.name()) || NewTopicBeans.isForRetries(bean))
                        && (contradictsLayout(bean, policy) || contradictsConfigs(bean, policy)));
    }

    /**
     * Returns what to apply in place of the bean, to remove these drifts of its topic and change nothing else. Empty if the bean itself
     * will do.
     */
    Optional<NewTopic> replacement(NewTopic bean, List<TopicDrift> drifts) {
        TopicPolicy policy = policies.get(bean.name());
        if (policy == null) {
            return Optional.empty();
        }
        if (drifts.stream().anyMatch(TopicDrift.Missing.class::isInstance)) {
            return cluster.isInProperties(bean.name()) || contains(bean)
                    ? Optional.of(creation(bean, policy))
                    : Optional.empty();
        }
        Optional<Integer> partitions = Optional.empty();
        Map<String, String> configs = new HashMap<>();
        for (TopicDrift drift : drifts) {
            if (drift instanceof TopicDrift.TooFewPartitions) {
                partitions = partitionsToReach(bean, policy);
            } else if (drift instanceof TopicDrift.Config config) {
                configs.put(config.key(), config.declared());
            }
        }
        return contains(bean) && (partitions.isPresent() || !configs.isEmpty())
                ? Optional.of(new NewTopic(bean.name(), partitions, Optional.empty()).configs(configs))
                : Optional.empty();
    }

    private static NewTopic creation(NewTopic bean, TopicPolicy policy) {
        Map<String, String> configs = new HashMap<>(configs(bean));
        configs.putAll(policy.configs());
        if (bean.replicasAssignments() != null && !contradictsLayout(bean, policy)) {
            return new NewTopic(bean.name(), bean.replicasAssignments()).configs(configs);
        }
        int replicas =
                policy.replicationFactor().orElse(policy.usesDefaultReplicationFactor() ? -1 : replicationFactor(bean));
        return new NewTopic(
                        bean.name(),
                        partitionsToReach(bean, policy),
                        replicas > 0 ? Optional.of((short) replicas) : Optional.empty())
                .configs(configs);
    }

    /** The bean's partition count if the policy allows it, and otherwise the policy's minimum. */
    private static Optional<Integer> partitionsToReach(NewTopic bean, TopicPolicy policy) {
        return Optional.of(partitions(bean))
                .filter(count -> count > 0 && allowsPartitions(policy, count))
                .or(() -> policy.partitions().map(PartitionRange::minimum));
    }

    boolean addsPartitions(NewTopic bean) {
        return state.topic(bean.name())
                .filter(topic -> topic.partitionCount() < bean.numPartitions())
                .isPresent();
    }

    private boolean addsForbiddenPartitions(NewTopic bean, TopicPolicy policy) {
        if (!addsPartitions(bean)) {
            return false;
        }
        if (mustNotGrow.contains(bean.name())) {
            return true;
        }
        Risk risk = risksOfGrowth.get(bean.name());
        // Without a drift, the topic has as many partitions as its policy asks for, or the policy names no count.
        return risk != null
                ? risk != Risk.ORDERING
                : (policy.partitions().isPresent() && !NewTopicBeans.isForRetries(bean))
                        || dependsOnPartitionCount(bean.name());
    }

    /** Whether a policy declares the topic as keyed or co-partitioned. One that names the topic overrides the patterns. */
    private boolean dependsOnPartitionCount(String topic) {
        return cluster.policies().policies().stream()
                .anyMatch(policy -> policy.coPartitionedWith().contains(topic)
                        || (policy.appliesTo(topic)
                                && policy.topic().isPresent() == policies.containsKey(topic)
                                && (policy.isKeyed()
                                        || !policy.coPartitionedWith().isEmpty())));
    }

    private static boolean contradictsLayout(NewTopic bean, TopicPolicy policy) {
        int replicas = replicationFactor(bean);
        return (partitions(bean) > 0 && !allowsPartitions(policy, partitions(bean)))
                || (replicas > 0
                        && (policy.usesDefaultReplicationFactor()
                                || policy.replicationFactor().orElse(replicas) != replicas));
    }

    private static boolean contradictsConfigs(NewTopic bean, TopicPolicy policy) {
        return configs(bean).entrySet().stream()
                .anyMatch(config -> policy.configs().containsKey(config.getKey())
                        && !Objects.equals(policy.configs().get(config.getKey()), config.getValue()));
    }

    private static boolean allowsPartitions(TopicPolicy policy, int count) {
        return policy.partitions()
                .map(range -> range.minimum() <= count && count <= range.maximum())
                .orElse(true);
    }

    /** Negative if the bean leaves it to the brokers. */
    private static int partitions(NewTopic bean) {
        return bean.replicasAssignments() == null
                ? bean.numPartitions()
                : bean.replicasAssignments().size();
    }

    /** Negative if the bean leaves it to the brokers. */
    private static int replicationFactor(NewTopic bean) {
        return bean.replicasAssignments() == null
                ? bean.replicationFactor()
                : bean.replicasAssignments().values().stream()
                        .mapToInt(List::size)
                        .findFirst()
                        .orElse(-1);
    }

    private static Map<String, String> configs(NewTopic bean) {
        return Objects.requireNonNullElse(bean.configs(), Map.of());
    }
}
