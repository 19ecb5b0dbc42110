// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.load.internal.history.Activity;
import io.quorate.testkit.load.internal.timeline.Chart;
import io.quorate.testkit.load.internal.timeline.TimelineSvg;
import io.quorate.testkit.load.internal.timeline.TimelineText;
import java.util.ArrayList;
import java.util.List;

/**
 * The timeline of a {@link Workload}, a set of test producers and consumers. For each partition, the timeline shows when records were
 * acknowledged and consumed, and when that traffic stopped. The timeline also shows where the test began a new phase by calling
 * {@link Workload#mark(String)}.
 *
 * <p>Immutable.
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
     * Returns the timeline as text. Each partition has a row of bars whose height shows the acknowledgements per interval, with a dot where
     * there were none. A letter above the rows indicates each call of {@link Workload#mark(String)}.
     *
     * @return multi-line text, at most about 130 characters wide
     */
    public String describe() {
        return TimelineText.of(chart);
    }

    /** {@return the timeline as a self-contained SVG document} The image follows the viewer's light or dark color scheme. */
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
