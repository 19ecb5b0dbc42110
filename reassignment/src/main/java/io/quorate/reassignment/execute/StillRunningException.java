// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Text;
import java.time.Duration;

/** Thrown if an operation does not finish within the caller's timeout. The operation continues to run. */
public final class StillRunningException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    StillRunningException(Duration waited, String progress) {
        super(
                "Still running after " + Text.duration(waited) + ": " + progress
                        + ". The run continues. Call await() to keep waiting, or cancel() to stop in a consistent state.",
                (Throwable) null); // BRIDGE
    }
}
