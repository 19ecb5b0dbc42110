// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Endpoint;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.connection.AddressProbe.Outcome;
import io.quorate.internal.text.Hosts;
import io.quorate.internal.text.Text;
import io.quorate.observe.ConnectionProblem;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Produces a {@link ProbeReport}: tests all bootstrap servers and then all advertised addresses, each IP address with an
 * {@link AddressProbe}. One instance serves one diagnosis.
 */
public final class ConnectionProbe {
    private static final int THREADS = 64;
    private static final int GRACE_MILLIS = 500;
    /** The round trips to one address with TLS and SCRAM, each of which may take the timeout. */
    private static final int STEPS = 15;

    /** Problems that keep their kind and remedy at an advertised address. Any other failure there is blamed on the address. */
    private static final Set<ConnectionProblem> BROKER_PROBLEMS = EnumSet.of(
            ConnectionProblem.CERTIFICATE_EXPIRED,
            ConnectionProblem.CERTIFICATE_FOR_OTHER_HOST,
            ConnectionProblem.CERTIFICATE_UNTRUSTED,
            ConnectionProblem.CLIENT_CERTIFICATE_REQUIRED,
            ConnectionProblem.MECHANISM_NOT_ENABLED,
            ConnectionProblem.LOGIN_FAILED);

    /** What a broker that is down, starting or overloaded can cause. */
    private static final Set<ConnectionProblem> TRANSIENT_PROBLEMS = EnumSet.of(
            ConnectionProblem.UNKNOWN_HOST,
            ConnectionProblem.PORT_CLOSED,
            ConnectionProblem.PORT_SILENT,
            ConnectionProblem.ADVERTISED_ADDRESS,
            ConnectionProblem.UNDETERMINED);

    /** The least time allowed for obtaining a token or ticket. It is generous because a real client waits without a limit. */
    private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(1);

    private static final String OWN_ADDRESS =
            "Give each broker an address in advertised.listeners that leads only to it,"
                    + " and check port mappings and proxies. A load balancer can serve only as the bootstrap server.";

    private final Duration timeout;
    private final Resolver resolver;
    private final Map<Endpoint, Outcome> outcomes = new HashMap<>();
    private final List<String> passed = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private boolean hasWorkingBootstrapServer;

    public interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private record Target(Endpoint endpoint, InetSocketAddress address) {}

    public ConnectionProbe(Duration timeout, Resolver resolver) {
        this.timeout = timeout.compareTo(Duration.ofDays(1)) > 0 ? Duration.ofDays(1) : timeout;
        this.resolver = resolver;
    }

    public ProbeReport run(Map<String, ?> given) {
        try {
            ProbeSettings settings = new ProbeSettings(given);
            List<Endpoint> bootstrap = settings.bootstrap();
            try (ChannelBuilder transport = settings.transport();
                    SharedLogin login = new SharedLogin()) {
                if (settings.usesSasl()) {
                    var _ = inParallel(
                            List.of(settings), login::obtain, Collections.max(List.of(LOGIN_TIMEOUT, timeout)));
                }
                return diagnose(
                        settings,
                        bootstrap,
                        address -> new AddressProbe(settings, address, timeout).run(transport, login));
            }
        } catch (ConnectionFailure e) {
            // The failure is definite if every address that was tested fails in a way that waiting will not resolve.
            boolean definite = outcomes.values().stream()
                    .map(Outcome::failure)
                    .allMatch(one -> one != null && !TRANSIENT_PROBLEMS.contains(one.problem));
            return new ProbeReport(
                    passed, warnings, e.problem, e.symptom, e.remedy, definite, hasWorkingBootstrapServer);
        }
    }

