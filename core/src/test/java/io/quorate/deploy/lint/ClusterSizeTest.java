// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An advice must be one that the cluster at hand can bear. */
class ClusterSizeTest {
    private static final String OFFSETS = "      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1\n";
    private static final String TRANSACTIONS =
            "      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1\n      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1\n";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "process.roles=broker\ncontroller.quorum.voters=9@c.example.com:9093\nnode.id=",
                "process.roles=broker\ncontroller.quorum.bootstrap.servers=c.example.com:9093\nnode.id=",
                "zookeeper.connect=z.example.com:2181\nbroker.id="
            })
    void propertiesFilesGiveALowerBoundOfBrokers(String start) {
        assertThat(lintProperties(start, 1, 1, 2, 3)).contains("ERROR K13");
        assertThat(lintProperties(start, 1, 1, 1, 1)).doesNotContain("K13");
        assertThat(lintProperties(start, 1, 1)).doesNotContain("K13", "K14");
        assertThat(lintProperties(start, 4, 1, 2, 3)).doesNotContain("K13", "K14");
    }

    private static String lintProperties(String start, int replicas, int... ids) {
        return ManifestLint.lint(IntStream.range(0, ids.length)
                        .mapToObj(index -> new ManifestFile(
                                index + "/server.properties",
                                start + ids[index] + "\nlog.dirs=/data\noffsets.topic.replication.factor=" + replicas))
                        .toList())
                .describe();
    }

    @Test
    void oneBrokerIsToldOnceThatItIsAlone() {
        EditedFile one = EditedFile.found("one-broker-zookeeper.yml");

        assertThat(one.verdicts()).containsExactly("WARNING K12");
        assertThat(one.saidBy(LintRule.K12)).first().asString().startsWith("there is one broker: ");
        assertThat(one.fixedBy(LintRule.K12)).noneMatch(fix -> fix.contains("="));
    }

    @Test
    void threeReplicasOnOneBrokerAreNone() {
        EditedFile followed = EditedFile.found("advice-followed.yml");

        assertThat(followed.verdicts()).containsExactly("WARNING K12", "ERROR K32");
        assertThat(followed.fixedBy(LintRule.K32))
                .containsExactly(
                        "Run 3 brokers, or set KAFKA_DEFAULT_REPLICATION_FACTOR=1 and KAFKA_MIN_INSYNC_REPLICAS=1");
        assertThat(followed.with("REPLICATION_FACTOR: 3", "REPLICATION_FACTOR: 1")
                        .with("KAFKA_MIN_INSYNC_REPLICAS: 2", "KAFKA_MIN_INSYNC_REPLICAS: 1")
                        .verdicts())
                .containsExactly("WARNING K12");
    }

    @Test
    void twoReplicasInSyncAreTooManyForOneBroker() {
        EditedFile one = EditedFile.found("one-broker-zookeeper.yml")
                .with(OFFSETS, OFFSETS + "      KAFKA_MIN_INSYNC_REPLICAS: 2\n");

        assertThat(one.verdicts()).containsExactly("WARNING K12", "ERROR K11");
        assertThat(one.fixedBy(LintRule.K11))
                .containsExactly("Set KAFKA_MIN_INSYNC_REPLICAS=1" + LintRemedies.STORED_MIN_ISR);
    }

    @Test
    void transactionsNeedAsManyBrokersAsGroups() {
        EditedFile one = EditedFile.found("transactions-one-broker.yml");
        String fix =
                "Set KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR=1 and KAFKA_TRANSACTION_STATE_LOG_MIN_ISR=1, or run"
                        + " 3 brokers";

        assertThat(one.verdicts()).contains("ERROR K14");
        assertThat(one.fixedBy(LintRule.K14)).containsExactly(fix);
        assertThat(one.without(OFFSETS).fixedBy(LintRule.K14))
                .as("one default is the cause of both")
                .containsExactly(fix.replace("Set ", "Set KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1, "));
        assertThat(one.with("TOPIC_REPLICATION_FACTOR: 1", "TOPIC_REPLICATION_FACTOR: 2")
                        .fixedBy(LintRule.K14))
                .as("what somebody has set is a cause of its own")
                .containsExactlyInAnyOrder(fix, "Set KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1, or run 2 brokers");
        assertThat(one.with(OFFSETS, OFFSETS + TRANSACTIONS).saidBy(LintRule.K14))
                .isEmpty();
    }

    @Test
    void beforeKafka37TheMinimumInSyncCountsEvenIfThereAreFewerReplicas() {
        String factor = "      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1\n";
        EditedFile old = EditedFile.found("transactions-one-broker.yml").with(OFFSETS, OFFSETS + factor);

        assertThat(old.fixedBy(LintRule.K14))
                .containsExactly(
                        "Set KAFKA_TRANSACTION_STATE_LOG_MIN_ISR=1"
                                + "; then also set min.insync.replicas on __transaction_state with configs(), because an existing topic keeps its value");
        assertThat(old.with("cp-kafka:7.6.1", "cp-kafka:7.7.0").saidBy(LintRule.K14))
                .isEmpty();
    }

    @Test
    void ofAClusterThatMayBeBiggerTheAdviceSaysForWhomItIs() {
        assertThat(EditedFile.properties("process.roles=broker", "node.id=4", "log.dirs=/data/a")
                        .fixedBy(LintRule.K12))
                .hasSize(2)
                .allMatch(fix -> fix.startsWith("If there are three brokers or more, set "));
    }

    @Test
    void theAdviceForThreeReplicasNamesTheOffsetsTopicUnlessK13Does() {
        String offsets = "offsets.topic.replication.factor=";
        EditedFile lone = EditedFile.properties("process.roles=broker", "node.id=4", "log.dirs=/data", offsets + 1);
        EditedFile ofThree = lone.and("transaction.state.log.replication.factor=3\n");

        assertThat(lone.fixedBy(LintRule.K12)).anyMatch(fix -> fix.contains(offsets + 3));
        assertThat(ofThree.fixedBy(LintRule.K13)).anyMatch(fix -> fix.contains(offsets + 3));
        assertThat(ofThree.fixedBy(LintRule.K12)).noneMatch(fix -> fix.contains(offsets));
    }

    @Test
    void whatConcernsAllNodesStandsOnce() {
        EditedFile same = EditedFile.found("same-address.yml");

        assertThat(same.saidBy(LintRule.K09))
                .containsExactly(
                        "3 brokers advertise kafka1:9092: clients reach a partition's leader only by chance (kafka1,"
                                + " kafka2, kafka3)");
        assertThat(same.with("kafka1:9092,OUT://localhost:29092", "kafka2:9092,OUT://localhost:29092")
                        .with("kafka1:9092,OUT://localhost:39092", "kafka3:9092,OUT://localhost:39092")
                        .findings())
                .isEmpty();
    }
}
