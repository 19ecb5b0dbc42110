// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import java.time.Duration;

/** Polls once in each simulated second. */
final class SimulatedWaiter implements Waiter {
    long seconds;

    @Override
    public boolean await(Duration atMost, Condition condition) throws InterruptedException {
        long end = seconds + atMost.toSeconds();
        while (!condition.holds()) {
            if (seconds >= end) {
                return false;
            }
            seconds++;
        }
        return true;
    }

    @Override
    public void sleep(Duration duration) {
        seconds += duration.toSeconds();
    }
}
