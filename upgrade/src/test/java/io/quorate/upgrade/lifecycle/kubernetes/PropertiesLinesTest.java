// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.lifecycle.ConfigChange;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PropertiesLinesTest {
    private static final String FILE = "# Å \\\nbroker.rack=Zürich\nssl.key.password=gehä\\\n  im\n";

    @Test
    void aRestoreGivesKafkaTheValuesThatItHad() throws IOException {
        String changed = PropertiesLines.apply(ConfigChange.of(Map.of("broker.rack", "b"), Set.of()), FILE);

        assertThat(changed).isEqualTo(FILE.replace("Zürich", "b"));
        assertThat(loaded(PropertiesLines.restore(Set.of("broker.rack"), FILE, changed)))
                .isEqualTo(loaded(FILE));
        assertThat(loaded(KeptSecrets.restore(KeptSecrets.hide(FILE), FILE))).isEqualTo(loaded(FILE));
    }

    /** Kubernetes writes the value in UTF-8, and Kafka loads the bytes. */
    private static Properties loaded(String value) throws IOException {
        Properties properties = new Properties();
        properties.load(new ByteArrayInputStream(value.getBytes(UTF_8)));
        return properties;
    }
}
