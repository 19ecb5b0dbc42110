// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Images that start from Kafka's sample files, or do not look at their variables: see {@code images.properties}. */
class OtherImagesTest {
    private static EditedFile compose(String image, String more) {
        return new EditedFile("compose.yaml", "services:\n  kafka:\n    image: " + image + "\n" + more);
    }

    @Test
    void debeziumRunsInKRaftModeIfThereIsAClusterIdAndAlwaysFromRelease32On() {
        String id = "    environment: [CLUSTER_ID=q1Sh-9_ISia_zwGINzRvyQ, NODE_ID=4]\n";

        assertThat(compose("debezium/kafka:2.7", id).report().nodes())
                .singleElement()
                .asString()
                .contains("id 4, broker,controller");
        assertThat(compose("debezium/kafka:3.2", "").report().nodes().getFirst())
                .contains("id 1, broker,controller");
        assertThat(compose("debezium/kafka:2.7", "").report().nodes().getFirst())
                .contains("id 1, broker with ZooKeeper");
    }

    @Test
    void whatDebeziumOverwritesDoesHarmOnlyIfItSaysSomethingElse() {
        EditedFile one =
                compose("debezium/kafka:2.7", "    environment: [ZOOKEEPER_CONNECT=zookeeper, KAFKA_BROKER_ID=1]\n");

        assertThat(one.saidBy(LintRule.K25)).isEmpty();
        assertThat(one.with("BROKER_ID=1", "BROKER_ID=2").fixedBy(LintRule.K25))
                .containsExactly(
                        "For a new node, use BROKER_ID; an existing node must keep the value that it runs with");
    }

    @Test
    void strimzisImageStartsFromTheSampleThatItsCommandNames() {
        EditedFile sample = compose(
                "quay.io/strimzi/kafka:0.39.0-kafka-3.6.1",
                "    command: [sh, -c, exec bin/kafka-server-start.sh config/kraft/server.properties]\n");

        assertThat(sample.report().nodes().getFirst()).contains("broker,controller");
        assertThat(sample.verdicts())
                .as("all that it does not set is known")
                .contains("WARNING K15")
                .doesNotContain("ERROR K14", "WARNING K25");
        assertThat(sample.with("config/kraft/server", "/own/server").verdicts())
                .as("nobody knows that file")
                .doesNotContain("WARNING K15");
        assertThat(compose("strimzi/kafka:0.39.0-kafka-3.6.1", "").notRead())
                .as("it starts nothing by itself")
                .hasSize(1);
        assertThat(compose("apache/kafka:3.9.0", "    command: bin/kafka-server-start.sh config/server.properties\n")
                        .report()
                        .nodes()
                        .getFirst())
                .as("other images have other files there")
                .contains("roles unknown");
    }

    @Test
    void anImageWithItsOwnZooKeeperIsAWholeCluster() {
        assertThat(compose("lensesio/fast-data-dev:3.6.1", "").saidBy(LintRule.K12))
                .singleElement()
                .asString()
                .startsWith("there is one broker");
    }

    @Test
    void noVolumeIsToBeMountedInATemporaryDirectory() {
        assertThat(compose("apache/kafka:4.1.0", "    environment: [KAFKA_NODE_ID=1]\n")
                        .fixedBy(LintRule.K28))
                .containsExactly(LintRemedies.afterMove("mount a named volume at /var/lib/kafka/data"));
    }

    @Test
    void whatSomebodyHasSetForInternalTopicsIsOneCauseEach() {
        String offsets = "      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: ";
        String transactions = "      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: ";
        String minIsr = "      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1";
        String share = "      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 3";
        EditedFile one = EditedFile.found("transactions-one-broker.yml");

        assertThat(one.with(offsets + 1, String.join("\n", offsets + 3, transactions + 3))
                        .saidBy(LintRule.K14))
                .hasSize(2);
        assertThat(one.with(offsets + 1, String.join("\n", offsets + 1, transactions + 1, minIsr, share))
                        .verdicts())
                .contains("ERROR K14");
    }

    @Test
    void propertiesMayHaveBytesThatMeanNothing() {
        assertThat(EditedFile.properties("# K\uFFFDln", "process.roles=broker", "node.id=1")
                        .notRead())
                .isEmpty();
    }
}
