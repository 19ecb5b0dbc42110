// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.quorate.Quorate;
import io.quorate.cluster.Observed;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.testkit.cluster.Endpoint;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What real nodes say of their software, and the plan that follows. */
@Tag("full")
class UpgradeObserverIT {
    private static final KafkaVersion TARGET = KafkaVersion.of("4.3.1");

    @Test
    void knowsAPinnedZookeeperBrokerAndPlansTwoRolls() {
        try (TestCluster cluster = TestCluster.builder()
                .version("2.8.2")
                .nodes(1)
                .timeouts(Timeouts.KAFKA_DEFAULTS) // a session of 2 s does not outlive a busy machine
                .property("inter.broker.protocol.version", "2.1")
                .start()) {
            UpgradeSurvey survey = UpgradeObserver.builder(Quorate.using(cluster.admin()))
                    .build()
                    .observe();
            int node = cluster.nodes().getFirst().nodeId();

            UpgradePlan plan = UpgradePlanner.targeting(
                            UpgradeRequest.to(KafkaVersion.of("3.9.2")).build())
                    .plan(survey);

            assertThat(survey.era()).isEqualTo(Era.ZOOKEEPER);
            assertThat(survey.versions().get(node))
                    .extracting(DetectedVersion::line)
                    .isEqualTo(java.util.Optional.of(ReleaseLine.of("2.8")));
            assertThat(survey.zookeeperController()).hasValue(node);
            assertThat(plan.rolls().stream().map(roll -> roll.change().describe()))
                    .containsExactly("set inter.broker.protocol.version=2.1", "remove inter.broker.protocol.version");

            UpgradeSurvey withLifecycle = UpgradeObserver.builder(Quorate.using(cluster.admin()))
                    .lifecycle(refusingEveryChange())
                    .build()
                    .observe(plan.request());
            UpgradePlan blocked = UpgradePlanner.targeting(plan.request()).plan(withLifecycle);

            assertThat(blocked.isExecutable()).isFalse();
            assertThat(blocked.describe())
                    .contains(
                            "Cannot set inter.broker.protocol.version=2.1",
                            "Cannot remove inter.broker.protocol.version");
        }
    }

    private static BrokerLifecycle refusingEveryChange() {
        return (BrokerLifecycle) Proxy.newProxyInstance(
                BrokerLifecycle.class.getClassLoader(),
                new Class<?>[] {BrokerLifecycle.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "status" -> NodeStatus.running((Integer) arguments[0], "1", java.util.Optional.empty());
                    case "changeObstacles" ->
                        ((Map<?, ?>) arguments[0])
                                .values().stream()
                                        .map(change -> "Cannot " + ((ConfigChange) change).describe())
                                        .toList();
                    default -> InvocationHandler.invokeDefault(self, method, arguments);
                });
    }

    @Test
    void knowsAControllerThatAdminCannotReach() {
        // metadata.version 14 is below 3.7-IV0: no controller answers Admin.
        try (TestCluster cluster = TestCluster.builder()
                .version("3.6.2")
                .layout(Layout.SEPARATE)
                .controllers(1)
                .brokers(1)
                .start()) {
            UpgradeSurvey survey = UpgradeObserver.builder(Quorate.using(cluster.admin()))
                    .build()
                    .observe();

            UpgradePlan plan =
                    UpgradePlanner.targeting(UpgradeRequest.to(TARGET).build()).plan(survey);

            assertThat(survey.versions().values())
                    .extracting(DetectedVersion::describe)
                    .containsOnly("3.6.x")
                    .hasSize(2);
            assertThat(survey.migratingControllers()).isEqualTo(Observed.present(Set.of()));
            assertThat(plan.path().isOpen()).isTrue();
            assertThat(plan.nodeIds()).hasSize(2);
        }
    }

