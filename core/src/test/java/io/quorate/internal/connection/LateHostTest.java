// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.health.bench.WireCluster;
import io.quorate.internal.admin.Deadline;
import io.quorate.time.Time;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.common.errors.BootstrapResolutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A config provider stands in for the name server: it first gives an invalid IPv6 address, which is unknown without a DNS query. */
class LateHostTest {
    private static final int TLS_HANDSHAKE = 22;

    @TempDir
    Path directory;

    @Test
    void withTlsACallWaitsForTheHostAndThenConnects() throws IOException {
        Map<String, Object> settings = settings("[:::1]:9092", 60_000);
        settings.put("security.protocol", "SSL");
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                Admin admin = KafkaClients.createAdmin("test", settings)) {
            AdminConnection connection = AdminConnection.of(admin).orElseThrow();
            assertThat(connection
                            .awaitUsableClient(Deadline.after(Duration.ofMillis(100)))
                            .orElseThrow())
                    .hasMessageContaining("the host is unknown");

            provide("127.0.0.1:" + server.getLocalPort());

            assertThat(connection.awaitUsableClient(Deadline.after(Duration.ofSeconds(30))))
                    .isEmpty();
            server.setSoTimeout(30_000);
            // The bootstrap check comes first, and sends nothing.
            assertThat(List.of(firstByte(server), firstByte(server))).containsExactly(-1, TLS_HANDSHAKE);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rebootstrap", "none"})
    void aClientThatHasGivenUpResolvingIsReplaced(String recovery) throws Exception {
        Map<String, Object> settings = settings("[:::1]:9092", 1000);
        settings.put("metadata.recovery.strategy", recovery);
        try (WireCluster wire = new WireCluster(1, 1);
                Admin admin = KafkaClients.createAdmin("test", settings)) {
            // An application's own call gets a client even if no address is usable.
            assertThatThrownBy(() -> admin.listTopics().names().get())
                    .hasCauseInstanceOf(BootstrapResolutionException.class);

            provide(wire.bootstrapServers());

            AdminConnection connection = AdminConnection.of(admin).orElseThrow();
            assertThat(connection.isUpAfterBriefWait(Duration.ofSeconds(2))).isFalse();
            assertThat(admin.listTopics().names().get()).containsExactly("topic-00000");
        }
    }

    @Test
    void aClientThatHasConnectedOutlivesItsResolveTimeout() throws Exception {
        try (WireCluster wire = new WireCluster(1, 1);
                Admin admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()))) {
            WatchedAdmin client = new WatchedAdmin(admin, null, new LoginBackoff(Time.system()), Map.of());
            client.markUpAndWatch(false, false, false, () -> false);
            assertThat(admin.listTopics().names().get()).isNotEmpty();

            client.expectConnectionAttemptWithin(Duration.ZERO);

            assertThat(client.isDown()).isFalse();
        }
    }

    private Map<String, Object> settings(String servers, int resolveTimeoutMillis) throws IOException {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                "${file:" + provide(servers) + ":servers}",
                "config.providers",
                "file",
                "config.providers.file.class",
                FileConfigProvider.class.getName(),
                "bootstrap.resolve.timeout.ms",
                resolveTimeoutMillis));
    }

    @CanIgnoreReturnValue
    private Path provide(String servers) throws IOException {
        return Files.writeString(directory.resolve("values"), "servers=" + servers);
    }

    private static int firstByte(ServerSocket server) throws IOException {
        try (Socket socket = server.accept()) {
            socket.setSoTimeout(30_000);
            return socket.getInputStream().read();
        }
    }
}
