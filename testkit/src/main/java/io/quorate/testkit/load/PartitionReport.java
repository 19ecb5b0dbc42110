// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * The results of a workload for one partition.
 *
 * @param partition the partition
 * @param counts the record counts by outcome
 * @param faults the anomaly counts
 * @param anomalies the first twenty records of each kind of fault; {@code faults} counts them all
 * @param longestTimeWithoutAck the longest gap between acknowledgements to any producer while the load was running, including the gaps
 *     before the first and after the last acknowledgement
 * @param longestTimeWithoutDelivery the longest time in which the group received no record from this partition, measured the same way
 * @param notReadToEnd why the group did not read this partition to its end; empty if it did
 */
public record PartitionReport(
        TopicPartition partition,
        RecordCounts counts,
        RecordFaults faults,
        List<Anomaly> anomalies,
        Duration longestTimeWithoutAck,
        Duration longestTimeWithoutDelivery,
        Optional<String> notReadToEnd) {
    /**
     * Creates a report of a partition.
     *
     * @throws NullPointerException if a component is null
     */
    public PartitionReport {
        anomalies = List.copyOf(anomalies);
    }
}