    @Test
    void seesAMixedClusterAndEverythingThatStandsInTheWay() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .version("3.9.2")
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2).withVersion("4.2.1"))
                .node(NodeSpec.broker(3).withVersion("4.2.0"))
                .property("transaction.state.log.num.partitions", "2")
                .start()) {
            cluster.admin()
                    .createTopics(List.of(
                            new NewTopic("alone", Map.of(0, List.of(1))).configs(Map.of("min.insync.replicas", "1")),
                            new NewTopic("__transaction_state", Map.of(0, List.of(2), 1, List.of(3)))
                                    .configs(Map.of("min.insync.replicas", "1", "cleanup.policy", "compact"))))
                    .all()
                    .get(30, java.util.concurrent.TimeUnit.SECONDS);
            // Any broker may be asked, and each hears of the topic in its own time.
            ClusterWatch.using(ClusterObserver.builder(cluster.admin()).build())
                    .inARow(4)
                    .await(
                            ClusterConditions.topicsExist(Set.of("alone"))
                                    .and(ClusterConditions.everyIsrFull("alone"::equals))
                                    .and(ClusterConditions.brokersOnline(Set.of(1, 2, 3))),
                            Duration.ofMinutes(1));
            transactional(cluster, "idle").close();
            askAsAnOldClient(cluster.node(1).clientEndpoint().orElseThrow());
            UpgradeSurvey survey = UpgradeObserver.builder(Quorate.using(cluster.admin()))
                    .lifecycle(new TestClusterLifecycle(cluster))
                    .target(TARGET)
                    .build()
                    .observe();

            UpgradePlan plan =
                    UpgradePlanner.targeting(UpgradeRequest.to(TARGET).build()).plan(survey);

            assertThat(survey.oldClients())
                    .containsEntry(
                            1,
                            Observed.present(
                                    List.of("an unidentified client sent ListOffsets requests of version 0 (1)")))
                    .containsEntry(2, Observed.present(List.of()));
            assertThat(survey.versions().get(1))
                    .extracting(DetectedVersion::describe)
                    .isEqualTo("3.9.2");
            assertThat(survey.versions().get(2))
                    .extracting(DetectedVersion::describe)
                    .isEqualTo("4.2.1");
            assertThat(survey.hangingTransactions()).isEqualTo(Observed.present(List.of()));
            assertThat(survey.traffic().isComplete()).isTrue();
            assertThat(survey.groups().isComplete()).isTrue();
            assertThat(plan.preflight().blocking())
                    .extracting(PreflightFinding::check)
                    .contains(PreflightCheck.VERSIONS, PreflightCheck.REDUNDANCY, PreflightCheck.QUORUM);
            assertThat(plan.finalization()).isNotEmpty();
            assertThat(plan.describe()).contains("alone has 1 replica and");

            // Transactional id "b" belongs to partition 0, so to the broker with 4.2.1; "a" to the one with 4.2.0.
            assertThat(planTo("4.2.1", survey)).doesNotContain("KAFKA-20322");
            commit(cluster, "b");
            commit(cluster, "b"); // begins only once the markers of the first are written
            assertThat(planTo("4.2.0", survey)).contains("known-issues FAILED", "KAFKA-20322");
            assertCommitCannotReachTheOlderBroker(cluster, "a");
        }
    }

    private static String planTo(String release, UpgradeSurvey survey) {
        return UpgradePlanner.targeting(
                        UpgradeRequest.to(KafkaVersion.of(release)).build())
                .plan(survey)
                .describe();
    }

    private static void assertCommitCannotReachTheOlderBroker(TestCluster cluster, String id) throws Exception {
        commit(cluster, id);
        ClusterWatch.using(ClusterObserver.builder(cluster.admin()).build())
                .await(
                        state -> contentOf(cluster.node(1).logFile().toFile(), StandardCharsets.UTF_8)
                                        .contains("WRITE_TXN_MARKERS")
                                ? List.of()
                                : List.of("broker 1 has not refused the markers"),
                        Duration.ofMinutes(1));
        assertThat(cluster.admin()
                        .describeTransactions(List.of(id))
                        .description(id)
                        .get()
                        .state())
                .isEqualTo(TransactionState.PREPARE_COMMIT);
    }

    private static KafkaProducer<String, String> transactional(TestCluster cluster, String id) {
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put("transactional.id", id);
        KafkaProducer<String, String> producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    private static void commit(TestCluster cluster, String id) {
        try (KafkaProducer<String, String> producer = transactional(cluster, id)) {
            producer.beginTransaction();
            assertThat(producer.send(new ProducerRecord<>("alone", "v"))).succeedsWithin(Duration.ofMinutes(1));
            producer.commitTransaction();
        }
    }

    /** Sends what clients before 1.0 did and Kafka 4.0 does not answer (KIP-896): ListOffsets of version 0, for no topic. */
    private static void askAsAnOldClient(Endpoint broker) throws IOException {
        byte[] client = "old".getBytes(StandardCharsets.UTF_8);
        ByteBuffer request = ByteBuffer.allocate(4 + 10 + client.length + 8)
                .putInt(10 + client.length + 8)
                .putShort(ApiKeys.LIST_OFFSETS.id)
                .putShort((short) 0)
                .putInt(1)
                .putShort((short) client.length)
                .put(client)
                .putInt(-1)
                .putInt(0);
        try (Socket socket = new Socket(broker.host(), broker.port())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(request.array());
            assertThat(new DataInputStream(socket.getInputStream()).readInt())
                    .as("the length of an answer")
                    .isPositive();
        }
    }
}
