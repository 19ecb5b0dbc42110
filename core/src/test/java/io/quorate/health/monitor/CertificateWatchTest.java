// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.health.ClusterHealth;
import io.quorate.health.ExpiringCertificates;
import io.quorate.health.HealthCheck;
import io.quorate.health.HealthPolicy;
import io.quorate.health.HealthSeverity;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.observe.Live;
import io.quorate.observe.TestCertificates;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
@Tag("sweep")
class CertificateWatchTest {
    private static final ClusterState STATE = ClusterState.builder("cluster", Instant.EPOCH)
            .brokers(Observed.present(List.of(new Broker(1, new Endpoint("localhost", 1), null, false))))
            .build();
    private static final ClusterHealth HEALTH =
            HealthCheck.with(HealthPolicy.defaults()).check(STATE);

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"365, P14D", "1, PT2H24M"})
    void warnsWithinFourteenDaysAndATenthOfTheLifetime(int days, Duration notice) throws Exception {
        X509Certificate certificate = TestCertificates.validFor(directory, days);
        Instant end = certificate.getNotAfter().toInstant();
        Function<Instant, Optional<ExpiringCertificates>> at =
                now -> HEALTH.withCertificates(Observed.present(Map.of(1, certificate)), now)
                        .finding(ExpiringCertificates.class);

        assertThat(at.apply(end.minus(notice))).isEmpty();
        ExpiringCertificates first = at.apply(end.minus(notice).plusSeconds(1)).orElseThrow();
        assertThat(first.severity()).isEqualTo(HealthSeverity.WARNING);
        assertThat(first.expiries()).isEqualTo(Map.of(1, end));
        assertThat(at.apply(end)).contains(first);
        assertThat(at.apply(end.plusSeconds(1)).map(ExpiringCertificates::severity))
                .contains(HealthSeverity.CRITICAL);
    }

    @Test
    void readsSeldomAndKeepsAFindingWhileReadsFail() throws Exception {
        X509Certificate certificate = TestCertificates.validFor(directory, 1);
        Instant end = certificate.getNotAfter().toInstant();
        AtomicInteger reads = new AtomicInteger();
        Observed<Map<Integer, X509Certificate>> failed = Observed.of(
                Map.of(),
                List.of(new Gap(StoredSubjects.parse("certificate of broker 1"), Gap.Category.FAILED, "silent")));
        try (CertificateWatch watch = new CertificateWatch(state -> {
            boolean first = reads.incrementAndGet() == 1;
            return Optional.of(() -> first ? Observed.present(Map.of(1, certificate)) : failed);
        })) {
            for (int poll = 0; poll < 30; poll++) {
                assertThat(watch.refreshAndAddFindings(HEALTH, STATE, Instant.EPOCH)
                                .findings())
                        .isEqualTo(HEALTH.findings());
            }
            assertThat(reads).hasValue(1);
            Live.until(
                    () -> watch.refreshAndAddFindings(HEALTH, STATE, end).findingIds(),
                    ids -> ids.containsAll(List.of("certificates-expiring", "certificates-unread")));
        }
    }

    @Test
    void pollsGoOnWhileAReadHangs() {
        CompletableFuture<Observed<Map<Integer, X509Certificate>>> hanging = new CompletableFuture<>();
        try (CertificateWatch watch = new CertificateWatch(state -> Optional.of(hanging::join))) {
            for (int poll = 0; poll < 100; poll++) {
                assertThat(watch.refreshAndAddFindings(HEALTH, STATE, Instant.EPOCH)
                                .findings())
                        .isEqualTo(HEALTH.findings());
            }
        } finally {
            hanging.cancel(false);
        }
    }
}
