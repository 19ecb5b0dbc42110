// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** What a TLS listener shows in a handshake. Any authority is accepted, so no credentials or data are sent. */
public record ListenerCertificate(String authority, Instant expires, boolean namesHost) {
    private static final int TIMEOUT_MS = 2000;
    private static final String AUTHORITY_KEY_ID = "2.5.29.35";

    static Optional<ListenerCertificate> read(Endpoint endpoint) {
        Recorder recorder = new Recorder();
        try (Socket connection = recorder.connection) {
            connection.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), TIMEOUT_MS);
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, new TrustManager[] {recorder}, null);
            try (SSLSocket socket = (SSLSocket)
                    tls.getSocketFactory().createSocket(connection, endpoint.host(), endpoint.port(), true)) {
                // The JDK checks the name after the trust manager has accepted the chain.
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
                socket.setSoTimeout(TIMEOUT_MS);
                socket.startHandshake();
            }
            return recorder.result(true);
        } catch (IOException | GeneralSecurityException e) {
            // A rejected algorithm has a further cause, and a wrong name has none.
            return recorder.result(
                    !(e.getCause() instanceof CertificateException rejected && rejected.getCause() == null));
        }
    }

    private static final class Recorder implements X509TrustManager {
        private final Socket connection = new Socket();
        private Optional<X509Certificate> shown = Optional.empty();

        Optional<ListenerCertificate> result(boolean namesHost) {
            return shown.map(own -> new ListenerCertificate(
                    own.getIssuerX500Principal() + Arrays.toString(own.getExtensionValue(AUTHORITY_KEY_ID)),
                    own.getNotAfter().toInstant(),
                    namesHost));
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            shown = Optional.of(chain[0]);
            try {
                // With mutual TLS, the node would log the rest of the handshake as a failed authentication.
                connection.close();
            } catch (IOException e) {
                throw new CertificateException(e);
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("Not for servers");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
