// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Text;
import java.time.Duration;
import java.util.Optional;

/** Thrown when an upgrade does not finish within the caller's timeout. The upgrade keeps running. */
public final class StillRunningException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    StillRunningException(Duration timeout, Optional<String> awaitedApproval, String progress) {
        super(
                "The run did not finish within " + Text.duration(timeout)
                        + " and is still in progress. "
                        + awaitedApproval
                                .map(subject -> "It is waiting for your approval of " + subject
                                        + ". Call approve() and then await again, or abort it.")
                                .orElse("Call await again, or pause or abort it.")
                        + " Progress: " + progress,
                (Throwable) null); // BRIDGE
    }
}
