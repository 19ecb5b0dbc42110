// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka does not show whether a committed offset went back because of a reset or because a restart lost commits. */
@Timeout(300)
@Tag("full")
class ResetDuringRestartIT {
    private static final Duration LONG = Duration.ofMinutes(2);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyABackwardResetBlocksAndRepeatingTheCallContinues(boolean zooKeeper) throws Exception {
        TestClusterBuilder builder = TestCluster.builder().nodes(3);
        try (TestCluster cluster = (zooKeeper ? builder.version("2.8.2").layout(Layout.ZOOKEEPER) : builder).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic("orders", 1, (short) 3)))
                    .all()
                    .get();
            Await.until(() -> assertThat(commit(cluster, 100)).succeedsWithin(LONG));

            Upgrades forward = resettingTo(200, cluster, quorate);
            forward.start(plan(forward, Set.of(3))).await(LONG).requireSuccess();

            Upgrades backward = resettingTo(0, cluster, quorate);
            UpgradePlan plan = plan(backward, Set.of(1, 2));
            List<OptionalLong> before = processes(cluster);
            UpgradeResult blocked = backward.start(plan).await(LONG);
            assertThat(blocked.outcome()).as(blocked.describe()).isEqualTo(UpgradeResult.Outcome.BLOCKED);
            assertThat(blocked.describe()).contains("group reports moved backwards from 200 to 0", "repeat the call");
            List<OptionalLong> restarted = processes(cluster).stream()
                    .filter(pid -> !before.contains(pid))
                    .toList();
            assertThat(restarted).hasSize(1);

            UpgradeResult repeated = backward.start(plan).await(LONG);
            repeated.requireSuccess();
            assertThat(repeated.warnings()).anyMatch(warning -> warning.contains("moved backwards from 200 to 0"));
            assertThat(processes(cluster)).containsAll(restarted).doesNotContainAnyElementsOf(before);
        }
    }

    private static UpgradePlan plan(Upgrades upgrades, Set<Integer> nodes) {
        return upgrades.plan(UpgradeRequest.restart().onlyNodes(nodes).build());
    }

    private static List<OptionalLong> processes(TestCluster cluster) {
        return List.of(cluster.node(1).pid(), cluster.node(2).pid());
    }

    /** Another client resets the group just before each stop, when the run has already read the offsets. */
    private static Upgrades resettingTo(long offset, TestCluster cluster, Quorate quorate) {
        BrokerLifecycle real = new TestClusterLifecycle(cluster);
        BrokerLifecycle resetting = (BrokerLifecycle) Proxy.newProxyInstance(
                ResetDuringRestartIT.class.getClassLoader(),
                new Class<?>[] {BrokerLifecycle.class},
                (self, method, arguments) -> {
                    if (method.getName().equals("stop")) {
                        commit(cluster, offset).get();
                    }
                    return method.invoke(real, arguments);
                });
        return Upgrades.of(quorate, resetting, new MemoryUpgradeJournal()).canarySoak(Duration.ZERO);
    }

    private static Future<Void> commit(TestCluster cluster, long offset) {
        return cluster.admin()
                .alterConsumerGroupOffsets(
                        "reports", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(offset)))
                .all();
    }
}
