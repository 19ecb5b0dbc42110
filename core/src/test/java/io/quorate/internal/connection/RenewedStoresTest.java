// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.observe.TestCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("sweep")
class RenewedStoresTest {
    @TempDir
    Path directory;

    @Test
    void aStoreIsReloadedOnceItIsWhole() throws Exception {
        String one = "-----BEGIN CERTIFICATE-----\n"
                + Base64.getEncoder()
                        .encodeToString(TestCertificates.validFor(directory, 1).getEncoded())
                + "\n-----END CERTIFICATE-----\n";
        Path file = Files.writeString(directory.resolve("trusted.pem"), one.repeat(2));
        Map<String, Object> settings = new HashMap<>(new ConfigDef()
                .withClientSslSupport()
                .parse(Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", file.toString())));
        GuardedSslEngineFactory.install(settings, Map.of());
        try (GuardedSslEngineFactory factory = new GuardedSslEngineFactory()) {
            factory.configure(settings);
            List<Integer> trusted = new ArrayList<>();
            for (String content : List.of("", one.substring(0, 99), one + one.substring(0, 99), one.repeat(3))) {
                Files.setLastModifiedTime(Files.writeString(file, content), FileTime.fromMillis(0));
                assertThat(factory.createClientSslEngine("127.0.0.1", 1, "https"))
                        .isNotNull();
                trusted.add(factory.truststore().size());
            }

            assertThat(trusted).containsExactly(2, 2, 2, 3);
        }
    }
}
