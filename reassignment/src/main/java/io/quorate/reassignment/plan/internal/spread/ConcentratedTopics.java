// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Finds the topics that have a replica for every broker, but are so uneven that a single one justifies a plan or a warning. */
final class ConcentratedTopics {
    /** The part of the topic's replicas that must be misplaced. */
    private static final double MISPLACED = 0.05;

    private static final double OVER_SHARE = 1.25;
    /** In replicas between two brokers, beyond the difference of their shares. One misplaced replica makes a gap of 2. */
    private static final double GAP = 2.5;

    private ConcentratedTopics() {}

    static List<String> of(Layout layout, Objective objective) {
        PlacementTask task = layout.task;
        List<String> names = new ArrayList<>();
        for (int index = 0;
                objective.spreadsTopics && index < task.cluster.topics().size();
                index++) {
            ReplicaMap.Topic topic = task.cluster.topics().get(index);
            int size = layout.slots.first(topic.firstPartition() + topic.partitionCount())
                    - layout.slots.first(topic.firstPartition());
            if (size >= task.brokerCount()
                    && !layout.hotTopics.get(index)
                    && task.request.inScope(topic.name())
                    && isConcentrated(layout, topic, size)) {
                names.add(topic.name());
            }
        }
        return names;
    }

    /** Compares brokers of the same rack, because rack awareness may force a difference between racks. */
    private static boolean isConcentrated(Layout layout, ReplicaMap.Topic topic, int size) {
        layout.countReplicas(topic);
        TopicCounts counts = layout.replicas;
        double[] above = new double[layout.task.rackCount];
        Arrays.fill(above, Double.NEGATIVE_INFINITY);
        double[] below = above.clone();
        for (int broker = 0; broker < layout.task.brokerCount(); broker++) {
            int rack = layout.task.rackOf[broker];
            int count = counts.count(broker);
            if (count > counts.ceiling(broker) && count >= OVER_SHARE * counts.share(broker)) {
                above[rack] = Math.max(above[rack], count - counts.share(broker));
            } else if (count < counts.floor(broker) && layout.task.receives[broker]) {
                below[rack] = Math.max(below[rack], counts.share(broker) - count);
            }
            if (above[rack] + below[rack] > GAP) {
                return counts.movesToSpread() >= MISPLACED * size;
            }
        }
        return false;
    }
}
