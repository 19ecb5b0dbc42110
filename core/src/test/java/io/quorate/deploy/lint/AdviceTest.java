// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whoever follows all advice is done: no advice leads to the next finding. What one broker cannot be is told, and no more. */
class AdviceTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "transactions-one-broker.yml",
                "advice-followed.yml",
                "apache-default-directory.yml",
                "one-broker-zookeeper.yml",
                "wurstmeister-directory-by-host-name.yml"
            })
    void adviceForOneBrokerEnds(String name) {
        EditedFile followed = Advice.followed(EditedFile.found(name));

        assertThat(followed.verdicts()).as(followed.report().describe()).isSubsetOf("WARNING K08", "WARNING K12");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bitnami-three.yml"})
    void adviceForThreeBrokersLeavesNothing(String name) {
        EditedFile followed = Advice.followed(EditedFile.found(name));

        assertThat(followed.findings()).as(followed.report().describe()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/var/lib/kafka/data", "/tmp/kraft-combined-logs"})
    void adviceForTheDefaultsOfAnImageKeepsThem(String mount) {
        EditedFile followed = Advice.followed(oneNode("apache/kafka:4.4.0", mount));

        assertThat(followed.verdicts()).as(followed.report().describe()).containsExactly("WARNING K08");
        assertThat(Advice.properties(followed)).containsEntry("log.dirs", mount);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/mnt/shared/config", "/mnt/shared/config/server.properties"})
    void theDefaultsAreNotAdvisedBesideAFileThatWasNotRead(String mount) {
        assertThat(oneNode("apache/kafka:4.4.0", mount).fixedBy(LintRule.K15))
                .singleElement()
                .asString()
                .doesNotContain("KAFKA_NODE_ID");
    }

    @ParameterizedTest
    @ValueSource(strings = {"apache/kafka:4.4.0", "confluentinc/cp-kafka:7.9.1"})
    void missingRolesDoNotHideTheReplicationFactor(String image) {
        EditedFile file = oneNode(image, "/var/lib/kafka/data").and("      KAFKA_LOG_DIRS: /var/lib/kafka/data\n");

        assertThat(file.verdicts()).contains("ERROR K04", "ERROR K14").doesNotContain("ERROR K05");
        assertThat(Advice.properties(Advice.followed(file))).containsEntry("offsets.topic.replication.factor", "1");
        assertThat(file.and("    env_file: elsewhere.env\n").rules()).doesNotContain(LintRule.K14);
    }

    @Test
    void aWrongVoterIdDoesNotHideTheReplicationFactor() {
        EditedFile file = EditedFile.found("apache-default-directory.yml")
                .without("      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1\n");

        assertThat(file.with("1@kafka:", "0@127.0.0.1:").rules()).contains(LintRule.K05, LintRule.K14);
        assertThat(file.with("1@kafka:9093", "1@kafka:9093,2@10.0.0.2:9093").rules())
                .doesNotContain(LintRule.K14);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_CFG_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 4",
                "KAFKA_CFG_TRANSACTION_STATE_LOG_MIN_ISR: 2",
                "KAFKA_CFG_DEFAULT_REPLICATION_FACTOR: 4"
            })
    void oneWrongNumberHidesNoOther(String variable) {
        EditedFile file = EditedFile.found("bitnami-three.yml")
                .with("    environment:\n", "    environment:\n      " + variable + "\n");
        EditedFile followed =
                Advice.followed(new EditedFile(file.name(), file.text().replaceAll("(/kafka):[\\d.]+", "$1:3.6.2")));

        assertThat(followed.findings()).as(followed.report().describe()).isEmpty();
    }

    private static EditedFile oneNode(String image, String mount) {
        return new EditedFile("compose.yaml", """
                services:
                  kafka:
                    image: %s
                    volumes: ["data:%s"]
                    environment:
                      CLUSTER_ID: q1Sh-9_ISia_zwGINzRvyQ
                """.formatted(image, mount));
    }
}
