// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Gap;
import io.quorate.error.OperationInterruptedException;
import io.quorate.health.ClusterHealth;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.internal.connection.ConnectionProbe;
import io.quorate.internal.connection.Diagnoses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ConnectionDiagnosisTest {
    private static final String SERVERS = "bootstrap.servers";
    private static final String HTTP = "HTTP/1.1 400 Bad Request\r\n\r\n";

    @Test
    void aMalformedAddressIsNeitherContactedNorQuoted() {
        for (String servers :
                List.of("", "host", "host:99999", "alice:s3cret@host:9092", "alice:s3cret:9092", "a:1,s3cret")) {
            ConnectionDiagnosis diagnosis = new ConnectionDiagnosis(new ConnectionProbe(Duration.ofSeconds(5), host -> {
                        throw new AssertionError("Looked up " + host);
                    })
                    .run(Map.of(SERVERS, servers)));

            assertThat(diagnosis.problem()).as(servers).contains(ConnectionProblem.INVALID_SETTINGS);
            assertThat(diagnosis.toJson()).contains(SERVERS).doesNotContain("s3cret");
        }
    }

    @Test
    @SuppressWarnings("CheckReturnValue")
    void itsThreadsEndWithIt() {
        List<Thread> threads = new CopyOnWriteArrayList<>();
        new ConnectionProbe(Duration.ofSeconds(5), host -> {
                    threads.add(Thread.currentThread());
                    throw new UnknownHostException(host);
                })
                .run(Map.of(SERVERS, "a.test:1,b.test:1"));

        assertThat(threads).hasSize(2).noneMatch(Thread::isAlive);
    }

    @Test
    void anotherServiceGetsNeitherCredentialsNorTheClientId() throws Exception {
        // The second announces a response of 2 GB.
        for (String greeting : List.of(HTTP, "\u007f\u00ff\u00ff\u00ff0123456789")) {
            for (String protocol : List.of("SASL_PLAINTEXT", "SASL_SSL")) {
                try (OtherService service = OtherService.saying(greeting)) {
                    ConnectionDiagnosis diagnosis = ConnectionDiagnosis.of(Map.of(
                            SERVERS,
                            service.address(),
                            "client.id",
                            "shop",
                            "security.protocol",
                            protocol,
                            "sasl.mechanism",
                            "PLAIN",
                            "sasl.jaas.config",
                            ManyListeners.PLAIN + " username=\"alice\" password=\"s3cret\";"));
                    // The service takes one connection at a time, so it answers again only if all earlier ones are
                    // closed.
                    ConnectionDiagnosis again = ConnectionDiagnosis.of(Map.of(SERVERS, service.address()));

                    assertThat(diagnosis.problem()).contains(ConnectionProblem.NOT_KAFKA);
                    assertThat(again.problem()).contains(ConnectionProblem.NOT_KAFKA);
                    assertThat(service.received).isNotEmpty();
                    assertThat(String.join("", service.received)).doesNotContain("s3cret", "alice", "shop");
                }
            }
        }
    }

    @Test
    void aRejectedTlsVersionIsNamed() throws Exception {
        // A fatal protocol_version alert.
        try (OtherService service = OtherService.saying("\025\003\003\000\002\002\106")) {
            ConnectionDiagnosis diagnosis =
                    ConnectionDiagnosis.of(Map.of(SERVERS, service.address(), "security.protocol", "SSL"));

            assertThat(diagnosis.problem()).contains(ConnectionProblem.TLS_MISMATCH);
            assertThat(diagnosis.remedy()).contains("ssl.enabled.protocols");
        }
    }

    @Test
    void anInterruptEndsIt() throws Exception {
        try (OtherService silent = OtherService.saying("")) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> ConnectionDiagnosis.of(Map.of(SERVERS, silent.address())))
                    .isInstanceOf(OperationInterruptedException.class);
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void codeThatPollsReusesTheDiagnosis() throws Exception {
        Gap gap = new Gap("brokers", Gap.Category.UNREACHABLE, "TimeoutException");
        Diagnoses diagnoses;
        Gap first;
        try (OtherService web = OtherService.saying(HTTP)) {
            diagnoses = Diagnoses.of(Map.of(SERVERS, web.address()));
            first = diagnoses.explain(gap);
        }

        assertThat(diagnoses.explain(gap)).isEqualTo(first);
        assertThat(ClusterHealth.unreachable(first, Instant.EPOCH).describe())
                .contains("is not Kafka", "Set " + SERVERS)
                .doesNotContain("quorum");
    }

    @Test
    @Tag("sweep")
    void aMonitorSaysWhy() throws Exception {
        CompletableFuture<String> lost = new CompletableFuture<>();
        try (Socket closed = new Socket()) {
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            try (HealthMonitor monitor = HealthMonitor.builder(Map.of(SERVERS, "127.0.0.1:" + closed.getLocalPort()))
                    .callTimeout(Duration.ofSeconds(2))
                    .listener(event -> lost.complete(event.toString()))
                    .start()) {
                assertThat(lost.get(1, TimeUnit.MINUTES)).contains("nothing listens");
                assertThat(monitor.latest().orElseThrow().health().describe()).contains("nothing listens");
            }
        }
    }
}
