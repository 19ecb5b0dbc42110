// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The topics that a reading of groups concerns. {@link ShareGroupOutages} searches them for hidden start offsets.
 *
 * @param named the topics that the caller knows to matter
 */
record TopicScope(Extent extent, Set<String> named) {
    static final TopicScope CLUSTER = new TopicScope(Extent.CLUSTER, Set.of());

    enum Extent {
        /** Every topic, for work on all groups, and for plans that must have every offset of a group. */
        CLUSTER,
        /** The topics that some groups read, for their lag. The other topics are searched only if the cluster shows an outage. */
        READ_BY_GROUPS,
        /** Only the named topics. */
        NAMED
    }

    boolean includes(TopicPartition partition) {
        return extent != Extent.NAMED || named.contains(partition.topic());
    }
}
