// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.WorkloadReport;
import java.time.Duration;
import org.assertj.core.api.AbstractAssert;

/**
 * Assertions about the report of a workload, which runs test producers and consumers. All assertions fail if the report is not
 * {@link WorkloadReport#isComplete() complete}, because the records that could not be checked may have anomalies. A failure message
 * contains the whole report.
 */
public final class WorkloadReportAssert extends AbstractAssert<WorkloadReportAssert, WorkloadReport> {
    WorkloadReportAssert(WorkloadReport actual) {
        super(actual, WorkloadReportAssert.class);
    }

    /**
     * Verifies that every acknowledged record could be checked.
     *
     * @return this
     */
    public WorkloadReportAssert isComplete() {
        isNotNull();
        if (!actual.isComplete()) {
            fail("Expected a complete report, but " + actual.incompleteBecause());
        }
        return this;
    }

    /**
     * Verifies that every acknowledged record is in the log.
     *
     * @return this
     */
    public WorkloadReportAssert lostNothing() {
        return assertNone(actual.lost(), "lost records");
    }

    /**
     * Verifies that no record is in the log twice.
     *
     * @return this
     */
    public WorkloadReportAssert duplicatedNothing() {
        return assertNone(actual.duplicated(), "duplicated records");
    }

    /**
     * Verifies that the records of each producer appear in each partition in the order they were sent.
     *
     * @return this
     */
    public WorkloadReportAssert isOrdered() {
        return assertNone(actual.reordered(), "reordered records");
    }

    /**
     * Verifies that no record is corrupt.
     *
     * @return this
     */
    public WorkloadReportAssert corruptedNothing() {
        return assertNone(actual.corrupt(), "corrupt records");
    }

    /**
     * Verifies that {@code read_committed} consumers received no record of an aborted transaction.
     *
     * @return this
     */
    public WorkloadReportAssert hasNoAbortedReads() {
        return assertNone(actual.abortedRead(), "reads of records from aborted transactions");
    }

    /**
     * Verifies that the committed offsets of the workload's consumer group never moved backwards.
     *
     * @return this
     */
    public WorkloadReportAssert keptCommittedOffsets() {
        return assertNone(actual.commitRegressions(), "committed offsets that moved backwards");
    }

    /**
     * Verifies that the report has no anomaly in any record or offset.
     *
     * @return this
     */
    public WorkloadReportAssert isClean() {
        isComplete();
        if (!actual.isClean()) {
            fail("Expected a clean report, but found " + actual.faults());
        }
        return this;
    }

    /**
     * Verifies that at least one acknowledged record was lost, to demonstrate that a setting is unsafe.
     *
     * @return this
     */
    public WorkloadReportAssert hasLostRecords() {
        isComplete();
        if (actual.lost() == 0) {
            fail("Expected lost records, but found none");
        }
        return this;
    }

    /**
     * Verifies that no partition went without an acknowledgement for longer than the given time while the load was running.
     *
     * @param longest the maximum gap
     * @return this
     */
    public WorkloadReportAssert wasUnavailableAtMost(Duration longest) {
        isComplete();
        return assertGapAtMost("an acknowledgement", actual.longestTimeWithoutAck(), longest);
    }

    /**
     * Verifies that each partition's longest gap in acknowledgements is at most the given time. Only the named phase is measured.
     *
     * @param phase the phase name that was passed to {@link io.quorate.testkit.load.Workload#mark(String)}
     * @param longest the maximum gap
     * @return this
     */
    public WorkloadReportAssert wasUnavailableAtMost(String phase, Duration longest) {
        isComplete();
        return assertGapAtMost(
                "an acknowledgement in phase \"" + phase + "\"",
                actual.phase(phase).longestTimeWithoutAck(),
                longest);
    }

    /**
     * Verifies that the workload's consumer group never waited longer than the given time for the next record of a partition while the load
     * was running.
     *
     * @param longest the maximum gap
     * @return this
     */
    public WorkloadReportAssert deliveredWithin(Duration longest) {
        isComplete();
        return assertGapAtMost("a delivery", actual.longestTimeWithoutDelivery(), longest);
    }

    /**
     * Verifies that enough records were acknowledged for the other assertions to be meaningful.
     *
     * @param records the minimum number
     * @return this
     */
    public WorkloadReportAssert acknowledgedAtLeast(long records) {
        isNotNull();
        if (actual.acknowledged() < records) {
            fail("Expected at least %s, but found %s"
                    .formatted(Texts.count(records, "acknowledged record"), actual.acknowledged()));
        }
        return this;
    }

    private WorkloadReportAssert assertNone(long count, String what) {
        isComplete();
        if (count > 0) {
            fail("Expected no %s, but found %s".formatted(what, count));
        }
        return this;
    }

    private WorkloadReportAssert assertGapAtMost(String what, Duration seen, Duration longest) {
        if (seen.compareTo(longest) > 0) {
            fail("Expected no partition to go without %s for longer than %s ms, but found a gap of %s ms"
                    .formatted(what, longest.toMillis(), seen.toMillis()));
        }
        return this;
    }

    private void fail(String message) {
        failWithMessage("%s", message + "\n" + actual.describe());
    }
}
