// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import java.time.Duration;

/** The waits of a fault. {@link CheckRun} implements them in real time, and unit tests with simulated time. */
interface Waiter {
    interface Condition {
        boolean holds() throws InterruptedException;
    }

    /** Polls until a condition holds, and returns whether it did in time. */
    boolean await(Duration atMost, Condition condition) throws InterruptedException;

    void sleep(Duration duration) throws InterruptedException;
}
