// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.junit.jupiter.api.Test;

class AdminClientsTest {
    private static final String TRIGGER = "metadata.recovery.rebootstrap.trigger.ms";

    @Test
    void aClientRebootstrapsWithinTheCallTimeout() {
        assertThat(AdminClients.withTimeouts(Map.of(TRIGGER, 300_000), Duration.ofSeconds(10)))
                .containsEntry("request.timeout.ms", 5_000)
                .containsEntry(TRIGGER, 9_500L);
        assertThat(AdminClients.withRebootstrapTrigger(Map.of("request.timeout.ms", "1000")))
                .containsEntry(TRIGGER, 1_900L);
        assertThat(AdminClients.withRebootstrapTrigger(Map.of())).isEmpty();
    }

    @Test
    void aClientLeavesABootstrapBrokerThatNeverResponds() throws Exception {
        try (ServerSocket one = frozen();
                ServerSocket other = frozen()) {
            String servers = "127.0.0.1:" + one.getLocalPort() + ",127.0.0.1:" + other.getLocalPort();
            Admin admin =
                    ClientSettings.of(Map.of("bootstrap.servers", servers)).createAdmin("test", Duration.ofMillis(400));
            try {
                admin.describeCluster(new DescribeClusterOptions().timeoutMs(30_000));
                try (Socket first = one.accept();
                        Socket second = other.accept()) {
                    assertThat(first.getLocalPort()).isNotEqualTo(second.getLocalPort());
                }
            } finally {
                admin.close(Duration.ZERO);
            }
        }
    }

    private static ServerSocket frozen() throws Exception {
        ServerSocket socket = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        socket.setSoTimeout(30_000);
        return socket;
    }
}
