// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether outside clients reach the brokers, brokers reach the controllers, and strangers reach a controller. */
class ListenerReachTest {
    private static EditedFile exposed(String type, String ports) {
        return EditedFile.kubernetes()
                .and("---\napiVersion: v1\nkind: Service\nmetadata: {name: outside, namespace: data}\n")
                .and("spec: {type: " + type + ", selector: {app: kafka}, ports: [" + ports + "]}\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NodePort     | {port: 9092}                  | $(POD_NAME).kafka-nodes     | true
            LoadBalancer | {port: 1, targetPort: client} | $(POD_NAME).other.data.svc  | true
            NodePort     | {port: 9092}                  | outside                     | true
            NodePort     | {port: 9092}                  | outside.data                | true
            NodePort     | {port: 9092}                  | outside.example.com         | false
            NodePort     | {port: 9404}                  | $(POD_NAME).kafka-nodes     | false
            ClusterIP    | {port: 9092}                  | $(POD_NAME).kafka-nodes     | false
            """)
    void anExposedListenerWithAnInnerNameIsAWarning(String type, String port, String host, boolean isWarned) {
        assertThat(exposed(type, port)
                        .with("CLIENT://$(POD_NAME).kafka-nodes", "CLIENT://" + host)
                        .verdicts())
                .filteredOn("WARNING K09"::equals)
                .hasSize(isWarned ? 1 : 0);
    }

    @Test
    void oneExposedListenerWithAnOuterNameIsEnough() {
        assertThat(exposed("NodePort", "{port: 9092}, {port: 9094}")
                        .with("CLIENT://:9092", "CLIENT://:9092,OUT://:9094")
                        .with("kafka-nodes:9092", "kafka-nodes:9092,OUT://$(POD_NAME).example.com:30094")
                        .rules())
                .doesNotContain(LintRule.K09);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PLAINTEXT | listener.security.protocol.map=PLAINTEXT:PLAINTEXT                | 1
            PLAINTEXT | listener.security.protocol.map=PLAINTEXT:PLAINTEXT,controller:SSL | 0
            PLAINTEXT | listener.security.protocol.map=PLAINTEXT:PLAINTEXT,${env:MORE}    | 0
            PLAINTEXT | num.partitions=1                                                  | 0
            SSL       | security.inter.broker.protocol=SSL                                | 1
            """)
    void aBrokerNeedsTheProtocolOfTheControllerListener(String listener, String line, int errors) {
        assertThat(EditedFile.properties(
                                "process.roles=broker",
                                "node.id=1",
                                "controller.listener.names=CONTROLLER",
                                "listeners=" + listener + "://:9092",
                                line)
                        .saidBy(LintRule.K10))
                .hasSize(errors)
                .allMatch(breaks -> breaks.startsWith("controller listener CONTROLLER is not in"));
    }

    @Test
    void anEnvFileWithoutAProtocolMapDoesNotShowThatItsControllerIsOpen() {
        ManifestFile broker = new ManifestFile("broker.properties", """
                process.roles=broker
                node.id=2
                controller.quorum.voters=1@a:9093
                controller.listener.names=CONTROLLER
                listeners=CLIENT://:9092
                listener.security.protocol.map=CLIENT:SASL_SSL,CONTROLLER:SASL_SSL
                """);
        String controller = """
                KAFKA_PROCESS_ROLES=controller
                KAFKA_NODE_ID=1
                KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093
                KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
                KAFKA_LISTENERS=CONTROLLER://:9093
                """;
        String open = controller + "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT\n";

        assertThat(ManifestLint.lint(List.of(broker, new ManifestFile("controller.env", controller)))
                        .findings())
                .noneMatch(finding -> finding.rule() == LintRule.K27);
        assertThat(ManifestLint.lint(List.of(broker, new ManifestFile("controller.env", open)))
                        .findings())
                .anyMatch(finding -> finding.rule() == LintRule.K27);
    }

    @Test
    void onlyTheFileOfTheOpenControllerIsNamed() {
        String text = """
                process.roles=broker,controller
                node.id=%d
                controller.quorum.voters=1@a:9093,2@b:9093
                controller.listener.names=CONTROLLER
                listeners=CLIENT://:9092,CONTROLLER://:9093
                listener.security.protocol.map=CLIENT:SASL_SSL,CONTROLLER:%s
                """;
        LintReport report = ManifestLint.lint(List.of(
                new ManifestFile("closed.properties", text.formatted(1, "SASL_SSL")),
                new ManifestFile("open.properties", text.formatted(2, "SSL"))));

        assertThat(report.findings())
                .filteredOn(finding -> finding.rule() == LintRule.K27)
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.place().file()).isEqualTo("open.properties");
                    assertThat(finding.breaks()).doesNotContain("closed");
                });
    }
}
