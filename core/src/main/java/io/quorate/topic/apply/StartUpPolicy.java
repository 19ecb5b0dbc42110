// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import java.time.Duration;

/** How to handle an unreachable cluster or a missing topic when an application checks its declared topics at start-up. */
public sealed interface StartUpPolicy permits FailFast, WaitUpTo, ContinueAndRetry {
    /** {@return a policy that tries the check only once} */
    static StartUpPolicy failFast() {
        return new FailFast();
    }

    /**
     * Returns a policy that retries the check after failures that may be temporary, with exponential backoff and jitter.
     *
     * <p>The check is retried while no broker responds, or while too few brokers are running for a new topic. In {@code VALIDATE} mode,
     * which changes nothing, the check is also retried while a topic is missing. The pause between attempts ranges from 200 ms to 10 s.
     *
     * @param timeout the time limit
     * @return the policy
     * @throws IllegalArgumentException if the timeout is not positive
     */
    static StartUpPolicy waitUpTo(Duration timeout) {
        return new WaitUpTo(timeout);
    }

    /**
     * Returns a policy that lets start-up continue immediately, and retries the check in the background for up to a day.
     *
     * @param listener notified of each attempt, on the background thread
     * @return the policy
     */
    static StartUpPolicy continueAndRetry(StartUpListener listener) {
        return new ContinueAndRetry(listener);
    }
}
