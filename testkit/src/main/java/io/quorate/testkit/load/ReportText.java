// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.internal.Texts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Formats a {@link WorkloadReport} as text. */
final class ReportText {
    private static final int MAX_LINES_EACH = 20;

    private ReportText() {}

    static String of(WorkloadReport report) {
        List<String> lines = new ArrayList<>();
        lines.add(report.summary());
        addCountLines(report, lines);
        lines.add(rates(report));
        lines.add("acknowledgement " + report.ackLatency().describe());
        lines.add("end to end " + report.endToEndLatency().describe());
        addSection(lines, "not complete", report.incompleteBecause().stream());
        addSection(lines, "phase", report.phases().stream().map(ReportText::phase));
        addSection(lines, "partition", report.partitions().stream().map(ReportText::partition));
        addSection(
                lines,
                "added after the start, neither written nor verified:",
                report.partitionsAddedLater().stream().map(TopicPartition::toString));
        addSection(
                lines,
                "anomaly",
                report.partitions().stream()
                        .flatMap(partition -> partition.anomalies().stream())
                        .map(Anomaly::describe));
        addSection(lines, "failure", report.failures().stream().map(ClientFailure::describe));
        return String.join("\n", lines);
    }

    static String rates(WorkloadReport report) {
        return String.format(
                Locale.ROOT,
                "%.1f s, %.0f acknowledged per second, longest time without an acknowledgement %s, without a delivery %s",
                report.duration().toMillis() / 1e3,
                report.acknowledgedPerSecond(),
                Texts.millis(report.longestTimeWithoutAck()),
                Texts.millis(report.longestTimeWithoutDelivery()));
    }

    private static void addCountLines(WorkloadReport report, List<String> lines) {
        RecordFaults faults = report.faults();
        RecordCounts counts = report.counts();
        lines.add("corrupt %s, aborted but read %s, rewritten %s, commits regressed %s, unverified %s"
                .formatted(
                        faults.corrupt(),
                        faults.abortedRead(),
                        faults.rewritten(),
                        faults.commitRegressions(),
                        counts.unverified()));
        lines.add("sent %s, aborted %s, unacknowledged %s, read %s, redelivered %s, foreign %s"
                .formatted(
                        counts.sent(),
                        counts.aborted(),
                        counts.unacknowledged(),
                        counts.read(),
                        counts.redelivered(),
                        counts.foreign()));
    }

    private static String phase(PhaseReport phase) {
        return String.format(
                Locale.ROOT,
                "%s: %.1f s, acknowledged %s, longest time without an acknowledgement %s",
                phase.name(),
                phase.length().toMillis() / 1e3,
                phase.acknowledged(),
                Texts.millis(phase.longestTimeWithoutAck()));
    }

    private static String partition(PartitionReport one) {
        return "%s: acknowledged / lost / duplicated / reordered = %s / %s / %s / %s, longest time without an acknowledgement %s"
                .formatted(
                        one.partition(),
                        one.counts().acknowledged(),
                        one.faults().lost(),
                        one.faults().duplicated(),
                        one.faults().reordered(),
                        Texts.millis(one.longestTimeWithoutAck()));
    }

    private static void addSection(List<String> lines, String heading, Stream<String> entries) {
        List<String> all = entries.toList();
        all.stream().limit(MAX_LINES_EACH).forEach(entry -> lines.add("  " + heading + " " + entry));
        if (all.size() > MAX_LINES_EACH) {
            lines.add("  " + heading + ": and %s more".formatted(all.size() - MAX_LINES_EACH));
        }
    }
}
