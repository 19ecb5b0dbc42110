// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import java.util.List;

/**
 * The result of verifying the workload records that an application, such as a Kafka Streams application, copied to another topic.
 *
 * @param acknowledged the number of workload records acknowledged in the input topic
 * @param read the number of records read from the output topic
 * @param foreign how many of the records read are valid records of another workload
 * @param unverified the number of acknowledged records that were not found but are not known to be lost, because the application or the
 *     reader may not have finished
 * @param faults the anomaly counts. An acknowledged record is lost if it is missing from the output although the application committed its
 *     offset. A record is reordered if it follows a later one with the same producer, input partition and output partition
 * @param anomalies the first anomalies of each kind
 * @param incompleteBecause why verification was incomplete, which makes zero counts inconclusive; empty if it was complete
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
     * Returns whether verification was complete and found no anomaly.
     *
     * @return true if every acknowledged record was copied exactly once, intact and in order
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
