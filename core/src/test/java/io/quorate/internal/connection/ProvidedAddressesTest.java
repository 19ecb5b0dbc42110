// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.admin.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProvidedAddressesTest {
    private static final Map<String, Object> EARLIER = Map.of("bootstrap.servers", "old:9092", "client.id", "earlier");

    @TempDir
    Path directory;

    private Map<String, Object> providedBy(Path file) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                "${file:" + file + ":servers}",
                "config.providers",
                "file",
                "config.providers.file.class",
                FileConfigProvider.class.getName()));
    }

    @Test
    void aConnectionThatIsDownTestsTheNewAddressOfItsProvider() throws IOException {
        try (Socket oldPort = new Socket();
                Socket newPort = new Socket()) {
            // The ports are reserved, and refuse connections.
            oldPort.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            newPort.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            Path file = Files.writeString(directory.resolve("values"), "servers=127.0.0.1:" + oldPort.getLocalPort());
            try (Admin admin = KafkaClients.createAdmin("test", providedBy(file))) {
                Files.writeString(file, "servers=127.0.0.1:" + newPort.getLocalPort());

                assertThat(AdminConnection.of(admin)
                                .orElseThrow()
                                .awaitUsableClient(Deadline.after(Duration.ofMillis(1500)))
                                .orElseThrow())
                        .hasMessageContaining("127.0.0.1:" + newPort.getLocalPort());
            }
        }
    }

    @Test
    void onlyTheAddressesAreAskedFor() throws IOException {
        Map<String, Object> given = providedBy(Files.writeString(directory.resolve("values"), "servers=new:9092"));
        given.put("client.id", "${file:" + directory.resolve("missing") + ":id}");

        assertThat(new ProvidedAddresses(given).applyTo(EARLIER))
                .isEqualTo(Map.of("bootstrap.servers", "new:9092", "client.id", "earlier"));
    }

    @Test
    void theAddressesStayIfTheProviderFailsOrHasNone() throws IOException {
        Path empty = Files.writeString(directory.resolve("empty"), "");

        assertThat(new ProvidedAddresses(providedBy(empty)).applyTo(EARLIER)).isEqualTo(EARLIER);
        assertThat(new ProvidedAddresses(providedBy(directory.resolve("missing"))).applyTo(EARLIER))
                .isEqualTo(EARLIER);
    }
}
