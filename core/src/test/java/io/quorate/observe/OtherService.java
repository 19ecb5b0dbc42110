// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** A listener on loopback that sends fixed bytes, or none, and records each connection until the client closes it. */
final class OtherService implements AutoCloseable {
    final List<String> received = new CopyOnWriteArrayList<>();
    private final ServerSocket server;

    private OtherService(ServerSocketFactory sockets, String greeting, boolean hangsUp) throws IOException {
        server = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread thread = new Thread(() -> {
            while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                    client.getOutputStream().write(greeting.getBytes(ISO_8859_1));
                    received.add(
                            hangsUp ? "" : new String(client.getInputStream().readAllBytes(), ISO_8859_1));
                } catch (IOException _) {
                    received.add("");
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    static OtherService saying(String greeting) throws IOException {
        return new OtherService(ServerSocketFactory.getDefault(), greeting, false);
    }

    static OtherService sayingWithTls(String greeting, Path keyStore) throws Exception {
        char[] password = TestCertificates.PASSWORD.toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(keyStore.toFile(), password), password);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        return new OtherService(tls.getServerSocketFactory(), greeting, false);
    }

    static OtherService hangingUp() throws IOException {
        return new OtherService(ServerSocketFactory.getDefault(), "", true);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
