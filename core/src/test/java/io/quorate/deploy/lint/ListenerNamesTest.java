// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Kafka ignores the letter case of listener names everywhere but in {@code controller.listener.names}. */
class ListenerNamesTest {
    static final EditedFile COMBINED = EditedFile.properties(
            "process.roles=broker,controller",
            "node.id=2",
            "log.dirs=/data/kafka",
            "controller.quorum.voters=1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093",
            "controller.listener.names=CONTROLLER",
            "listeners=INTERNAL://:9092,CONTROLLER://:9093",
            "advertised.listeners=INTERNAL://kafka-2:9092",
            "inter.broker.listener.name=INTERNAL",
            "listener.security.protocol.map=INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT");

    @Test
    void theMapMayDifferInCaseAndSpacingButNotInNames() {
        assertThat(COMBINED.with("map=INTERNAL:", "map=internal : ").saidBy(LintRule.K10))
                .isEmpty();
        assertThat(COMBINED.with("CONTROLLER://", "controller://").saidBy(LintRule.K10))
                .isEmpty();
        assertThat(COMBINED.with("map=INTERNAL:", "map=inside:").saidBy(LintRule.K10))
                .hasSize(1);
    }

    @Test
    void anAdvertisedListenerMayDifferInCase() {
        assertThat(COMBINED.with("INTERNAL://kafka", "internal://kafka").saidBy(LintRule.K09))
                .isEmpty();
        assertThat(COMBINED.with("INTERNAL://kafka", "inside://kafka").saidBy(LintRule.K09))
                .hasSize(1);
    }

    @Test
    void aControllerMustNameItsListenerInUpperCase() {
        EditedFile lowerCase = COMBINED.with("CONTROLLER", "controller");

        assertThat(lowerCase.fixedBy(LintRule.K10)).containsExactly("Set controller.listener.names=CONTROLLER");
        assertThat(lowerCase.with("broker,controller", "broker").saidBy(LintRule.K10))
                .isEmpty();
    }

    @Test
    void theInterBrokerListenerAndItsProtocolAreFoundInAnyCase() {
        EditedFile lowerCase = COMBINED.with("name=INTERNAL", "name=internal");

        assertThat(lowerCase.saidBy(LintRule.K10)).isEmpty();
        assertThat(lowerCase.with("name=internal", "name=controller").saidBy(LintRule.K10))
                .hasSize(1);
        assertThat(lowerCase
                        .with("INTERNAL:PLAINTEXT", "INTERNAL:sasl_ssl")
                        .and("sasl.enabled.mechanisms=PLAIN\n")
                        .saidBy(LintRule.K10))
                .singleElement()
                .asString()
                .contains("GSSAPI");
    }

    @Test
    void aReferenceStillEqualsItself() {
        assertThat(COMBINED.with("CONTROLLER", "${quorum}").saidBy(LintRule.K10))
                .isEmpty();
    }
}
