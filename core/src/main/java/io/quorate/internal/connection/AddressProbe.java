// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.observe.ConnectionProblem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.SaslHandshakeResponse;
import org.jspecify.annotations.Nullable;

/**
 * Tests one IP address for {@link ConnectionProbe}, with the steps of a client: TCP, TLS, ApiVersions, SASL and metadata. The login uses a
 * second connection, which is opened only after the first has shown a Kafka listener with the configured transport and mechanism. One
 * instance serves one test.
 */
final class AddressProbe {
    /** A load balancer may choose a dead back end several times in a row. A client just connects again. */
    private static final int ATTEMPTS = 10;

    private final ProbeSettings settings;
    private final InetSocketAddress address;
    /** The host name as it was given. A login may change the name in {@code address} by a reverse lookup. */
    private final String host;

    private final Duration timeout;
    private final TransportFailures failures;
    private final Set<String> passed = new LinkedHashSet<>(List.of("name"));
    private BrokerIdentity identity = BrokerIdentity.AS_ADVERTISED;

    /** What is done on one connection. */
    private interface Exchange<T> {
        T on(ProbeChannel channel) throws IOException, ConnectionFailure;
    }

    /** Supplies the channels that log in, or throws the reason why the login could not be prepared. */
    interface Login {
        ChannelBuilder channels() throws ConnectionFailure;
    }

    /** The steps that passed, and the failure if there was one. The metadata is empty after a failure, and for a controller. */
    record Outcome(
            List<String> passed,
            @Nullable ConnectionFailure failure,
            MetadataResponseData metadata,
            BrokerIdentity identity) {
        static Outcome failed(List<String> passed, ConnectionFailure failure) {
            return new Outcome(passed, failure, new MetadataResponseData(), BrokerIdentity.AS_ADVERTISED);
        }
    }

    AddressProbe(ProbeSettings settings, InetSocketAddress address, Duration timeout) {
        this.settings = settings;
        this.address = address;
        this.host = address.getHostString();
        this.timeout = timeout;
        this.failures = new TransportFailures(settings, address, timeout);
    }

    /** What the first connection showed. It has no metadata if a login is needed for that. */
    private record Greeting(
            ApiVersionsResponseData versions, @Nullable MetadataResponseData metadata) {}

    Outcome run(ChannelBuilder transport, Login login) {
        try {
            Greeting greeting = exchangeWithRetries(channel -> greet(channel, transport));
            MetadataResponseData metadata = greeting.metadata();
            if (metadata == null) {
                ChannelBuilder channels = login.channels();
                metadata = exchangeWithRetries(channel -> logInAndReadMetadata(channel, greeting.versions(), channels));
            }
            return new Outcome(List.copyOf(passed), null, metadata, identity);
        } catch (ConnectionFailure e) {
            return Outcome.failed(List.copyOf(passed), e);
        } catch (IOException | RuntimeException e) {
            return Outcome.failed(
                    List.copyOf(passed),
                    passed.contains("Kafka")
                            ? failures.undetermined("A request failed", e)
                            : passed.contains("TCP") ? failures.ofFirstRequest(e) : failures.ofConnect(e));
        }
    }

    /**
     * Runs an exchange on a new connection. Retries if the connection is refused or closed, unless the peer is not Kafka. After a timeout,
     * it uses a quarter of the timeout, and gives up at the second one.
     */
    private <T> T exchangeWithRetries(Exchange<T> exchange) throws IOException, ConnectionFailure {
        boolean wasSilent = false;
        for (int attempt = 1; ; attempt++) {
            try (ProbeChannel channel = new ProbeChannel(wasSilent ? timeout.dividedBy(4) : timeout)) {
                channel.connect(address);
                passed.add("TCP");
                return exchange.on(channel);
            } catch (IOException e) {
                boolean silent = e instanceof SocketTimeoutException || e instanceof NoRouteToHostException;
                if (attempt == ATTEMPTS || (silent && wasSilent) || ApiVersionsExchange.isNotKafka(e)) {
                    throw e;
                }
                wasSilent |= silent;
            }
        }
    }

    private Greeting greet(ProbeChannel channel, ChannelBuilder transport) throws IOException, ConnectionFailure {
        channel.prepare(transport);
        // With TLS 1.3, a listener rejects the client's certificate only after the handshake.
        ApiVersionsResponseData versions = channel.apiVersions();
        passed.addAll(settings.usesTls() ? List.of("TLS", "Kafka") : List.of("Kafka"));
        checkRole(versions);
        if (!settings.usesSasl()) {
            return new Greeting(versions, readMetadataWithoutLogin(channel, versions, transport));
        }
        checkMechanism(channel);
        return new Greeting(versions, null);
    }

    private void checkRole(ApiVersionsResponseData versions) throws ConnectionFailure {
        boolean controller = versions.apiKeys().find(ApiKeys.PRODUCE.id) == null
                && versions.apiKeys().find(ApiKeys.VOTE.id) != null;
        if (controller && !settings.wantsControllers()) {
            throw new ConnectionFailure(
                    ConnectionProblem.CONTROLLER_LISTENER,
                    "This is the listener of a KRaft controller, which serves no clients.",
                    "Set bootstrap.servers to a broker's listener: one that is not in controller.listener.names.");
        }
        if (!controller && settings.wantsControllers()) {
            throw new ConnectionFailure(
                    ConnectionProblem.INVALID_SETTINGS,
                    "This is the listener of a broker, not of a controller.",
                    "Set bootstrap.servers instead of bootstrap.controllers.");
        }
    }

