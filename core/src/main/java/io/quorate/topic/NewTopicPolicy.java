// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.topic.ReplicaIntake;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * Completes the policy of a missing topic, so that creating it does not break a rule or a co-partitioning. {@link TopicValidation} calls
 * it.
 */
final class NewTopicPolicy {
    /** With {@link #USUAL_MIN_ISR}, what a new topic gets if its policy declares neither value and the cluster is large enough. */
    static final int USUAL_REPLICAS = 3;

    static final int USUAL_MIN_ISR = 2;

    private NewTopicPolicy() {}

    static TopicPolicy complete(TopicPolicy declared, TopicPolicies policies, ClusterState state) {
        String name = declared.subject();
        OptionalInt partitions =
                declared.partitions().isEmpty() && declared.coPartitionedWith().isEmpty()
                        ? OptionalInt.empty()
                        : CoPartitioning.countFor(name, policies, state);
        // Write the rules' minimums (0 if there are none) into the policy only if they exceed the usual choice.
        int replicas = minReplicationFactor(policies, name);
        int minIsr = required(policies, name, TopicRules::minInSyncReplicas);
        boolean needsReplicas = declared.replicationFactor().isEmpty()
                && !declared.usesDefaultReplicationFactor()
                && replicas
                        > Math.min(
                                USUAL_REPLICAS,
                                ReplicaIntake.brokers(state, ReplicaIntake::isCountedByController)
                                        .size());
        boolean needsMinIsr =
                !declared.configs().containsKey(TopicPolicy.MIN_INSYNC_REPLICAS) && minIsr > USUAL_MIN_ISR;
        if (partitions.isEmpty() && !needsReplicas && !needsMinIsr) {
            return declared;
        }
        TopicPolicy.Builder policy = declared.toBuilder();
        int minimum = declared.partitions().map(PartitionRange::minimum).orElse(1);
        partitions.ifPresent(count -> policy.partitions(Math.max(count, minimum)));
        if (needsReplicas) {
            policy.replicationFactor(replicas);
        }
        if (needsMinIsr) {
            policy.minInSyncReplicas(minIsr);
        }
        try {
            return policy.build();
        } catch (IllegalArgumentException _) {
            return declared; // the rule contradicts the policy, and is reported once the topic exists
        }
    }

    static int minReplicationFactor(TopicPolicies policies, String topic) {
        return required(policies, topic, TopicRules::minReplicationFactor);
    }

    private static int required(TopicPolicies policies, String topic, Function<TopicRules, OptionalInt> rule) {
        return policies.rulesFor(topic).stream()
                .mapToInt(rules -> rule.apply(rules).orElse(0))
                .max()
                .orElse(0);
    }
}
