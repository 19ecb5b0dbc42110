// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Polls a condition until it is true or a timeout expires. */
public final class Await {
    private static final Duration PAUSE = Duration.ofMillis(20);

    private Await() {}

    /** Returns whether the condition became true in time. */
    public static boolean until(Time time, Duration atMost, BooleanSupplier condition) {
        return until(time, atMost, PAUSE, condition);
    }

    public static boolean until(Time time, Duration atMost, Duration pause, BooleanSupplier condition) {
        long start = time.nanos();
        while (!condition.getAsBoolean()) {
            if (time.nanos() - start > atMost.toNanos()) {
                return false;
            }
            try {
                time.sleep(pause);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new TestClusterException("Interrupted while waiting for a test cluster", e);
            }
        }
        return true;
    }
}
