// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.distribution;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the jars of a Kafka release cannot be found or downloaded. The message says what was searched for and where, and suggests a
 * remedy.
 */
public final class DistributionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    DistributionException(String message) {
        this(message, null);
    }

    DistributionException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
