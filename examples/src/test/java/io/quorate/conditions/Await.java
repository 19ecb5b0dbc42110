// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import java.time.Duration;
import java.util.concurrent.ExecutionException;

/** Waits for Kafka, never for Quorate's result to change. */
final class Await {
    static final Duration LIMIT = Duration.ofSeconds(90);

    private Await() {}

    interface Assertion {
        void check() throws Exception;
    }

    static void until(Assertion assertion) throws Exception {
        long start = System.nanoTime();
        for (int polls = 1; ; polls++) {
            try {
                assertion.check();
                return;
            } catch (AssertionError | ExecutionException e) {
                if (System.nanoTime() - start > LIMIT.toNanos()) {
                    throw e;
                }
                Thread.sleep(Math.min(10L * polls, 200));
            }
        }
    }
}
