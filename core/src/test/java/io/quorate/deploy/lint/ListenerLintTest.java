// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenerLintTest {
    private static final String ADVERTISED =
            "            - name: KAFKA_ADVERTISED_LISTENERS\n              value: CLIENT://$(POD_NAME).kafka-nodes:9092\n";
    private static final String POD = "CLIENT://$(POD_NAME).kafka-nodes:9092";
    private static final String MAP =
            "  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:" + " CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT,HOST:PLAINTEXT\n";

    private static EditedFile withService(String name) {
        return EditedFile.kubernetes()
                .and("---\napiVersion: v1\nkind: Service\nmetadata:\n  name: " + name
                        + "\nspec:\n  selector:\n    app: kafka\n");
    }

    @Test
    void whoPublishesAPortMustSayWhereItLeads() {
        EditedFile silent = EditedFile.compose()
                .without("      KAFKA_ADVERTISED_LISTENERS: CLIENT://kafka-2:9092,HOST://localhost:29093\n");

        assertThat(silent.without("    hostname: kafka-2\n").rules()).containsExactly(LintRule.K09);
        assertThat(silent.rules()).as("Kafka takes the name of its machine").isEmpty();
    }

    @Test
    void aPodThatSaysNothingAdvertisesItsNameInItsService() {
        assertThat(EditedFile.kubernetes().without(ADVERTISED).rules()).isEmpty();
    }

    @Test
    void aServiceForAllPodsIsNoAddressOfOne() {
        String said = " is advertised as service events, which routes to any pod";

        assertThat(withService("events").with(POD, "CLIENT://events:9092").saidBy(LintRule.K09))
                .filteredOn(text -> text.contains(said))
                .singleElement()
                .asString()
                .endsWith("(kafka-0, kafka-1, kafka-2)");
        assertThat(withService("others").with(POD, "CLIENT://events:9092").saidBy(LintRule.K09))
                .noneMatch(text -> text.contains(said));
        assertThat(withService("events")
                        .with(POD, "CLIENT://events:9092")
                        .with("  replicas: 3\n", "  replicas: 1\n")
                        .saidBy(LintRule.K09))
                .isEmpty();
    }

    @Test
    void theHeadlessServiceIsNotTakenForOneThatBalances() {
        assertThat(EditedFile.kubernetes()
                        .with(POD, "CLIENT://kafka-nodes:9092")
                        .saidBy(LintRule.K09))
                .singleElement()
                .asString()
                .startsWith("3 brokers advertise kafka-nodes:9092");
    }

    @Test
    void theNameOfAPodIsNotTakenForAServiceOfThatName() {
        assertThat(withService("kafka-0").rules()).isEmpty();
    }

    @Test
    void withoutAMapOnlyProtocolsAndControllerListenersHaveAMeaning() {
        String[] common = {
            "process.roles=broker,controller",
            "node.id=1",
            "log.dirs=/data/a",
            "controller.listener.names=QUORUM",
            "advertised.listeners=PLAINTEXT://one:9092"
        };
        EditedFile node = EditedFile.properties(common);

        assertThat(node.and("listeners=PLAINTEXT://:9092,QUORUM://:9093\n").saidBy(LintRule.K10))
                .isEmpty();
        assertThat(node.and("listeners=PLAINTEXT://:9092,CLIENT://:9094,QUORUM://:9093\n")
                        .saidBy(LintRule.K10))
                .singleElement()
                .asString()
                .startsWith("listener CLIENT is not in ");
        assertThat(node.and("listeners=SSL://:9092,QUORUM://:9093\n").saidBy(LintRule.K10))
                .singleElement()
                .asString()
                .startsWith("listener QUORUM is not in ");
        common[3] = "controller.listener.names=QUORUM,SASL_SSL";
        assertThat(EditedFile.properties(common)
                        .and("listeners=PLAINTEXT://:9092,QUORUM://:9093\n")
                        .saidBy(LintRule.K10))
                .filteredOn(text -> text.startsWith("listener "))
                .singleElement()
                .asString()
                .startsWith("listener QUORUM is not in ");
        assertThat(EditedFile.compose().without(MAP).saidBy(LintRule.K10))
                .hasSize(2)
                .noneMatch(text -> text.startsWith("listener CONTROLLER"));
    }

    @Test
    void aControllerListensOnItsListenersAndAMereBrokerOnNone() {
        String listeners = "KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093";
        EditedFile one = EditedFile.found("transactions-one-broker.yml");
        EditedFile silent = one.without("      " + listeners + "\n");

        assertThat(one.saidBy(LintRule.K10)).isEmpty();
        assertThat(one.with(listeners, "KAFKA_LISTENERS: PLAINTEXT://:9092").saidBy(LintRule.K10))
                .containsExactly(
                        "controller.listener.names contains CONTROLLER, but listeners does not: Kafka does not start");
        assertThat(silent.saidBy(LintRule.K10))
                .as("the image makes listeners of those that are advertised")
                .containsExactly(
                        "controller.listener.names contains CONTROLLER, but listeners is not set: Kafka does not start");
        assertThat(one.with("broker,controller", "broker").saidBy(LintRule.K10))
                .singleElement()
                .asString()
                .startsWith("a broker-only node");
        assertThat(silent.with("broker,controller", "broker").saidBy(LintRule.K10))
                .isEmpty();
    }

    @Test
    void beforeRelease39ControllersAreNotAdvertised() {
        EditedFile advertised = EditedFile.found("transactions-one-broker.yml")
                .with("PLAINTEXT://kafka:9092", "PLAINTEXT://kafka:9092,CONTROLLER://kafka:9093");

        assertThat(advertised.saidBy(LintRule.K10)).hasSize(1);
        assertThat(advertised.with("cp-kafka:7.6.1", "cp-kafka:8.0.0").saidBy(LintRule.K10))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"[::1], true", "[::], true", "[2001:db8::2], false"})
    void anIpv6AddressMustLeadToTheBroker(String host, boolean isWrong) {
        assertThat(EditedFile.compose()
                        .with("CLIENT://kafka-2:9092", "CLIENT://" + host + ":9092")
                        .saidBy(LintRule.K09)
                        .toString()
                        .contains("connecting to themselves"))
                .isEqualTo(isWrong);
    }

    @ParameterizedTest
    @CsvSource({"[::1], true", "[::], true", "localhost, false"})
    void propertiesFilesMayShareLocalhostButNoIpv6Address(String host, boolean isWrong) {
        @SuppressWarnings("InlineFormatString") // the file is too long for its call
        String settings = """
                process.roles=broker,controller
                node.id=%d
                controller.quorum.voters=1@k1:9093,2@k2:9093,3@k3:9093
                controller.listener.names=CONTROLLER
                listeners=PLAINTEXT://:9092,CONTROLLER://:9093
                advertised.listeners=PLAINTEXT://%s:9092
                """;
        List<ManifestFile> files = Stream.of(1, 2, 3)
                .map(id -> new ManifestFile("k" + id + ".properties", settings.formatted(id, host)))
                .toList();

        assertThat(ManifestLint.lint(files).describe().contains("ERROR K09: 3 brokers advertise " + host))
                .isEqualTo(isWrong);
    }

    @Test
    void inKubernetesOthersConnectByTheNameOfTheService() {
        EditedFile local = EditedFile.found("service-named-kafka.yaml")
                .with("PLAINTEXT://kafka-0.kafka-headless:9092", "PLAINTEXT://localhost:9092");
        String app =
                "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: orders}\nspec: {template: {spec: {containers:"
                        + " [{name: orders, image: orders, env: [{name: BROKERS, value: \"HOST:9092\"}]}]}}}\n";

        assertThat(local.saidBy(LintRule.K09)).isEmpty();
        assertThat(local.and(app.replace("HOST", "kafka.default.svc")).saidBy(LintRule.K09))
                .singleElement()
                .asString()
                .contains("orders connects to kafka.default.svc:9092");
        assertThat(local.and(app.replace("HOST", "other")).saidBy(LintRule.K09)).isEmpty();
    }
}
