// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.cluster.internal.HasLinks;
import io.quorate.testkit.fault.Recovery;
import io.quorate.testkit.link.internal.LinkCondition;
import io.quorate.testkit.link.internal.Suffering;
import io.quorate.testkit.link.internal.Traffic;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After its restart, the followers of broker 2 cannot reach it, as with stale DNS. Clients can. */
@Tag("full")
class CutOffLeaderIT {
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final String TOPIC = AcknowledgedRecords.PARTITION.topic();
    private static final String MIN_ISR = "min.insync.replicas";

    private static TestCluster cluster;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger sends = new AtomicInteger();
    private final List<Suffering> cuts = new CopyOnWriteArrayList<>();
    private AcknowledgedRecords records;
    private KafkaProducer<String, String> producer;
    private Future<?> traffic;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = TestCluster.builder()
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(LIMIT)
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .node(NodeSpec.broker(3))
                .links()
                .property("replica.lag.time.max.ms", "8000")
                .start();
        cluster.admin()
                .createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(2, 1, 3), 1, List.of(1, 3, 2)))
                        .configs(Map.of(MIN_ISR, "2"))))
                .all()
                .get();
    }

    @AfterAll
    static void closeCluster() {
        cluster.close();
    }

    @BeforeEach
    void startTraffic() throws Exception {
        records = new AcknowledgedRecords(cluster);
        producer = records.producer("1");
        Recovery.of(cluster).await(LIMIT);
        records.write("all");
        traffic = timer.scheduleWithFixedDelay(
                () -> {
                    var _ = producer.send(
                            AcknowledgedRecords.record("traffic"), (at, error) -> sends.incrementAndGet());
                },
                0,
                200,
                TimeUnit.MILLISECONDS);
    }

    @AfterEach
    void stopTraffic() {
        heal();
        traffic.cancel(true);
        timer.shutdownNow();
        producer.close(Duration.ZERO);
    }

    @Test
    void aRollWaitsOutAPassingFaultAndDeletesThePodOnce() throws Exception {
        ImitatedPods pods = new ImitatedPods(cluster, Set.of(2), this::cut);
        Upgrades upgrades = pods.upgrades();
        var run = upgrades.start(plan(upgrades, "num.io.threads", "6"));
        writeWithoutFollowers();
        int before = sends.get();
        Await.until(() -> assertThat(sends).hasValueGreaterThan(before + 15));
        heal();

        run.await(LIMIT).requireSuccess();
        assertThat(pods.stops()).containsExactly(2);
        records.assertAllKept();
    }

    @Test
    void aHarmlessSettingIsNotRevertedAndAHealedBrokerIsNotRestarted() throws Exception {
        ImitatedPods pods = new ImitatedPods(cluster, Set.of(), this::cut);
        Upgrades upgrades = pods.upgrades();
        UpgradePlan plan = plan(upgrades, "num.io.threads", "7");
        var run = upgrades.start(plan);
        writeWithoutFollowers();
        assertThat(run.await(LIMIT).describe())
                .contains("BLOCKED", "Followers cannot fetch from broker 2", "acks=1", MIN_ISR);

        heal();
        Recovery.of(cluster).await(LIMIT);
        upgrades.start(plan).await(LIMIT).requireSuccess();
        assertThat(pods.stops()).containsExactly(2);
        records.assertAllKept();
    }

    @Test
    void aResumeRestartsTheLeaderOnlyOnceKafkaWouldWaitForIt() throws Exception {
        ImitatedPods pods = new ImitatedPods(cluster, Set.of(), this::cut);
        Upgrades upgrades = pods.upgrades();
        UpgradePlan plan = plan(upgrades, "num.io.threads", "9");
        var run = upgrades.start(plan);
        writeWithoutFollowers();
        assertThat(run.await(LIMIT).describe()).contains("BLOCKED");

        assertThat(upgrades.start(plan).await(LIMIT).describe()).contains("BLOCKED", "Broker 2 was not stopped");
        assertThat(pods.stops()).containsExactly(2);

        setMinIsr("3");
        setMinIsr("2");
        Await.until(() -> assertThat(partition().elr()).isEmpty());
        var resumed = upgrades.start(plan);
        Await.until(() -> assertThat(pods.stops()).containsExactly(2, 2));
        heal();
        resumed.await(LIMIT).requireSuccess();
        records.assertAllKept();
    }

    @Test
    void aCrashedPodWithTheOnlyInSyncCopyIsLeftToTheKubelet() throws Exception {
        Upgrades upgrades = new ImitatedPods(cluster, Set.of(2), this::cut).upgrades();
        UpgradePlan plan = plan(upgrades, "num.io.threads", "5");
        setMinIsr("1"); // so that no follower stays eligible
        var run = upgrades.start(plan);
        writeWithoutFollowers();

        cluster.kill(2);
        heal();

        assertThat(run.await(LIMIT).describe()).contains("BLOCKED", "kubelet");
        assertThat(upgrades.rollBack(plan).await(LIMIT).describe()).contains("BLOCKED", "kubelet");
        cluster.start(2);
        Recovery.of(cluster).await(LIMIT);
        upgrades.rollBack(plan).await(LIMIT).requireSuccess();
        setMinIsr("2");
        records.assertAllKept();
    }

    @Test
    void thePodWithTheOnlyInSyncCopyIsKeptAndTheRepairByHandLosesNothing() throws Exception {
        ImitatedPods pods = new ImitatedPods(cluster, Set.of(2), this::cut);
        Upgrades upgrades = pods.upgrades();
        // On a persistent disk, the run would revert this setting.
        UpgradePlan plan = plan(upgrades, "max.connections", "5000");
        var run = upgrades.start(plan);
        writeWithoutFollowers();
        String[] refusal = {
            "BLOCKED", "no persistent storage", cluster.node(2).dataDirectory().toString()
        };
        assertThat(run.await(LIMIT).describe()).contains(refusal);
        assertThat(upgrades.rollBack(plan).await(LIMIT).describe()).contains(refusal);
        assertThat(pods.stops()).containsExactly(2);

        assertThat(partition().elr()).isNotEmpty();
        setMinIsr("3");
        setMinIsr("2");
        Await.until(() -> assertThat(partition().elr()).isEmpty());
        cluster.stop(2);
        heal();
        cluster.start(2);
        Recovery.of(cluster).await(LIMIT);

        assertThat(upgrades.rollBack(plan).await(LIMIT).describe()).contains("ROLLED_BACK");
        assertThat(cluster.properties(2)).doesNotContainKey("max.connections");
        records.assertAllKept();
    }

    private void cut() {
        cuts.add(HasLinks.linksOf(cluster)
                .impose(link -> link.to() == 2 && link.traffic() == Traffic.BROKER, LinkCondition.cut()));
    }

    private void heal() {
        cuts.forEach(Suffering::close);
    }

    private void writeWithoutFollowers() throws Exception {
        Await.until(() -> assertThat(cuts).isNotEmpty());
        Await.until(() -> assertThat(partition().isr()).extracting(Node::id).containsExactly(2));
        records.write("1");
    }

    private static TopicPartitionInfo partition() throws Exception {
        return cluster.admin()
                .describeTopics(List.of(TOPIC))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .partitions()
                .getFirst();
    }

    private static void setMinIsr(String value) throws Exception {
        cluster.admin()
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, TOPIC),
                        List.of(new AlterConfigOp(new ConfigEntry(MIN_ISR, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private static UpgradePlan plan(Upgrades upgrades, String key, String value) {
        return upgrades.plan(UpgradeRequest.restart()
                .onlyNodes(Set.of(2))
                .change(ConfigChange.setting(key, value))
                .build());
    }
}
