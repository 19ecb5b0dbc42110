// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.SharedWork;
import io.quorate.problem.Subject;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Reads the certificates that brokers present on the client's listener, so that health checks and the monitor can report one before it
 * expires. It opens new connections, because an open connection and a resumed TLS session both keep the certificate with which they began.
 * Existing clients therefore go on working while no new client can connect. Thread-safe.
 */
public final class BrokerCertificates {
    private static final String CIPHER_SUITES = "ssl.cipher.suites";
    private static final int THREADS = 16;

    /** The most that a frozen broker adds to a health check. A read takes two round trips. */
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(5);

    private final String[] cipherSuites;
    private final Duration timeout;

    private BrokerCertificates(Map<String, Object> settings, Duration callTimeout) {
        List<?> suites = (List<?>)
                ConfigDef.parseType(CIPHER_SUITES, settings.getOrDefault(CIPHER_SUITES, ""), ConfigDef.Type.LIST);
        this.cipherSuites = suites.stream().map(String::valueOf).toArray(String[]::new);
        this.timeout = Collections.min(List.of(callTimeout, MAX_TIMEOUT));
    }

    /** Empty without TLS, and for an application's own client, which does not expose its protocol. */
    public static Optional<BrokerCertificates> of(Admin admin, Duration callTimeout) {
        return AdminConnection.of(admin)
                .map(connection -> connection.resolvedSettings)
                .filter(BootstrapCheck::usesTls)
                .map(settings -> new BrokerCertificates(settings, callTimeout));
    }

    /** The certificates of the online brokers by node id, with a gap for each that presented none. */
    public Observed<Map<Integer, X509Certificate>> read(ClusterState state) {
        List<Broker> brokers = state.brokers().orElse(List.of()).stream()
                .filter(Broker::isOnline)
                .toList();
        List<Callable<X509Certificate>> reads = new ArrayList<>();
        brokers.forEach(broker -> reads.add(() -> readCertificateAt(broker.endpoint())));
        Map<Integer, X509Certificate> found = new TreeMap<>();
        List<Gap> gaps = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, SharedWork::newDaemonThread);
        try {
            List<Future<X509Certificate>> results = threads.invokeAll(reads, timeout.toMillis(), TimeUnit.MILLISECONDS);
            for (int i = 0; i < brokers.size(); i++) {
                Broker broker = brokers.get(i);
                try {
                    found.put(broker.nodeId(), results.get(i).get());
                } catch (ExecutionException | CancellationException _) {
                    gaps.add(new Gap(
                            new Subject.Part("certificate", new Subject.Broker(broker.nodeId())),
                            Gap.Category.FAILED,
                            "no TLS handshake with " + BootstrapAddresses.format(broker.endpoint())));
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new OperationInterruptedException("the brokers' certificates");
        } finally {
            threads.shutdownNow();
        }
        return Observed.of(found, gaps);
    }

    /** Tries the host's IP addresses in turn, each with an equal share of the timeout. Throws if none presents a certificate. */
    private X509Certificate readCertificateAt(Endpoint endpoint) throws UnknownHostException {
        InetAddress[] addresses = InetAddress.getAllByName(endpoint.host());
        return Stream.of(addresses)
                .map(address -> new InetSocketAddress(address, endpoint.port()))
                .flatMap(address ->
                        TlsGreeting.readCertificate(address, timeout.dividedBy(addresses.length), cipherSuites)
                                .stream())
                .findFirst()
                .orElseThrow();
    }
}
