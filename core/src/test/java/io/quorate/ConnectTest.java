// SPDX-License-Identifier: Apache-2.0
package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.connection.ClientSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.IsolationLevel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No call is made, and nothing listens at the address. */
class ConnectTest {
    private static final String ADDRESS = "127.0.0.1:1";
    private static final Duration CALL = Duration.ofSeconds(10);

    @Test
    void neverFallsBackToADefaultAddress(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("client.properties"), "client.id=a");
        Path spring = Files.writeString(
                directory.resolve("application.properties"), "spring.kafka.bootstrap-servers=${KAFKA:127.0.0.1:1}");

        assertThatThrownBy(() -> Quorate.connect(" ")).hasMessageContaining("bootstrap.servers is not set");
        assertThatThrownBy(() -> Quorate.connect(new Properties()))
                .hasMessageContaining("bootstrap.servers is not set");
        assertThatThrownBy(() -> Quorate.connect(file)).hasMessageContaining("bootstrap.servers is not set");
        assertThatThrownBy(() -> Quorate.connect(ADDRESS, spring))
                .hasMessageContaining("is an application's configuration");
    }

    @Test
    void acceptsAPrefixThatAProducerAndAConsumerShareAsEarlierReleasesDid(@TempDir Path directory) throws IOException {
        String producer = "shop.bootstrap.servers=" + ADDRESS + "\nshop.acks=all\n";
        Path shared = Files.writeString(directory.resolve("shared.properties"), producer + "shop.group.id=billing");
        Path single = Files.writeString(directory.resolve("single.properties"), producer);

        Quorate.connect(ADDRESS, shared).close();
        assertThatThrownBy(() -> Quorate.connect(ADDRESS, single))
                .hasMessageContaining("is an application's configuration");
    }

    @Test
    void badSettingsAreNamedWithoutTheirSecrets(@TempDir Path directory) {
        assertThatThrownBy(() -> Quorate.connect("127.0.0.1"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("127.0.0.1");
        assertThatThrownBy(() -> Quorate.connect(ADDRESS, directory.resolve("missing")))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("missing");
        assertThatThrownBy(() -> Quorate.connect(Map.of("bootstrap.servers", ADDRESS, "request.timeout.ms", "5s")))
                .hasMessageContaining("request.timeout.ms");
        assertThatThrownBy(() -> Quorate.connect(Map.of(
                        "bootstrap.servers", ADDRESS,
                        "security.protocol", "SASL_PLAINTEXT",
                        "sasl.jaas.config", "a.Module required password=top secret;")))
                .hasMessageContaining("sasl.jaas.config")
                .hasMessageNotContaining("secret")
                .rootCause()
                .hasMessageNotContaining("secret");
    }

    @Test
    void readsAnyFileThatKafkasToolsRead(@TempDir Path directory) throws IOException {
        for (String content : List.of("", "sasl.username=a\nnode.id=1", "bootstrap.servers=not an address")) {
            Path file = Files.writeString(directory.resolve("client.xml"), content);
            try (Quorate quorate = Quorate.connect(ADDRESS, file)) {
                assertThat(quorate.callTimeout()).isEqualTo(CALL);
            }
        }
    }

    @Test
    void statedTimeoutsAreRespectedAlsoFromAConfigProvider(@TempDir Path directory) throws IOException {
        Path values = Files.writeString(directory.resolve("values"), "timeout=45000");
        Properties defaults = new Properties();
        defaults.setProperty("bootstrap.servers", ADDRESS);
        Properties settings = new Properties(defaults);
        settings.setProperty("config.providers", "file");
        settings.setProperty(
                "config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider");
        settings.setProperty("request.timeout.ms", "${file:" + values + ":timeout}");

        try (Quorate stated = Quorate.connect(settings);
                Quorate set = Quorate.connector()
                        .callTimeout(Duration.ofSeconds(2))
                        .assumeAllTopicsVisible()
                        .connect(settings);
                Quorate api = Quorate.connect(Map.of("bootstrap.servers", ADDRESS, "default.api.timeout.ms", 3000))) {
            assertThat(stated.callTimeout()).hasSeconds(90);
            assertThat(set.callTimeout()).hasSeconds(2);
            assertThat(set.assumesAllTopicsVisible()).isTrue();
            assertThat(api.callTimeout()).hasSeconds(3);
        }
        assertThat(new ClientSettings(CommandConfig.of(settings)).forAdmin(CALL))
                .containsEntry("request.timeout.ms", 45_000);
    }

    @Test
    void theSettingsOfAnApplicationDoNotReachTheClients() {
        ClientSettings settings = new ClientSettings(Map.of(
                "bootstrap.servers", ADDRESS,
                "group.id", "billing",
                "transactional.id", "billing-1",
                "enable.auto.commit", "true",
                "acks", "0",
                "enable.idempotence", "false",
                "delivery.timeout.ms", "2000"));

        assertThat(settings.forConsumer(CALL, IsolationLevel.READ_COMMITTED, Duration.ofMillis(20)))
                .doesNotContainKey("group.id")
                .containsEntry("enable.auto.commit", false)
                .containsEntry("allow.auto.create.topics", false);
        assertThat(settings.forProducer(CALL))
                .doesNotContainKey("transactional.id")
                .containsEntry("acks", "all")
                .containsEntry("max.in.flight.requests.per.connection", 1)
                .containsEntry("delivery.timeout.ms", 2000);
    }

    @Test
    void closesOnlyTheAdminThatItCreated() {
        Quorate connected = Quorate.connect(ADDRESS);
        Admin admin = connected.admin();
        Quorate borrowed = Quorate.using(admin);

        borrowed.close();
        assertThat(admin.metrics()).isNotEmpty();
        assertThatThrownBy(borrowed::records).hasMessageContaining("Quorate.connect");
        assertThat(connected.records().send(List.of()).isSuccess()).isTrue();

        connected.close();
        connected.close();
        assertThatThrownBy(() -> admin.listTopics().names().get()).hasMessageContaining("closing");
        assertThatThrownBy(() -> connected.records().send("orders", "a", "b")).hasMessageContaining("closed");
    }
}
