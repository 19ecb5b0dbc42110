// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static io.quorate.deploy.lint.ListenerNamesTest.COMBINED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Contradictions that the editor of a copied file can leave. {@code KafkaConfigProperties} compares such files with Kafka itself. */
class CopiedFilesTest {
    private static final EditedFile CONTROLLER = COMBINED.with("broker,controller", "controller")
            .without("INTERNAL://:9092,")
            .without("advertised.listeners=INTERNAL://kafka-2:9092\n");
    private static final String IDS = "KAFKA_NODE_ID=2, KAFKA_BROKER_ID=1";
    private static final String BOTH =
            "KAFKA_INTER_BROKER_LISTENER_NAME=PLAINTEXT, KAFKA_SECURITY_INTER_BROKER_PROTOCOL=PLAINTEXT";

    private static EditedFile compose(String image, String variables) {
        return new EditedFile(
                "compose.yaml",
                "services:\n  kafka:\n    image: " + image + "\n    environment: [" + variables + "]\n");
    }

    @Test
    void nodeIdAndBrokerIdMustBeEqual() {
        assertThat(COMBINED.and("broker.id=1\n").fixedBy(LintRule.K01))
                .singleElement()
                .asString()
                .contains("meta.properties");
        assertThat(COMBINED.and("broker.id=2\n").saidBy(LintRule.K01)).isEmpty();
        assertThat(COMBINED.and("broker.id=${env:ID}\n").saidBy(LintRule.K01)).isEmpty();
        assertThat(compose("apache/kafka:3.9.0", IDS).saidBy(LintRule.K01)).hasSize(1);
        assertThat(compose("confluentinc/cp-kafka:7.6.1", IDS).saidBy(LintRule.K01))
                .hasSize(1);
    }

    @Test
    void idsThatMayBeReplacedOrAreNotComparedAreNoError() {
        assertThat(
                        List.of(
                                compose("example/kafka:1.0", IDS),
                                compose("wurstmeister/kafka:2.13-2.8.1", IDS),
                                compose("debezium/kafka:3.2", "NODE_ID=2"),
                                compose("debezium/kafka:3.2", "NODE_ID=2, BROKER_ID=1"),
                                compose("bitnamilegacy/kafka:3.7", IDS + ", KAFKA_NODE_ID_COMMAND=hostname"),
                                compose("apache/kafka:3.9.0", IDS)
                                        .and("    command: sh -c 'unset KAFKA_BROKER_ID; /etc/kafka/docker/run'\n"),
                                compose("apache/kafka:3.9.0", IDS).and("    env_file: absent.env\n"),
                                compose("strimzi/kafka:0.39.0-kafka-3.6.1", "")
                                        .and(
                                                "    command: bin/kafka-server-start.sh config/kraft/server.properties --override broker.id=2\n")))
                .allSatisfy(file -> assertThat(file.saidBy(LintRule.K01)).isEmpty());
    }

    @Test
    void aMountedFileCountsOnlyIfKafkaIsStartedFromItUnchanged() {
        EditedFile mounted = compose("confluentinc/cp-kafka:7.6.1", "")
                .and("    volumes: ['./server.properties:/server.properties']\n");
        EditedFile started = mounted.and("    command: sh -c 'exec kafka-server-start /server.properties'\n");

        assertThat(rulesWithDifferentIds(started)).contains(LintRule.K01);
        assertThat(rulesWithDifferentIds(mounted)).doesNotContain(LintRule.K01);
        assertThat(rulesWithDifferentIds(started.with("exec", "sed -i /broker.id/d /server.properties; exec")))
                .doesNotContain(LintRule.K01);
        assertThat(rulesWithDifferentIds(started.with("properties'\n", "properties --override broker.id=2'\n")))
                .doesNotContain(LintRule.K01);
    }

    private static List<LintRule> rulesWithDifferentIds(EditedFile compose) {
        return ManifestLint.lint(List.of(
                        new ManifestFile(compose.name(), compose.text()),
                        new ManifestFile("server.properties", COMBINED.text() + "broker.id=1\n")))
                .findings()
                .stream()
                .map(LintFinding::rule)
                .toList();
    }

    @Test
    void theInterBrokerListenerIsSelectedByNameOrByProtocol() {
        assertThat(COMBINED.and("security.inter.broker.protocol=PLAINTEXT\n").saidBy(LintRule.K10))
                .containsExactly(
                        "inter.broker.listener.name and security.inter.broker.protocol are both set: Kafka does not start");
        assertThat(compose("apache/kafka:3.9.0", BOTH).saidBy(LintRule.K10)).hasSize(1);
        assertThat(compose("apache/kafka:3.9.0", "KAFKA_SECURITY_INTER_BROKER_PROTOCOL=PLAINTEXT")
                        .saidBy(LintRule.K10))
                .isEmpty();
        assertThat(compose("bitnamilegacy/kafka:3.4", BOTH.replace("KAFKA_", "KAFKA_CFG_"))
                        .saidBy(LintRule.K10))
                .isEmpty();
    }

