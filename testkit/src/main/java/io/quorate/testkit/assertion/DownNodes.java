// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * The nodes that are stopped or paused at one poll of an assertion. Kafka goes on listing such a node as online, as a leader and as in sync
 * until its session ends, and for ever without a quorum. An assertion therefore passes only if Kafka reports what it expects, and none of the
 * nodes that it counts on is down.
 */
record DownNodes(Set<Integer> ids) {
    boolean includeNoneOf(Collection<Integer> nodeIds) {
        return Collections.disjoint(ids, nodeIds);
    }

    boolean hasRunningLeader(TopicPartitionInfo partition) {
        return Observations.isLed(partition) && !ids.contains(partition.leader().id());
    }

    boolean isFullyInSync(TopicPartitionInfo partition) {
        return hasRunningLeader(partition)
                && partition.isr().size() == partition.replicas().size()
                && includeNoneOf(Observations.ids(partition.isr()));
    }

    /** Returns a further line for a failure message, or nothing if no node is down. */
    String explanation() {
        return ids.isEmpty()
                ? ""
                : "\n  stopped or paused, and so neither online, leading nor in sync: " + new TreeSet<>(ids);
    }
}
