// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.observe.ConnectionProblem;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProbeSettingsTest {
    @Test
    void secretsAreRemovedFromTheErrorsOfPlugins() throws Exception {
        ProbeSettings settings = new ProbeSettings(Map.of(
                "sasl.jaas.config", "Module required key=\"one \\\" s3cret\";", "ssl.key.password", "two-s3cret"));

        assertThat(settings.reason(new IllegalStateException("one \" s3cret\ntwo-s3cret at https://a:s3cret@host")))
                .isEqualTo("[hidden] [hidden] at https://host.");
    }

    @Test
    void theLoginOfLibrdkafkaIsTranslated() throws Exception {
        ProbeSettings settings = new ProbeSettings(Map.of(
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "PLAIN",
                "sasl.username", "alice",
                "sasl.password", "s3cret"));

        assertThatThrownBy(settings::login).isInstanceOfSatisfying(ConnectionFailure.class, failure -> {
            assertThat(failure.problem).isEqualTo(ConnectionProblem.SASL_REQUIRED);
            assertThat(failure.symptom + failure.remedy)
                    .contains(
                            "ignore librdkafka's sasl.username",
                            "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required")
                    .doesNotContain("s3cret");
        });
    }
}
