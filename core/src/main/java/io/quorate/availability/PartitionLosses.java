// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import io.quorate.availability.AvailabilityPolicy.Level;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Finds the partitions that stopping the nodes would leave offline or with too few in-sync replicas, for {@link RestartSafety}. A partition can spare {@code ISR size - max(min.insync.replicas + isrMargin, 1)} in-sync replicas at a time. Nodes
 * that are already down but still in the ISR count as lost. No object is allocated for a healthy partition, because there may be a million.
 *
 * @param nodes the nodes to be stopped
 * @param alreadyDown other nodes that are down on purpose, or not yet back in their ISRs
 * @param down all nodes that are, or would be, down
 */
record PartitionLosses(
        ClusterState state,
        Set<Integer> nodes,
        Set<Integer> alreadyDown,
        Set<Integer> down,
        AvailabilityPolicy policy) {
    void addTo(List<UnsafeReason> reasons) {
        if (policy.level() == Level.READY_FOR_REQUESTS) {
            return;
        }
        state.topics().gaps().forEach(gap -> reasons.add(new UnsafeReason.NotObserved(gap)));
        state.topics()
                .value()
                .flatMap(listed -> state.topicVisibility().gap())
                .ifPresent(gap -> reasons.add(new UnsafeReason.NotObserved(gap)));
        state.replicaGap().ifPresent(gap -> reasons.add(new UnsafeReason.NotObserved(gap)));
        // Report every gap except those of the kind VANISHED.
        RestartSafety.addGapReasons(state.topicConfigs(), Gap.Category.VANISHED, reasons);
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            OptionalInt minIsr = state.minInSyncReplicas(topic.name());
            boolean reportedUnknownMinIsr = false;
            for (int index = 0; index < topic.partitionCount(); index++) {
                if (policy.level() == Level.FULLY_REPLICATED && !isFull(topic, index)) {
                    reasons.add(new UnsafeReason.TooFewInSync(
                            topic.topicPartition(index), topic.partition(index).isr(), topic.replicationFactor(index)));
                }
                // Skip a partition that has no replica, in sync or not, on the nodes to stop, or that may be
                // interrupted.
                if (countReplicasOn(topic, index, nodes, false) == 0
                        || policy.interruptibleTopics().contains(topic.name())) {
                    continue;
                }
                if (minIsr.isPresent()) {
                    addReasonIfUnsafe(topic, index, state.minIsr().required(topic, index, minIsr.getAsInt()), reasons);
                } else if (!reportedUnknownMinIsr) {
                    reportedUnknownMinIsr = true;
                    reasons.add(new UnsafeReason.NotObserved(minIsrGap(topic.name())));
                }
            }
        }
    }

    /** Whether every replica is in sync, apart from those on the nodes in {@code alreadyDown}. */
    private boolean isFull(Topic topic, int index) {
        return topic.inSyncCount(index) - countReplicasOn(topic, index, alreadyDown, true)
                == topic.replicationFactor(index) - countReplicasOn(topic, index, alreadyDown, false);
    }

    private static int countReplicasOn(Topic topic, int index, Set<Integer> brokers, boolean onlyInSync) {
        int count = 0;
        for (int position = 0; position < topic.replicationFactor(index); position++) {
            int replica = topic.replica(index, position);
            count += brokers.contains(replica) && (!onlyInSync || topic.isInSync(index, replica)) ? 1 : 0;
        }
        return count;
    }

    private void addReasonIfUnsafe(Topic topic, int index, int minIsr, List<UnsafeReason> reasons) {
        int inSyncAfterStop = topic.inSyncCount(index) - countReplicasOn(topic, index, down, true);
        int inSyncToStop = countReplicasOn(topic, index, nodes, true);
        // Whether the partition is under min ISR even without the stop. The policy's level decides if that is an
        // obstacle.
        boolean isUnderMinIsr = inSyncAfterStop + inSyncToStop < minIsr;
        if (inSyncAfterStop == 0 || topic.leader(index) == Partition.NO_LEADER) {
            reasons.add(new UnsafeReason.PartitionOffline(
                    topic.topicPartition(index), topic.partition(index).isr()));
        } else if (isUnderMinIsr ? policy.level() != Level.HEALTHY_PARTITIONS_STAY_HEALTHY : inSyncAfterStop < minIsr) {
            reasons.add(new UnsafeReason.UnderMinIsr(
                    topic.topicPartition(index), topic.partition(index).isr(), minIsr));
        } else if (!isUnderMinIsr && inSyncAfterStop < minIsr + policy.isrMargin()) {
            reasons.add(new UnsafeReason.TooFewInSync(
                    topic.topicPartition(index), topic.partition(index).isr(), minIsr + policy.isrMargin()));
        }
    }

    private Gap minIsrGap(String topic) {
        Subject subject = GapSubjects.configKeySubject("min.insync.replicas", topic);
        return state.minIsr()
                .unreported(topic)
                .map(gap -> gap.about(subject))
                .orElseGet(() -> new Gap(subject, Gap.Category.VANISHED, "not read"));
    }
}
