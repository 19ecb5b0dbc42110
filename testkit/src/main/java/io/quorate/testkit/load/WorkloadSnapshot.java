// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.internal.Texts;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The progress of a running workload, which is a set of test producers and consumers. The values are not sampled atomically.
 *
 * @param running how long the workload has been running
 * @param acknowledged the number of records acknowledged so far
 * @param read the number of offsets that the workload's consumer group has read so far
 * @param lag the group's lag in records, as last reported to its members by the brokers
 * @param failures the number of producer and consumer calls that have failed so far
 * @param sinceLastAck the time since each partition's last acknowledgement; zero once the workload has stopped
 */
public record WorkloadSnapshot(
        Duration running,
        long acknowledged,
        long read,
        long lag,
        long failures,
        Map<TopicPartition, Duration> sinceLastAck) {
    /**
     * Creates a snapshot.
     *
     * @throws NullPointerException if a component is null
     */
    public WorkloadSnapshot {
        sinceLastAck = Map.copyOf(sinceLastAck);
    }

    /**
     * {@return the longest time that any partition has currently gone without an acknowledgement} This is the largest value in
     * {@link #sinceLastAck()}.
     */
    public Duration longestSinceLastAck() {
        return sinceLastAck.values().stream().max(Comparator.naturalOrder()).orElse(Duration.ZERO);
    }

    /** {@return a one-line description of the snapshot} */
    public String describe() {
        return String.format(
                Locale.ROOT,
                "after %.1f s: acknowledged %d, read %d, lag %d, failed calls %d, longest since an acknowledgement %s",
                running.toMillis() / 1e3,
                acknowledged,
                read,
                lag,
                failures,
                Texts.millis(longestSinceLastAck()));
    }
}
