// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * The results of a workload for one partition. A workload runs test producers and a consumer group that reads their records.
 *
 * @param partition the partition
 * @param counts the record counts by outcome
 * @param faults the anomaly counts
 * @param anomalies the first twenty anomalies of each kind. The totals are in {@code faults}
 * @param longestTimeWithoutAck the longest time in which no producer received an acknowledgement for this partition while the workload was
 *     running. The periods before the first and after the last acknowledgement are also considered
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
     * Creates a report for a partition.
     *
     * @throws NullPointerException if a component is null
     */
    public PartitionReport {
        anomalies = List.copyOf(anomalies);
    }
}
