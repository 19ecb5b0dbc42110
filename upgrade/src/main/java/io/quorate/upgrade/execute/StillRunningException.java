// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Text;
import java.time.Duration;

/** An upgrade did not finish in the time that the caller wanted to wait. It continues. */
public final class StillRunningException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    StillRunningException(Duration timeout, String progress) {
        super(
                "The run did not finish within " + Text.duration(timeout)
                        + " and is still in progress. Call await again, or pause or abort it. Progress: " + progress,
                null);
    }
}
