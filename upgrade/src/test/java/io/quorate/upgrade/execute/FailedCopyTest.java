// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs whose lifecycle fails to confirm the copy of a node's file. */
class FailedCopyTest {
    /** Brokers do not report it, so only the copy can restore it. */
    private static final String PLUGIN = "plugin.mode";

    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();
    private int repliesToLose;
    private LifecycleException failure = new LifecycleException(1, "The command timed out.", new TimeoutException());

    @BeforeEach
    void runWithTheOldValue() {
        cluster.nodes
                .values()
                .forEach(node -> List.of(node.files, node.loaded).forEach(file -> file.put(PLUGIN, "old")));
    }

    @Test
    void aNodeIsRevertedAlthoughOneReplyWasLost() {
        repliesToLose = 1;

        assertThat(start(simulation.restart(PLUGIN, SimulatedLifecycle.FATAL)).isSuccess())
                .isFalse();

        assertAllRunWith(PLUGIN, "old");
    }

    @Test
    void noNodeIsStoppedUntilItsCopyIsConfirmed() {
        repliesToLose = Integer.MAX_VALUE;
        List<String> processes =
                cluster.nodes.values().stream().map(SimulatedNode::startId).toList();
        UpgradePlan plan = simulation.restart(PLUGIN, "new");

        assertThat(start(plan).describe()).contains("BLOCKED", "could not be saved", "timed out");
        assertThat(cluster.nodes.values()).map(SimulatedNode::startId).isEqualTo(processes);

        repliesToLose = 0;
        start(plan).requireSuccess();
        simulation.rollBack(plan).requireSuccess();
        assertAllRunWith(PLUGIN, "old");
    }

    @Test
    void anOverrideWithANewReasonGoesOnWithoutACopy() {
        repliesToLose = Integer.MAX_VALUE;
        assertThat(start(simulation.restart(PLUGIN, "new")).describe())
                .contains("PreflightCheck.HOSTS", "a new reason");

        UpgradeRequest request = Simulation.careless(UpgradeRequest.restart())
                .change(ConfigChange.setting(PLUGIN, "new"))
                .override(PreflightCheck.HOSTS, "the file is in version control")
                .build();
        start(UpgradePlanner.targeting(request).plan(simulation.survey())).requireSuccess();

        assertAllRunWith(PLUGIN, "new");
    }

    @Test
    void aChangeThatTheJournalCanUndoNeedsNoCopy() {
        repliesToLose = Integer.MAX_VALUE;

        start(simulation.restart("num.io.threads", "9")).requireSuccess();

        assertAllRunWith("num.io.threads", "9");
    }

    /** A lifecycle may say so with an exception without a cause. A decorator may wrap it. */
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, true"})
    void aLifecycleThatKeepsNoCopiesOnlyCausesAWarning(boolean namesCause, boolean isWrapped) {
        repliesToLose = Integer.MAX_VALUE;
        failure = new LifecycleException(1, "No copies.", namesCause ? new UnsupportedOperationException() : null);
        if (isWrapped) {
            failure = new LifecycleException(1, "The delegate failed.", failure);
        }

        assertThat(start(simulation.restart(PLUGIN, "new")).describe())
                .contains("the lifecycle kept no copy")
                .doesNotContain("BLOCKED");

        assertAllRunWith(PLUGIN, "new");
    }

    private void assertAllRunWith(String key, String value) {
        assertThat(cluster.nodes.values()).allSatisfy(node -> {
            assertThat(node.running).isTrue();
            assertThat(node.loaded).containsEntry(key, value);
        });
    }

    private UpgradeResult start(UpgradePlan plan) {
        var hosts = (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (proxy, method, arguments) -> {
                    Object answer;
                    try {
                        answer = method.invoke(simulation.lifecycle(), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                    if (method.getName().equals("keepSettings") && repliesToLose-- > 0) {
                        throw failure;
                    }
                    return answer;
                });
        return RollingUpgradeCoordinator.builder(cluster, hosts, simulation.journal())
                .time(cluster)
                .runner(tasks -> tasks.forEach(Runnable::run))
                .build()
                .start(plan)
                .await(Duration.ofMinutes(1));
    }
}
