// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.net.SocketFactory;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * Creates sockets that connect in the same way as Kafka clients. If the client settings enable TLS, the sockets use the configured trust
 * store and client certificate. The sockets are meant for code that contacts a node without {@code Admin}, such as
 * {@link KafkaVersionProbe}.
 *
 * <pre>{@code
 * UpgradeObserver.builder(quorate).sockets(ClientSockets.of(clientConfig))
 * }</pre>
 */
public final class ClientSockets {
    private static final String PROTOCOL = "security.protocol";

    private ClientSockets() {}

    /**
     * Returns a socket factory whose sockets connect in the same way as a Kafka client with the given settings.
     *
     * @param clientConfig the settings of a client; only {@code security.protocol} and {@code ssl.*} are used
     * @return a factory for plaintext or TLS sockets
     * @throws org.apache.kafka.common.KafkaException if a key store cannot be read
     */
    public static SocketFactory of(Map<String, ?> clientConfig) {
        Object protocol = clientConfig.get(PROTOCOL);
        if (protocol == null || !protocol.toString().toUpperCase(Locale.ROOT).endsWith("SSL")) {
            return SocketFactory.getDefault();
        }
        Map<String, Object> ssl = new HashMap<>(clientConfig);
        ssl.keySet().removeIf(key -> !key.startsWith("ssl."));
        ConfigDef known = new ConfigDef();
        SslConfigs.addClientSslSupport(known);
        Map<String, Object> parsed = known.parse(ssl);
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(parsed);
            String algorithm = Optional.ofNullable(parsed.get(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG))
                    .map(Object::toString)
                    .orElse("");
            return new Verifying(factory.sslContext().getSocketFactory(), algorithm);
        }
    }

    /** Creates TLS sockets that verify the host name as Kafka's clients do. The JDK's sockets do not verify it by default. */
    private static final class Verifying extends SocketFactory {
        private final SSLSocketFactory sockets;
        private final String algorithm;

        Verifying(SSLSocketFactory sockets, String algorithm) {
            this.sockets = sockets;
            this.algorithm = algorithm;
        }

        private Socket verifying(Socket socket) throws SocketException {
            if (!(socket instanceof SSLSocket tls)) {
                throw new SocketException("No TLS: " + socket);
            }
            SSLParameters parameters = tls.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm(algorithm.isEmpty() ? null : algorithm);
            tls.setSSLParameters(parameters);
            return tls;
        }

        @Override
        public Socket createSocket() throws IOException {
            return verifying(sockets.createSocket());
        }

        @Override
        public Socket createSocket(String host, int port) throws IOException {
            return verifying(sockets.createSocket(host, port));
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
            return verifying(sockets.createSocket(host, port, localHost, localPort));
        }

        @Override
        public Socket createSocket(InetAddress host, int port) throws IOException {
            return verifying(sockets.createSocket(host, port));
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
            return verifying(sockets.createSocket(host, port, local, localPort));
        }
    }
}
