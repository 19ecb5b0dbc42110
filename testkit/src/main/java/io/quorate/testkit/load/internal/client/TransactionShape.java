// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.client;

import java.time.Duration;

/**
 * When a transactional producer ends a transaction: after {@code records} records or after {@code atMost}, whichever comes first. It aborts
 * every {@code abortEvery}-th transaction, or none if that is 0.
 */
public record TransactionShape(int records, Duration atMost, int abortEvery) {
    public static final TransactionShape DEFAULT = new TransactionShape(100, Duration.ofSeconds(1), 10);

    public TransactionShape {
        if (records < 1 || atMost.isZero() || atMost.isNegative() || abortEvery < 0) {
            throw new IllegalArgumentException(
                    "A transaction needs at least 1 record, a positive duration, and abortEvery of 0 or more; found"
                            + " %s records, %s and abortEvery %s.".formatted(records, atMost, abortEvery));
        }
    }
}
