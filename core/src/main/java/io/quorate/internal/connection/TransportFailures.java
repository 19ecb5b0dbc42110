// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.observe.ConnectionProblem;
import io.quorate.time.Time;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.security.InvalidAlgorithmParameterException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.network.ChannelBuilder;

/**
 * Explains for {@link AddressProbe} why a connection or its first request failed. To find the cause, it may open further connections with
 * or without TLS, which send no credentials.
 */
record TransportFailures(ProbeSettings settings, InetSocketAddress address, Duration timeout) {
    ConnectionFailure ofConnect(Exception error) {
        if (error instanceof SocketTimeoutException
                || error instanceof NoRouteToHostException
                || ProbeSettings.mentions(error, "timed out|unreachable")) {
            return new ConnectionFailure(
                    ConnectionProblem.PORT_SILENT,
                    error instanceof SocketTimeoutException
                            ? "The connection attempt got no response in " + Text.duration(timeout) + "."
                            : "The host cannot be reached: " + settings.reason(error),
                    "Check the address in " + settings.addressKey()
                            + ", and that firewalls and network policies let this host reach it.");
        }
        return error instanceof ConnectException
                ? new ConnectionFailure(
                        ConnectionProblem.PORT_CLOSED,
                        "The connection was refused: nothing listens on this port.",
                        "Start the broker, or correct the port in " + settings.addressKey() + ".")
                : undetermined("The connection failed", error);
    }

    /**
     * Explains a failure of the TLS handshake or of the first request. A {@link TlsGreeting} comes from a separate handshake; an empty
     * chain means that the listener presented no certificate in it.
     */
    ConnectionFailure ofFirstRequest(Exception error) {
        if (error instanceof SocketTimeoutException) {
            return silent();
        }
        if (!settings.usesTls()) {
            if (ApiVersionsExchange.isTlsAlert(error)) {
                return tlsRequired();
            }
            // Some proxies close the connection without an alert.
            return !ApiVersionsExchange.isNotKafka(error)
                            && !TlsGreeting.fromHandshake(address, timeout)
                                    .chain()
                                    .isEmpty()
                    ? tlsRequired()
                    : notKafkaOrUndetermined(error);
        }
        if (ApiVersionsExchange.isNotKafka(error)) {
            return notKafkaOrUndetermined(error);
        }
        if (has(error, InvalidAlgorithmParameterException.class) && ProbeSettings.mentions(error, "trustAnchors")) {
            return ProbeSettings.unreadableTrustStore("it has no trusted certificate, or needs a password to show them."
                    + " If openssl made it, add the certificate with keytool -importcert.");
        }
        if (ProbeSettings.mentions(error, "protocol_version|No appropriate protocol")) {
            return tlsMismatch(error);
        }
        TlsGreeting greeting = TlsGreeting.fromHandshake(address, timeout);
        if (greeting.chain().isEmpty()) {
            return diagnoseInPlaintext(error);
        }
        if (has(error, CertificateException.class)) {
            return ofCertificate(error, greeting);
        }
        // A missing client certificate can cause the same alert, but only after the listener has shown its own.
        if (ProbeSettings.mentions(error, "handshake_failure")
                && TlsGreeting.fromHandshake(address, timeout, settings.cipherSuites())
                        .chain()
                        .isEmpty()) {
            return tlsMismatch(error);
        }
        if (greeting.asksForCertificate()) {
            return new ConnectionFailure(
                    ConnectionProblem.CLIENT_CERTIFICATE_REQUIRED,
                    "The listener asks for a client certificate and ended the connection. "
                            + (settings.hasAny("ssl.keystore.location") || settings.hasAny("ssl.keystore.key")
                                    ? "It probably does not accept the one in the key store."
                                    : "None is configured.")
                            + " The client reports: " + settings.reason(error),
                    "Set ssl.keystore.location, ssl.keystore.type and ssl.keystore.password to a key store with a valid"
                            + " certificate from an authority that the broker trusts. If it has an extended key usage,"
                            + " that must include clientAuth.");
        }
        return undetermined("The listener uses TLS, but the first request failed", error);
    }

    private ConnectionFailure tlsMismatch(Exception error) {
        return new ConnectionFailure(
                ConnectionProblem.TLS_MISMATCH,
                "The client and the listener have no TLS version or cipher suite in common: " + settings.reason(error),
                "Remove ssl.protocol, ssl.enabled.protocols and ssl.cipher.suites, or match them to the listener's."
                        + " If none is set, enable TLSv1.2 or later on the listener.");
    }

