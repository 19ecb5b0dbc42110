// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Call;
import io.quorate.internal.admin.CallQueue;
import io.quorate.internal.admin.ClusterPin;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.Deadline;
import io.quorate.internal.admin.LibraryConnection;
import io.quorate.internal.admin.Replies;
import io.quorate.internal.admin.SharedRounds;
import io.quorate.internal.admin.SharedWork;
import io.quorate.internal.admin.TopicDefaultsReader;
import io.quorate.internal.admin.ZooKeeperGuard;
import io.quorate.internal.admin.ZooKeeperProbe;
import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AbstractOptions;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The handler behind every {@code Admin} that {@link KafkaClients} returns. It holds the current Kafka client, decides whether a call may
 * be sent, and replaces the client once its {@link WatchedAdmin} has marked it as down. The caller's {@code Admin} stays the same object
 * throughout. Thread-safe.
 *
 * <p>Without this class, Kafka's client logs a thousand lines a second while it can connect to nothing, and can exhaust the heap at a port
 * with another protocol. So while the client is down, the library's calls wait here until a {@link BootstrapCheck} passes.
 *
 * <p>Calls arrive in two ways. For the library's calls, {@link Replies} calls {@link #awaitUsableClient}, and {@link ZooKeeperGuard} then
 * calls {@link #send}. An application that calls the proxy directly reaches {@link #prepareClientForApplicationCall}. The package's
 * description has the whole life of a connection.
 */
final class AdminConnection implements InvocationHandler, LibraryConnection {
    /**
     * How long calls wait for a client without connections either to connect or to be marked as down. Also the limit of the bootstrap check
     * before an application's call.
     */
    private static final Duration CONNECT_WAIT = Duration.ofSeconds(2);
    /**
     * The age up to which a diagnosis may end a call. In {@link #awaitUsableClient}, it also limits each bootstrap check and each wait for a
     * diagnosis.
     */
    private static final Duration FRESHNESS_LIMIT = Duration.ofSeconds(1);

    /** The limit of the background check of silent addresses: twice the default request timeout of Kafka's clients. */
    private static final Duration SLOW_CHECK_LIMIT = Duration.ofMinutes(1);

    /** The pause between two bootstrap checks of a waiting call, and the least time that a check gets. Calls share a check for as long. */
    private static final Duration CHECK_PAUSE = Duration.ofMillis(200);

    final ClientContext context;

    /** The settings at the creation of this connection, with the variables of config providers filled in. They are never refreshed. */
    final Map<String, Object> resolvedSettings;

    /** The rounds in which {@link BrokerCertificates} asks the brokers. */
    final SharedRounds<Endpoint, X509Certificate> certificateRounds = new SharedRounds<>();

    private final SharedRounds<TopicDefaultsReader.Question, ConfigSet> topicDefaultsRounds = new SharedRounds<>();
    private final CallQueue callQueue = new CallQueue();
    private final SharedBootstrapCheck sharedCheck =
            new SharedBootstrapCheck(this::checkBootstrapAddresses, CHECK_PAUSE);
    private final ZooKeeperProbe zooKeeperProbe;
    private final ZooKeeperGuard zooKeeperGuard;
    private final Supplier<Map<String, Object>> settingsResolver;
    private final ProvidedAddresses providedAddresses;
    private final Function<Map<String, Object>, Admin> clientFactory;
    /** The current client, and its predecessors until they are seen to be closed. A predecessor stays open while it has calls. */
    private final List<WatchedAdmin> clients = new CopyOnWriteArrayList<>();
    /** Set while this thread is within {@link #send}. It tells {@link #invoke} that the call is the library's, and which client gets it. */
    @SuppressWarnings("ThreadLocalUsage") // removed after each use
    private final ThreadLocal<WatchedAdmin> clientOfLibraryCall = new ThreadLocal<>();

    private final MetadataStoreDetector metadataStore = new MetadataStoreDetector(this::connectionsVersion);

    private volatile WatchedAdmin current;
    private volatile Map<String, Object> settingsOfCurrent;
    /**
     * The end of the wait in {@link #isUpAfterBriefWait}. All calls share it, so a client that stays unconnected delays only the first
     * calls. It is cleared when the client is found connected, or is replaced.
     */
    private volatile @Nullable Deadline connectDeadline;

    private volatile boolean closed;

    /** The thread of the latest {@link #startSlowCheck}. Guarded by this object. */
    private @Nullable Thread slowCheck;

    /**
     * Creates the first client. Without TLS, or if the client resolves hosts in the background, it first checks the bootstrap addresses for up
     * to half a second.
     *
     * @param settingsResolver resolves the settings anew each time, by asking the config providers
     * @param clientFactory creates a Kafka client; its argument holds settings that override those of the connection
     */
    AdminConnection(
            ClientContext context,
            Supplier<Map<String, Object>> settingsResolver,
            ProvidedAddresses providedAddresses,
            Function<Map<String, Object>, Admin> clientFactory) {
        this.context = context;
        this.settingsResolver = settingsResolver;
        this.providedAddresses = providedAddresses;
        this.resolvedSettings = settingsResolver.get();
        this.settingsOfCurrent = resolvedSettings;
        this.clientFactory = clientFactory;
        this.zooKeeperProbe = new ZooKeeperProbe(
                new ProbeClient(this, clientFactory),
                Time.system(),
                round -> SharedWork.newDaemonThread(round).start());
        this.zooKeeperGuard = new ZooKeeperGuard(this, zooKeeperProbe, Time.system());
        // With TLS, GuardedSslEngine protects the client from other protocols, so the client may start unchecked,
        // unless it would accept an unknown host now and fail for good later.
        boolean mayConnect = (BootstrapCheck.usesTls(resolvedSettings)
                        && AdminClients.backgroundResolveTimeout(resolvedSettings)
                                .isEmpty())
                || checkBootstrapAddresses(BootstrapCheck.BRIEF_LIMIT).isUsable();
        // If no address is usable, the client is a placeholder, which serves to refuse invalid settings now. Its
        // metadata never expires, so it would connect only for a call. It is not watched, so it counts as down and is
        // replaced before the first call is sent.
        current = new WatchedAdmin(
                clientFactory.apply(
                        mayConnect
                                ? Map.of()
                                : Map.of("metadata.max.age.ms", Long.MAX_VALUE, "enable.metrics.push", false)),
                null,
                context.loginBackoff,
                resolvedSettings);
        clients.add(current);
        if (mayConnect) {
            startWatching(current);
        }
    }

    private void startWatching(WatchedAdmin client) {
        AdminClients.backgroundResolveTimeout(settingsOfCurrent).ifPresent(client::expectConnectionAttemptWithin);
        // A config provider may issue new credentials each time it is asked. New settings therefore count only once all
        // predecessors are closed, so that clients cannot pile up.
        client.markUpAndWatch(
                AdminClients.rebootstraps(resolvedSettings),
                usesOAuthTokens(),
                TestLogins.usesPassword(resolvedSettings),
                () -> clients.stream().filter(one -> !one.isClosed()).count() == 1 && hasNewSettings());
    }

    boolean usesOAuthTokens() {
        return String.valueOf(resolvedSettings.get("sasl.mechanism")).strip().equals("OAUTHBEARER");
    }

    /** Asks the config providers again, and returns whether the settings differ from those that were read for the latest client. */
    boolean hasNewSettings() {
        try {
            return !settingsResolver.get().equals(settingsOfCurrent);
        } catch (KafkaException _) {
            return false; // no client could be created now
        }
    }

    /** The connection behind an {@code Admin} of the library; empty for an application's own client. */
    static Optional<AdminConnection> of(Admin admin) {
        return LibraryConnection.of(admin).map(AdminConnection.class::cast);
    }

    /** This connection as an {@code Admin}. It is a proxy, because each release of kafka-clients has other methods. */
    Admin asAdmin() {
        return (Admin) Proxy.newProxyInstance(Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, this);
    }

    /** How long Kafka's client waits for a response before it sends the request again. */
    @Override
    public Duration requestTimeout() {
        Object millis = resolvedSettings.getOrDefault("request.timeout.ms", 30_000);
        return Duration.ofMillis(Long.parseLong(millis.toString().strip()));
    }

    /**
     * For the requests of {@link MetadataStoreDetector} and {@link ProbeClient}. They get no retry, but two request timeouts, which is
     * enough to get past one frozen broker.
     */
    AdminCalls backgroundCalls() {
        return new AdminCalls(asAdmin(), requestTimeout().multipliedBy(2)).withoutRetries();
    }

    @Override
    public boolean mayUseZooKeeper(Duration limit) {
        return metadataStore.mayBeZooKeeper(backgroundCalls(), limit);
    }

    /** See {@link AdminClients#refusesNewLogin}. */
    boolean refusesNewLogin(int brokerId, Optional<Endpoint> address, Duration timeout) {
        List<Endpoint> addressesToTry = address.map(List::of)
                .orElseGet(() -> BootstrapAddresses.validAddressesIn(providedAddresses.applyTo(resolvedSettings)));
        return (address.isPresent() || addressesToTry.size() > 1)
                && addressesToTry.stream()
                        .allMatch(one -> errorOfNewClient(one, brokerId, timeout)
                                .filter(AdminErrors::isFailedLogin)
                                .isPresent());
    }

    /**
     * Creates a temporary client that bootstraps from this address alone, and asks it for the broker's configs. Returns the error of the
     * creation or of the request; empty if both succeed. During a {@link LoginBackoff}, this counts as its test.
     */
    Optional<KafkaException> errorOfNewClient(Endpoint address, int brokerId, Duration timeout) {
        Optional<KafkaException> error = TestLogins.errorAt(
                address,
                clientFactory,
                timeout,
                calls -> calls.configs().describe(ConfigCalls.brokerResource(brokerId)));
        if (error.stream().allMatch(AdminErrors::isMissingAcl)) {
            context.loginBackoff.end();
        } else if (error.filter(AdminErrors::isFailedLogin).isPresent()) {
            context.loginBackoff.recordTest();
        }
        return error;
    }

    /**
     * Creates a temporary client with the settings of this connection, which bootstraps from this address alone. It pushes no metrics, for
     * which it would connect to any broker. The caller closes it.
     */
    @Override
    public Admin createClientOf(Endpoint address) {
        return clientFactory.apply(TestLogins.settingsFor(address));
    }

    /** A value that changes whenever the client is replaced or opens a connection. {@link MetadataStoreDetector} only compares it. */
    private Object connectionsVersion() {
        WatchedAdmin client = current;
        return List.of(client, client.connectionsOpened());
    }

    /**
     * Whether a call may be sent now, which is so unless the client is marked as down. If the client has no connection, this first waits up
     * to two seconds, within the limit, for it to connect or to be marked as down. It is true after {@code close}, so that the call fails
     * without a delay.
     */
    @Override
    public boolean isUpAfterBriefWait(Duration limit) {
        WatchedAdmin client = current;
        if (!client.isConnected()) {
            Deadline waitEnd = Objects.requireNonNullElseGet(connectDeadline, () -> Deadline.after(CONNECT_WAIT));
            connectDeadline = waitEnd;
            Poller.every(Duration.ofMillis(5), Time.system())
                    .timeout(waitEnd.cap(limit))
                    .until("a connection", () -> closed || client.isDown() || client.isConnected(), decided -> decided);
        }
        if (client.isConnected()) {
            connectDeadline = null;
        }
        return closed || !client.isDown();
    }

    /**
     * While the client is down, checks the bootstrap addresses repeatedly, and replaces the client as soon as one is usable, unless
     * the {@link LoginBackoff} forbids that. Returns empty if the call may be sent, and otherwise the error with which it must fail.
     */
    @Override
    public Optional<KafkaException> awaitUsableClient(Deadline limit) {
        while (!isUpAfterBriefWait(limit.timeLeft())) {
            BootstrapCheck check = awaitSharedCheck(Collections.max(List.of(limit.cap(FRESHNESS_LIMIT), CHECK_PAUSE)));
            if (check.isUsable()) {
                return rejectionOfSuccessor(limit).or(this::replaceClientIfDown);
            }
            if (check.anyAnswerIs(BootstrapCheck.Answer.SILENT)) {
                // The address may only be too slow for the short check above.
                startSlowCheck();
            }
            if (check.allAnswersAreAmong(BootstrapCheck.Answer.OTHER_PROTOCOL, BootstrapCheck.Answer.DISCONNECTED)) {
                // Something listens at every address, but does not respond as Kafka does. If the diagnosis blames a
                // setting, waiting cannot help.
                Optional<KafkaException> definite = diagnoseDefiniteFailure(limit.cap(FRESHNESS_LIMIT));
                if (definite.isPresent()) {
                    return definite;
                }
            }
            Poller.pause(Time.system(), limit.cap(CHECK_PAUSE), "a bootstrap server");
            if (limit.hasPassed()) {
                return Optional.of(AdminErrors.errorForFailedCheck(check.describeFailure()));
            }
        }
        return closed ? Optional.of(AdminErrors.errorForClosedConnection()) : Optional.empty();
    }

    /** The error with which a call must fail during a {@link LoginBackoff}, instead of replacing the client. */
    private Optional<KafkaException> rejectionOfSuccessor(Deadline limit) {
        WatchedAdmin client = current;
        // The client may have lost its sessions between two calls. Then no failed call has begun the back-off yet.
        if (client.hasFailedLoginSinceSuccess()
                && !client.hasHadBackoff
                && !context.loginBackoff.isRunning()
                && TestLogins.usesPassword(resolvedSettings)) {
            var _ = context.explain(WatchedAdmin.rejectedLogin(), limit.cap(DIAGNOSIS_WAIT));
        }
        if (context.loginBackoff.isRunning()) {
            client.hasHadBackoff = true;
        }
        return TestLogins.rejectionOfNewClient(context.loginBackoff, settingsResolver, clientFactory, limit.timeLeft());
    }

    /**
     * Sends one batch of a library call to the current client, and keeps that client open until the futures have completed. It does not
     * test whether the client is down. The call's sender uses the proxy, so the request passes through {@link #invoke} on this thread.
     */
    @Override
    public <K, V> List<KafkaFuture<V>> send(Call<K, V> call, List<K> keys, Duration timeout) {
        WatchedAdmin client = current;
        Map<String, Object> settings = settingsOfCurrent;
        client.beginSending();
        clientOfLibraryCall.set(client);
        try {
            List<KafkaFuture<V>> futures = call.send(keys, timeout);
            futures.forEach(call.isWrite() ? client::keepOpenUntilWritten : client::keepOpenUntilDone);
            if (TestLogins.usesPassword(settings) && !futures.isEmpty()) {
                var _ = futures.getFirst().thenApply(value -> {
                    context.loginBackoff.recordWorkingCredentials(TestLogins.credentials(settings));
                    return value;
                });
            }
            return futures;
        } finally {
            client.endSending();
            clientOfLibraryCall.remove();
        }
    }

    /**
     * The error that ends the wait for a response early: the current client has never worked, and a recent diagnosis blames a setting. It
     * may start that diagnosis, but does not wait for it.
     *
     * <p>The calls of a client that has worked are never ended this way. The diagnosis logs in anew, whereas the client's open connections
     * outlive a changed password.
     */
    @Override
    public Optional<KafkaException> reasonToStopWaiting() {
        return !closed && current.neverWorked() ? diagnoseDefiniteFailure(Duration.ZERO) : Optional.empty();
    }

    /**
     * Kafka's client ends its pending calls with a timeout when it is closed, and refuses later ones. If failed logins have closed it, this
     * names them instead. If it was closed for being down while the call waited for its turn, a read may go on with the successor.
     */
    @Override
    public KafkaException causeOfFailedCall(KafkaException error) {
        boolean wasRefused = AdminErrors.isClientClosed(error);
        if (wasRefused && closed) {
            return AdminErrors.errorForClosedConnection();
        }
        KafkaException cause = wasRefused
                ? AdminErrors.errorForFailedCheck("The client has lost its connection to the cluster.")
                : error;
        return cause instanceof TimeoutException && current.isLockedOut() ? WatchedAdmin.rejectedLogin() : cause;
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public CallQueue callQueue() {
        return callQueue;
    }

    @Override
    public SharedRounds<TopicDefaultsReader.Question, ConfigSet> topicDefaultsRounds() {
        return topicDefaultsRounds;
    }

    @Override
    public ZooKeeperGuard zooKeeperGuard() {
        return zooKeeperGuard;
    }

    @Override
    public ZooKeeperProbe zooKeeperProbe() {
        return zooKeeperProbe;
    }

    @Override
    public Object pinOwner() {
        return context;
    }

    @Override
    public void startDiagnosis() {
        if (!closed) {
            context.diagnoser().diagnose(ClientContext.DIAGNOSIS_MAX_AGE, Duration.ZERO);
        }
    }

    @Override
    public KafkaException explain(KafkaException error, Duration wait) {
        return closed ? error : context.explain(error, wait);
    }

    private Optional<KafkaException> diagnoseDefiniteFailure(Duration wait) {
        return context.diagnoser()
                .diagnose(FRESHNESS_LIMIT, wait)
                .filter(Diagnoser.Fault::definite)
                .map(fault -> AdminErrors.errorForDefiniteFault(fault.diagnosis(), fault.error()));
    }

    /** A check that has not ended within the limit is waiting for silent addresses. */
    private BootstrapCheck awaitSharedCheck(Duration limit) {
        return sharedCheck
                .await(limit)
                .orElseGet(() -> BootstrapCheck.withoutAnswers(providedAddresses.applyTo(resolvedSettings)));
    }

    /** Checks the bootstrap addresses, and records those with another protocol, which later clients of this context leave out. */
    private BootstrapCheck checkBootstrapAddresses(Duration limit) {
        BootstrapCheck check = BootstrapCheck.run(providedAddresses.applyTo(resolvedSettings), limit);
        context.setAvoidedAddresses(check.addressesWithOtherProtocol());
        return check;
    }

    /**
     * Starts a bootstrap check in the background, unless one is running, and replaces the client if it passes. The check outlasts calls, as
     * a connection attempt of Kafka's client would. Without it, a server whose first response takes longer than a call's check would never
     * be used.
     */
    private synchronized void startSlowCheck() {
        if (closed || (slowCheck != null && slowCheck.isAlive())) {
            return;
        }
        Thread thread = new Thread(
                () -> {
                    if (checkBootstrapAddresses(SLOW_CHECK_LIMIT).isUsable() && !context.loginBackoff.isRunning()) {
                        var _ = replaceClientIfDown(); // after a failure, the next call checks again
                    }
                },
                "quorate-bootstrap-check");
        thread.setDaemon(true);
        thread.start();
        slowCheck = thread;
    }

    /**
     * Creates a successor if the current client is still down; another thread may already have done so. The predecessor is closed now if it
     * is idle, and otherwise later: by its watcher thread, or at the next replacement.
     *
     * <p>Returns the error if no client could be created. Except for a failed login, that error becomes a timeout and so counts as
     * transient, because Kafka has accepted this connection's settings before.
     */
    private synchronized Optional<KafkaException> replaceClientIfDown() {
        if (!closed && current.isDown()) {
            try {
                settingsOfCurrent = settingsResolver.get();
                WatchedAdmin next = new WatchedAdmin(
                        clientFactory.apply(Map.of()), current, context.loginBackoff, settingsOfCurrent);
                startWatching(next);
                clients.stream().filter(client -> !client.isClosed()).forEach(WatchedAdmin::closeIfIdle);
                clients.removeIf(WatchedAdmin::isClosed);
                clients.add(next);
                current = next;
                connectDeadline = null;
            } catch (KafkaException e) {
                return Optional.of(
                        AdminErrors.isFailedLogin(e)
                                ? new SaslAuthenticationException(e.getMessage(), e.getCause())
                                : new TimeoutException(e.getMessage(), e.getCause()));
            }
        }
        return Optional.empty();
    }

    /**
     * Handles every call of the proxy. A request goes to the client that {@link #send} has chosen for this thread; a request outside that
     * method is treated as an application's.
     */
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        Object[] argumentsOrEmpty = arguments == null ? new Object[0] : arguments;
        try {
            return switch (method.getName()) {
                case "equals" ->
                    argumentsOrEmpty[0] instanceof Admin other && of(other).equals(Optional.of(this));
                case "hashCode", "toString" -> method.invoke(this);
                case "metrics" -> current.admin.metrics();
                case "close" -> {
                    close(
                            argumentsOrEmpty.length == 0
                                    ? Duration.ofMillis(Long.MAX_VALUE)
                                    : (Duration) argumentsOrEmpty[0]);
                    yield null;
                }
                default -> sendRequest(method, argumentsOrEmpty);
            };
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        }
    }

    /** Passes a request on to Kafka's client. Only the library's requests are subject to a {@link ClusterPin}. */
    private @Nullable Object sendRequest(Method method, Object[] arguments) throws ReflectiveOperationException {
        WatchedAdmin client = clientOfLibraryCall.get();
        if (client == null) {
            return method.invoke(prepareClientForApplicationCall(arguments).admin, arguments);
        }
        client.clusterIdGuard.requirePinnedCluster(context, method.getName(), timeoutOf(arguments));
        Object result = method.invoke(client.admin, arguments);
        if (result instanceof DescribeClusterResult description) {
            client.clusterIdGuard.learnFrom(description.clusterId());
        }
        return result;
    }

    /**
     * Chooses the client for a call that an application makes on the proxy, and keeps it open for twice the call's timeout, because the end
     * of such a call is not tracked.
     *
     * <p>An {@code Admin} method must return its futures promptly, so the call cannot wait here for the cluster. A client that is down is
     * therefore replaced after one short check, even if no address is usable, and the call waits in the new client. This method throws
     * instead if every address speaks another protocol, or if no client can be created.
     */
    private WatchedAdmin prepareClientForApplicationCall(Object[] arguments) {
        if (!closed && current.isDown()) {
            BootstrapCheck check = awaitSharedCheck(CONNECT_WAIT);
            if (check.allAnswersAreAmong(BootstrapCheck.Answer.OTHER_PROTOCOL)) {
                throw new KafkaException(check.describeFailure());
            }
            replaceClientIfDown().ifPresent(failure -> {
                throw failure;
            });
        }
        WatchedAdmin client = current;
        // Some calls make two requests, each with the whole timeout.
        client.keepOpenForApplication(timeoutOf(arguments).multipliedBy(2));
        return client;
    }

    /** The timeout of a call's options, which are its last argument, or else the client's default. */
    private Duration timeoutOf(Object[] arguments) {
        Object millis = arguments.length > 0
                        && arguments[arguments.length - 1] instanceof AbstractOptions<?> options
                        && options.timeoutMs() != null
                ? options.timeoutMs()
                : resolvedSettings.getOrDefault("default.api.timeout.ms", 60_000);
        return Duration.ofMillis(Long.parseLong(millis.toString().strip()));
    }

    /** Ends the background check, and closes every client of this connection, including the ZooKeeper probe's. */
    private void close(Duration timeout) {
        synchronized (this) {
            closed = true;
            if (slowCheck != null) {
                slowCheck.interrupt();
            }
        }
        clients.forEach(client -> client.close(timeout));
        zooKeeperProbe.close();
    }
}