    @Test
    void aDedicatedControllerHasNoListenerOfABroker() {
        assertThat(COMBINED.with("broker,controller", "controller").saidBy(LintRule.K10))
                .singleElement()
                .asString()
                .startsWith("a controller-only node has INTERNAL in listeners");
        assertThat(CONTROLLER.saidBy(LintRule.K10)).isEmpty();
        assertThat(compose("debezium/kafka:3.2", "NODE_ROLE=controller").saidBy(LintRule.K10))
                .isEmpty();
    }

    @Test
    void aDedicatedControllerMayNameItsOwnListenerForBrokersBeforeRelease4() {
        String variables = "KAFKA_PROCESS_ROLES=controller, KAFKA_LISTENERS=CONTROLLER://:9093,"
                + " KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER, KAFKA_INTER_BROKER_LISTENER_NAME=CONTROLLER";

        assertThat(CONTROLLER.with("name=INTERNAL", "name=CONTROLLER").verdicts())
                .contains("WARNING K10")
                .doesNotContain("ERROR K10");
        assertThat(compose("apache/kafka:3.9.0", variables).verdicts()).doesNotContain("ERROR K10");
        assertThat(compose("apache/kafka:4.0.0", variables).verdicts()).contains("ERROR K10");
    }

    @Test
    void aBrokerMayAdvertiseTheControllerListenerWithoutListeningOnIt() {
        EditedFile broker = COMBINED.with("broker,controller", "broker")
                .with("id=2", "id=4")
                .without(",CONTROLLER://:9093")
                .with("INTERNAL", "PLAINTEXT")
                .with("kafka-2:9092", "kafka-2:9092,CONTROLLER://kafka-2:9093");

        assertThat(broker.report().hasErrors()).isFalse();
        assertThat(broker.without("listeners=PLAINTEXT://:9092\n").report().hasErrors())
                .isFalse();
        assertThat(broker.with("CONTROLLER://", "OTHER://").saidBy(LintRule.K09))
                .hasSize(1);
    }

    @Test
    void anIpv4AndAnIpv6AddressMayShareAPort() {
        EditedFile shared = COMBINED.with("//:9092", "//10.0.0.2:9093").with("//:9093", "//[fd00::2]:9093");

        assertThat(shared.saidBy(LintRule.K10)).isEmpty();
        assertThat(shared.with("[fd00::2]", "10.0.0.3").saidBy(LintRule.K10)).hasSize(1);
        assertThat(shared.with("10.0.0.2", "kafka-2").saidBy(LintRule.K10)).hasSize(1);
        assertThat(COMBINED.with("//:9092", "//:0").with("//:9093", "//:0").saidBy(LintRule.K10))
                .isEmpty();
    }

    @Test
    void aControllerWithOnlyABrokerIdMustBeAmongTheVoters() {
        assertThat(COMBINED.with("node.id=2", "broker.id=4").saidBy(LintRule.K05))
                .hasSize(1);
        assertThat(COMBINED.with("node.id=2", "broker.id=2").saidBy(LintRule.K05))
                .isEmpty();
    }

    @Test
    void theInterBrokerProtocolMustBeInUpperCase() {
        EditedFile upperCase = COMBINED.with("inter.broker.listener.name=", "security.inter.broker.protocol=")
                .with("INTERNAL", "SSL");

        assertThat(upperCase.with("protocol=SSL", "protocol=ssl").fixedBy(LintRule.K34))
                .containsExactly("Use SSL");
        assertThat(upperCase.saidBy(LintRule.K34)).isEmpty();
    }

    @Test
    void aDedicatedControllerMustEnableTheMechanismOfTheBrokersToo() {
        EditedFile sasl =
                CONTROLLER.with("INTERNAL:PLAINTEXT", "INTERNAL:SASL_SSL").and("sasl.enabled.mechanisms=PLAIN\n");

        assertThat(sasl.saidBy(LintRule.K10)).hasSize(1);
        assertThat(sasl.and("sasl.mechanism.inter.broker.protocol=PLAIN\n").saidBy(LintRule.K10))
                .isEmpty();
    }

    @Test
    void aLoneFileIsCheckedForItsValuesButNotForMissingKeys() {
        assertThat(COMBINED.without("node.id=2\n").report().hasErrors()).isFalse();
        assertThat(COMBINED.and("num.partitions=0\n").report().hasErrors()).isTrue();
        assertThat(COMBINED.and("num.partitions=three\n").report().hasErrors()).isTrue();
    }
}
