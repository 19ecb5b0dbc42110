// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PortsAndMachinesTest {
    private static final EditedFile SERVICE = EditedFile.found("voter-port-not-in-service.yaml");
    private static final EditedFile COMPOSE = EditedFile.found("advertised-port-not-published.yml");
    private static final EditedFile VOTERS = EditedFile.found("two-voters-on-one-machine.properties");
    private static final String PORTS = "ports: [\"9092:9092\"]";
    private static final String TWO = "1@localhost:9193,2@localhost:9293";

    @ParameterizedTest
    @ValueSource(strings = {"queue", "queue.shop", "queue.shop.svc.cluster.local"})
    void aVoterPortThatItsServiceLacksIsAnError(String host) {
        EditedFile file =
                SERVICE.with("{name: queue}", "{name: queue, namespace: shop}").with("1@queue", "1@" + host);

        assertThat(file.saidBy(LintRule.K05)).singleElement().asString().contains("Service queue has no port 9093");
        assertThat(file.verdicts()).contains("ERROR K05");
    }

    @Test
    void aServiceWithoutNamespaceIsKnownByItsSelector() {
        EditedFile qualified = SERVICE.with("1@queue", "1@queue.shop.svc");

        assertThat(SERVICE.rules()).contains(LintRule.K05);
        assertThat(qualified.rules()).contains(LintRule.K05);
        assertThat(qualified
                        .with("selector: {app: queue}", "selector: {app: other}")
                        .rules())
                .doesNotContain(LintRule.K05);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            port: 9092}]        | port: 9092}, {port: 9093, targetPort: controller}]
            port: 9092}]        | port: '${PORT}'}]
            [{name: clients, port: 9092}] | []
            selector: {app: queue} | clusterIP: None
            selector: {app: queue} | clusterIPs: [None]
            selector: {app: queue} | type: ExternalName
            1@queue             | 1@localhost
            1@queue             | 1@queue.headless
            1@queue             | 1@queue.example.com
            containers:         | hostname: queue~      containers:
            containers:         | hostAliases: [{ip: 127.0.0.1, hostnames: [queue]}]~      containers:
            kind: Deployment    | kind: Service~metadata: {name: queue}~spec: {ports: [{port: 9093}]}~---~apiVersion: apps/v1~kind: Deployment
            """)
    void aVoterThatMayBeReachedIsNoFinding(String place, String replacement) {
        assertThat(SERVICE.with(place, replacement.replace('~', '\n')).rules()).doesNotContain(LintRule.K05);
    }

    @ParameterizedTest
    @ValueSource(strings = {"9092:9092", "29092:19092", "19092", "127.0.0.1:19093-19095:19092/tcp"})
    void anAdvertisedPortThatIsNotPublishedIsAnError(String port) {
        EditedFile file = COMPOSE.with("9092:9092", port);

        assertThat(file.saidBy(LintRule.K09))
                .singleElement()
                .asString()
                .startsWith("HOST is advertised as localhost:19092, but");
        assertThat(file.verdicts()).contains("ERROR K09");
    }

    @Test
    void oneBrokerWithoutPortsAmongPublishedOnesIsAnError() {
        EditedFile file = EditedFile.compose().without("    ports: [\"127.0.0.1:29093:19092\"]\n");

        assertThat(file.fixedBy(LintRule.K09)).singleElement().asString().startsWith("Add \"29093:19092\" to ports");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ports: []",
                "ports: ['9101:9101', '9093:9093']",
                "ports: ['[::1]:19092:19092']",
                "ports: ['19092-19094:19092-19094']",
                "ports: [{published: 19092, target: 19092}]",
                "ports: ['9092:9092', '${PORT}:19092']",
                "ports: ['9092:9092']\n    network_mode: host"
            })
    void aPortThatIsPublishedOrNotNeededIsNoFinding(String ports) {
        assertThat(COMPOSE.with(PORTS, ports).rules()).doesNotContain(LintRule.K09);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HOST://localhost | HOST://queue
            INSIDE://queue   | INSIDE://kafka.example.com
            NAME: INSIDE     | NAME: HOST
            services:        | services:~  proxy: {image: envoy, ports: ['19092:10000']}
            services:        | services:~  proxy: {image: envoy, ports: ['${PORT:-19092}:10000']}
            services:        | services:~  app: {image: shop, network_mode: 'service:queue'}
            """)
    void aListenerThatIsReachedInAnotherWayIsNoFinding(String place, String replacement) {
        assertThat(COMPOSE.with(place, replacement.replace('~', '\n')).rules()).doesNotContain(LintRule.K09);
    }

    @Test
    void votersOnOneMachineAreWarnings() {
        assertThat(VOTERS.verdicts()).contains("WARNING K08", "WARNING K13");
        assertThat(VOTERS.report().hasErrors()).isFalse();
        assertThat(VOTERS.with("factor=1", "factor=2").rules()).doesNotContain(LintRule.K13);
        assertThat(VOTERS.with("broker,controller", "controller").rules()).doesNotContain(LintRule.K13);
        assertThat(VOTERS.with("broker,controller", "broker").rules()).doesNotContain(LintRule.K13);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1@localhost:9193,2@127.0.0.1:9293 | localhost: losing it loses the quorum, and two controllers tolerate no failure
            1@a:9193,2@A:9293,3@b:9193,4@c:1  | a: losing it loses the quorum
            1@a:9193,2@a:9293,3@b:1,4@c:1,5@d:1 | a: they fail together
            """)
    void theFindingSaysWhatIsLostWithTheMachine(String voters, String end) {
        assertThat(VOTERS.with(TWO, voters).saidBy(LintRule.K08))
                .containsExactly("voters 1, 2 are on one machine, " + end);
    }

    @Test
    void votersOnTheirOwnMachinesAreNoFinding() {
        assertThat(VOTERS.with(TWO, "1@a:9193,2@b:9193,3@c:9193").rules()).doesNotContain(LintRule.K08);
    }
}
