// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoopbackHostsTest {
    private static final String BROKER = """
              kafka%1$d:
                image: apache/kafka:4.0.0
                network_mode: %2$s
                environment:
                  KAFKA_NODE_ID: %1$d
                  KAFKA_PROCESS_ROLES: broker,controller
                  KAFKA_LISTENERS: PLAINTEXT://:%1$d9092,CONTROLLER://:%1$d9093
                  KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://%3$s:%1$d9092
                  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
                  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@%3$s:19093,2@%3$s:29093
            """;

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.0.1.1"})
    void aLoopbackAddressLeadsToOtherBrokersOnlyOnTheHostsNetwork(String host) {
        assertThat(brokenRules("bridge", host)).contains(LintRule.K09);
        assertThat(brokenRules("host", host)).doesNotContain(LintRule.K09).isEqualTo(brokenRules("host", "localhost"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.1", "127.0.1.1"})
    void aLoopbackVoterJoinsContainersToOneClusterOnlyOnASharedNetwork(String host) {
        String alone = BROKER.replace("KAFKA_NODE_ID: %1$d", "KAFKA_NODE_ID: 1")
                        .replace("1@%3$s:19093,2@%3$s:29093", "1@%3$s:%1$d9093")
                + "      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1\n";

        assertThat(brokenRules(alone, "bridge", host)).doesNotContain(LintRule.K31);
        assertThat(brokenRules(alone, "host", host)).contains(LintRule.K31);
        assertThat(brokenRules(alone, "service:pod", host)).contains(LintRule.K31);
    }

    private static List<LintRule> brokenRules(String network, String host) {
        return brokenRules(BROKER, network, host);
    }

    private static List<LintRule> brokenRules(String service, String network, String host) {
        String compose = "services:\n" + service.formatted(1, network, host) + service.formatted(2, network, host);
        return ManifestLint.lint(List.of(new ManifestFile("compose.yaml", compose))).findings().stream()
                .map(finding -> finding.rule())
                .toList();
    }
}