    /** For a listener that presented no certificate: connects in plaintext, to find out whether it is a Kafka listener without TLS. */
    private ConnectionFailure diagnoseInPlaintext(Exception tlsError) {
        try (ChannelBuilder plaintext = settings.channels("PLAINTEXT");
                ProbeChannel channel = new ProbeChannel(timeout)) {
            channel.connect(address);
            channel.prepare(plaintext);
            channel.apiVersions();
            return new ConnectionFailure(
                    ConnectionProblem.TLS_NOT_ENABLED,
                    "The client uses TLS, but this Kafka listener does not.",
                    "Use the port of a TLS listener. Or, if traffic and passwords may go unencrypted, set"
                            + " security.protocol=" + settings.protocol().replace("SSL", "PLAINTEXT") + ".");
        } catch (IOException | RuntimeException e) {
            return ApiVersionsExchange.isNotKafka(e) && !ApiVersionsExchange.isTlsAlert(e)
                    ? notKafkaOrUndetermined(e)
                    : undetermined("The TLS handshake failed", tlsError);
        }
    }

    private ConnectionFailure ofCertificate(Exception error, TlsGreeting greeting) {
        List<X509Certificate> chain = greeting.chain();
        if (has(error, CertificateExpiredException.class, CertificateNotYetValidException.class)) {
            Instant now = Time.system().now();
            X509Certificate invalid = chain.stream()
                    .filter(one -> one.getNotAfter().toInstant().isBefore(now)
                            || one.getNotBefore().toInstant().isAfter(now))
                    .findFirst()
                    .orElse(chain.getFirst());
            return new ConnectionFailure(
                    ConnectionProblem.CERTIFICATE_EXPIRED,
                    "The certificate "
                            + ProbeSettings.sanitize(
                                    invalid.getSubjectX500Principal().getName())
                            + " is valid only from " + invalid.getNotBefore().toInstant() + " to "
                            + invalid.getNotAfter().toInstant() + ".",
                    "Renew the broker's certificate, or correct this host's clock if it is wrong.");
        }
        if (ProbeSettings.mentions(error, "No (subject alternative|name matching)")) {
            return new ConnectionFailure(
                    ConnectionProblem.CERTIFICATE_FOR_OTHER_HOST,
                    "The certificate is for " + ProbeSettings.sanitize(Text.list(greeting.names(), 10)) + ", not for "
                            + ProbeSettings.sanitize(address.getHostString()) + ".",
                    "Use one of its names in " + settings.addressKey() + " and advertised.listeners, or reissue it with"
                            + " this host among its subject alternative names.");
        }
        if (has(error, CertPathBuilderException.class, CertPathValidatorException.class)) {
            String issuer = chain.getLast().getIssuerX500Principal().getName();
            return new ConnectionFailure(
                    ConnectionProblem.CERTIFICATE_UNTRUSTED,
                    "The certificate was issued by " + ProbeSettings.sanitize(issuer)
                            + ", and the client does not trust it: " + settings.reason(error),
                    "If that is your authority, set ssl.truststore.location to a trust store with its certificate"
                            + " (and ssl.truststore.type=PEM for a PEM file).");
        }
        return undetermined("The certificate was rejected", error);
    }

    private ConnectionFailure tlsRequired() {
        return new ConnectionFailure(
                ConnectionProblem.TLS_REQUIRED,
                "The listener uses TLS, but the client does not.",
                "Set security.protocol="
                        + (settings.usesSasl()
                                        || !settings.text("sasl.jaas.config", "")
                                                .isEmpty()
                                ? "SASL_SSL."
                                : "SSL."));
    }

    private ConnectionFailure notKafkaOrUndetermined(Exception error) {
        return ApiVersionsExchange.isNotKafka(error)
                ? new ConnectionFailure(
                        ConnectionProblem.NOT_KAFKA,
                        "The service on this port is not Kafka: it answers in another protocol.",
                        "Set " + settings.addressKey() + " to a listener of a broker.")
                : undetermined("The connection was accepted and then closed without a response", error);
    }

    private ConnectionFailure silent() {
        return new ConnectionFailure(
                ConnectionProblem.PORT_SILENT,
                "The port accepts connections, but sent no response in " + Text.duration(timeout)
                        + ". This may be a frozen or starting broker, a proxy, or another service.",
                "Check that " + settings.addressKey() + " names a listener of a broker, and read the broker's log.");
    }

    ConnectionFailure undetermined(String what, Exception error) {
        return error instanceof SocketTimeoutException
                ? silent()
                : new ConnectionFailure(
                        ConnectionProblem.UNDETERMINED,
                        what + ": " + settings.reason(error) + " The cause cannot be determined from here.",
                        "Read the log of the broker, and of any proxy or port mapping in front of it.");
    }

    private static boolean has(Throwable error, Class<?>... types) {
        return AdminErrors.causeChain(error)
                .anyMatch(cause -> Stream.of(types).anyMatch(type -> type.isInstance(cause)));
    }
}