    private ProbeReport diagnose(
            ProbeSettings settings, List<Endpoint> given, Function<InetSocketAddress, Outcome> probe)
            throws ConnectionFailure {
        List<Endpoint> bootstrap = canonical(settings, given);
        testEndpoints(settings, bootstrap, probe);
        // A client needs only one bootstrap server. If none works, the one that got furthest says most.
        Endpoint best = bootstrap.stream()
                .max(Comparator.comparing(this::outcome, furthest()))
                .orElseThrow();
        MetadataResponseData metadata = outcome(best).metadata();
        for (Endpoint endpoint : bootstrap) {
            addPassedSteps(name(endpoint), outcome(endpoint));
            if (!endpoint.equals(best)) {
                failure(endpoint, metadata).ifPresent(e -> warnings.add(name(endpoint) + ": " + e.symptom));
            }
        }
        ConnectionFailure failure = outcome(best).failure();
        if (failure != null) {
            throw new ConnectionFailure(failure.problem, name(best) + ": " + failure.symptom, failure.remedy);
        }
        hasWorkingBootstrapServer = true;
        checkAdvertised(settings, metadata, probe);
        String summary = settings.wantsControllers()
                ? "Connected to a controller. Advertised addresses were not tested."
                : "Connected to cluster " + ProbeSettings.sanitize(String.valueOf(metadata.clusterId())) + " and its "
                        + Text.count(metadata.brokers().size(), "broker") + ".";
        return new ProbeReport(passed, warnings, null, summary, "", false, true);
    }

    /** Tests the address that each broker advertises. Throws the first failure, and adds the others to the warnings. */
    private void checkAdvertised(
            ProbeSettings settings, MetadataResponseData metadata, Function<InetSocketAddress, Outcome> probe)
            throws ConnectionFailure {
        var brokers = metadata.brokers().stream()
                .sorted(Comparator.comparingInt(broker -> broker.nodeId()))
                .toList();
        testEndpoints(
                settings,
                brokers.stream()
                        .map(one -> new Endpoint(one.host(), one.port()))
                        .toList(),
                probe);
        List<ConnectionFailure> failures = new ArrayList<>();
        List<String> alsoFailing = new ArrayList<>();
        Map<Endpoint, Integer> owners = new HashMap<>();
        for (var broker : brokers) {
            Endpoint endpoint = new Endpoint(broker.host(), broker.port());
            String advertises = "Broker " + broker.nodeId() + " advertises " + name(endpoint);
            Integer earlierBrokerAtAddress = owners.putIfAbsent(endpoint, broker.nodeId());
            BrokerIdentity identity = outcome(endpoint).identity();
            addPassedSteps("broker " + broker.nodeId() + " at " + name(endpoint), outcome(endpoint));
            ConnectionFailure e = failure(endpoint, metadata).orElse(null);
            int earlierFailures = failures.size();
            if (e != null) {
                boolean specific = BROKER_PROBLEMS.contains(e.problem);
                failures.add(new ConnectionFailure(
                        specific ? e.problem : ConnectionProblem.ADVERTISED_ADDRESS,
                        advertises + ", which does not work, although the bootstrap server does. " + e.symptom,
                        specific ? e.remedy : advertisedRemedy(e.problem, endpoint)));
            } else if (identity.id().orElse(broker.nodeId()) != broker.nodeId()) {
                failures.add(misdirected(
                        advertises + ", which leads to broker " + identity.id().orElseThrow() + "."));
            } else if (earlierBrokerAtAddress != null && identity.denied()) {
                // Two brokers share the address, and the principal may not ask which of them answers there.
                failures.add(misdirected(advertises + ", as does broker " + earlierBrokerAtAddress + "."));
            } else if (earlierBrokerAtAddress != null) {
                // Some services that speak Kafka's protocol serve every partition at one address.
                warnings.add(advertises + ", as does broker " + earlierBrokerAtAddress
                        + ". Each broker needs its own address.");
            }
            // The first failure is thrown. Its text also names the brokers that failed after it.
            if (earlierFailures > 0 && failures.size() > earlierFailures) {
                alsoFailing.add("broker " + broker.nodeId() + " at " + name(endpoint));
            }
        }
        if (!failures.isEmpty()) {
            failures.stream().skip(1).forEach(other -> warnings.add(other.symptom));
            ConnectionFailure first = failures.getFirst();
            throw new ConnectionFailure(
                    first.problem,
                    first.symptom + (alsoFailing.isEmpty() ? "" : " Also failing: " + Text.list(alsoFailing, 10) + "."),
                    first.remedy);
        }
    }

    private static ConnectionFailure misdirected(String seen) {
        return new ConnectionFailure(ConnectionProblem.ADVERTISED_ADDRESS, seen, OWN_ADDRESS);
    }

