// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("sweep")
class LargeManifestsTest {
    @Test
    void theOneMisdirectedClientOfAThousandNodesIsFound() {
        StringBuilder text =
                new StringBuilder("services:\n  shop: {image: shop, environment: {KAFKA: 'k777:10777'}}\n");
        for (int id = 0; id < 1_000; id++) {
            text.append("""
                      k#:
                        image: apache/kafka:4.0.0
                        ports: ['PORT:PORT']
                        environment:
                          KAFKA_NODE_ID: #
                          KAFKA_PROCESS_ROLES: broker%s
                          KAFKA_LISTENERS: PLAINTEXT://:9092,HOST://:PORT%s
                          KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://k#:9092,HOST://localhost:PORT
                          KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
                          KAFKA_CONTROLLER_QUORUM_VOTERS: 0@k0:9093
                    """.formatted(id == 0 ? ",controller" : "", id == 0 ? ",CONTROLLER://:9093" : "")
                    .replace("#", String.valueOf(id))
                    .replace("PORT", String.valueOf(10_000 + id)));
        }

        LintReport report = ManifestLint.lint(List.of(new ManifestFile("compose.yaml", text.toString())));

        assertThat(report.describe())
                .contains("000 Kafka nodes")
                .containsOnlyOnce("connects to")
                .contains("shop connects to k777:10777");
    }

    @Test
    void aLargeNumberFromHelmIsAnIntegerUnlessItIsInQuotes() {
        LintReport report = ManifestLint.lint(List.of(new ManifestFile("kafka.yaml", """
                apiVersion: kafka.strimzi.io/v1beta2
                kind: Kafka
                metadata: {name: main}
                spec:
                  kafka:
                    replicas: 3
                    config: {log.retention.ms: 8.64e+07, log.segment.bytes: '1.073741824e+09'}
                """)));

        assertThat(report.describe())
                .doesNotContain("log.retention.ms")
                .contains("log.segment.bytes is 1.073741824e+09");
    }
}
