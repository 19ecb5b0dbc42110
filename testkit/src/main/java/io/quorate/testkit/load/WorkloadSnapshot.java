// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.internal.Texts;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The progress of a running workload. The values are not sampled atomically.
 *
 * @param running how long the load has been running
 * @param acknowledged records acknowledged so far
 * @param read offsets that the group has read so far
 * @param lag the group's lag in records, as last reported to its members by the brokers
 * @param failures the number of producer and consumer calls that have failed so far
 * @param sinceLastAck for each partition the time since its last acknowledgement; zero once the load has stopped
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
     * Returns the longest time that any partition has currently gone without an acknowledgement.
     *
     * @return the longest of {@link #sinceLastAck()}
     */
    public Duration longestSinceLastAck() {
        return sinceLastAck.values().stream().max(Comparator.naturalOrder()).orElse(Duration.ZERO);
    }

    /** {@return the snapshot in one line} */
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
