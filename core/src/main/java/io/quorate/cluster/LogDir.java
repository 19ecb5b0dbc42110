// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * A log dir of a broker.
 *
 * @param path the path on the broker
 * @param problem the error of the log dir, for example that its disk failed; empty if it is healthy
 * @param space the total and usable space of its volume; empty if the broker does not report it (before Kafka 3.3)
 * @param cordoned {@code true} if the broker does not automatically place new replicas here (KIP-1066). Brokers before Kafka 4.3 do not
 *     report this flag, so it is {@code false} for them
 * @param sizes the size of each replica in bytes, excluding replicas being moved here from another log dir. The map is backed by arrays and
 *     creates entries on demand, so prefer {@link #size}
 */
public record LogDir(
        String path,
        Optional<String> problem,
        Optional<Space> space,
        boolean cordoned,
        Map<TopicPartition, Long> sizes) {
    /**
     * The capacity of the volume of a log dir (KIP-827).
     *
     * @param totalBytes the size of the volume
     * @param usableBytes the usable free space
     */
    public record Space(long totalBytes, long usableBytes) {}

    /** Copies the sizes. */
    public LogDir {
        sizes = ReplicaSizes.copyOf(sizes);
    }

    /**
     * Creates a log dir that is not cordoned.
     *
     * @param path the path on the broker
     * @param problem the error of the log dir
     * @param space the total and usable space of its volume
     * @param sizes the size of each replica in bytes
     */
    public LogDir(String path, Optional<String> problem, Optional<Space> space, Map<TopicPartition, Long> sizes) {
        this(path, problem, space, false, sizes);
    }

    /**
     * Returns the size of a replica in this log dir.
     *
     * @param partition the partition
     * @return the size in bytes, or empty if the partition has no replica here
     */
    public OptionalLong size(TopicPartition partition) {
        Long size = sizes.get(partition);
        return size == null ? OptionalLong.empty() : OptionalLong.of(size);
    }

    /** {@return the topics that have a replica in this log dir, in alphabetical order} */
    public List<String> topics() {
        return ((ReplicaSizes) sizes).topics();
    }

    /** Merges this log dir's replica sizes into arrays by topic, which keep the largest size of each partition. */
    void mergeSizesInto(Map<String, long[]> known) {
        ((ReplicaSizes) sizes).mergeSizesInto(known);
    }
}
