// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.cluster.internal.PortLease;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PreferredIpv6IT {
    @Test
    void aLinkListensAtTheAddressThatNodesAdvertise() throws Exception {
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.net.preferIPv6Addresses=true",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Client.class.getName())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(jvm.getInputStream()).asString(StandardCharsets.UTF_8).contains("connected: true");
        } finally {
            jvm.destroyForcibly();
        }
    }

    static final class Client {

        private Client() {}

        public static void main(String[] arguments) throws IOException {
            InetAddress host = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
            try (PortLease front = PortLease.take();
                    PortLease node = PortLease.take();
                    Links links = Links.open()) {
                links.add(new Front(front.port(), 1, Traffic.BROKER, new InetSocketAddress(host, node.port())));
                try (Socket socket = new Socket(host, front.port())) {
                    System.out.println("connected: " + socket.isConnected());
                }
            }
        }
    }
}
