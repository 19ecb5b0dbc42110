// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorate.Quorate;
import io.quorate.fixture.OldRecords;
import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A rollback finds a broker down that the run has restarted before. */
@Tag("full")
@Timeout(600)
class RollbackOfStoppedBrokerIT {
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final String HOURS = "log.retention.hours";
    private static final String SELECTOR = "replica.selector.class";

    @Test
    void itIsNotStartedUntilItsShorterRetentionIsCorrected() throws Exception {
        try (TestCluster cluster = startCluster();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords records = OldRecords.on(cluster);
            Upgrades upgrades = Upgrades.of(quorate, new TestClusterLifecycle(cluster), new MemoryUpgradeJournal())
                    .canarySoak(Duration.ZERO);
            UpgradePlan plan = upgrades.plan(changeOfBroker2("num.io.threads", "9"));
            upgrades.start(plan).await(LIMIT).requireSuccess();
            cluster.stop(2);
            cluster.configure(2, Map.of(HOURS, "24"), Set.of());

            assertThat(upgrades.rollBack(plan).await(LIMIT).describe())
                    .contains("BLOCKED", "Broker 2 was not started", OldRecords.TOPIC);
            assertThat(cluster.node(2).state()).isNotEqualTo(NodeState.RUNNING);

            cluster.configure(2, Map.of(HOURS, "720"), Set.of());
            upgrades.rollBack(plan).await(LIMIT).requireSuccess();
            records.assertKept();
        }
    }

    @Test
    void itIsStartedIfARepeatedCallStoppedItAfterItsRevert() throws Exception {
        try (TestCluster cluster = startCluster();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            OldRecords records = OldRecords.on(cluster);
            AtomicBoolean diesAfterStop = new AtomicBoolean();
            BrokerLifecycle lifecycle = afterEachCall(new TestClusterLifecycle(cluster), method -> {
                if (method.equals("stop") && diesAfterStop.getAndSet(false)) {
                    throw new KillingJournal.Killed();
                }
            });
            Upgrades upgrades =
                    Upgrades.of(quorate, lifecycle, new MemoryUpgradeJournal()).canarySoak(Duration.ZERO);
            UpgradePlan plan = upgrades.plan(changeOfBroker2(SELECTOR, "com.example.MissingSelector"));
            assertThat(upgrades.start(plan).await(LIMIT).describe())
                    .contains("BLOCKED", "Node 2 runs with its previous settings again");
            diesAfterStop.set(true);
            assertThatIllegalStateException()
                    .isThrownBy(() -> upgrades.start(plan).await(LIMIT));
            assertThat(cluster.node(2).state()).isNotEqualTo(NodeState.RUNNING);

            upgrades.rollBack(plan).await(LIMIT).requireSuccess();

            assertThat(cluster.admin().describeCluster().nodes().get()).hasSize(3);
            records.assertKept();
        }
    }

    /** Kafka's own rebalance is off, so that only the run can give a broker its leaderships back. */
    private static TestCluster startCluster() {
        var builder = TestCluster.builder().nodes(3).startTimeout(LIMIT);
        OldRecords.BROKER_PROPERTIES.forEach(builder::property);
        return builder.property("auto.leader.rebalance.enable", "false").start();
    }

    private static UpgradeRequest changeOfBroker2(String key, String value) {
        return UpgradeRequest.restart()
                .onlyNodes(Set.of(2))
                .change(ConfigChange.setting(key, value))
                .build();
    }

    private static BrokerLifecycle afterEachCall(BrokerLifecycle nodes, Consumer<String> methodListener) {
        return (BrokerLifecycle) Proxy.newProxyInstance(
                BrokerLifecycle.class.getClassLoader(),
                new Class<?>[] {BrokerLifecycle.class},
                (proxy, method, arguments) -> {
                    try {
                        Object result = method.invoke(nodes, arguments);
                        methodListener.accept(method.getName());
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
