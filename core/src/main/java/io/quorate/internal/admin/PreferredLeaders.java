// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.Partitions;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** One round of a preferred leader election. */
public final class PreferredLeaders {
    /** Each change of a leader makes clients look for the new one, so they do not all come at once. */
    public static final int MOST_AT_ONCE = 500;

    private PreferredLeaders() {}

    /** Those of the partitions whose preferred leader is in sync and does not lead. */
    public static List<TopicPartition> due(ClusterState state, Collection<TopicPartition> partitions) {
        return partitions.stream()
                .filter(name -> Partitions.find(state, name)
                        .filter(now -> now.leader() != now.preferredLeader()
                                && now.isr().contains(now.preferredLeader()))
                        .isPresent())
                .toList();
    }

    /** Sends the election for the first {@link #MOST_AT_ONCE}, if there are any, and returns its errors. */
    public static Map<TopicPartition, KafkaException> electSome(
            List<TopicPartition> due, Function<Set<TopicPartition>, Map<TopicPartition, KafkaException>> elect) {
        return due.isEmpty() ? Map.of() : elect.apply(Set.copyOf(due.subList(0, Math.min(due.size(), MOST_AT_ONCE))));
    }
}
