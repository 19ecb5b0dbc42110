// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressSyntaxRulesTest {
    private static final String ENV = "          env:\n";
    private static final String ADVERTISED = "CLIENT://$(POD_NAME).kafka-nodes:9092";

    private static EditedFile advertising(String address) {
        return EditedFile.kubernetes().with(ADVERTISED, "\"CLIENT://" + address + "\"");
    }

    private static EditedFile withScript(EditedFile file, String script) {
        return file.with(
                ENV, "          command:\n            - sh\n            - -c\n            - '" + script + "'\n" + ENV);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$(hostname -f):9092",
                "$HOSTNAME.kafka-nodes:9092",
                "$(POD_NAME).kafka-nodes:$((9092 + 0))",
                "$$(POD_NAME).kafka-nodes:9092",
                "${HOSTNAME}.kafka-nodes:9092",
                "$(UNDEFINED).kafka-nodes:9092"
            })
    void whatNobodyExpandsInAPodIsReportedOnce(String address) {
        assertThat(advertising(address).verdicts()).containsExactly("ERROR K02");
    }

    @Test
    void votersAndIdsAreNotExpandedEither() {
        assertThat(EditedFile.kubernetes().with("0@kafka-0.", "0@$HOSTNAME.").verdicts())
                .containsExactly("ERROR K02");
        assertThat(EditedFile.kubernetes()
                        .with(
                                "valueFrom:\n                fieldRef:\n                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']",
                                "value: $((ORDINAL + 1))")
                        .verdicts())
                .containsExactly("ERROR K02");
    }

    @Test
    void theRemediesPass() {
        assertThat(advertising("$(POD_NAME).kafka-nodes:9092").verdicts()).isEmpty();
        assertThat(withScript(
                                advertising("$(hostname -f):9092"),
                                "export KAFKA_ADVERTISED_LISTENERS=CLIENT://$HOSTNAME.kafka-nodes:9092; exec /etc/kafka/docker/run")
                        .verdicts())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "export A=1 KAFKA_ADVERTISED_LISTENERS=$ADDRESS; exec /etc/kafka/docker/run",
                "eval \"$PREPARE\"; exec /etc/kafka/docker/run",
                "export $(cat /shared/variables); exec /etc/kafka/docker/run",
                ". /scripts/prepare.sh; exec /etc/kafka/docker/run",
                "exec /scripts/start.sh"
            })
    void aValueThatAScriptMayReplaceIsUnknown(String script) {
        for (String address : List.of("$(hostname -f):9092", "$(POD_NAME).kafka-nodes:PORT")) {
            assertThat(withScript(advertising(address), script).rules()).doesNotContain(LintRule.K02, LintRule.K34);
        }
    }

    @Test
    void aScriptThatLeavesTheValueAloneHidesNothing() {
        assertThat(withScript(
                                advertising("$HOSTNAME:9092"),
                                "export KAFKA_NODE_ID=${HOSTNAME##*-}; exec /etc/kafka/docker/run")
                        .verdicts())
                .containsExactly("ERROR K02");
    }

    @ParameterizedTest
    @ValueSource(strings = {"wurstmeister/kafka:2.13-2.8.1", "example.com/own:1"})
    void anotherImageMayReplaceTheValue(String image) {
        for (String address : List.of("$(hostname -f):9092", "_{HOSTNAME_COMMAND}:9092", "kafka:PORT")) {
            assertThat(advertising(address).with("apache/kafka:4.3.1", image).rules())
                    .doesNotContain(LintRule.K02, LintRule.K34);
        }
    }

    @Test
    void configProvidersAndUnreadVariablesAreUnknown() {
        assertThat(advertising("${env:HOSTNAME}:9092").verdicts()).isEmpty();
        assertThat(advertising("$(POD_NAME).kafka-nodes:$(PORT)")
                        .with(ENV, "          envFrom: [{secretRef: {name: site}}]\n" + ENV)
                        .verdicts())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafka-2:port", "kafka-2:9092x", "kafka-2:", "kafka-2", "<your host>:9092"})
    void aListenerThatKafkaCannotParseIsReported(String address) {
        assertThat(ListenerNamesTest.COMBINED
                        .with("//kafka-2:9092", "//" + address)
                        .saidBy(LintRule.K34))
                .singleElement()
                .asString()
                .contains("INTERNAL://" + address, "does not start");
        assertThat(advertising(address).rules()).contains(LintRule.K34);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[fd00::2]:9092",
                "kafka_2:9092",
                ":9092",
                "kafka-2:$PORT",
                "kafka-2:${env:PORT}",
                "{{ host }}:9092",
                "kafka-2:@PORT@",
                "kafka-2:%PORT%",
                "kafka-2:__PORT__"
            })
    void aFileMayHaveAnyHostOrBeATemplate(String address) {
        assertThat(ListenerNamesTest.COMBINED
                        .with("//kafka-2:9092", "//" + address)
                        .rules())
                .doesNotContain(LintRule.K02, LintRule.K34);
    }

    @Test
    void theImageOfAnEnvFileMayReplaceTheValue() {
        EditedFile file = new EditedFile("kafka.env", "KAFKA_NODE_ID=1\nKAFKA_LISTENERS=PLAINTEXT://:PORT\n");

        assertThat(file.notRead()).isEmpty();
        assertThat(file.rules()).doesNotContain(LintRule.K34);
    }

    @Test
    void thePortOfAVoterMustBeANumber() {
        assertThat(ListenerNamesTest.COMBINED
                        .with("kafka-3:9093", "kafka-3:port")
                        .saidBy(LintRule.K05))
                .singleElement()
                .asString()
                .contains("is not id@host:port");
    }
}
