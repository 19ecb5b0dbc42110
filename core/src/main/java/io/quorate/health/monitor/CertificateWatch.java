// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.health.ClusterHealth;
import io.quorate.health.ExpiringCertificates;
import io.quorate.internal.poll.BackgroundRead;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds findings about the brokers' TLS certificates to the health of each poll that reached the cluster. Open connections outlive a
 * certificate, so without these findings the cluster would look healthy while no new client can connect.
 *
 * <p>{@link MonitorCycle} calls it on the monitor's thread. The certificates are read seldom and cached between polls. They are read in the
 * background, so that a slow handshake cannot make a snapshot too old for readiness.
 */
final class CertificateWatch implements AutoCloseable {
    /** Polls between two reads. Handshakes are costly for brokers, and every instance of an application may have a monitor. */
    private static final int POLLS_BETWEEN_READS = 30;

    /** Polls between two reads while a certificate expires soon, has expired, or could not be read. */
    private static final int POLLS_BETWEEN_URGENT_READS = 3;

    /** How long the first poll waits for the read. There is no snapshot yet that could become too old. */
    private static final Duration FIRST_WAIT = Duration.ofSeconds(1);

    /** Prepares a read of the certificates by broker id; empty if the client does not use TLS. */
    private final Function<ClusterState, Optional<Supplier<Observed<Map<Integer, X509Certificate>>>>> prepareRead;

    private @Nullable BackgroundRead<Observed<Map<Integer, X509Certificate>>> runningRead;
    private Observed<Map<Integer, X509Certificate>> cachedCertificates = Observed.present(Map.of());
    private Instant readStartedAt = Instant.MIN;

    /** When the read that produced the cached certificates started. */
    private Instant readAt = Instant.MIN;

    /** Starts at the limit, so that the first poll starts a read. */
    private int pollsSinceReadStarted = POLLS_BETWEEN_READS;

    private Duration maxWait = FIRST_WAIT;

    CertificateWatch(Function<ClusterState, Optional<Supplier<Observed<Map<Integer, X509Certificate>>>>> prepareRead) {
        this.prepareRead = prepareRead;
    }

    /**
     * Starts a read if one is due, caches the result of a read that has ended, and returns {@code health} with the findings about the
     * cached certificates. Only the first call waits for a read.
     */
    ClusterHealth refreshAndAddFindings(ClusterHealth health, ClusterState state, Instant now) {
        boolean urgent = !cachedCertificates.isComplete()
                || health.withCertificates(cachedCertificates, now)
                        .finding(ExpiringCertificates.class)
                        .isPresent();
        pollsSinceReadStarted++;
        if (runningRead == null
                && pollsSinceReadStarted >= (urgent ? POLLS_BETWEEN_URGENT_READS : POLLS_BETWEEN_READS)) {
            pollsSinceReadStarted = 0;
            readStartedAt = now;
            runningRead = prepareRead
                    .apply(state)
                    .map(read -> new BackgroundRead<>("the brokers' certificates", read))
                    .orElse(null);
        }
        var read = runningRead;
        if (read != null && read.endsWithin(maxWait)) {
            runningRead = null;
            mergeIntoCache(read.get(), state);
        }
        maxWait = Duration.ZERO;
        // Judge the expiry at the time of the read, because a short-lived certificate may have been renewed since.
        return health.withCertificates(cachedCertificates, readAt);
    }

    /**
     * Merges a finished read into the cache. An online broker that is missing from a partial result keeps its previous certificate, so that
     * a failed handshake does not end the finding about that broker. Brokers that are not online are forgotten.
     */
    private void mergeIntoCache(Observed<Map<Integer, X509Certificate>> read, ClusterState state) {
        Map<Integer, X509Certificate> known = new HashMap<>(cachedCertificates.orElse(Map.of()));
        known.keySet().retainAll(state.onlineBrokers());
        known.putAll(read.orElse(Map.of()));
        cachedCertificates = read.map(_ -> known);
        readAt = readStartedAt;
    }

    @Override
    public void close() {
        if (runningRead != null) {
            runningRead.close();
        }
    }
}
