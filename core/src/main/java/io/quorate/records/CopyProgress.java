// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import io.quorate.records.SendResult.Delivery;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Tracks the outcomes of the records that {@link Copying} has sent from one source partition, to find the offset at which a failed copy
 * must resume. Outcomes arrive in any order, because the records go to different target partitions. Thread-safe.
 */
final class CopyProgress {
    private long sent;
    private long acknowledged;
    private long sentBeforeFirstFailure = Long.MAX_VALUE;
    private OptionalLong firstFailed = OptionalLong.empty();

    /** Returns the listener for the outcome of the next record. */
    synchronized Consumer<Delivery> sending(long offset) {
        long sentBefore = sent++;
        return delivery -> recordOutcome(sentBefore, offset, delivery);
    }

    private synchronized void recordOutcome(long sentBefore, long offset, Delivery delivery) {
        if (delivery.failure().isEmpty()) {
            acknowledged++;
        } else if (sentBefore < sentBeforeFirstFailure) {
            sentBeforeFirstFailure = sentBefore;
            firstFailed = OptionalLong.of(offset);
        }
    }

    synchronized OptionalLong firstFailed() {
        return firstFailed;
    }

    /** Once all outcomes are known, every record before the first failure is acknowledged, so the other acknowledged ones follow it. */
    synchronized long afterFailure() {
        return Math.max(0, acknowledged - sentBeforeFirstFailure);
    }
}
