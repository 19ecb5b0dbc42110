// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.fixture.OldRecords;
import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.internal.FileDeletion;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A configuration tool has dropped the retention of 30 days from the brokers' files. */
@Tag("full")
class PendingEditsIT {

    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final String HOURS = "log.retention.hours";

    @Test
    void oldRecordsSurviveWhetherOrNotTheLifecycleCanReadTheFiles() throws Exception {
        var builder = TestCluster.builder().nodes(3).startTimeout(LIMIT);
        OldRecords.BROKER_PROPERTIES.forEach(builder::property);
        try (TestCluster cluster = builder.property("leader.imbalance.check.interval.seconds", "300")
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords records = OldRecords.on(cluster);
            Upgrades reading = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal());
            UpgradeRequest restart =
                    UpgradeRequest.restart().onlyNodes(Set.of(2)).build();
            UpgradePlan earlier = reading.plan(restart);
            assertThat(earlier.describe()).doesNotContain("next-start");

            cluster.configure(2, Map.of(), Set.of(HOURS));
            assertThat(reading.plan(restart).describe())
                    .contains("data-loss FAILED", OldRecords.TOPIC, "remove " + HOURS);
            assertThat(reading.start(earlier).await(LIMIT).describe()).contains("BLOCKED", "no node was stopped");

            Upgrades blind =
                    Upgrades.of(quorate, withoutFiles(new TestClusterLifecycle(cluster)), new MemoryUpgradeJournal());
            UpgradePlan plan = blind.plan(restart);
            assertThat(blind.start(plan).await(LIMIT).describe())
                    .contains("BLOCKED", "Broker 2 started with", "the run has stopped it", OldRecords.TOPIC);
            assertThat(cluster.node(2).state()).isNotEqualTo(NodeState.RUNNING);

            // The result's remedy.
            cluster.configure(2, Map.of(HOURS, "720"), Set.of());
            for (int partition = 0; partition < 3; partition++) {
                FileDeletion.delete(cluster.node(2).logDirs().getFirst().resolve(OldRecords.TOPIC + "-" + partition));
            }
            blind.start(plan).await(LIMIT).requireSuccess();
            records.assertKept();

            var process = cluster.node(2).pid();
            cluster.configure(2, Map.of("message.max.bytes", "10MB"), Set.of());
            assertThat(reading.plan(restart).describe()).contains("next-start FAILED");
            assertThat(reading.start(earlier).await(LIMIT).describe()).contains("BLOCKED", "expects an integer");
            assertThat(cluster.node(2).pid()).isEqualTo(process);

            // A broker that is down has got a retention of one day, and no journal knows what it ran with.
            cluster.stop(2);
            cluster.configure(2, Map.of("message.max.bytes", "10485760", HOURS, "24"), Set.of());
            Upgrades fresh = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal());
            UpgradeRequest.Builder start = UpgradeRequest.restart().onlyNodes(Set.of(2));
            Set.of(PreflightCheck.NODES, PreflightCheck.REPLICATION, PreflightCheck.QUORUM)
                    .forEach(check -> start.override(check, "broker 2 is down"));
            UpgradePlan startOfBroker2 = fresh.plan(start.build());
            assertThat(fresh.start(startOfBroker2).await(LIMIT).describe())
                    .contains("BLOCKED", "Broker 2 was not started", OldRecords.TOPIC);
            assertThat(cluster.node(2).state()).isNotEqualTo(NodeState.RUNNING);

            // A limit of its own that deletes nothing holds up no start.
            cluster.configure(2, Map.of(HOURS, "480"), Set.of());
            fresh.start(startOfBroker2).await(LIMIT).requireSuccess();
            records.assertKept();
        }
    }

    private static BrokerLifecycle withoutFiles(BrokerLifecycle nodes) {
        return (BrokerLifecycle) Proxy.newProxyInstance(
                BrokerLifecycle.class.getClassLoader(),
                new Class<?>[] {BrokerLifecycle.class},
                (proxy, method, arguments) -> method.getName().equals("nextStart")
                        ? InvocationHandler.invokeDefault(proxy, method, arguments)
                        : method.invoke(nodes, arguments));
    }
}
