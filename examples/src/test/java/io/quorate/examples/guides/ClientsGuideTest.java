// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ClientConfig;
import io.quorate.client.ProducerPreset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Tag("sweep")
class ClientsGuideTest {
    @Test
    void theAuditFailsOnAFileWhoseRoleIsUnknown(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("kafka.properties"), "bootstrap.servers=127.0.0.1:1\nclient.id=shop\n");
        Guide guide = Guide.of("clients");
        String loop = guide.block("java", "ClientConfigFile.read")
                .replace("src/main/resources/application.yml", "kafka.properties");

        assertThatThrownBy(
                        () -> assertThat(guide.run(loop, Map.of(), directory)).isEmpty())
                .cause()
                .hasMessageContaining("name its role");
    }

    @Test
    void aMisspelledKeyOfTuningPassesThrowIfErrorsButNotThePrintedCheck(@TempDir Path directory) throws Exception {
        Guide guide = Guide.of("clients");
        String check = guide.block("java", "\"C04\"");
        ClientConfig misspelled = producerWith("lingr.ms");

        misspelled.audit().throwIfErrors();
        assertThatThrownBy(producerWith("akcs").audit()::throwIfErrors).hasMessageContainingAll("akcs", "acks");
        assertThatThrownBy(() -> assertThat(guide.run(check, Map.of("ClientConfig orders", misspelled), directory))
                        .isEmpty())
                .cause()
                .hasMessageContainingAll("lingr.ms", "Did you mean linger.ms");
        assertThat(guide.run(check, Map.of("ClientConfig orders", producerWith("shop.region.number")), directory))
                .isEmpty();
    }

    private static ClientConfig producerWith(String key) {
        return ProducerPreset.zeroLoss("127.0.0.1:1,127.0.0.2:1,127.0.0.3:1", "orders-writer-1")
                .with(key, 20)
                .build();
    }
}
