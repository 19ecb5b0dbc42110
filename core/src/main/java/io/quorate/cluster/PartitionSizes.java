// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The size in bytes of each partition's largest replica, for {@link ClusterState#sizeOf}. Most states are never asked for a size, so the
 * arrays (one per topic) are built on first use, in one pass over the log dirs.
 */
final class PartitionSizes {
    private static final long NOT_SEEN = -1;

    private final Map<Integer, List<LogDir>> logDirs;
    private volatile @Nullable Map<String, long[]> cachedSizes;

    PartitionSizes(Map<Integer, List<LogDir>> logDirs) {
        this.logDirs = logDirs;
    }

    /** Records one replica's size unless a larger one is known. Grows the topic's array, which is indexed by partition, as needed. */
    static void keepLargest(Map<String, long[]> byTopic, String topic, int partition, long bytes) {
        long[] sizes = byTopic.get(topic);
        if (sizes == null || sizes.length <= partition) {
            int oldLength = sizes == null ? 0 : sizes.length;
            sizes = Arrays.copyOf(
                    sizes == null ? new long[0] : sizes, Math.max(partition + 1, oldLength + oldLength / 2));
            Arrays.fill(sizes, oldLength, sizes.length, NOT_SEEN);
            byTopic.put(topic, sizes);
        }
        sizes[partition] = Math.max(sizes[partition], bytes);
    }

    OptionalLong of(TopicPartition partition) {
        Map<String, long[]> byTopic = cachedSizes;
        if (byTopic == null) {
            // Two threads may build the same map at the same time, which does no harm.
            Map<String, long[]> largestSizes = new HashMap<>();
            logDirs.values().forEach(dirs -> dirs.forEach(dir -> dir.mergeSizesInto(largestSizes)));
            byTopic = largestSizes;
            cachedSizes = largestSizes;
        }
        long[] sizes = byTopic.get(partition.topic());
        int number = partition.partition();
        if (sizes == null || number >= sizes.length || sizes[number] == NOT_SEEN) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(sizes[number]);
    }
}
