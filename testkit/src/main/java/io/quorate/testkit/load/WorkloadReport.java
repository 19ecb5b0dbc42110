// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * The result of a {@link Workload}, which runs test producers and consumers. The report tells which acknowledged records were lost,
 * duplicated, reordered or corrupted. It also gives the availability and latency that clients saw. {@link RecordCounts} and
 * {@link RecordFaults} define each count.
 *
 * <p>Immutable. If a report is not {@link #isComplete() complete}, a count of zero does not prove that there was no anomaly. For such a
 * report, {@link #isClean()} and {@link #lostNothing()} return false.
 *
 * <p>Counts cover every record, but rates, phases and outages cover only the span from the end of the start to the call of {@code stop}. A
 * phase shows only its own part of an outage, so call {@code awaitTraffic} before the next {@code mark}. Latencies include the records
 * that {@code stop} waits for.
 */
public final class WorkloadReport {
    private final Duration duration;
    private final Map<TopicPartition, PartitionReport> partitions;
    private final List<PhaseReport> phases;
    private final LatencyPercentiles ackLatency;
    private final LatencyPercentiles endToEndLatency;
    private final List<ClientFailure> failures;
    private final List<String> incomplete;
    private final RecordCounts counts;
    private final RecordFaults faults;
    private final WorkloadHistory history;

    WorkloadReport(WorkloadHistory history, List<PartitionReport> partitions, Timing timing, List<String> incomplete) {
        this.history = history;
        this.duration = timing.duration;
        this.phases = List.copyOf(timing.phases);
        this.ackLatency = timing.ackLatency;
        this.endToEndLatency = timing.endToEndLatency;
        this.failures = history.failures();
        this.incomplete = List.copyOf(incomplete);
        this.partitions = partitions.stream()
                .collect(Collectors.toMap(
                        PartitionReport::partition,
                        Function.identity(),
                        (first, second) -> first,
                        () -> new TreeMap<>(Comparator.comparing(TopicPartition::topic)
                                .thenComparingInt(TopicPartition::partition))));
        this.counts = partitions.stream().map(PartitionReport::counts).reduce(RecordCounts.NONE, RecordCounts::plus);
        this.faults = partitions.stream().map(PartitionReport::faults).reduce(RecordFaults.NONE, RecordFaults::plus);
    }

    /**
     * Returns whether all acknowledged records could be verified. For a complete report, every producer must have received an
     * acknowledgement, and the workload's consumer group must have read every partition to its end. The report is also incomplete if a
     * workload thread ended early, or if the workload reached {@link WorkloadBuilder#maxRecords}.
     *
     * @return false if verification was incomplete, in which case a count of zero does not prove that there was no anomaly
     */
    public boolean isComplete() {
        return incomplete.isEmpty();
    }

    /** {@return one sentence for each reason why this report is incomplete; empty if it is complete} */
    public List<String> incompleteBecause() {
        return incomplete;
    }

    /** {@return whether the report is complete and every acknowledged record was found in the log} Other anomalies are not considered. */
    public boolean lostNothing() {
        return isComplete() && faults.lost() == 0;
    }

    /** {@return whether the report is complete and nothing was wrong with any record} All counts of {@link #faults()} are then 0. */
    public boolean isClean() {
        return isComplete() && faults.isNone();
    }

    /**
     * Throws an exception that contains the report's text, unless the report is clean.
     *
     * @throws WorkloadException if {@link #isClean()} is false
     */
    public void throwIfNotClean() {
        if (!isClean()) {
            throw new WorkloadException("The workload's report is not clean.\n" + describe());
        }
    }

    /** {@return the record counts by outcome, over all partitions} */
    public RecordCounts counts() {
        return counts;
    }

    /** {@return the anomaly counts, over all partitions} */
    public RecordFaults faults() {
        return faults;
    }

    /** {@return the number of acknowledged records} See {@link RecordCounts#acknowledged()}. */
    public long acknowledged() {
        return counts.acknowledged();
    }

    /** {@return the number of records without a known outcome} See {@link RecordCounts#unacknowledged()}. */
    public long unacknowledged() {
        return counts.unacknowledged();
    }

    /** {@return the number of acknowledged records that could not be verified} See {@link RecordCounts#unverified()}. */
    public long unverified() {
        return counts.unverified();
    }

    /** {@return the number of lost records} See {@link RecordFaults#lost()}. */
    public long lost() {
        return faults.lost();
    }

    /** {@return the number of duplicates} See {@link RecordFaults#duplicated()}. */
    public long duplicated() {
        return faults.duplicated();
    }

    /** {@return the number of reordered records} See {@link RecordFaults#reordered()}. */
    public long reordered() {
        return faults.reordered();
    }

    /** {@return the number of corrupt records} See {@link RecordFaults#corrupt()}. */
    public long corrupt() {
        return faults.corrupt();
    }

    /**
     * {@return the number of records that a {@code read_committed} consumer received although their transaction was aborted} See
     * {@link RecordFaults#abortedRead()}.
     */
    public long abortedRead() {
        return faults.abortedRead();
    }

    /**
     * {@return the number of times that a committed offset of the workload's consumer group moved backwards} See
     * {@link RecordFaults#commitRegressions()}.
     */
    public long commitRegressions() {
        return faults.commitRegressions();
    }

    /** {@return the report of each partition, ordered by topic and partition number} */
    public List<PartitionReport> partitions() {
        return List.copyOf(partitions.values());
    }

    /**
     * {@return the partitions that were added to the topics after the workload started; empty if none were added} The workload did not
     * write to them, so none of its records can be lost there. Records from other writers were not verified.
     */
    public List<TopicPartition> partitionsAddedLater() {
        return history.records().addedLater();
    }

    /**
     * Returns the report for one partition.
     *
     * @param partition a partition of the workload's topics
     * @return the partition's report
     * @throws IllegalArgumentException if the workload did not write to it
     */
    public PartitionReport partition(TopicPartition partition) {
        PartitionReport found = partitions.get(partition);
        if (found == null) {
            throw new IllegalArgumentException(
                    "The workload did not write to %s, only to %s.".formatted(partition, partitions.keySet()));
        }
        return found;
    }

    /**
     * {@return the longest time that any partition went without an acknowledgement while the load was running} This is the maximum of
     * {@link PartitionReport#longestTimeWithoutAck()} over all partitions.
     */
    public Duration longestTimeWithoutAck() {
        return partitions.values().stream()
                .map(PartitionReport::longestTimeWithoutAck)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    /**
     * {@return the longest time during which any one partition delivered no record to the workload's consumer group while the load was
     * running} This is the maximum of {@link PartitionReport#longestTimeWithoutDelivery()} over all partitions.
     */
    public Duration longestTimeWithoutDelivery() {
        return partitions.values().stream()
                .map(PartitionReport::longestTimeWithoutDelivery)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    /** {@return the history of what happened to each record} This report is based on the history, which you can save and verify again. */
    public WorkloadHistory history() {
        return history;
    }

    /** {@return the timeline of the workload, which can be rendered as text or SVG} */
    public Timeline timeline() {
        return new Timeline(this, history.timings().activity());
    }

    /**
     * {@return the phases in chronological order; the first is called {@code "start"}} {@link Workload#mark(String)} begins a new phase.
     */
    public List<PhaseReport> phases() {
        return phases;
    }

    /**
     * Returns one phase.
     *
     * @param name the phase name that was passed to {@link Workload#mark(String)}
     * @return the phase
     * @throws IllegalArgumentException if no phase has that name
     */
    public PhaseReport phase(String name) {
        return phases.stream()
                .filter(phase -> phase.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("There was no phase \"%s\", only %s."
                        .formatted(name, phases.stream().map(PhaseReport::name).toList())));
    }

    /**
     * {@return how long the load ran} The measurement starts once a record has been acknowledged and consumed in every partition. It ends
     * when {@code stop} is called.
     */
    public Duration duration() {
        return duration;
    }

    /** {@return the average number of records acknowledged per second while the load was running} */
    public double acknowledgedPerSecond() {
        long acknowledged = phases.stream().mapToLong(PhaseReport::acknowledged).sum();
        return duration.isZero() ? 0 : acknowledged / (duration.toNanos() / 1e9);
    }

    /**
     * {@return the percentiles of the latency from a record's scheduled send time to its acknowledgement} For a transactional record, the
     * latency ends when the commit is acknowledged. If an outage delays the send, the latency includes the whole delay.
     */
    public LatencyPercentiles ackLatency() {
        return ackLatency;
    }

    /**
     * {@return the percentiles of the latency from a record's scheduled send time to the end of the poll that returned the record} If a
     * record is delivered more than once, each delivery is measured.
     */
    public LatencyPercentiles endToEndLatency() {
        return endToEndLatency;
    }

    /**
     * Returns the errors that producers and consumers received. They are informational and do not fail the workload.
     *
     * @return one entry for each client, operation and class of error
     */
    public List<ClientFailure> failures() {
        return failures;
    }

    /** {@return a one-line summary, such as {@code acknowledged / lost / duplicated / reordered = 5000 / 0 / 0 / 0}} */
    public String summary() {
        return "acknowledged / lost / duplicated / reordered = %s / %s / %s / %s"
                .formatted(acknowledged(), lost(), duplicated(), reordered());
    }

    /** {@return the report as several lines of human-readable text, beginning with the {@link #summary()}} */
    public String describe() {
        return ReportText.of(this);
    }

    /** {@return the same text as {@link #summary()}} */
    @Override
    public String toString() {
        return summary() + (isComplete() ? "" : " (incomplete)");
    }

    /** When things happened and how long they took. */
    record Timing(
            Duration duration,
            List<PhaseReport> phases,
            LatencyPercentiles ackLatency,
            LatencyPercentiles endToEndLatency) {}
}
