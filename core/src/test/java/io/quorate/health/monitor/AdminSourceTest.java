// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.health.bench.WireCluster;
import io.quorate.time.Time;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class AdminSourceTest {
    private final AtomicReference<String> servers = new AtomicReference<>("");

    @Test
    void theDiagnosisFollowsAddressesThatChangeInAnOutage() throws IOException {
        try (AdminSource source = newSource();
                Socket first = new Socket();
                Socket second = new Socket()) {
            for (Socket closed : new Socket[] {first, second}) {
                closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                servers.set("127.0.0.1:" + closed.getLocalPort());

                Gap gap = source.addDiagnosis(new Gap("brokers", Gap.Category.UNREACHABLE, "TimeoutException"));

                assertThat(gap.cause()).contains(servers.get() + ": The connection was refused");
            }
        }
    }

    @Test
    void anotherBrokerOfTheSameClusterIsNoFailover() throws IOException {
        try (WireCluster cluster = new WireCluster(1, 1);
                AdminSource source = newSource()) {
            for (String broker : cluster.bootstrapServers().split(",", -1)) {
                servers.set(broker);

                assertThat(source.checkForNewAddresses()).isFalse();
                source.observe(Set.of(), topic -> true);
            }
        }
    }

    @Test
    void aFailoverIsFollowedAndSoIsTheReturnBeforeTheOtherClusterHasAnswered() throws IOException {
        try (WireCluster first = new WireCluster(1, 1);
                WireCluster second = new WireCluster(1, 1);
                AdminSource source = newSource()) {
            servers.set(first.bootstrapServers());
            assertThat(source.checkForNewAddresses()).isFalse();
            source.observe(Set.of(), topic -> true);

            servers.set(second.bootstrapServers());
            assertThat(source.checkForNewAddresses()).isTrue();
            assertThat(source.checkForNewAddresses()).isFalse();

            servers.set(first.bootstrapServers());
            assertThat(source.checkForNewAddresses()).isTrue();
        }
    }

    private AdminSource newSource() {
        return new AdminSource(
                () -> Map.of("bootstrap.servers", String.valueOf(servers.get())),
                Duration.ofSeconds(10),
                reader -> reader,
                new MonitorScope(Time.system(), null, false, false, ExpectedAbsences.NONE),
                null);
    }
}
