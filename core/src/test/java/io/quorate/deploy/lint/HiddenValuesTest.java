// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A finding about a secret still says what to correct, and a finding about any other value still quotes it. */
class HiddenValuesTest {
    private static String lint(String name, String content) {
        return ManifestLint.lint(List.of(new ManifestFile(name, content))).describe();
    }

    @Test
    void aQuotedPasswordIsReportedWithoutItsValue() {
        assertThat(lint("server.properties", "node.id=1\nssl.keystore.password=\"hunter2\"\nssl.keystore.type=\"PEM\""))
                .contains("ssl.keystore.password is [hidden], but must be unquoted", "Remove the quotes.", "Use PEM.")
                .doesNotContain("hunter2");
    }

    @Test
    void anUndefinedVariableInAJaasConfigIsReportedWithTheNamesAlone() {
        assertThat(lint("pod.yaml", """
                kind: StatefulSet
                metadata: {name: kafka}
                spec:
                  template:
                    spec:
                      containers:
                      - image: apache/kafka:4.1.0
                        env:
                        - {name: KAFKA_SASL_JAAS_CONFIG, value: 'Login required username="$(USER)" password="hunter2";'}
                        - {name: KAFKA_BROKER_RACK, value: 'zone-$(ZONE)'}
                """))
                .contains("KAFKA_SASL_JAAS_CONFIG refers to $(USER)", "\"zone-$(ZONE)\" refers to $(ZONE)")
                .doesNotContain("hunter2");
    }

    @Test
    void theRestOfAWrappedPasswordIsNotShownAsAnUnknownKey() {
        assertThat(lint("server.properties", "node.id=1\nssl.key.password=\nhunter2\nacme.mode=\ncolor=red"))
                .contains(
                        "server.properties:3: WARNING K29", "property [hidden]", "property acme.mode", "property color")
                .doesNotContain("hunter2");
    }
}
