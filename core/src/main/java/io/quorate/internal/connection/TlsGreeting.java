// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.internal.admin.Deadline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * What a listener presents in a TLS handshake: its certificates, and whether it asks for the client's. The connection diagnosis uses it to
 * explain a failed handshake, which itself reveals neither, and {@link BrokerCertificates} to read the brokers' certificates.
 *
 * <p>The object is the trust manager and key manager of a handshake of its own, and records what their callbacks are given. That handshake
 * verifies nothing, so it presents no certificate and sends no data. What it observes is only reported, never trusted.
 */
public final class TlsGreeting implements X509TrustManager, X509KeyManager {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private List<X509Certificate> chain = List.of();
    private boolean asksForCertificate;

    /** The connection to close as soon as the certificates have arrived; null if the handshake is to be completed. */
    private @Nullable SocketChannel channelToAbandon;

    private TlsGreeting() {}

    /**
     * Connects and attempts a whole handshake, offering the given cipher suites or else Java's defaults. A failure is not thrown: the
     * result holds what was presented until then.
     */
    public static TlsGreeting fromHandshake(InetSocketAddress address, Duration timeout, String... cipherSuites) {
        return read(address, timeout, false, cipherSuites);
    }

    /**
     * The listener's certificate. The connection is closed in the middle of the handshake and without an alert, which a broker counts as
     * a disconnect. With mutual TLS, it would count the rest of the handshake as a failed authentication.
     */
    static Optional<X509Certificate> readCertificate(
            InetSocketAddress address, Duration timeout, String... cipherSuites) {
        return read(address, timeout, true, cipherSuites).chain.stream().findFirst();
    }

    private static TlsGreeting read(
            InetSocketAddress address, Duration timeout, boolean abandonAfterCertificates, String... cipherSuites) {
        Deadline limit = Deadline.after(timeout);
        TlsGreeting greeting = new TlsGreeting();
        // Unlike a plain socket, that of a channel closes when its thread is interrupted.
        try (SocketChannel channel = SocketChannel.open()) {
            greeting.channelToAbandon = abandonAfterCertificates ? channel : null;
            channel.socket().connect(address, millisLeft(limit));
            channel.socket().setSoTimeout(millisLeft(limit));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {greeting}, new TrustManager[] {greeting}, null);
            Socket tls = context.getSocketFactory()
                    .createSocket(channel.socket(), address.getHostString(), address.getPort(), true);
            if (cipherSuites.length > 0) {
                ((SSLSocket) tls).setEnabledCipherSuites(cipherSuites);
            }
            ((SSLSocket) tls).startHandshake();
            return greeting;
        } catch (IOException | GeneralSecurityException _) {
            // What was shown before the handshake failed still counts.
            return greeting;
        }
    }

    /** At least 1, because a socket takes a timeout of zero for no limit. */
    private static int millisLeft(Deadline limit) {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, limit.timeLeft().toMillis()));
    }

    /** The certificates that the listener presented, its own first; empty if it presented none. */
    public List<X509Certificate> chain() {
        return chain;
    }

    public boolean asksForCertificate() {
        return asksForCertificate;
    }

    /**
     * The DNS names and IP addresses that the listener's certificate is for, or its subject if it has no alternative names. The chain must
     * not be empty.
     */
    public List<String> names() {
        X509Certificate certificate = chain.getFirst();
        List<String> subject = List.of(certificate.getSubjectX500Principal().getName());
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? subject
                    : names.stream()
                            .filter(name ->
                                    name.get(0).equals(DNS_NAME) || name.get(0).equals(IP_ADDRESS))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
        } catch (CertificateParsingException _) {
            return subject;
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] shown, String authType) throws CertificateException {
        chain = List.of(shown);
        if (channelToAbandon != null) {
            try {
                channelToAbandon.close();
            } catch (IOException e) {
                throw new CertificateException(e);
            }
        }
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        asksForCertificate = true;
        return null;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] shown, String authType) {
        throw new UnsupportedOperationException("Not for servers");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return new X509Certificate[0];
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        return null;
    }
}
