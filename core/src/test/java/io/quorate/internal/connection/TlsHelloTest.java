// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TlsHelloTest {
    private static final int HANDSHAKE = 22;

    @Test
    void anOpenTlsPortRespondsOnlyIfItAnswersTheHandshake() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(60_000);
            for (boolean answers : new boolean[] {true, false}) {
                var responds = CompletableFuture.supplyAsync(() -> responds(server, Duration.ofMinutes(1)));
                try (Socket client = server.accept()) {
                    assertThat(client.getInputStream().read()).isEqualTo(HANDSHAKE);
                    if (answers) {
                        client.getOutputStream().write(HANDSHAKE);
                    }
                    client.shutdownOutput();
                    assertThat(responds.get()).isEqualTo(answers);
                }
            }
            assertThat(responds(server, Duration.ofMillis(100)))
                    .as("a silent port")
                    .isFalse();
        }
    }

    private static boolean responds(ServerSocket server, Duration timeout) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", "127.0.0.1:" + server.getLocalPort(), "security.protocol", "SSL");
        return new PollingAdmin("test", () -> settings, timeout).anyBootstrapServerResponds();
    }
}
