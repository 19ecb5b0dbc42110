// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import java.util.List;

/**
 * The result of {@link Workload#judgePassage}. That method verifies that an application, such as a Kafka Streams application, copied
 * records from an input topic to an output topic. The records come from a workload, which is a set of test producers and consumers.
 *
 * @param acknowledged the number of workload records acknowledged in the input topic
 * @param read the number of records read from the output topic
 * @param foreign the number of valid records in the output that belong to another workload
 * @param unverified the number of acknowledged records that were not found in the output but are not known to be lost. The application may
 *     not have copied them yet, or the output topic may not have been read to its end
 * @param faults the counts of anomalies, such as lost or duplicated records. An acknowledged record is lost if it is missing from the
 *     output although the application committed the record's offset in the input topic. Records are reordered if one producer sent A and
 *     then B to the same input partition, but an output partition has B before A
 * @param anomalies the first anomalies of each kind
 * @param incompleteBecause the reasons why verification was incomplete, or an empty list. If verification was incomplete, a count of zero
 *     does not prove that there was no anomaly
 */
public record PassageReport(
        long acknowledged,
        long read,
        long foreign,
        long unverified,
        RecordFaults faults,
        List<Anomaly> anomalies,
        List<String> incompleteBecause) {
    /** Copies the lists. */
    public PassageReport {
        anomalies = List.copyOf(anomalies);
        incompleteBecause = List.copyOf(incompleteBecause);
    }

    /**
     * {@return whether verification was complete and found no anomaly} In a clean report, every acknowledged record was copied exactly
     * once, intact and in order.
     */
    public boolean isClean() {
        return incompleteBecause.isEmpty() && faults.isNone() && acknowledged > 0;
    }

    /**
     * Throws an exception that contains the report's text, unless the report is clean.
     *
     * @throws WorkloadException if {@link #isClean()} is false
     */
    public void throwIfNotClean() {
        if (!isClean()) {
            throw new WorkloadException(
                    "The application's copy of the workload's records is not clean.\n" + describe());
        }
    }

    /** {@return the report as human-readable text} */
    public String describe() {
        StringBuilder text =
                new StringBuilder("acknowledged / lost / duplicated / reordered in the output = %s / %s / %s / %s\n"
                        .formatted(acknowledged, faults.lost(), faults.duplicated(), faults.reordered()));
        text.append("corrupt %s, aborted but read %s, unverified %s, read %s, foreign %s"
                .formatted(faults.corrupt(), faults.abortedRead(), unverified, read, foreign));
        incompleteBecause.forEach(reason -> text.append("\n  not complete ").append(reason));
        anomalies.forEach(anomaly -> text.append("\n  anomaly ").append(anomaly.describe()));
        return text.toString();
    }
}
