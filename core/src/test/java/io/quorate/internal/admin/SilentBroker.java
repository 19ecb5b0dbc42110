// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A real client of a socket that never responds, for tests that script the replies. Register it in an instance field. */
final class SilentBroker implements AfterEachCallback {
    private final ServerSocket socket;
    private final AdminCalls calls;

    SilentBroker() {
        try {
            socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        calls = new AdminCalls(
                Admin.create(Map.of("bootstrap.servers", "localhost:" + socket.getLocalPort())),
                Duration.ofSeconds(10));
    }

    AdminCalls calls() {
        return calls;
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        calls.admin().close(Duration.ZERO);
        socket.close();
    }
}
