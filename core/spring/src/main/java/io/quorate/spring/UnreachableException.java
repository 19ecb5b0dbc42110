// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The cluster did not respond in time, or no client could be created or log in. */
final class UnreachableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnreachableException(String reason, @Nullable Throwable cause) {
        super(reason, cause != null ? cause : new TimeoutException(reason));
    }
}
