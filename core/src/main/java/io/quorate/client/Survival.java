// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.List;

/**
 * Which failures a client survives with these settings, and which it does not.
 *
 * <p>For a producer with {@code acks=all}, the audit reports how long a partition may be unavailable before a send fails. This duration is
 * a lower bound, and is the smallest of the following limits.
 *
 * <p>The first limit is {@code delivery.timeout.ms} minus {@code linger.ms} and the longest backoff. The second limit is the sum of the
 * backoffs between {@code retries}, each at the low end of Kafka's jitter. The sum omits the longest backoff, because a retry to a new
 * leader does not wait. A transactional producer is also limited by {@code transaction.timeout.ms} and by {@code max.block.ms}, each minus
 * {@code linger.ms} and the longest backoff.
 *
 * <p>The duration is 8 s for Streams with {@code exactly_once_v2}, and zero if {@code retries} is 0 or 1. It applies to records that are
 * already in the producer's buffer. When {@code buffer.memory} is full, {@code send} blocks, and fails after {@code max.block.ms}.
 *
 * @param survives the failures that the client tolerates, one sentence each
 * @param suffers the failures that it does not tolerate, or tolerates only under conditions, one sentence each
 */
public record Survival(List<String> survives, List<String> suffers) {
    /** Copies the lists. */
    public Survival {
        survives = List.copyOf(survives);
        suffers = List.copyOf(suffers);
    }
}
