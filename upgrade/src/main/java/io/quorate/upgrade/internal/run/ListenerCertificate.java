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

/**
 * The certificate that a TLS listener presents in a handshake. A roll reads it from the controllers, to find a certificate that other nodes
 * would reject at the next election. The handshake accepts any authority, so it sends no credentials and no data.
 *
 * @param authority identifies the issuer, by its name and its key identifier
 * @param expires the end of the certificate's validity
 * @param namesHost whether the certificate is valid for the host name that was connected to
 */
public record ListenerCertificate(String authority, Instant expires, boolean namesHost) {
    private static final int TIMEOUT_MS = 2000;
    private static final String AUTHORITY_KEY_ID = "2.5.29.35";

    /** Empty if the listener cannot be reached, or presents no certificate. */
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
            // The handshake is expected to fail, because the recorder closes the connection. Only a
            // CertificateException without a cause means a wrong host name; one for a rejected algorithm has a further
            // cause.
            return recorder.result(
                    !(e.getCause() instanceof CertificateException rejected && rejected.getCause() == null));
        }
    }

    /** Accepts any server, keeps its certificate, and then cuts the handshake short. */
    private static final class Recorder implements X509TrustManager {
        private final Socket connection = new Socket();
        private Optional<X509Certificate> presented = Optional.empty();

        Optional<ListenerCertificate> result(boolean namesHost) {
            return presented.map(certificate -> new ListenerCertificate(
                    certificate.getIssuerX500Principal()
                            + Arrays.toString(certificate.getExtensionValue(AUTHORITY_KEY_ID)),
                    certificate.getNotAfter().toInstant(),
                    namesHost));
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            presented = Optional.of(chain[0]);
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
