// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.internal.text.Text;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Brokers present TLS certificates that expire soon (a warning) or have expired (critical). A certificate expires soon if less than 14
 * days and less than a tenth of its lifetime remain, so short-lived certificates that are renewed on time are not reported.
 *
 * <p>Only the listener that Quorate connects to is checked. Other listeners, controllers, certificate authorities and client
 * certificates are not. Immutable.
 */
public final class ExpiringCertificates implements SettingFinding {
    private static final Duration NOTICE = Duration.ofDays(14);

    private final Map<Integer, Instant> expiries;
    private final Instant at;

    ExpiringCertificates(Map<Integer, Instant> expiries, Instant at) {
        this.expiries = Collections.unmodifiableMap(new TreeMap<>(expiries));
        this.at = at;
    }

    static Optional<ExpiringCertificates> find(Map<Integer, X509Certificate> certificates, Instant at) {
        Map<Integer, Instant> due = new TreeMap<>();
        certificates.forEach((nodeId, certificate) -> {
            Instant end = certificate.getNotAfter().toInstant();
            Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
            if (at.isAfter(end.minus(NOTICE)) && at.isAfter(end.minus(lifetime.dividedBy(10)))) {
                due.put(nodeId, end);
            }
        });
        return due.isEmpty() ? Optional.empty() : Optional.of(new ExpiringCertificates(due, at));
    }

    /** {@return when the certificate of each affected broker expires, by node id} */
    public Map<Integer, Instant> expiries() {
        return expiries;
    }

    @Override
    public String id() {
        return "certificates-expiring";
    }

    @Override
    public HealthSeverity severity() {
        return expiries.values().stream().anyMatch(at::isAfter) ? HealthSeverity.CRITICAL : HealthSeverity.WARNING;
    }

    @Override
    public String message() {
        List<String> brokers = expiries.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(one -> "the certificate of broker " + one.getKey()
                        + (at.isAfter(one.getValue()) ? " expired at " : " expires at ") + one.getValue())
                .toList();
        return "On the listener that this client uses, " + Text.clauses(brokers, 5)
                + ". Other listeners were not checked.";
    }

    @Override
    public String producerImpact() {
        return "New connections to a broker fail once its certificate has expired; open ones keep working.";
    }

    @Override
    public String consumerImpact() {
        return producerImpact();
    }

    @Override
    public String remedy() {
        return "Renew the certificate in each broker's keystore, with the same names and authority. Then reload the"
                + " keystore by setting the broker's listener.name.NAME.ssl.keystore.location to its current path, or"
                + " restart one broker at a time. Check the other listeners and the controllers too.";
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ExpiringCertificates that
                && expiries.equals(that.expiries)
                && message().equals(that.message());
    }

    @Override
    public int hashCode() {
        return expiries.hashCode();
    }

    @Override
    public String toString() {
        return message();
    }
}
