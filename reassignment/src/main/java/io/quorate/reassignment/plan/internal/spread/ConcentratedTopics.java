// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the topics whose replicas are so uneven that a single such topic justifies a plan or a warning. {@link Imbalance} counts them
 * before and after the search, and {@link SpreadWarnings} names those that remain.
 *
 * <p>A topic is concentrated if it has at least as many replicas as there are brokers, one broker has far too many of them, a receiver in
 * the same rack has too few, and spreading it would move a noticeable part of it. Hot topics and topics out of scope are left out.
 */
final class ConcentratedTopics {
    /** The fraction of the topic's replicas that must have to move to spread it. */
    private static final double MIN_MISPLACED_FRACTION = 0.05;

    /** The broker with too many must be above its band, and have at least this multiple of its share. */
    private static final double MIN_SHARE_MULTIPLE = 1.25;

    /**
     * One broker's surplus over its share plus the other's deficit must exceed this, in replicas. One misplaced replica makes a gap of 2.
     */
    private static final double MAX_TOLERATED_DIFFERENCE = 2.5;

    private ConcentratedTopics() {}

    /**
     * Returns the names of the concentrated topics; none if the strategy does not spread topics. Overwrites the layout's replica counts.
     */
    static List<String> findNames(Layout layout, Objective objective) {
        PlacementTask task = layout.task;
        List<String> names = new ArrayList<>();
        for (int index = 0;
                objective.spreadsTopics && index < task.cluster.topics().size();
                index++) {
            ReplicaMap.Topic topic = task.cluster.topics().get(index);
            int replicaCount = layout.slots.firstSlot(topic.firstPartition() + topic.partitionCount())
                    - layout.slots.firstSlot(topic.firstPartition());
            if (replicaCount >= task.brokerCount()
                    && !layout.hotTopics.get(index)
                    && task.request.inScope(topic.name())
                    && isConcentrated(layout, topic, replicaCount)) {
                names.add(topic.name());
            }
        }
        return names;
    }

    /** Compares only brokers of the same rack, because rack awareness may force a difference between racks. */
    private static boolean isConcentrated(Layout layout, ReplicaMap.Topic topic, int replicaCount) {
        layout.countTopicReplicas(topic);
        TopicCounts counts = layout.topicReplicas;
        // By rack: the largest surplus and the largest deficit so far, in replicas.
        double[] largestSurplus = new double[layout.task.rackCount];
        Arrays.fill(largestSurplus, Double.NEGATIVE_INFINITY);
        double[] largestDeficit = largestSurplus.clone();
        for (int broker = 0; broker < layout.task.brokerCount(); broker++) {
            int rack = layout.task.rackOf[broker];
            int count = counts.count(broker);
            if (count > counts.ceiling(broker) && count >= MIN_SHARE_MULTIPLE * counts.share(broker)) {
                largestSurplus[rack] = Math.max(largestSurplus[rack], count - counts.share(broker));
            } else if (count < counts.floor(broker) && layout.task.receives[broker]) {
                largestDeficit[rack] = Math.max(largestDeficit[rack], counts.share(broker) - count);
            }
            if (largestSurplus[rack] + largestDeficit[rack] > MAX_TOLERATED_DIFFERENCE) {
                return counts.movesToSpread() >= MIN_MISPLACED_FRACTION * replicaCount;
            }
        }
        return false;
    }
}
