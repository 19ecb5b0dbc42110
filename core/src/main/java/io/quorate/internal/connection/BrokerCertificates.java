// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.SharedRounds;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Reads the certificates that brokers present on the client's listener, so that health checks and the monitor can report one before it
 * expires. It opens new connections, because an open connection and a resumed TLS session both keep the certificate with which they began.
 * Existing clients therefore go on working while no new client can connect. Callers share these connections in
 * {@link SharedRounds}. Thread-safe.
 */
public final class BrokerCertificates {
    private static final String CIPHER_SUITES = "ssl.cipher.suites";
    private static final int THREADS = 16;

    /** The most that a frozen broker adds to a round. A read takes two round trips. */
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(5);

    private final SharedRounds<Endpoint, X509Certificate> rounds;
    private final String[] cipherSuites;
    private final Duration timeout;

    private BrokerCertificates(AdminConnection connection, Duration callTimeout) {
        Map<String, Object> settings = connection.resolvedSettings;
        this.rounds = connection.certificateRounds;
        List<?> suites = (List<?>)
                ConfigDef.parseType(CIPHER_SUITES, settings.getOrDefault(CIPHER_SUITES, ""), ConfigDef.Type.LIST);
        this.cipherSuites = suites.stream().map(String::valueOf).toArray(String[]::new);
        this.timeout = Collections.min(List.of(callTimeout, MAX_TIMEOUT));
    }

    /** Empty without TLS, and for an application's own client, which does not expose its protocol. */
    public static Optional<BrokerCertificates> of(Admin admin, Duration callTimeout) {
        return AdminConnection.of(admin)
                .filter(connection -> BootstrapCheck.usesTls(connection.resolvedSettings))
                .map(connection -> new BrokerCertificates(connection, callTimeout));
    }

    /** The certificates of the online brokers by node id, with a gap for each that presented none. */
    public Observed<Map<Integer, X509Certificate>> read(ClusterState state) {
        List<Broker> brokers = state.brokers().orElse(List.of()).stream()
                .filter(Broker::isOnline)
                .toList();
        // Each round ends at its limit, so the wait is only a bound.
        Map<Endpoint, X509Certificate> presented = rounds.read(
                brokers.stream().map(Broker::endpoint).toList(),
                timeout,
                this::readCertificates,
                MAX_TIMEOUT.multipliedBy(3));
        Map<Integer, X509Certificate> found = new TreeMap<>();
        List<Gap> gaps = new ArrayList<>();
        for (Broker broker : brokers) {
            X509Certificate certificate = presented.get(broker.endpoint());
            if (certificate != null) {
                found.put(broker.nodeId(), certificate);
            } else {
                gaps.add(new Gap(
                        new Subject.Part("certificate", new Subject.Broker(broker.nodeId())),
                        Gap.Category.FAILED,
                        "no TLS handshake with " + BootstrapAddresses.format(broker.endpoint())));
            }
        }
        return Observed.of(found, gaps);
    }

    /** Leaves out the addresses that present no certificate within the limit. */
    private Map<Endpoint, X509Certificate> readCertificates(Set<Endpoint> endpoints, Duration limit) {
        List<Callable<Map.Entry<Endpoint, X509Certificate>>> reads = new ArrayList<>();
        endpoints.forEach(endpoint -> reads.add(() -> Map.entry(endpoint, readCertificateAt(endpoint, limit))));
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, SharedWork::newDaemonThread);
        try {
            return threads.invokeAll(reads, limit.toMillis(), TimeUnit.MILLISECONDS).stream()
                    .filter(read -> read.state() == Future.State.SUCCESS)
                    .map(Future::resultNow)
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new OperationInterruptedException("the brokers' certificates");
        } finally {
            threads.shutdownNow();
        }
    }

    /** Tries the host's IP addresses in turn, each with an equal share of the limit. Throws if none presents a certificate. */
    private X509Certificate readCertificateAt(Endpoint endpoint, Duration limit) throws UnknownHostException {
        InetAddress[] addresses = InetAddress.getAllByName(endpoint.host());
        return Stream.of(addresses)
                .map(address -> new InetSocketAddress(address, endpoint.port()))
                .flatMap(address ->
                        TlsGreeting.readCertificate(address, limit.dividedBy(addresses.length), cipherSuites).stream())
                .findFirst()
                .orElseThrow();
    }
}
