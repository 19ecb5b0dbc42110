// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.health.ClusterHealth;
import io.quorate.health.ExpiringCertificates;
import io.quorate.internal.Background;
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
 * Keeps the brokers' certificates between polls. They are read in the background, so that a slow handshake cannot make a snapshot too
 * old for readiness. Used by one thread.
 */
final class CertificateWatch implements AutoCloseable {
    /** Polls between two reads. Handshakes are costly for brokers, and every instance of an application may have a monitor. */
    private static final int USUAL_POLLS = 30;

    private static final int POLLS_WITH_FINDING = 3;

    /** How long the first poll waits for the read. There is no snapshot yet that could become too old. */
    private static final Duration FIRST_WAIT = Duration.ofSeconds(1);

    private final Function<ClusterState, Optional<Supplier<Observed<Map<Integer, X509Certificate>>>>> source;
    private @Nullable Background<Observed<Map<Integer, X509Certificate>>> running;
    private Observed<Map<Integer, X509Certificate>> last = Observed.present(Map.of());
    private Instant startedAt = Instant.MIN;
    private Instant readAt = Instant.MIN;
    private int polls = USUAL_POLLS;
    private Duration wait = FIRST_WAIT;

    CertificateWatch(Function<ClusterState, Optional<Supplier<Observed<Map<Integer, X509Certificate>>>>> source) {
        this.source = source;
    }

    ClusterHealth addTo(ClusterHealth health, ClusterState state, Instant now) {
        boolean urgent = !last.isComplete()
                || health.withCertificates(last, now)
                        .finding(ExpiringCertificates.class)
                        .isPresent();
        polls++;
        if (running == null && polls >= (urgent ? POLLS_WITH_FINDING : USUAL_POLLS)) {
            polls = 0;
            startedAt = now;
            running = source.apply(state)
                    .map(read -> new Background<>("the brokers' certificates", read))
                    .orElse(null);
        }
        var read = running;
        if (read != null && read.endsWithin(wait)) {
            running = null;
            keep(read.get(), state);
        }
        wait = Duration.ZERO;
        // As of the read, because a short-lived certificate may have been renewed since.
        return health.withCertificates(last, readAt);
    }

    /** A failed read does not end the finding of a broker that is still online. */
    private void keep(Observed<Map<Integer, X509Certificate>> read, ClusterState state) {
        Map<Integer, X509Certificate> known = new HashMap<>(last.orElse(Map.of()));
        known.keySet().retainAll(state.onlineBrokers());
        known.putAll(read.orElse(Map.of()));
        last = read.map(any -> known);
        readAt = startedAt;
    }

    @Override
    public void close() {
        if (running != null) {
            running.close();
        }
    }
}
