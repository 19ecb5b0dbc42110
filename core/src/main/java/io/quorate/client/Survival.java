// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.List;

/**
 * Which failures a client survives with these settings, and which it does not.
 *
 * <p>For a producer with {@code acks=all}, the outage of a partition that it survives is a lower bound, the smallest
 * of: {@code delivery.timeout.ms} less {@code linger.ms} and the longest backoff; the pauses between {@code retries},
 * at the low end of Kafka's jitter and without the longest, because a retry to a new leader does not wait; and with
 * transactions, {@code transaction.timeout.ms} and {@code max.block.ms}, reduced like the delivery timeout. That is 8 s
 * for Streams with {@code exactly_once_v2}, and nothing for {@code retries} of 0 or 1. It holds for records in the
 * buffer: when {@code buffer.memory} is full, {@code send} blocks, and fails after {@code max.block.ms}.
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
