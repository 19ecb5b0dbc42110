// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.backup.ClusterBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.ThrottleKeys;
import io.quorate.internal.config.TopicOverrides;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.topic.InternalTopics;
import io.quorate.internal.topic.ReplicationFactorEvidence;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Converts the topics of a cluster into policies (declarations of topic settings), as a starting point for a policy file. Only topic-level
 * overrides are declared, not configs inherited from brokers, so applying the policies to the same cluster changes nothing.
 *
 * <p>If a topic is being reassigned, its policy declares the target replication factor of the reassignment. If a replica is out of sync,
 * Quorate cannot always tell whether a reassignment is still adding that replica, for example if the principal lacks DESCRIBE on the
 * cluster. In that case, the policy omits the replication factor.
 *
 * <pre>{@code
 * ExistingTopics existing = ExistingTopics.of(quorate.observe());
 * TopicPolicyFile.write(existing.policies(), Path.of("topics.yaml"));
 * existing.leftOut().forEach(System.out::println);
 * }</pre>
 *
 * @param policies a policy for each non-internal topic, and the high-availability rules that every topic already satisfies, such as a
 *     minimum replication factor
 * @param leftOut a message for each topic or setting that could not be read or cannot be expressed in a policy
 */
public record ExistingTopics(TopicPolicies policies, List<String> leftOut) {
    private static final String MIN_ISR = "min.insync.replicas";

    /** Copies the list of messages. */
    public ExistingTopics {
        leftOut = List.copyOf(leftOut);
    }

    /**
     * Derives policies from the topics of a cluster.
     *
     * @param state the observed cluster state, which must include topics, topic configs, brokers and reassignments
     * @return the policies, and a message for everything that was left out
     */
    public static ExistingTopics of(ClusterState state) {
        return of(state, Map.of());
    }

    /**
     * Derives policies from the topics of a cluster, and assigns their owners.
     *
     * @param state the observed cluster state, which must include topics, topic configs, brokers and reassignments
     * @param owners the contacts for the topics, by topic name prefix; the longest matching prefix wins
     * @return the policies, and a message for everything that was left out
     */
    public static ExistingTopics of(ClusterState state, Map<String, String> owners) {
        ExistingTopics plain = withoutRules(state, owners);
        return new ExistingTopics(withRules(state, plain.policies().policies()), plain.leftOut());
    }

    /**
     * Derives policies from the topics of a backup, and assigns their owners. No high-availability rules are derived, because a backup
     * lacks the broker defaults.
     *
     * @param backup the backup
     * @param owners the contacts for the topics, by topic name prefix; the longest matching prefix wins
     * @return the policies, and a message for everything that was left out
     */
    public static ExistingTopics of(ClusterBackup backup, Map<String, String> owners) {
        return withoutRules(SavedTopics.state(backup), owners);
    }

    private static ExistingTopics withoutRules(ClusterState state, Map<String, String> owners) {
        List<String> leftOut = new ArrayList<>();
        hiddenTopics(state).ifPresent(gap -> leftOut.add("Could not read " + gap.describe()));
        for (Gap gap : state.topics().gaps()) {
            leftOut.add("Could not read " + gap.describe());
        }
        for (Gap gap : state.topicConfigs().gaps()) {
            leftOut.add("Could not read " + gap.describe());
        }
        List<TopicPolicy> all = new ArrayList<>();
        Map<String, String> folded = new HashMap<>();
        new TreeMap<>(state.topics().orElse(Map.of()))
                .values().stream().filter(topic -> !topic.isInternal()).forEach(topic -> {
                    if (InternalTopics.isHiddenByConvention(topic.name())) {
                        leftOut.add(topic.name()
                                + ": topic skipped, because names that begin with __ usually belong to Kafka, a service"
                                + " or a tool; if it is yours, declare it by name");
                    } else {
                        try {
                            TopicPolicy policy = exportTopic(state, topic, owners, leftOut);
                            String twin = folded.putIfAbsent(TopicNames.folded(topic.name()), topic.name());
                            if (twin == null) {
                                all.add(policy);
                            } else {
                                leftOut.add(topic.name() + ": topic skipped, because its name differs from " + twin
                                        + " only in '.' and '_'");
                            }
                        } catch (IllegalArgumentException e) {
                            // Services that only speak Kafka's protocol can have topics that Kafka would refuse.
                            leftOut.add(topic.name() + ": topic skipped. " + e.getMessage());
                        }
                    }
                });
        return new ExistingTopics(policies(all, TopicRules.none()), leftOut);
    }

