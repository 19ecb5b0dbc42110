// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.time.internal;

/**
 * The clock that a Kafka node reads after a test has shifted the node's time. It runs on the class path of any Kafka release, so it uses
 * nothing but the JDK.
 */
public final class NodeClock {
    private static volatile long offsetMillis;

    private NodeClock() {}

    /** {@return the shifted wall-clock time, in milliseconds since the epoch} It replaces {@link System#currentTimeMillis}. */
    public static long currentTimeMillis() {
        return System.currentTimeMillis() + offsetMillis;
    }

    /**
     * Shifts the clock.
     *
     * @param millis the offset from the system clock, in milliseconds
     */
    public static void shift(long millis) {
        offsetMillis = millis;
    }
}
