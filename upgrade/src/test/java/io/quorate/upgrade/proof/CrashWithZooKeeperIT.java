// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.availability.AvailabilityPolicy;
import io.quorate.availability.RestartSafety;
import io.quorate.availability.UnsafeReason;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthMonitorBuilder;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.link.Link;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the restart checks and the monitors say about a crashed broker, where no quorum reveals it. */
@Timeout(400)
@Tag("full")
class CrashWithZooKeeperIT {
    private static final String TOPIC = "orders";
    private static final String THROTTLED = "follower.replication.throttled.replicas";
    private static final ConfigResource ORDERS = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);

    @Test
    void aCrashAThrottleAndADeadBrokerThatStaysListedAreReported() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .version("3.6.2")
                        .layout(Layout.ZOOKEEPER)
                        .nodes(3)
                        .timeouts(Timeouts.KAFKA_DEFAULTS)
                        .startTimeout(Duration.ofMinutes(4))
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic(TOPIC, 1, (short) 3)))
                    .all()
                    .get();
            int controller =
                    cluster.admin().describeCluster().controller().get().id();
            int lost = controller % 3 + 1;
            Set<Integer> next = Set.of(lost % 3 + 1);
            Await.until(() -> assertThat(
                            RestartSafety.check(quorate.observe(), next).reasons())
                    .isEmpty());

            set(
                    cluster,
                    new ConfigResource(ConfigResource.Type.BROKER, "" + lost),
                    "follower.replication.throttled.rate",
                    "1024");
            set(cluster, ORDERS, THROTTLED, "*");
            Upgrades upgrades = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal());
            Await.until(() -> assertThat(
                            upgrades.plan(UpgradeRequest.restart().build()).describe())
                    .contains("the replication of orders is throttled"));

            cluster.kill(lost);
            assertThat(RestartSafety.check(quorate.observe(), next).describe()).contains("configs of broker " + lost);
            awaitIsr(cluster, 2);
            Await.until(() -> assertThat(
                            RestartSafety.check(quorate.observe(), next).reasons())
                    .containsExactly(new UnsafeReason.NodeDown(lost)));
            assertThat(RestartSafety.check(quorate.observe(), next, Set.of(lost), AvailabilityPolicy.DEFAULT)
                            .reasons())
                    .isEmpty();

            rejoinsOnceTheThrottleIsRemoved(cluster, lost);
            monitorsNoticeACrashWithoutZooKeeper(cluster, lost);
            cluster.kill(controller, lost % 3 + 1); // a controlled shutdown needs ZooKeeper
        }
    }

    private static void rejoinsOnceTheThrottleIsRemoved(TestCluster cluster, int lost) throws Exception {
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 40; i++) {
                producer.send(new ProducerRecord<>(TOPIC, new byte[500_000])).get();
            }
        }
        cluster.start(lost);
        try (HealthMonitor monitor = monitor(cluster).start()) {
            Await.until(() -> assertThat(monitor.counters().looks()).isGreaterThan(15));
        }
        awaitIsr(cluster, 2);
        set(cluster, ORDERS, THROTTLED, "");
        awaitIsr(cluster, 3);
    }

    private static void monitorsNoticeACrashWithoutZooKeeper(TestCluster cluster, int lost) throws Exception {
        try (HealthMonitor whole =
                        monitor(cluster).logDirInterval(Duration.ofHours(1)).start();
                HealthMonitor own = monitor(cluster)
                        .configInterval(Duration.ofSeconds(1))
                        .topics(Set.of(TOPIC))
                        .spareZooKeeper()
                        .start()) {
            Await.until(() -> assertThat(own.counters().looks()).isGreaterThan(22));
            for (HealthMonitor monitor : List.of(whole, own)) {
                assertThat(monitor.latest().orElseThrow().health().describe()).startsWith("HEALTHY");
            }
            cluster.kill(Link.ZOOKEEPER);
            cluster.kill(lost);
            for (HealthMonitor monitor : List.of(whole, own)) {
                Await.until(
                        () -> assertThat(monitor.latest().orElseThrow().health().describe())
                                .startsWith("UNKNOWN")
                                .contains("broker " + lost, "listed as online but does not respond"));
            }
            assertThat(own.latest()
                            .orElseThrow()
                            .state()
                            .orElseThrow()
                            .topicConfigs()
                            .gaps())
                    .isEmpty();
        }
    }

    private static HealthMonitorBuilder monitor(TestCluster cluster) {
        return HealthMonitor.builder(cluster.clientConfig())
                .pollInterval(Duration.ofSeconds(1))
                .withoutGroups();
    }

    private static void awaitIsr(TestCluster cluster, int size) throws Exception {
        Await.until(() -> assertThat(cluster.admin()
                        .describeTopics(List.of(TOPIC))
                        .allTopicNames()
                        .thenApply(all -> all.values()
                                .iterator()
                                .next()
                                .partitions()
                                .getFirst()
                                .isr()
                                .size()))
                .succeedsWithin(Await.LIMIT)
                .isEqualTo(size));
    }

    private static void set(TestCluster cluster, ConfigResource resource, String key, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(resource, List.of(change)))
                .all()
                .get();
    }
}