    private static TopicPolicy exportTopic(
            ClusterState state, Topic topic, Map<String, String> owners, List<String> leftOut) {
        TopicPolicy.Builder policy = TopicPolicy.named(topic.name()).partitions(topic.partitionCount());
        int replicas = topic.targetReplicationFactor(0);
        boolean hasUniformReplicas = true;
        for (int index = 1; index < topic.partitionCount(); index++) {
            hasUniformReplicas &= topic.targetReplicationFactor(index) == replicas;
        }
        Optional<String> doubt = whyReplicationFactorIsUncertain(state, topic);
        if (topic.replicaGap().isPresent()) {
            leftOut.add(
                    topic.name() + ": replication factor skipped, because the cluster does not report replica lists");
        } else if (doubt.isPresent()) {
            leftOut.add(topic.name() + ": replication factor skipped, because " + doubt.get()
                    + "; declare it yourself, or export again when all replicas are in sync");
        } else if (hasUniformReplicas) {
            policy.replicationFactor(replicas);
        } else {
            leftOut.add(topic.name() + ": replication factor skipped, because it differs between partitions");
        }
        TopicOverrides.of(state, topic.name()).forEach((key, value) -> {
            // Reassignments set these throttles and remove them when they are done, so they are not exported.
            if (!ThrottleKeys.OF_TOPICS.contains(key)) {
                tryAddConfig(policy, key, value, replicas)
                        .ifPresent(why -> leftOut.add(topic.name() + ": " + key + "=" + value + why));
            }
        });
        owners.keySet().stream()
                .filter(topic.name()::startsWith)
                .max(Comparator.comparingInt(String::length))
                .map(owners::get)
                .ifPresent(policy::owner);
        return policy.build();
    }

    /** Why the topic's replica lists may be longer than its replication factor. */
    private static Optional<String> whyReplicationFactorIsUncertain(ClusterState state, Topic topic) {
        return ReplicationFactorEvidence.unconfirmedPartitions(state, topic).stream()
                .findFirst()
                .map(index -> ReplicationFactorEvidence.describeDoubt(topic, index, state.reassignments()))
                .or(() -> state.topics().gaps().stream()
                        .filter(gap -> gap.subject().equals(GapSubjects.replicationFactorSubject(topic.name())))
                        .findFirst()
                        .map(gap -> "the backup could not confirm it"));
    }

    /** Adds the config to the policy. If it cannot be declared, returns the reason instead, as a clause that follows "key=value". */
    private static Optional<String> tryAddConfig(TopicPolicy.Builder policy, String key, String value, int replicas) {
        if (key.equals(MIN_ISR) && !value.strip().matches("\\+?0*[1-9]\\d{0,8}")) {
            return Optional.of(", which is not a valid replica count");
        }
        if (key.equals(MIN_ISR) && replicas > 1 && Integer.parseInt(value.strip()) >= replicas) {
            return Optional.of(" with " + replicas
                    + " replicas, which stops writes when one broker is lost; lower it or add replicas");
        }
        try {
            policy.config(key, value);
            return Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.of(", which is not valid in Kafka");
        }
    }

    /** Returns the policies with those high-availability rules that the cluster already satisfies. */
    private static TopicPolicies withRules(ClusterState state, List<TopicPolicy> all) {
        // Rules apply to hidden topics too, which may violate them.
        if (all.isEmpty() || hiddenTopics(state).isPresent()) {
            return policies(all, TopicRules.none());
        }
        TopicRules.Builder kept = TopicRules.builder();
        List<UnaryOperator<TopicRules.Builder>> rules = new ArrayList<>();
        rules.add(TopicRules.Builder::noUncleanLeaderElection);
        // A list of old and new replicas could meet these rules although the target does not.
        if (state.topics().orElse(Map.of()).values().stream()
                .allMatch(topic -> whyReplicationFactorIsUncertain(state, topic).isEmpty())) {
            rules.add(rule -> rule.minReplicationFactor(3).minInSyncReplicas(2));
            rules.add(TopicRules.Builder::racksSpanned);
        }
        for (UnaryOperator<TopicRules.Builder> rule : rules) {
            if (satisfiesRules(state, all, rule.apply(TopicRules.builder()).build())) {
                kept = rule.apply(kept);
            }
        }
        return policies(all, kept.build());
    }

    private static boolean satisfiesRules(ClusterState state, List<TopicPolicy> all, TopicRules rules) {
        try {
            return policies(all, rules).validate(state).isAsDeclared();
        } catch (IllegalArgumentException _) {
            return false; // a topic's declaration contradicts the rule
        }
    }

    private static TopicPolicies policies(List<TopicPolicy> all, TopicRules rules) {
        TopicPolicies.Builder policies = TopicPolicies.builder().rules(rules);
        all.forEach(policies::topic);
        return policies.build();
    }

    private static Optional<Gap> hiddenTopics(ClusterState state) {
        return state.topicVisibility().gap().filter(gap -> gap.category() != Gap.Category.NOT_ASKED);
    }
}
