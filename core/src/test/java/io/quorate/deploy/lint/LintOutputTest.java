// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static io.quorate.architecture.Golden.assertGolden;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.deploy.ServerProperties;
import io.quorate.problem.Finding;
import io.quorate.topology.ClusterTopology;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LintOutputTest {
    private static final String COMPOSE = """
            services:
              kafka:
                image: apache/kafka:latest
                ports: ["9092:9092"]
                environment:
                  KAFKA_NODE_ID: 1
                  KAFKA_PROCESS_ROLES: broker,controller
                  KAFKA_LISTENERS: PLAINTEXT://:9092
                  KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://0.0.0.0:9092
                  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
                  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
                  KAFKA_NUM_PARTITION: 3
                  KAFKA_SSL_KEY_PASSWORD: changeit
            """;
    private static final String STATEFUL_SET = """
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: kafka}
            spec:
              replicas: 3
              template:
                spec:
                  containers:
                    - name: kafka
                      image: apache/kafka:4.3.1
                      livenessProbe: {tcpSocket: {port: 9092}}
                      env:
                        - {name: KAFKA_NODE_ID, value: "1"}
                        - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            """;

    private final String generated = ServerProperties.file(
            ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
                    .combined(1, 2, 3)
                    .spreadOver("a", "b", "c")
                    .build(),
            1);
    private final List<LintReport> reports = Stream.of(
                    new ManifestFile("compose.yaml", COMPOSE),
                    new ManifestFile("kafka.yaml", STATEFUL_SET),
                    new ManifestFile("notes.txt", ""),
                    new ManifestFile("server.properties", generated))
            .map(file -> ManifestLint.lint(List.of(file)))
            .toList();

    @Test
    void reportsReadAsRecorded() {
        assertGolden(
                "lint-reports",
                String.join("\n", reports.stream().map(LintReport::describe).toList()));
    }

    @Test
    void generatedPropertiesReadAsRecorded() {
        assertGolden("server-properties", generated);
    }

    @Test
    void aReportHasErrorsExactlyIfAFindingHasLevelError() {
        assertThat(reports).extracting(LintReport::hasErrors).contains(true, false);
        for (LintReport report : reports) {
            Stream<Finding> all = Stream.concat(report.findings().stream(), report.unreadable().stream());
            assertThat(all.anyMatch(finding -> finding.level() == Finding.Level.ERROR))
                    .isEqualTo(report.hasErrors());
        }
    }
}
