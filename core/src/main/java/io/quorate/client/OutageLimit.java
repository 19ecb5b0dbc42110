// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The longest outage of a partition after which a producer still delivers its records: a lower bound, derived from Kafka's {@code
 * Sender}, {@code RecordAccumulator} and {@code ExponentialBackoff}.
 *
 * @param millis the length of the outage; 0 if the first error can fail a record
 * @param key the setting that ends the wait first
 */
record OutageLimit(long millis, String key) {
    static final String MAX_BLOCK = "max.block.ms";

    private static final String BACKOFF = "retry.backoff.ms";
    private static final String MAX_BACKOFF = "retry.backoff.max.ms";
    private static final String MAX_RECONNECT = "reconnect.backoff.max.ms";
    /** Kafka shortens each back-off at random by up to a fifth (RETRY_BACKOFF_JITTER). */
    private static final double LEAST_JITTER = 0.8;

    /** The limit of a producer without transactions. */
    static OutageLimit of(EffectiveConfig config) {
        return shortest(config, List.of());
    }

    /** The coordinator aborts after transaction.timeout.ms, and commitTransaction() throws after max.block.ms. */
    static OutageLimit ofTransactions(EffectiveConfig config) {
        return shortest(config, List.of(ProducerRules.TRANSACTION, MAX_BLOCK));
    }

    /** A setting that the limit depends on and whose value is filled in later. */
    static Optional<String> unknownSetting(EffectiveConfig config) {
        if (config.isSupplied(ProducerRules.TRANSACTIONAL_ID) && config.isUnresolved(MAX_BLOCK)) {
            return Optional.of(MAX_BLOCK);
        }
        return Stream.of(
                        ProducerRules.RETRIES,
                        ProducerRules.DELIVERY,
                        ProducerRules.LINGER,
                        ProducerRules.TRANSACTION,
                        BACKOFF,
                        MAX_BACKOFF,
                        MAX_RECONNECT)
                .filter(config::isUnresolved)
                .findFirst();
    }

    private static OutageLimit shortest(EffectiveConfig config, List<String> moreTimeouts) {
        List<OutageLimit> limits = new ArrayList<>();
        limits.add(new OutageLimit(totalRetryBackoffMillis(config), ProducerRules.RETRIES));
        limits.add(limitOfTimeout(config, ProducerRules.DELIVERY));
        moreTimeouts.forEach(key -> limits.add(limitOfTimeout(config, key)));
        return limits.stream()
                .min(Comparator.comparingLong(OutageLimit::millis))
                .orElseThrow();
    }

    /**
     * Returns the limit that a timeout sets. A batch may have lingered before the outage, and may have just begun a backoff when the outage
     * ends, so both times are subtracted.
     */
    private static OutageLimit limitOfTimeout(EffectiveConfig config, String timeout) {
        double pause = Math.max(config.number(MAX_BACKOFF), config.number(MAX_RECONNECT));
        double left = config.number(timeout) - pause - config.number(ProducerRules.LINGER);
        return new OutageLimit(Math.max(0, (long) left), timeout);
    }

    /**
     * How long the retries last if each is refused at once, as below min.insync.replicas. A retry to a new leader does not wait
     * (KIP-951), so the longest back-off is left out.
     */
    private static long totalRetryBackoffMillis(EffectiveConfig config) {
        long maxBackoff = config.number(MAX_BACKOFF);
        double next = Math.min(config.number(BACKOFF), maxBackoff);
        // Kafka adds jitter only if the backoff can grow.
        double jitter = next < maxBackoff ? LEAST_JITTER : 1;
        long waits = Math.max(0, config.number(ProducerRules.RETRIES) - 1);
        if (next == 0) {
            // Unlimited retries without a pause outlast any timeout all the same.
            return config.number(ProducerRules.RETRIES) == Integer.MAX_VALUE ? Long.MAX_VALUE : 0;
        }
        double sum = 0;
        for (; waits > 0 && next < maxBackoff; waits--) {
            sum += Math.floor(jitter * next);
            next *= 2;
        }
        return (long) (sum + waits * Math.floor(jitter * maxBackoff));
    }
}
