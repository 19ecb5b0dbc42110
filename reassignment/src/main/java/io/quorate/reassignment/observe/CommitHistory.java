// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.observe;

import org.jspecify.annotations.Nullable;

/**
 * The commits of one group in one partition, and how many offsets it has read according to them. Used by {@link LogHistory} and
 * {@link TrafficEstimator}.
 */
final class CommitHistory {
    /** A step that is this many times the next largest one is not the group's usual pace. */
    private static final int JUMP_FACTOR = 4;

    /** A shorter step is the tail of a burst that ended before the sample. */
    private static final int MIN_JUMP = 100;

    private @Nullable LogReading previous;
    private long previousCommit;
    private long nanos;
    private long produced;
    private long committed;
    private long largestStep;
    private long secondStep;

    void add(long commit, LogReading log) {
        // A rewind or a truncation hides what was read in its interval.
        if (previous != null && commit >= previousCommit && log.end() >= previous.end()) {
            // Offsets below the log start had been deleted, so the group skipped them without reading them.
            long step = Math.max(0, commit - Math.max(previousCommit, previous.start()));
            nanos += log.nanos() - previous.nanos();
            produced += log.end() - previous.end();
            committed += step;
            secondStep = Math.max(secondStep, Math.min(step, largestStep));
            largestStep = Math.max(largestStep, step);
        }
        previous = log;
        previousCommit = commit;
    }

    /** Whether one step looks like a reset of offsets: far above both the production and the group's other steps. */
    boolean jumped() {
        return largestStep > MIN_JUMP + 1.5 * (double) produced && largestStep / JUMP_FACTOR > secondStep;
    }

    /** Whether nothing can be said about the group: it has a single reading, or records arrived and it committed none. */
    boolean isSilent() {
        return nanos == 0 || (produced > 0 && committed == 0);
    }

    boolean advanced() {
        return committed > 0;
    }

    double offsetsPerSecond() {
        // A jump is taken for a reset of offsets, and counts only as much as the second largest step.
        long read = jumped() ? committed - largestStep + secondStep : committed;
        long step = jumped() ? secondStep : largestStep;
        // Commits are a staircase, so the sample can catch one step too many or too few. A group that is within a step
        // of the producers keeps up with them, and their rate is the more precise one.
        if (Math.abs(read - produced) <= Math.min(step, produced)) {
            read = produced;
        }
        return nanos == 0 ? 0 : (double) read * 1e9 / (double) nanos;
    }
}
