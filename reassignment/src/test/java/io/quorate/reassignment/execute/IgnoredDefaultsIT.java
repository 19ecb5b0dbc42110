// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.topic.Risk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** KAFKA-20890: broker 2 rejects the cluster's defaults when it restarts. */
@Tag("full")
class IgnoredDefaultsIT {
    private static final String FETCHERS = "num.replica.fetchers";
    private static final String FINDING = "cluster-defaults-ignored";
    private static final String BUG = "KAFKA-20890";

    @ParameterizedTest
    @ValueSource(strings = {"3.9.2", KafkaDistribution.CURRENT})
    void healthPlansAndRunsNoticeItAndTheRemedyWorks(String release) throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .version(release)
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            assertThat(set(quorate, "log.retention.ms", "2592000000")).doesNotContain(BUG);
            assertThat(set(quorate, FETCHERS, "2")).doesNotContain(BUG);
            assertThat(set(quorate, FETCHERS, "4", Risk.DATA_LOSS)).contains(BUG);
            writeOldRecord(cluster);
            assertThat(quorate.health().findingIds()).doesNotContain(FINDING);
            Reassignments moves = Reassignments.of(quorate).throttle(DataRate.ofMegabytesPerSecond(50));
            var replace = ReassignmentRequest.of(ReassignmentGoal.replaceBroker(1, 2));
            var earlier = moves.plan(replace);

            cluster.stop(2);
            cluster.start(2);

            Await.until(() -> assertThat(quorate.health().describe())
                    .contains(FINDING, "broker 2 does not use", "log.retention.ms")
                    .doesNotContain("broker 1 does not use"));
            assertThat(moves.plan(replace).describe()).contains("would delete", BUG);
            assertThatThrownBy(() ->
                            moves.start(earlier).await(Duration.ofMinutes(1)).requireSuccess())
                    .hasMessageContainingAll("would delete", BUG);

            assertThat(set(quorate, FETCHERS, "2")).doesNotContain(BUG);
            assertThat(quorate.health().findingIds()).doesNotContain(FINDING);
            moves.start(earlier).await(Duration.ofMinutes(2)).requireSuccess();
        }
    }

    private static String set(Quorate quorate, String key, String value, Risk... accepted) {
        var plan = quorate.configs().plan(ConfigUpdate.of(Configs.cluster()).set(key, value));
        quorate.configs().apply(plan, accepted).requireSuccess();
        return plan.describe();
    }

    private static void writeOldRecord(TestCluster cluster) throws Exception {
        cluster.admin()
                .createTopics(List.of(
                        new NewTopic("audit", Map.of(0, List.of(1))).configs(Map.of("min.insync.replicas", "1"))))
                .all()
                .get();
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            long time = System.currentTimeMillis() - Duration.ofDays(10).toMillis();
            producer.send(new ProducerRecord<>("audit", 0, time, "key", "paid")).get();
        }
    }
}
