// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.load.WorkloadReport.Timing;
import io.quorate.testkit.load.internal.history.Gaps.Phase;
import io.quorate.testkit.load.internal.history.LoadHistory;
import io.quorate.testkit.load.internal.history.LoadTimings;
import io.quorate.testkit.load.internal.history.PartitionHistory;
import io.quorate.testkit.load.internal.judge.Judge;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Builds a {@link WorkloadReport} from a {@link WorkloadHistory}. The result depends on nothing but the history. */
final class Reporter {
    private final WorkloadHistory history;
    private final LoadHistory records;
    private final LoadTimings timings;

    Reporter(WorkloadHistory history) {
        this.history = history;
        this.records = history.records();
        this.timings = history.timings();
    }

    WorkloadReport report() {
        List<String> incomplete = new ArrayList<>(history.problems());
        IntStream.range(0, records.producers().size())
                .filter(producer -> records.acknowledgedBy(producer) == 0)
                .forEach(producer -> incomplete.add(
                        "producer " + records.producers().get(producer) + " had no record acknowledged"));
        if (records.isFull()) {
            incomplete.add("the workload stopped early: it reached its limit of records."
                    + " Raise maxRecords, or lower the rate");
        }
        if (records.hasDroppedReads()) {
            incomplete.add("more than twice maxRecords was read, so not all of it was recorded:"
                    + " something else writes to the topics");
        }
        List<PartitionReport> partitions = new ArrayList<>();
        for (int index = 0; index < records.size(); index++) {
            PartitionReport partition = partition(index);
            partitions.add(partition);
            partition
                    .notReadToEnd()
                    .ifPresent(reason -> incomplete.add("%s was not read to its end, so %s records are unverified: %s"
                            .formatted(partition.partition(), partition.counts().unverified(), reason)));
            if (partition.counts().acknowledged() == 0) {
                incomplete.add(partition.partition() + " had no record acknowledged");
            }
        }
        return new WorkloadReport(history, partitions, timing(), incomplete);
    }

    private PartitionReport partition(int index) {
        PartitionHistory one = records.partition(index);
        Judge.Verdict verdict = Judge.judge(one, records.producers(), history.isolation());
        return new PartitionReport(
                one.partition(),
                verdict.counts(),
                verdict.faults(),
                verdict.anomalies(),
                timings.acknowledgements().longest(index),
                timings.deliveries().longest(index),
                one.whyNotReadToEnd());
    }

    private Timing timing() {
        List<Phase> acknowledgements = timings.acknowledgements().phases();
        List<Phase> deliveries = timings.deliveries().phases();
        return new Timing(
                timings.acknowledgements().length(),
                IntStream.range(0, acknowledgements.size())
                        .mapToObj(index -> phase(acknowledgements.get(index), deliveries.get(index)))
                        .toList(),
                timings.ackLatency(),
                timings.endToEndLatency());
    }

    private PhaseReport phase(Phase acknowledgements, Phase deliveries) {
        return new PhaseReport(
                acknowledgements.name(),
                Duration.ofNanos(
                        acknowledgements.beganAt() - timings.acknowledgements().startedAt()),
                acknowledgements.length(),
                acknowledgements.count(),
                longest(acknowledgements),
                longest(deliveries));
    }

    private Map<TopicPartition, Duration> longest(Phase phase) {
        Map<TopicPartition, Duration> longest = new HashMap<>();
        for (int index = 0; index < records.size(); index++) {
            longest.put(records.partition(index).partition(), phase.longest(index));
        }
        return longest;
    }
}
