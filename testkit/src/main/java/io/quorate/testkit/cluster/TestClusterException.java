// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import org.jspecify.annotations.Nullable;

/** An operation on a test cluster failed. If a node is the cause, the message includes the end of its log. */
public final class TestClusterException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception without a cause.
     *
     * @param message what failed
     */
    public TestClusterException(String message) {
        this(message, null);
    }

    /**
     * Creates an exception.
     *
     * @param message what failed
     * @param cause the cause, or {@code null}
     */
    public TestClusterException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
