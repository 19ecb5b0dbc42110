// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.architecture.Child;
import io.quorate.claim.ClaimException;
import io.quorate.claim.HeldClaim;
import io.quorate.cluster.Claim;
import io.quorate.config.Configs;
import io.quorate.result.PlanChangedException;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A restart that another JVM planned, on a cluster that uses claims. */
@Timeout(300)
@Tag("full")
class ApprovedRestartIT {
    private static final Duration LONG = Duration.ofMinutes(2);

    /** Arguments: the address, the port of the lifecycle, and the file to write. */
    public static void main(String[] args) throws IOException {
        try (Quorate quorate = Quorate.connect(args[0])) {
            Files.writeString(Path.of(args[2]), plan(upgrades(quorate, args[1])).toJson());
        }
    }

    private static Upgrades upgrades(Quorate quorate, String port) {
        return Upgrades.of(quorate, LifecycleServer.client(port, Set.of(1, 2, 3, 9)), new MemoryUpgradeJournal());
    }

    private static UpgradePlan plan(Upgrades upgrades) {
        return upgrades.plan(UpgradeRequest.restart()
                .onlyNodes(Set.of(2))
                .change(ConfigChange.setting("queued.max.requests", "600"))
                .build());
    }

    @Test
    void waitsForAClaimRunsAsApprovedAndStartsItsNodeWhileClaimsAreOffline(@TempDir Path directory) throws Exception {
        TestClusterBuilder builder =
                TestCluster.builder().node(NodeSpec.controller(9)).property("broker.session.timeout.ms", "9000");
        IntStream.rangeClosed(1, 3).forEach(id -> builder.node(NodeSpec.broker(id)));
        try (TestCluster cluster = builder.start();
                Quorate quorate = Quorate.connect(cluster.clientConfig());
                LifecycleServer server =
                        new LifecycleServer(new TestClusterLifecycle(cluster), (when, command, node) -> true)) {
            String port = String.valueOf(server.port());
            Path ticket = directory.resolve("ticket.json");
            try (Child planner = Child.start(
                    directory, ApprovedRestartIT.class, cluster.bootstrapServers(), port, ticket.toString())) {
                planner.awaitSuccess();
            }
            quorate.claims().enable();
            Upgrades upgrades = upgrades(quorate, port);
            Optional<String> process =
                    new TestClusterLifecycle(cluster).status(2).startId();

            UpgradeExecution run;
            try (HeldClaim held = quorate.claims().heldBy("the storage team").takeNodes(Set.of(3), "a new disk")) {
                UpgradePlan plan = plan(upgrades);
                plan.requireSameAs(Files.readString(ticket));
                run = upgrades.start(plan);
                Await.until(
                        () -> assertThat(run.progress().toJson()).contains("the storage team holds node 3", held.id()));
                assertThat(new TestClusterLifecycle(cluster).status(2).startId())
                        .isEqualTo(process);
            }
            run.await(LONG).requireSuccess();

            assertThat(cluster.properties(2)).containsEntry("queued.max.requests", "600");
            assertThatThrownBy(() -> plan(upgrades).requireSameAs(Files.readString(ticket)))
                    .isInstanceOf(PlanChangedException.class)
                    .hasMessageContaining("previous value of 2/queued.max.requests: approved not set, now 600");
            startsANodeBeforeItAsksForASecret(cluster, quorate);
            startsANodeWhileClaimsAreOffline(cluster, quorate);
        }
    }

    private static BrokerLifecycle dyingAfterAStop(BrokerLifecycle real) {
        return (BrokerLifecycle) Proxy.newProxyInstance(
                ApprovedRestartIT.class.getClassLoader(),
                new Class<?>[] {BrokerLifecycle.class},
                (self, method, arguments) -> {
                    Object result = method.invoke(real, arguments);
                    if (method.getName().equals("stop")) {
                        throw new AssertionError("The coordinator dies");
                    }
                    return result;
                });
    }

    private static void startsANodeBeforeItAsksForASecret(TestCluster cluster, Quorate quorate) {
        BrokerLifecycle real = new TestClusterLifecycle(cluster);
        MemoryUpgradeJournal journal = new MemoryUpgradeJournal();
        Map<String, String> settings = Map.of("acme.filter", "kafka.*", "acme.password", "tiger-lily");
        Upgrades first = Upgrades.of(quorate, dyingAfterAStop(real), journal).canarySoak(Duration.ZERO);
        UpgradePlan plan = first.plan(UpgradeRequest.restart()
                .onlyNodes(Set.of(2))
                .change(ConfigChange.of(settings, Set.of()))
                .build());
        assertThatThrownBy(() -> first.start(plan).await(LONG)).hasRootCauseMessage("The coordinator dies");
        Upgrades second = Upgrades.of(quorate, real, journal).canarySoak(Duration.ZERO);

        assertThatThrownBy(second::resume).hasMessageContainingAll("[acme.password]", "was started");

        assertThat(real.status(2).isRunning()).isTrue();
        assertThat(cluster.properties(2)).doesNotContainKey("acme.password");
        second.resume(Map.of("acme.password", "tiger-lily"))
                .orElseThrow()
                .await(LONG)
                .requireSuccess();
        assertThat(cluster.properties(2)).containsAllEntriesOf(settings);
    }

    /** A coordinator dies after a stop, and the other two replicas of the claims cannot take writes without that node. */
    private static void startsANodeWhileClaimsAreOffline(TestCluster cluster, Quorate quorate) throws Exception {
        BrokerLifecycle real = new TestClusterLifecycle(cluster);
        MemoryUpgradeJournal journal = new MemoryUpgradeJournal();
        Upgrades first = Upgrades.of(quorate, dyingAfterAStop(real), journal);
        assertThatThrownBy(() -> first.start(plan(first)).await(LONG)).hasRootCauseMessage("The coordinator dies");
        cluster.admin()
                .incrementalAlterConfigs(Map.of(
                        Configs.topic(Claim.TOPIC),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("min.insync.replicas", "3"), AlterConfigOp.OpType.SET))))
                .all()
                .get();
        Await.until(() -> assertThatThrownBy(
                        () -> quorate.claims().takeRole("probe", "probing").close())
                .isInstanceOf(ClaimException.class));

        Upgrades.of(quorate, real, journal).resume().orElseThrow().await(LONG).requireSuccess();

        assertThat(cluster.admin().describeCluster().nodes().get()).hasSize(3);
    }
}