    /**
     * Reads the metadata for a client without SASL. If the listener closes the connection, or if it is a controller, which is not asked for
     * metadata, finds out on a second connection whether it requires SASL.
     */
    private MetadataResponseData readMetadataWithoutLogin(
            ProbeChannel channel, ApiVersionsResponseData versions, ChannelBuilder transport)
            throws IOException, ConnectionFailure {
        IOException closed = null;
        try {
            if (!settings.wantsControllers()) {
                return readMetadataAndIdentity(channel, versions);
            }
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            closed = e;
        }
        // A SASL listener closes the connection without a word. Asked for an unknown mechanism, it lists its own.
        SaslHandshakeResponse response = exchangeWithRetries(second -> {
            second.prepare(transport);
            return handshake(second, "UNKNOWN");
        });
        if (response.error() == Errors.UNSUPPORTED_SASL_MECHANISM) {
            throw new ConnectionFailure(
                    ConnectionProblem.SASL_REQUIRED,
                    "The listener requires a SASL login with " + enabled(response) + ", but the client has none.",
                    "Set security.protocol=SASL_" + settings.protocol() + ", " + loginFor(response));
        }
        if (closed != null) {
            throw closed;
        }
        return new MetadataResponseData();
    }

    private void checkMechanism(ProbeChannel channel) throws IOException, ConnectionFailure {
        String mechanism = settings.text("sasl.mechanism", "GSSAPI");
        SaslHandshakeResponse response = handshake(channel, mechanism);
        if (response.error() == Errors.ILLEGAL_SASL_STATE) {
            throw new ConnectionFailure(
                    ConnectionProblem.SASL_NOT_ENABLED,
                    "The client uses SASL, but this listener does not.",
                    "Use the port of a SASL listener, or set security.protocol=" + settings.transportProtocol() + ".");
        }
        if (response.error() == Errors.UNSUPPORTED_SASL_MECHANISM) {
            throw new ConnectionFailure(
                    ConnectionProblem.MECHANISM_NOT_ENABLED,
                    "The listener does not offer the SASL mechanism " + ProbeSettings.sanitize(mechanism) + ", only "
                            + enabled(response) + ".",
                    "Set " + loginFor(response));
        }
    }

    private MetadataResponseData logInAndReadMetadata(
            ProbeChannel channel, ApiVersionsResponseData versions, ChannelBuilder login)
            throws IOException, ConnectionFailure {
        try {
            channel.prepare(login);
        } catch (SaslException | RuntimeException e) {
            // A client reports that the KDC has refused a service ticket as an I/O error.
            if (AdminErrors.causeChain(e)
                    .noneMatch(cause -> cause instanceof SaslException || AdminErrors.isFailedLogin(cause))) {
                throw e;
            }
            boolean mayBeTransient = e instanceof SaslException && !ProbeSettings.mentions(e, "Server not found");
            throw new ConnectionFailure(
                    mayBeTransient ? ConnectionProblem.UNDETERMINED : ConnectionProblem.LOGIN_FAILED,
                    "The login failed: " + settings.reason(e),
                    new LoginRemedies(settings).rejected(e, address));
        }
        passed.add("SASL");
        return settings.wantsControllers() ? new MetadataResponseData() : readMetadataAndIdentity(channel, versions);
    }

    private MetadataResponseData readMetadataAndIdentity(ProbeChannel channel, ApiVersionsResponseData versions)
            throws IOException, ConnectionFailure {
        ApiVersionsResponseData.ApiVersion known = versions.apiKeys().find(ApiKeys.METADATA.id);
        // Version 0 would ask for all topics.
        if (known == null || known.maxVersion() < 1) {
            throw new IllegalStateException("the listener serves no metadata");
        }
        short version = (short) Math.min(known.maxVersion(), ApiKeys.METADATA.latestVersion());
        MetadataRequest request = new MetadataRequest(new MetadataRequestData().setTopics(List.of()), version);
        MetadataResponseData metadata = ((MetadataResponse) channel.ask(request, settings.clientId())).data();
        if (metadata.brokers().isEmpty()) {
            throw new ConnectionFailure(
                    ConnectionProblem.UNDETERMINED,
                    "The metadata lists no broker for this listener. The cluster may still be starting.",
                    "Try again. If it stays so, read the broker's log and check advertised.listeners.");
        }
        passed.add("metadata");
        // With several brokers, this address may lead to another broker than the one that advertises it.
        if (metadata.brokers().size() > 1) {
            List<Integer> expected = metadata.brokers().stream()
                    .filter(broker ->
                            broker.port() == address.getPort() && broker.host().equalsIgnoreCase(host))
                    .map(broker -> broker.nodeId())
                    .toList();
            identity = BrokerIdentity.ask(channel, versions, expected, settings.clientId());
        }
        return metadata;
    }

    private SaslHandshakeResponse handshake(ProbeChannel channel, String mechanism) throws IOException {
        return (SaslHandshakeResponse) channel.ask(
                new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism(mechanism), (short) 1),
                settings.clientId());
    }

    private static String enabled(SaslHandshakeResponse response) {
        return ProbeSettings.sanitize(
                Text.list(response.enabledMechanisms().stream().sorted().toList(), 10));
    }

    /** Suggests SCRAM where there is a choice, because it does not send the password. */
    private static String loginFor(SaslHandshakeResponse response) {
        return ProbeSettings.loginWith(
                response.enabledMechanisms().stream().max(String::compareTo).orElse("MECHANISM"));
    }
}
