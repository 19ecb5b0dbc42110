// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import io.quorate.upgrade.version.KafkaVersion;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Finalizations that meet an obstacle, and the documented way past it. */
@Tag("full")
class FinalizationIT {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final String PROTOCOL = "inter.broker.protocol.version";
    private static final String VOTERS = "controller.quorum.voters";

    @ParameterizedTest
    @EnumSource(names = {"STATIC", "DYNAMIC"})
    void renewsTheRegistrationOfAFormerController(Quorum quorum) throws Exception {
        try (TestCluster cluster = withFormerController(quorum)) {
            TestClusterLifecycle nodes = new TestClusterLifecycle(cluster);
            Upgrades upgrades = Upgrades.of(Quorate.using(cluster.admin()), nodes, new MemoryUpgradeJournal());
            UpgradePlan plan = upgrades.plan(UpgradeRequest.to(KafkaVersion.of("4.3.1"))
                    .policy(new RestartPolicy(
                            RestartPolicy.DEFAULT.level(), 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of()))
                    .override(PreflightCheck.MIGRATION, "it never used ZooKeeper")
                    .build());
            assertThat(plan.describe()).contains("former controller 7 is still registered", "temporary controller");
            upgrades.start(plan).await(PATIENCE).requireSuccess();
            UpgradeResult refused = upgrades.finalizeUpgrade(plan).await(PATIENCE);
            assertThat(RunProblem.sentencesOf(refused.problems()).toString())
                    .contains("Controller 7", "temporary controller");

            new TestClusterLifecycle(cluster).wipeStorage(new Fence("by-hand", 1), 7);
            cluster.install(7, KafkaDistribution.of("4.3.1"));
            cluster.start(7);
            awaitRegistration(cluster, 2);
            cluster.stop(7);

            upgrades.finalizeUpgrade(plan).await(PATIENCE).requireSuccess();
            assertThat(Proof.metadataVersion(cluster)).containsExactly((short) 30);
        }
    }

    private static TestCluster withFormerController(Quorum quorum) throws Exception {
        var builder = TestCluster.builder()
                .version("3.9.2")
                .quorum(quorum)
                .startTimeout(PATIENCE)
                .node(NodeSpec.combined(1));
        TestCluster cluster = (quorum == Quorum.STATIC ? builder.node(NodeSpec.controller(7)) : builder).start();
        try {
            if (quorum == Quorum.DYNAMIC) {
                cluster.addNode(NodeSpec.controller(7));
            }
            awaitRegistration(cluster, 1);
            if (quorum == Quorum.STATIC) {
                cluster.kill(1, 7);
                String address =
                        cluster.node(1).controllerEndpoint().orElseThrow().address();
                cluster.configure(1, Map.of(VOTERS, "1@" + address), Set.of());
                cluster.start(1);
            } else {
                cluster.stop(7);
            }
            return cluster;
        } catch (Exception | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private static void awaitRegistration(TestCluster cluster, int times) throws Exception {
        for (int poll = 0; poll < 300; poll++) {
            String log = Files.readString(cluster.node(7).logFile());
            if (log.split("Our registration has been persisted", -1).length > times) {
                return;
            }
            Thread.sleep(200);
        }
        cluster.keepFiles();
        throw new AssertionError(
                "Controller 7 did not register: " + cluster.node(7).logFile());
    }

    /** The last broker is down, and no running one has the pinned protocol any more, so a new plan lacks both. */
    @Test
    void completesTheProtocolRollAfterACrashWithABrokerDown() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .version("3.6.2")
                .layout(Layout.ZOOKEEPER)
                .nodes(2)
                .property(PROTOCOL, "3.6")
                .startTimeout(PATIENCE)
                .start()) {
            TestClusterLifecycle nodes = new TestClusterLifecycle(cluster);
            AtomicInteger starts = new AtomicInteger();
            BrokerLifecycle dying = (BrokerLifecycle) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("start") && starts.incrementAndGet() == 4) {
                            throw new Error("killed");
                        }
                        return method.invoke(nodes, arguments);
                    });
            Upgrades upgrades = Upgrades.of(Quorate.using(cluster.admin()), dying, new MemoryUpgradeJournal())
                    .canarySoak(Duration.ZERO);
            Runnable program = () -> {
                UpgradePlan plan = upgrades.plan(KafkaVersion.of("3.9.2"));
                upgrades.start(plan).await(PATIENCE).requireSuccess();
                upgrades.finalizeUpgrade(plan).await(PATIENCE).requireSuccess();
            };
            assertThatThrownBy(program::run).hasRootCauseMessage("killed");

            program.run();
            program.run();

            assertThat(starts).hasValue(5);
            assertThat(cluster.admin().describeCluster().nodes().get()).hasSize(2);
            assertThat(List.of(1, 2)).noneMatch(node -> cluster.properties(node).containsKey(PROTOCOL));
        }
    }
}
