// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.group.ConsumerGroups;
import io.quorate.time.Time;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class AdminSourceTest {
    @Test
    void theDiagnosisFollowsAddressesThatChangeInAnOutage() throws IOException {
        AtomicReference<String> servers = new AtomicReference<>("");
        try (AdminSource source = new AdminSource(
                        () -> Map.of("bootstrap.servers", String.valueOf(servers.get())),
                        Duration.ofSeconds(10),
                        ConsumerGroups::builder,
                        new MonitorScope(Time.system(), null, false, false, ExpectedAbsences.NONE),
                        null);
                Socket first = new Socket();
                Socket second = new Socket()) {
            for (Socket closed : new Socket[] {first, second}) {
                closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                servers.set("127.0.0.1:" + closed.getLocalPort());

                Gap gap = source.addDiagnosis(new Gap("brokers", Gap.Kind.UNREACHABLE, "TimeoutException"));

                assertThat(gap.cause()).contains(servers.get() + ": The connection was refused");
            }
        }
    }
}
