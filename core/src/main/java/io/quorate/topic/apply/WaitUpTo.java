// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import java.time.Duration;

/**
 * The {@link StartUpPolicy} that retries until a timeout.
 *
 * @param timeout the time limit
 */
record WaitUpTo(Duration timeout) implements StartUpPolicy {
    WaitUpTo {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException(
                    "waitUpTo requires a positive timeout, not " + timeout + "; use failFast()");
        }
    }
}
