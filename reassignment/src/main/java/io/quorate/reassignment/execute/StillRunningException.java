// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Text;
import java.time.Duration;

/** An operation did not finish in the time that the caller wanted to wait. It continues. */
public final class StillRunningException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    StillRunningException(Duration waited, String progress) {
        super(
                "Still running after " + Text.duration(waited) + ": " + progress
                        + ". The run continues. Call await() to keep waiting, or cancel() to stop in a consistent state.",
                null);
    }
}
