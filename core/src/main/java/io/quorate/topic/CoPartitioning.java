// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks topics that must have equal partition counts. {@link TopicPolicies} uses it for declarations, and {@link TopicValidation} for the
 * topics of a cluster.
 */
final class CoPartitioning {
    private CoPartitioning() {}

    /** Returns a problem for each co-partitioned topic whose declared partition range does not overlap with this policy's. */
    static List<String> declarationProblems(TopicPolicy policy, List<TopicPolicy> all) {
        if (policy.coPartitionedWith().isEmpty() || policy.partitions().isEmpty()) {
            return List.of();
        }
        PartitionRange own = policy.partitions().get();
        return all.stream()
                .filter(other -> policy.coPartitionedWith().contains(other.subject()))
                .flatMap(other -> other.partitions().stream()
                        .filter(range -> range.minimum() > own.maximum() || own.minimum() > range.maximum())
                        .map(range -> policy.subject() + " declares " + own.counted() + ", but is co-partitioned with "
                                + other.subject() + ", which declares " + range))
                .toList();
    }

    /** Both directions: the topics that this one names, and those that name it. */
    static Set<String> partners(String topic, TopicPolicies policies) {
        Set<String> partners = new TreeSet<>();
        policies.applyingTo(topic).forEach(policy -> partners.addAll(policy.coPartitionedWith()));
        policies.coPartitioned().stream()
                .filter(policy -> policy.coPartitionedWith().contains(topic))
                .forEach(policy -> policy.topic().ifPresent(partners::add));
        return partners;
    }

    /**
     * The partition count for a new topic: the highest among the existing topics that it is linked to, directly or through others. If none
     * exists, the largest minimum that they declare. Partitions cannot be removed, so any other count would break the join for good.
     */
    static OptionalInt countFor(String topic, TopicPolicies policies, ClusterState state) {
        Set<String> group = new TreeSet<>(partners(topic, policies));
        for (int size = 0; size < group.size(); ) {
            size = group.size();
            List.copyOf(group).forEach(name -> group.addAll(partners(name, policies)));
        }
        OptionalInt existing = group.stream()
                .flatMap(name -> state.topic(name).stream())
                .mapToInt(Topic::partitionCount)
                .max();
        return existing.isPresent()
                ? existing
                : group.stream()
                        .flatMap(name -> policies.applyingTo(name).stream())
                        .flatMap(policy -> policy.partitions().stream())
                        .mapToInt(PartitionRange::minimum)
                        .max();
    }

    /**
     * Compares an existing topic with its co-partitioned topics. A partner that is missing is reported here only if it has no policy of its
     * own, and one that is unreadable is not reported here.
     */
    static List<TopicDrift> check(TopicPolicy policy, Topic topic, TopicPolicies policies, ClusterState state) {
        List<TopicDrift> drifts = new ArrayList<>();
        for (String name : policy.coPartitionedWith()) {
            Optional<Topic> partner = state.topic(name);
            if (partner.isPresent() && partner.get().partitionCount() != topic.partitionCount()) {
                drifts.add(BrokenRule.CO_PARTITIONING.drift(
                        topic.name(),
                        "expected " + Text.count(partner.get().partitionCount(), "partition")
                                + " as in co-partitioned topic " + name + ", found " + topic.partitionCount(),
                        "copy one topic to a new one with the other's partition count; adding partitions leaves the"
                                + " existing records of a key in their old partition"));
            } else if (partner.isEmpty() && !policies.byName().containsKey(name) && !hasGap(name, state)) {
                drifts.add(BrokenRule.CO_PARTITIONING.drift(
                        topic.name(),
                        "co-partitioned topic " + name + " does not exist",
                        "create it, or correct the name"));
            }
        }
        return drifts;
    }

    /** Why a missing topic must not be created with the partitions that it declares. */
    static List<TopicDrift> checkNew(TopicPolicy policy, TopicPolicies policies, ClusterState state) {
        String topic = policy.subject();
        int count = policy.partitions().map(PartitionRange::minimum).orElse(0);
        List<TopicDrift> drifts = new ArrayList<>();
        for (String name : partners(topic, policies)) {
            int found = state.topic(name).map(Topic::partitionCount).orElse(count);
            if (found < count) {
                drifts.add(BrokenRule.CO_PARTITIONING.drift(
                        topic,
                        "it would be created with " + Text.count(count, "partition") + ", but co-partitioned topic "
                                + name + " has " + found,
                        "declare " + Text.count(found, "partition")));
            } else if (state.topic(name).isEmpty()
                    && (hasGap(name, state) || !policies.byName().containsKey(name))) {
                drifts.add(BrokenRule.CO_PARTITIONING.drift(
                        topic,
                        "co-partitioned topic " + name + " does not exist or could not be described",
                        "create it, correct the name, or allow Describe on it (ACL)"));
            }
        }
        return drifts;
    }

    private static boolean hasGap(String topic, ClusterState state) {
        return state.topics().gaps().stream().anyMatch(gap -> GapSubjects.isOfTopic(gap, topic));
    }
}
