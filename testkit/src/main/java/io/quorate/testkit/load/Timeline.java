// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.load.internal.history.Activity;
import io.quorate.testkit.load.internal.timeline.Chart;
import io.quorate.testkit.load.internal.timeline.TimelineSvg;
import io.quorate.testkit.load.internal.timeline.TimelineText;
import java.util.ArrayList;
import java.util.List;

/**
 * What happened when in a workload: for each partition the acknowledgements and deliveries over time, the gaps in them, and the
 * marks that the test set.
 *
 * <p>A value.
 */
public final class Timeline {
    private final Chart chart;

    Timeline(WorkloadReport report, Activity activity) {
        int slices = Chart.slices(report.duration(), activity.sliceLength());
        List<Chart.Row> rows = new ArrayList<>();
        for (PartitionReport partition : report.partitions()) {
            rows.add(new Chart.Row(
                    partition.partition().toString(),
                    partition.longestTimeWithoutAck(),
                    faults(partition.faults()),
                    activity.slices(Activity.Kind.ACKNOWLEDGED, rows.size(), slices),
                    activity.slices(Activity.Kind.DELIVERED, rows.size(), slices)));
        }
        List<Chart.Mark> marks = report.phases().stream()
                .skip(1)
                .map(phase -> new Chart.Mark(phase.name(), phase.beganAfter()))
                .toList();
        this.chart = new Chart(
                report.toString(), ReportText.rates(report), report.duration(), activity.sliceLength(), marks, rows);
    }

    /**
     * Returns the timeline as text: a line of blocks for each partition, as high as its acknowledgements in that time, a point
     * where there was none, and a letter above for each mark.
     *
     * @return some lines of at most some 130 characters
     */
    public String describe() {
        return TimelineText.of(chart);
    }

    /**
     * Returns the timeline as a picture, which needs no other file and follows the reader's choice of a light or a dark page.
     *
     * @return an SVG document
     */
    public String svg() {
        return TimelineSvg.of(chart);
    }

    private static String faults(RecordFaults faults) {
        List<String> words = new ArrayList<>();
        add(words, faults.lost(), "lost");
        add(words, faults.duplicated(), "duplicated");
        add(words, faults.reordered(), "reordered");
        add(words, faults.corrupt(), "corrupt");
        add(words, faults.abortedRead(), "aborted read");
        add(words, faults.rewritten(), "rewritten");
        if (faults.commitRegressions() > 0) {
            words.add("commits regressed: " + faults.commitRegressions());
        }
        return String.join(", ", words);
    }

    private static void add(List<String> words, long count, String what) {
        if (count > 0) {
            words.add(count + " " + what);
        }
    }
}
