// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.timeline;

import io.quorate.testkit.load.internal.history.Activity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The data of a timeline, which {@link TimelineText} and {@link TimelineSvg} draw for a workload or a delivery check.
 *
 * @param slice the time that one count of a row covers
 * @param marks the starts of the phases, without the first
 * @param all a row for each partition or key
 */
public record Chart(String title, String subtitle, Duration duration, Duration slice, List<Mark> marks, List<Row> all) {
    /** Beyond this, only the rows with anomalies and with the longest gaps are shown. */
    private static final int MAX_ROWS = 60;

    private static final Duration SHORTEST_GAP = Duration.ofMillis(300);

    /** How many slices a run has. */
    public static int slices(Duration length, Duration slice) {
        long whole = (length.toNanos() + slice.toNanos() - 1) / slice.toNanos();
        return (int) Math.max(1, Math.min(Activity.MAX_SLICES, whole));
    }

    /** The rows that are shown, in their original order. If there are too many, those with anomalies or the longest gaps are kept. */
    public List<Row> rows() {
        return all.stream()
                .sorted(Comparator.comparing((Row row) -> row.faults().isEmpty())
                        .thenComparing(Row::longestGap, Comparator.reverseOrder()))
                .limit(MAX_ROWS)
                .sorted(Comparator.comparingInt(all::indexOf))
                .toList();
    }

    int hiddenRows() {
        return Math.max(0, all.size() - MAX_ROWS);
    }

    /** Returns the gaps that are long enough to draw. Short ones are left out, because a slow producer often leaves slices empty. */
    public List<Gap> gaps(Row row) {
        long slices = (SHORTEST_GAP.toNanos() + slice.toNanos() - 1) / slice.toNanos();
        return row.gaps((int) Math.max(2, slices));
    }

    public record Mark(String name, Duration beganAfter) {}

    /** Slices without an acknowledgement: the first, and how many. */
    record Gap(int from, int slices) {}

    /**
     * How many records were acknowledged and delivered in each slice.
     *
     * @param longestGap the longest time without an acknowledgement
     * @param faults the anomalies in a few words; empty if there were none
     */
    public record Row(String name, Duration longestGap, String faults, List<Long> acknowledged, List<Long> delivered) {
        /** Returns each run of at least so many slices without an acknowledgement. */
        public List<Gap> gaps(int atLeast) {
            List<Gap> gaps = new ArrayList<>();
            // The first slice of the current gap, or -1 outside a gap. The loop's extra step closes a gap at the end.
            int from = -1;
            for (int at = 0; at <= acknowledged.size(); at++) {
                boolean none = at < acknowledged.size() && acknowledged.get(at) == 0;
                if (none && from < 0) {
                    from = at;
                } else if (!none && from >= 0) {
                    if (at - from >= atLeast) {
                        gaps.add(new Gap(from, at - from));
                    }
                    from = -1;
                }
            }
            return gaps;
        }

        /**
         * Returns the count that is drawn at full height: twice the median of the non-zero counts. Catching up after a gap produces far
         * higher counts, so scaling to the maximum would flatten all other bars.
         */
        static long fullHeight(List<Long> counts) {
            List<Long> some =
                    counts.stream().filter(count -> count > 0).sorted().toList();
            return some.isEmpty() ? 1 : 2 * some.get(some.size() / 2);
        }
    }
}
