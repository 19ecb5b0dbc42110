// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.observe;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The readings of one partition, and the bytes that were appended between them. Used by {@link TrafficEstimator}.
 *
 * <p>Offsets say reliably how many records arrived, but not how large they were. The growth of the log gives the bytes, unless retention
 * or compaction removed some in the same interval. So growth is used where nothing can have been removed, and elsewhere the new offsets
 * are multiplied by the median bytes per offset of the intervals in which the log grew and its start offset did not move.
 */
final class LogHistory {
    private final List<LogReading> readings = new ArrayList<>();
    private final Map<String, CommitHistory> commits = new HashMap<>();

    /**
     * Bytes per offset.
     *
     * @param rough whether no interval without deletions was available
     */
    record OffsetSize(double bytes, boolean rough) {}

    private record Interval(LogReading from, LogReading to) {
        long offsets() {
            return to.end() - from.end();
        }

        /** 0 if unknown. */
        long growth() {
            return to.isComparableTo(from) ? to.size() - from.size() : 0;
        }

        boolean startMoved() {
            return to.start() != from.start();
        }

        double bytesPerOffset() {
            return (double) growth() / offsets();
        }
    }

    void add(LogReading reading) {
        readings.add(reading);
    }

    /** Adds a commit that was read in the same poll as the last reading. */
    void addCommit(String group, long offset) {
        commits.computeIfAbsent(group, _ -> new CommitHistory()).add(offset, readings.getLast());
    }

    Map<String, CommitHistory> commits() {
        return commits;
    }

    /** The time that was measured. */
    double seconds() {
        return intervals().stream()
                        .mapToDouble(each -> (double) (each.to.nanos() - each.from.nanos()))
                        .sum()
                / 1e9;
    }

    long newOffsets() {
        return intervals().stream().mapToLong(Interval::offsets).sum();
    }

    /**
     * Estimates the bytes per offset from the best source available: the intervals in which the log grew and its start did not move; else
     * all intervals in which it grew, if it never shrank; else the smallest mean of the whole log at any poll. Empty if the sizes give no
     * indication.
     */
    Optional<OffsetSize> offsetSize() {
        List<Interval> intervals = intervals();
        List<Interval> grown = intervals.stream()
                .filter(each -> each.offsets() > 0 && each.growth() > 0)
                .toList();
        List<Interval> clean = grown.stream().filter(each -> !each.startMoved()).toList();
        if (!clean.isEmpty()) {
            return Optional.of(new OffsetSize(median(clean), false));
        }
        // DeleteRecords moves the start long before segments go, which would inflate the mean of the whole log.
        if (!grown.isEmpty() && intervals.stream().noneMatch(each -> each.growth() < 0)) {
            return Optional.of(new OffsetSize(median(grown), true));
        }
        return readings.stream()
                .filter(log -> log.size() > 0 && log.end() > log.start())
                .map(log -> (double) log.size() / (log.end() - log.start()))
                .min(Comparator.naturalOrder())
                .map(mean -> new OffsetSize(mean, true));
    }

    /** The appended bytes of a log that shrinks only when its start offset moves. */
    double bytesOfPlainLog(double bytesPerOffset) {
        double exact = 0;
        List<Interval> others = new ArrayList<>();
        boolean justMoved = false;
        for (Interval each : intervals()) {
            // Size and start offset are separate requests, so a deletion may show in the size one poll later.
            boolean trusted =
                    each.to.isComparableTo(each.from) && each.growth() >= 0 && !each.startMoved() && !justMoved;
            if (trusted) {
                exact += (double) each.growth();
            } else {
                others.add(each);
            }
            justMoved = each.startMoved();
        }
        return exact + estimate(others, bytesPerOffset);
    }

    /** The appended bytes of a log that may shrink at any time, through compaction or tiered storage. */
    double bytesOfShrinkingLog(double bytesPerOffset) {
        return estimate(intervals(), bytesPerOffset);
    }

    /** Growth is a lower bound, and the better figure if a few records are much larger than the rest. */
    private static double estimate(List<Interval> intervals, double bytesPerOffset) {
        long offsets = intervals.stream().mapToLong(Interval::offsets).sum();
        long growth =
                intervals.stream().mapToLong(each -> Math.max(0, each.growth())).sum();
        return Math.max((double) growth, (double) offsets * bytesPerOffset);
    }

    /** Weighted by offsets, so that a burst counts for more than a quiet interval. */
    private static double median(List<Interval> intervals) {
        List<Interval> sorted = intervals.stream()
                .sorted(Comparator.comparingDouble(Interval::bytesPerOffset))
                .toList();
        long offsetsToMedian = intervals.stream().mapToLong(Interval::offsets).sum() / 2;
        int index = 0;
        while (offsetsToMedian >= sorted.get(index).offsets()) {
            offsetsToMedian -= sorted.get(index++).offsets();
        }
        return sorted.get(index).bytesPerOffset();
    }

    /** Returns the intervals between consecutive readings, except those in which the log was truncated. */
    private List<Interval> intervals() {
        List<Interval> intervals = new ArrayList<>();
        for (int i = 1; i < readings.size(); i++) {
            Interval each = new Interval(readings.get(i - 1), readings.get(i));
            if (each.offsets() >= 0) {
                intervals.add(each);
            }
        }
        return intervals;
    }
}
