// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.List;

/**
 * The failures that a client tolerates and does not tolerate, according to a {@link ClientAudit} (a check of the client's settings).
 *
 * <p>For a producer with {@code acks=all}, the audit reports how long a partition may be unavailable before a send fails. This duration is
 * a lower bound, and is the smallest of these limits:
 * <ul>
 *   <li>{@code delivery.timeout.ms} minus a margin. The margin is {@code linger.ms} plus the larger of {@code retry.backoff.max.ms} and
 *       {@code reconnect.backoff.max.ms}.
 *   <li>For a transactional producer, {@code transaction.timeout.ms} and {@code max.block.ms}, each minus the same margin. For example,
 *       Streams with {@code exactly_once_v2} has a default transaction timeout of 10 s, so the audit reports 8 s (rounded down).
 *   <li>The time that the producer takes to use up its {@code retries}: the sum of the retry backoffs, each as short as Kafka's random
 *       jitter allows. The producer can skip one backoff when the partition gets a new leader, and so runs out of retries sooner. The audit
 *       assumes that the longest backoff is the one skipped. This limit is therefore zero if {@code retries} is 0 or 1.
 * </ul>
 *
 * <p>The duration applies to records that are already in the producer's buffer. When {@code buffer.memory} is full, {@code send} blocks,
 * and fails after {@code max.block.ms}.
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
