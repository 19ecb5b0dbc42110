// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.internal.poll.Poller;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeEvent;
import io.quorate.upgrade.progress.UpgradeListener;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.state.NodeStage;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Failures that Kafka's metadata does not show. Clients use TLS, and the brokers another listener. Each test leaves the cluster as it was. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NodeEvidenceIT {
    private static final Duration LIMIT = Duration.ofMinutes(8);
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final String KEY = "message.max.bytes";

    private final TestCluster cluster = TestCluster.builder()
            .nodes(3)
            .security(Security.saslScram().overTls())
            .property("broker.session.timeout.ms", "9000")
            .startTimeout(Duration.ofMinutes(3))
            .start();
    private final BrokerLifecycle lifecycle = new TestClusterLifecycle(cluster);
    private final String clientAuth = "listener.name."
            + cluster.properties(1)
                    .getOrDefault("inter.broker.listener.name", "")
                    .toLowerCase(Locale.ROOT) + ".ssl.client.auth";
    private final UpgradeJournal journal = new MemoryUpgradeJournal();

    @BeforeAll
    void separateTheListeners() throws Exception {
        cluster.stop(1, 2, 3);
        for (int node : NODES) {
            Map<String, String> now = cluster.properties(node);
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                String internal = ",INTERNAL://127.0.0.1:" + free.getLocalPort();
                cluster.configure(
                        node,
                        Map.of(
                                "listeners",
                                now.get("listeners") + internal,
                                "advertised.listeners",
                                now.get("advertised.listeners") + internal,
                                "inter.broker.listener.name",
                                "INTERNAL",
                                "listener.security.protocol.map",
                                now.get("listener.security.protocol.map") + ",INTERNAL:PLAINTEXT"),
                        Set.of());
            }
        }
        cluster.start(1, 2, 3);
        cluster.admin()
                .createTopics(List.of(new NewTopic("orders", 3, (short) 3).configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    @Test
    void aSettingThatLocksClientsOutIsReverted() throws Exception {
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            Upgrades upgrades = upgrades(admin, lifecycle);

            UpgradeResult result =
                    upgrades.start(plan(upgrades, clientAuth, "required")).await(LIMIT);

            assertThat(result.describe()).contains("BLOCKED", "refuses the login", "previous settings again");
        }
        assertNoBrokerHas(clientAuth, "required");
    }

    @Test
    void aLockedBrokerIsNotStoppedBesideAFencedOneAlthoughASectionIsUnreadable() throws Exception {
        CompletableFuture<Integer> locked = new CompletableFuture<>();
        UpgradePlan plan;
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            Upgrades upgrades = upgrades(withoutReassignmentsAfter(locked, admin), lifecycle)
                    .gateTimeout(Duration.ofSeconds(30))
                    .listener(atFirst(NodeStage.FAILED, node -> {
                        // The lifecycle still reports a paused process as running.
                        cluster.pause(node % 3 + 1);
                        locked.complete(node);
                        awaitFenced(node % 3 + 1, (node + 1) % 3 + 1);
                    }));
            plan = plan(upgrades, clientAuth, "required");
            try {
                UpgradeResult result = upgrades.start(plan).await(LIMIT);

                assertThat(result.describe()).contains("BLOCKED", "a stop is not safe");
                assertThat(cluster.properties(locked.getNow(0))).containsEntry(clientAuth, "required");
            } finally {
                if (locked.isDone()) {
                    cluster.resume(locked.join() % 3 + 1);
                }
            }
        }

        try (Admin admin = Admin.create(cluster.clientConfig())) {
            upgrades(admin, lifecycle).rollBack(plan).await(LIMIT).requireSuccess();
        }
        assertNoBrokerHas(clientAuth, "required");
    }

    private void awaitFenced(int node, int witness) {
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put(
                "bootstrap.servers",
                cluster.properties(witness)
                        .getOrDefault("advertised.listeners", "")
                        .replaceAll("^\\w+://|,.*", ""));
        config.put("request.timeout.ms", "2000");
        try (Admin admin = Admin.create(config)) {
            assertThat(Poller.every(Duration.ofMillis(500), Time.system())
                            .timeout(LIMIT)
                            .until("a fenced broker", () -> isFenced(admin, node), fenced -> fenced)
                            .isMet())
                    .isTrue();
        }
    }

    private static boolean isFenced(Admin admin, int node) {
        return admin.describeCluster()
                .nodes()
                .toCompletionStage()
                .handle((nodes, error) -> error == null && nodes.stream().noneMatch(listed -> listed.id() == node))
                .toCompletableFuture()
                .join();
    }

    /** Once a broker is locked, requests for the reassignments time out. All requests still go to the real client. */
    private Admin withoutReassignmentsAfter(CompletableFuture<Integer> locked, Admin admin) {
        return (Admin) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Admin.class},
                (proxy, method, arguments) ->
                        locked.isDone() && method.getName().equals("listPartitionReassignments")
                                ? admin.listPartitionReassignments(new ListPartitionReassignmentsOptions().timeoutMs(0))
                                : method.invoke(admin, arguments));
    }

    @Test
    @SuppressWarnings("CheckReturnValue")
    void aRollbackWorksThroughAClientThatKnowsOnlyTheLockedBroker() throws Exception {
        CompletableFuture<Integer> locked = new CompletableFuture<>();
        UpgradePlan plan;
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            Upgrades upgrades = upgrades(admin, lifecycle).listener(event -> {
                if (event instanceof UpgradeEvent.NodeChanged changed
                        && changed.describe().contains("does not respond")) {
                    locked.complete(changed.state().nodeId());
                }
            });
            plan = plan(upgrades, clientAuth, "required");
            UpgradeExecution run = upgrades.start(plan);
            try (run) {
                CompletableFuture.anyOf(locked, run.completion().toCompletableFuture())
                        .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            }
            run.await(LIMIT);
        }
        assertThat(locked).isDone();
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put(
                "bootstrap.servers",
                cluster.properties(locked.join())
                        .getOrDefault("advertised.listeners", "")
                        .replaceAll("^\\w+://|,.*", ""));

        try (Admin admin = Admin.create(config)) {
            UpgradeResult result = upgrades(admin, lifecycle).rollBack(plan).await(LIMIT);

            assertThat(successful(result).warnings())
                    .anyMatch(warning -> warning.contains("without a check of the ISRs"));
        }
        assertNoBrokerHas(clientAuth, "required");
    }

    @Test
    void aCanaryThatIsKilledAndStartedAgainDuringItsSoakIsReverted() throws Exception {
        Upgrades upgrades = upgrades(cluster.admin(), lifecycle)
                .canarySoak(Duration.ofMinutes(1))
                .listener(atFirst(NodeStage.COOLING_DOWN, node -> {
                    cluster.kill(node);
                    cluster.launch(node);
                }));

        UpgradeResult result = upgrades.start(plan(upgrades, KEY, "20000")).await(LIMIT);

        assertThat(result.describe()).contains("BLOCKED", "started again outside this run", "previous settings again");
        assertNoBrokerHas(KEY, "20000");
    }

    @Test
    void noNodeIsStoppedBesideOneThatWasJustKilled() {
        Upgrades upgrades = upgrades(cluster.admin(), lifecycle)
                .gateTimeout(Duration.ofSeconds(15))
                .listener(atFirst(NodeStage.DONE, cluster::kill));
        List<?> before = NODES.stream().map(lifecycle::status).toList();

        UpgradeResult result =
                upgrades.start(upgrades.plan(UpgradeRequest.restart().build())).await(LIMIT);

        List<Integer> changed = NODES.stream()
                .filter(node -> !before.contains(lifecycle.status(node)))
                .toList();
        NODES.stream().filter(node -> lifecycle.status(node).isStopped()).forEach(cluster::start);
        upgrades.abandon("the test is over");
        assertThat(result.describe()).contains("BLOCKED", "could not be stopped safely");
        assertThat(changed).hasSize(1);
    }

    @Test
    @SuppressWarnings("CheckReturnValue")
    void aRollbackRestartsANodeThatWasEvictedIntoTheNewTemplate() throws Exception {
        CompletableFuture<Integer> first = new CompletableFuture<>();
        Upgrades upgrades = upgrades(cluster.admin(), withOneTemplate());
        UpgradePlan plan = plan(upgrades, KEY, "10000");
        try (UpgradeExecution run = upgrades.awaitApproval()
                .listener(atFirst(NodeStage.DONE, first::complete))
                .start(plan)) {
            int evicted = first.get(LIMIT.toSeconds(), TimeUnit.SECONDS) % 3 + 1;
            cluster.stop(evicted);
            cluster.configure(evicted, Map.of(KEY, "10000"), Set.of());
            cluster.start(evicted);
            run.abort();
            run.await(LIMIT);
        }

        try (UpgradeExecution run = upgrades.rollBack(plan)) {
            run.approve();
            assertThat(successful(run.await(LIMIT)).timings()).hasSize(2);
        }
        assertNoBrokerHas(KEY, "10000");
    }

    /** Like a StatefulSet: settings go into a template, from which any node starts. */
    private BrokerLifecycle withOneTemplate() {
        Map<String, String> template = new HashMap<>();
        return (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (proxy, method, arguments) -> {
                    switch (method.getName()) {
                        case "swapOrder" -> {
                            return SwapOrder.INSTALL_STOP_START;
                        }
                        case "keepSettings", "restoreSettings" -> {
                            return InvocationHandler.invokeDefault(proxy, method, arguments);
                        }
                        case "applyConfig" -> {
                            ConfigChange change = (ConfigChange) arguments[2];
                            template.putAll(change.set());
                            template.keySet().removeAll(change.unset());
                            return null;
                        }
                        case "start" ->
                            cluster.configure(
                                    (int) arguments[1], template, template.isEmpty() ? Set.of(KEY) : Set.of());
                        default -> {}
                    }
                    return method.invoke(lifecycle, arguments);
                });
    }

    private Upgrades upgrades(Admin admin, BrokerLifecycle nodes) {
        return Upgrades.of(Quorate.using(admin), nodes, journal);
    }

    private UpgradePlan plan(Upgrades upgrades, String key, String value) {
        return upgrades.plan(UpgradeRequest.restart()
                .change(ConfigChange.setting(key, value))
                .build());
    }

    @BeforeEach
    void awaitHealth() {
        ClusterWatch.using(ClusterObserver.builder(cluster.admin()).build())
                .inARow(4)
                .await(ClusterConditions.everyIsrFull(topic -> true), LIMIT);
    }

    private static UpgradeListener atFirst(NodeStage stage, IntConsumer action) {
        AtomicBoolean isDone = new AtomicBoolean();
        return event -> {
            if (event instanceof UpgradeEvent.NodeChanged changed
                    && changed.state().stage() == stage
                    && !isDone.getAndSet(true)) {
                action.accept(changed.state().nodeId());
            }
        };
    }

    private void assertNoBrokerHas(String key, String value) throws Exception {
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            assertThat(admin.describeConfigs(NODES.stream()
                                    .map(node -> new ConfigResource(ConfigResource.Type.BROKER, node.toString()))
                                    .toList())
                            .all()
                            .get(1, TimeUnit.MINUTES)
                            .values())
                    .hasSize(3)
                    .noneMatch(config -> config.get(key) != null
                            && value.equals(config.get(key).value()));
        }
    }
}
