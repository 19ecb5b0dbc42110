// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import java.util.Objects;

/**
 * The {@link StartUpPolicy} that retries in the background.
 *
 * @param listener notified of each attempt
 */
record ContinueAndRetry(StartUpListener listener) implements StartUpPolicy {
    ContinueAndRetry {
        Objects.requireNonNull(listener, "listener");
    }
}