    private static String advertisedRemedy(ConnectionProblem problem, Endpoint address) {
        return switch (problem) {
            case UNKNOWN_HOST ->
                "Set that broker's advertised.listeners to a name that resolves here. The names of Docker"
                        + " containers and Kubernetes pods resolve only in their network, and a port-forward is not"
                        + " enough: use an external listener with an address for each broker.";
            case PORT_CLOSED, PORT_SILENT, UNDETERMINED ->
                "If that broker is running, open the port to this client, or correct its advertised.listeners."
                        + (problem == ConnectionProblem.PORT_CLOSED && Hosts.isLoopback(address.host())
                                ? " In Docker, advertise the published port to the host, and the container's name to"
                                        + " other containers."
                                : "");
            default -> OWN_ADDRESS;
        };
    }

    private Optional<ConnectionFailure> failure(Endpoint endpoint, MetadataResponseData cluster) {
        Outcome outcome = outcome(endpoint);
        if (outcome.failure() != null || Objects.equals(outcome.metadata().clusterId(), cluster.clusterId())) {
            return Optional.ofNullable(outcome.failure());
        }
        return Optional.of(misdirected("The broker there belongs to another cluster."));
    }

    private List<Endpoint> canonical(ProbeSettings settings, List<Endpoint> given) {
        if (!settings.text("client.dns.lookup", "").equalsIgnoreCase("resolve_canonical_bootstrap_servers_only")) {
            return given;
        }
        List<Endpoint> names = inParallel(
                        given,
                        endpoint -> lookUp(endpoint.host()).stream()
                                .map(address -> new Endpoint(address.getCanonicalHostName(), endpoint.port()))
                                .toList(),
                        timeout)
                .stream()
                .flatMap(found -> found.orElse(List.of()).stream())
                .distinct()
                .toList();
        return names.isEmpty() ? given : names;
    }

    /**
     * Tests each IP address of the endpoints that have no outcome yet, and stores the best outcome of each endpoint. As for a client, one
     * working address is enough; the others then become warnings.
     */
    private void testEndpoints(ProbeSettings settings, List<Endpoint> all, Function<InetSocketAddress, Outcome> probe) {
        List<Endpoint> endpoints = all.stream()
                .distinct()
                .filter(one -> !outcomes.containsKey(one))
                .toList();
        List<Optional<List<InetAddress>>> resolved =
                inParallel(endpoints, endpoint -> lookUp(endpoint.host()), timeout);
        List<Target> targets = new ArrayList<>();
        for (int i = 0; i < endpoints.size(); i++) {
            Endpoint endpoint = endpoints.get(i);
            List<InetAddress> found = resolved.get(i).orElse(List.of());
            if (found.isEmpty() || endpoint.port() < 0 || endpoint.port() > 0xffff) {
                String seen = resolved.get(i).isEmpty()
                        ? "The name was not resolved in " + Text.duration(timeout) + "."
                        : found.isEmpty() ? "The host name is unknown here." : "The port is not valid.";
                String remedy = "Correct the host in " + settings.addressKey() + ". The name of a container or of a"
                        + " Kubernetes service resolves only inside its network.";
                outcomes.put(
                        endpoint,
                        Outcome.failed(List.of(), new ConnectionFailure(ConnectionProblem.UNKNOWN_HOST, seen, remedy)));
                continue;
            }
            // Kafka's clients use only the addresses of the first one's family, IPv4 or IPv6.
            found.stream()
                    .filter(address -> address.getClass() == found.getFirst().getClass())
                    .forEach(address ->
                            targets.add(new Target(endpoint, new InetSocketAddress(address, endpoint.port()))));
        }
        List<Outcome> results =
                inParallel(targets, target -> probe.apply(target.address()), timeout.multipliedBy(STEPS)).stream()
                        .map(result -> result.orElseGet(this::unfinished))
                        .toList();
        for (int i = 0; i < targets.size(); i++) {
            outcomes.merge(
                    targets.get(i).endpoint(),
                    results.get(i),
                    (a, b) -> furthest().compare(a, b) < 0 ? b : a);
        }
        for (int i = 0; i < targets.size(); i++) {
            Target target = targets.get(i);
            ConnectionFailure failure = results.get(i).failure();
            if (failure != null && outcome(target.endpoint()).failure() == null) {
                warnings.add(name(target.endpoint()) + " at "
                        + target.address().getAddress().getHostAddress() + ": " + failure.symptom);
            }
        }
    }

