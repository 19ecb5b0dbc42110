// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import java.time.Duration;
import java.util.Map;

/**
 * Chooses when the reads that follow a wait for a broker are {@linkplain AdminCalls#hedgedAfter sent a second time}. The client may assign
 * each of them to that broker, and their waits would add up.
 */
final class Hedging {
    private static final Duration DELAY = Duration.ofMillis(500);
    /** Well below what healthy brokers describe, so that a large cluster is not read twice merely because of its size. */
    private static final int PARTITIONS_PER_MILLISECOND = 20;

    private Hedging() {}

    static AdminCalls forSmallReads(AdminCalls calls, ClusterState state) {
        return hedgedIfThereIsAnotherBroker(calls, state, DELAY);
    }

    static AdminCalls forAllTopics(AdminCalls calls, ClusterState state) {
        long partitions = state.topics().orElse(Map.of()).values().stream()
                .mapToLong(Topic::partitionCount)
                .sum();
        return hedgedIfThereIsAnotherBroker(calls, state, DELAY.plusMillis(partitions / PARTITIONS_PER_MILLISECOND));
    }

    /** At the only broker, the second request would hold up the next read. */
    private static AdminCalls hedgedIfThereIsAnotherBroker(AdminCalls calls, ClusterState state, Duration delay) {
        return state.onlineBrokers().size() > 1 ? calls.hedgedAfter(delay) : calls;
    }
}
