// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** StatefulSets as they are found: what stops a pod, and what does it no harm. */
class PodCasesTest {
    @Test
    void onePodFindsItsOwnNameBeforeItIsReady() {
        EditedFile one = EditedFile.found("k20-one-replica.yaml");

        assertThat(one.saidBy(LintRule.K20)).isEmpty();
        assertThat(one.with("replicas: 1", "replicas: 3")
                        .with(
                                "serviceName: kafka-headless",
                                "podManagementPolicy: Parallel\n  serviceName: kafka-headless")
                        .saidBy(LintRule.K20))
                .singleElement()
                .asString()
                .endsWith("the cluster never starts");
    }

    @Test
    void withZooKeeperBrokersNeedNotFindEachOtherToBecomeReady() {
        assertThat(EditedFile.found("k20-zookeeper.yaml").saidBy(LintRule.K20)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"service-named-kafka.yaml", "service-named-kafka-zookeeper.yaml"})
    void aServiceNamedKafkaStopsConfluentsImage(String name) {
        EditedFile named = EditedFile.found(name);

        assertThat(named.verdicts()).contains("ERROR K21");
        assertThat(named.saidBy(LintRule.K21)).singleElement().asString().contains("KAFKA_PORT", "exit at startup");
        assertThat(named.with(
                                "metadata:\n  name: kafka\nspec:\n  selector",
                                "metadata:\n  name: events\nspec:\n  selector")
                        .saidBy(LintRule.K21))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"bitnamilegacy/kafka:3.7.1, ''", "apache/kafka:4.1.0, WARNING", "wurstmeister/kafka:2.13-2.8.1, ERROR"})
    void whatItDoesToOthersDependsOnTheImage(String image, String severity) {
        assertThat(EditedFile.found("service-named-kafka-zookeeper.yaml")
                        .with("confluentinc/cp-kafka:7.6.1", image)
                        .findings())
                .filteredOn(finding -> finding.rule() == LintRule.K21)
                .extracting(finding -> finding.severity().name())
                .containsExactlyElementsOf(severity.isEmpty() ? java.util.List.of() : java.util.List.of(severity));
    }

    @ParameterizedTest
    @CsvSource({"'', ERROR K19", "timeoutSeconds: 4, ERROR K19", "timeoutSeconds: 15, WARNING K19"})
    void aJvmDoesNotAnswerInOneSecond(String timeout, String verdict) {
        String delay = "            initialDelaySeconds: 60\n";

        assertThat(EditedFile.found("probe-of-one-second.yaml")
                        .with(delay, delay + (timeout.isEmpty() ? "" : "            " + timeout + "\n"))
                        .verdicts())
                .contains(verdict);
    }

    @Test
    void aClaimBesideTheRecordsKeepsNothing() {
        EditedFile beside = EditedFile.found("claim-beside-the-data.yaml");

        assertThat(beside.fixedBy(LintRule.K17))
                .containsExactly(LintRemedies.afterDrain(
                        "set KAFKA_CFG_LOG_DIRS=/tmp/kafka/records, or mount the volume at /bitnami/kafka"));
        assertThat(beside.saidBy(LintRule.K09))
                .as("a pod of a set knows its own name")
                .isEmpty();
        assertThat(beside.with("mountPath: /tmp/kafka", "mountPath: /bitnami/kafka")
                        .saidBy(LintRule.K17))
                .isEmpty();
    }

    @Test
    void theOnlyNodeMayVoteAtLocalhost() {
        EditedFile one = EditedFile.found("voter-at-localhost.yaml");
        String quorum = "{name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: \"0@localhost:9093\"}";

        assertThat(one.saidBy(LintRule.K05)).isEmpty();
        assertThat(one.with(quorum, quorum.replace("localhost:9093", "localhost:9092"))
                        .saidBy(LintRule.K05))
                .hasSize(1);
        assertThat(EditedFile.compose()
                        .with("1@kafka-1:9093", "1@localhost:9093")
                        .saidBy(LintRule.K28))
                .as("others look for it")
                .hasSize(1);
    }
}
