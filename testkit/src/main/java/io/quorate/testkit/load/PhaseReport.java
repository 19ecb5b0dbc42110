// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The results of one phase of a workload, which is a set of test producers and consumers. A phase lasts from one call of
 * {@link Workload#mark(String)} to the next.
 *
 * <p>If a period without acknowledgements spans several phases, this report includes only the part within this phase.
 * {@link WorkloadReport#longestTimeWithoutAck()} measures the whole period.
 *
 * @param name the name given to {@link Workload#mark(String)}, or {@code "start"} for the time before the first mark
 * @param beganAfter the time from the start of the workload to the start of the phase
 * @param length how long the phase lasted
 * @param acknowledged the number of records acknowledged in the phase
 * @param longestTimeWithoutAckByPartition the longest time without an acknowledgement within the phase, for each partition
 * @param longestTimeWithoutDeliveryByPartition the longest time within the phase in which the workload's consumer group received no record,
 *     for each partition
 */
public record PhaseReport(
        String name,
        Duration beganAfter,
        Duration length,
        long acknowledged,
        Map<TopicPartition, Duration> longestTimeWithoutAckByPartition,
        Map<TopicPartition, Duration> longestTimeWithoutDeliveryByPartition) {
    /**
     * Creates a report of a phase.
     *
     * @throws NullPointerException if a component is null
     */
    public PhaseReport {
        longestTimeWithoutAckByPartition = Map.copyOf(longestTimeWithoutAckByPartition);
        longestTimeWithoutDeliveryByPartition = Map.copyOf(longestTimeWithoutDeliveryByPartition);
    }

    /** {@return the longest time that any partition went without an acknowledgement within this phase} */
    public Duration longestTimeWithoutAck() {
        return longest(longestTimeWithoutAckByPartition);
    }

    /** {@return the longest time within this phase that any partition delivered no record to the workload's consumer group} */
    public Duration longestTimeWithoutDelivery() {
        return longest(longestTimeWithoutDeliveryByPartition);
    }

    private static Duration longest(Map<TopicPartition, Duration> byPartition) {
        return byPartition.values().stream().max(Comparator.naturalOrder()).orElse(Duration.ZERO);
    }
}
