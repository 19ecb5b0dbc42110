// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Creates no client. */
class ClientSettingsTest {
    @Test
    void onlyEventHubsGetsNoCompression() {
        assertThat(compression("shop.servicebus.windows.net:9093")).isEqualTo("none");
        assertThat(compression("SASL_SSL://Shop.ServiceBus.Windows.Net:9093")).isEqualTo("none");
        assertThat(compression("kafka-1:9092,servicebus.example:9092")).isEqualTo("gzip");
    }

    @Test
    void everySecondAttemptGetsTheNextServerAlone() {
        String all = "127.0.0.1:1,[::1]:2";

        assertThat(IntStream.range(0, 6).mapToObj(failures -> servers(all, failures)))
                .containsExactly(all, "127.0.0.1:1", all, "[::1]:2", all, "127.0.0.1:1");
    }

    @Test
    void aServerThatDoesNotResolveIsNeverTheOnlyOne() {
        String all = "[fe80::1%nowhere]:1,127.0.0.1:2";

        assertThat(servers(all, 1)).isEqualTo(all);
        assertThat(servers(all, 3)).isEqualTo("127.0.0.1:2");
    }

    private static String servers(String stated, int failures) {
        return String.valueOf(ClientSettings.of(Map.of("bootstrap.servers", stated))
                .withBootstrapAfterFailures(failures)
                .forAdmin(Duration.ofSeconds(1))
                .get("bootstrap.servers"));
    }

    private static String compression(String address) {
        return new ClientSettings(Map.of("bootstrap.servers", address)).safeCompression();
    }
}