    private Outcome unfinished() {
        return Outcome.failed(
                List.of("name"),
                new ConnectionFailure(
                        ConnectionProblem.UNDETERMINED,
                        "The test did not finish in " + Text.duration(timeout.multipliedBy(STEPS))
                                + ", so the cause cannot be determined.",
                        "Repeat it with a longer timeout. A login module may be waiting for its own service."));
    }

    private List<InetAddress> lookUp(String host) {
        try {
            return List.of(resolver.resolve(host));
        } catch (UnknownHostException _) {
            return List.of();
        }
    }

    private Outcome outcome(Endpoint endpoint) {
        return Objects.requireNonNull(outcomes.get(endpoint));
    }

    private static Comparator<Outcome> furthest() {
        return Comparator.comparing((Outcome outcome) -> outcome.failure() == null)
                .thenComparingInt(outcome -> outcome.passed().size());
    }

    private void addPassedSteps(String name, Outcome outcome) {
        if (!outcome.passed().isEmpty()) {
            passed.add(name + ": " + String.join(", ", outcome.passed()));
        }
    }

    private static String name(Endpoint endpoint) {
        return Utils.formatAddress(endpoint.host().replaceAll("[^\\w.:%-]", "?"), endpoint.port());
    }

    /**
     * Applies {@code work} to all inputs in parallel. A result is empty if it was not ready in time. Only a thread that ignores interrupts,
     * as in a name lookup, can outlive this call.
     */
    private <T, R> List<Optional<R>> inParallel(List<T> inputs, Function<T, R> work, Duration limit) {
        List<Thread> threads = new CopyOnWriteArrayList<>();
        ExecutorService pool = Executors.newFixedThreadPool(THREADS, task -> {
            Thread thread = new Thread(task, "quorate-diagnosis");
            thread.setDaemon(true);
            threads.add(thread);
            return thread;
        });
        try {
            List<Callable<R>> tasks = inputs.stream()
                    .<Callable<R>>map(input -> () -> work.apply(input))
                    .toList();
            long millis = limit.toMillis() * (inputs.size() / THREADS + 1) + GRACE_MILLIS;
            List<Optional<R>> results = new ArrayList<>();
            for (Future<R> future : pool.invokeAll(tasks, millis, TimeUnit.MILLISECONDS)) {
                results.add(future.isCancelled() ? Optional.empty() : Optional.of(future.get()));
            }
            pool.shutdownNow();
            if (pool.awaitTermination(GRACE_MILLIS, TimeUnit.MILLISECONDS)) {
                for (Thread thread : threads) {
                    thread.join();
                }
            }
            return results;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new OperationInterruptedException("the diagnosis of the connection");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof LinkageError changed) {
                throw changed;
            }
            throw new IllegalStateException("Could not diagnose the connection", e.getCause());
        } finally {
            pool.shutdownNow();
        }
    }

    /** Obtains a token or ticket once for all addresses. A failure counts only where a listener offers the mechanism. */
    private static final class SharedLogin implements AddressProbe.Login, AutoCloseable {
        private @Nullable ChannelBuilder channels;
        private ConnectionFailure failure = new ConnectionFailure(
                ConnectionProblem.UNDETERMINED,
                "The login module did not obtain its token or ticket in time.",
                "Check the token endpoint or the KDC, and the network to it.");
        private boolean closed;

        boolean obtain(ProbeSettings settings) {
            try {
                ChannelBuilder obtained = settings.login();
                synchronized (this) {
                    channels = obtained;
                    if (closed) {
                        close();
                    }
                }
                return true;
            } catch (ConnectionFailure e) {
                synchronized (this) {
                    failure = e;
                }
                return false;
            }
        }

        @Override
        public synchronized ChannelBuilder channels() throws ConnectionFailure {
            if (channels == null) {
                throw failure;
            }
            return channels;
        }

        @Override
        public synchronized void close() {
            closed = true;
            Utils.closeQuietly(channels, "login of a diagnosis");
        }
    }
}
