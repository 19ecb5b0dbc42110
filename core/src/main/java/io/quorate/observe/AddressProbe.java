// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ClientFailures;
import io.quorate.internal.text.Text;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
 * Takes one IP address through the steps of a client. The login has a second connection, which is opened only after the first has
 * shown a Kafka listener with the configured transport and mechanism. One instance serves one test.
 */
final class AddressProbe {
    private final ProbeSettings settings;
    private final InetSocketAddress address;
    private final ProbeChannel.Limit limit;
    private final TransportFailures failures;
    private final List<String> passed = new ArrayList<>(List.of("name"));

    /** The channels that log in, or why there are none. */
    interface Login {
        ChannelBuilder channels() throws ConnectionFailure;
    }

    /** The steps that worked, and then the failure or else the metadata, of which a controller has none. */
    record Outcome(List<String> passed, @Nullable ConnectionFailure failure, MetadataResponseData metadata) {
        static Outcome failed(List<String> passed, ConnectionFailure failure) {
            return new Outcome(passed, failure, new MetadataResponseData());
        }
    }

    AddressProbe(ProbeSettings settings, InetSocketAddress address, Duration timeout) {
        this.settings = settings;
        this.address = address;
        this.limit = ProbeChannel.Limit.of(timeout);
        this.failures = new TransportFailures(settings, address, limit);
    }

    Outcome run(ChannelBuilder transport, Login login) {
        try (ProbeChannel channel = new ProbeChannel(limit)) {
            ApiVersionsResponseData versions = greet(channel, transport);
            checkRole(versions);
            if (!settings.usesSasl()) {
                return new Outcome(passed, null, withoutLogin(channel, versions, transport));
            }
            checkMechanism(channel);
            return new Outcome(passed, null, withLogin(versions, login.channels()));
        } catch (ConnectionFailure e) {
            return Outcome.failed(passed, e);
        } catch (IOException | RuntimeException e) {
            return Outcome.failed(passed, failures.undetermined("A request failed", e));
        }
    }

    private ApiVersionsResponseData greet(ProbeChannel channel, ChannelBuilder transport) throws ConnectionFailure {
        try {
            channel.connect(address);
        } catch (IOException | RuntimeException e) {
            throw failures.ofConnect(e);
        }
        passed.add("TCP");
        try {
            channel.prepare(transport);
            // With TLS 1.3, a listener rejects the client's certificate only after the handshake.
            ApiVersionsResponseData versions = channel.apiVersions();
            passed.addAll(settings.usesTls() ? List.of("TLS", "Kafka") : List.of("Kafka"));
            return versions;
        } catch (IOException | RuntimeException e) {
            // A server that handles one connection at a time must be free for the next.
            channel.close();
            throw failures.ofFirstRequest(e);
        }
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

    private MetadataResponseData withoutLogin(
            ProbeChannel channel, ApiVersionsResponseData versions, ChannelBuilder transport)
            throws IOException, ConnectionFailure {
        IOException closed = null;
        try {
            if (!settings.wantsControllers()) {
                return metadata(channel, versions);
            }
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            closed = e;
        }
        // A SASL listener closes the connection without a word. Asked for an unknown mechanism, it lists its own.
        try (ProbeChannel second = new ProbeChannel(limit)) {
            second.connect(address);
            second.prepare(transport);
            SaslHandshakeResponse response = handshake(second, "UNKNOWN");
            if (response.error() == Errors.UNSUPPORTED_SASL_MECHANISM) {
                throw new ConnectionFailure(
                        ConnectionProblem.SASL_REQUIRED,
                        "The listener requires a SASL login with " + enabled(response) + ", but the client has none.",
                        "Set security.protocol=SASL_" + settings.protocol() + ", " + loginFor(response));
            }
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
                    "The listener does not offer the SASL mechanism " + ProbeSettings.quote(mechanism) + ", only "
                            + enabled(response) + ".",
                    "Set " + loginFor(response));
        }
    }

    private MetadataResponseData withLogin(ApiVersionsResponseData versions, ChannelBuilder login)
            throws IOException, ConnectionFailure {
        try (ProbeChannel channel = new ProbeChannel(limit)) {
            channel.connect(address);
            try {
                channel.prepare(login);
            } catch (RuntimeException e) {
                if (ClientFailures.causes(e)
                        .noneMatch(cause -> AdminErrors.classify(cause) == AdminErrors.Kind.DENIED)) {
                    throw e;
                }
                throw new ConnectionFailure(
                        ConnectionProblem.LOGIN_FAILED,
                        "The login failed: " + settings.reason(e),
                        "Correct the user name and password, or other credentials, in sasl.jaas.config. Its login"
                                + " module must fit sasl.mechanism, and the user must exist for that mechanism.");
            }
            passed.add("SASL");
            return settings.wantsControllers() ? new MetadataResponseData() : metadata(channel, versions);
        }
    }

    private MetadataResponseData metadata(ProbeChannel channel, ApiVersionsResponseData versions)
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
        return metadata;
    }

    private SaslHandshakeResponse handshake(ProbeChannel channel, String mechanism) throws IOException {
        return (SaslHandshakeResponse) channel.ask(
                new SaslHandshakeRequest(new SaslHandshakeRequestData().setMechanism(mechanism), (short) 1),
                settings.clientId());
    }

    private static String enabled(SaslHandshakeResponse response) {
        return ProbeSettings.quote(
                Text.list(response.enabledMechanisms().stream().sorted().toList(), 10));
    }

    /** Suggests SCRAM where there is a choice, because it does not send the password. */
    private static String loginFor(SaslHandshakeResponse response) {
        return ProbeSettings.loginWith(
                response.enabledMechanisms().stream().max(String::compareTo).orElse("MECHANISM"));
    }
}
