// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import java.time.Duration;
import java.util.Objects;

/** How a start-up check handles an unreachable cluster, or a topic that does not exist yet. */
public sealed interface StartUpPolicy {
    /** {@return a policy that tries the check only once} */
    static StartUpPolicy failFast() {
        return new FailFast();
    }

    /**
     * Retries failures that may be temporary, with exponential backoff and jitter.
     *
     * <p>It retries while no broker responds, too few brokers have started for a new topic, or, in mode {@code VALIDATE}, a topic is
     * missing. The pause between attempts ranges from 200 ms to 10 s.
     *
     * @param timeout the time limit
     * @return the policy
     * @throws IllegalArgumentException if the timeout is not positive
     */
    static StartUpPolicy waitUpTo(Duration timeout) {
        return new WaitUpTo(timeout);
    }

    /**
     * Returns immediately, and retries in the background for up to a day.
     *
     * @param listener notified of each attempt, on the background thread
     * @return the policy
     */
    static StartUpPolicy continueAndRetry(StartUpListener listener) {
        return new ContinueAndRetry(listener);
    }

    /** Tries once. */
    record FailFast() implements StartUpPolicy {}

    /**
     * Retries until a timeout.
     *
     * @param timeout the time limit
     */
    record WaitUpTo(Duration timeout) implements StartUpPolicy {
        /**
         * Validates the timeout.
         *
         * @throws IllegalArgumentException if the timeout is not positive
         */
        public WaitUpTo {
            if (timeout.isNegative() || timeout.isZero()) {
                throw new IllegalArgumentException(
                        "waitUpTo requires a positive timeout, not " + timeout + "; use failFast()");
            }
        }
    }

    /**
     * Retries in the background.
     *
     * @param listener notified of each attempt
     */
    record ContinueAndRetry(StartUpListener listener) implements StartUpPolicy {
        /** Checks the listener. */
        public ContinueAndRetry {
            Objects.requireNonNull(listener, "listener");
        }
    }
}
