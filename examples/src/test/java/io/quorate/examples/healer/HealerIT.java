// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.healer;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.architecture.Child;
import io.quorate.availability.RestartSafety;
import io.quorate.claim.ClaimException;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Healers in processes of their own beside a rolling restart, judged by a raw {@code Admin} and the testkit's workload.
 *
 * <p>One is killed, and another is frozen for longer than its claim.
 */
@Timeout(600)
@Tag("full")
class HealerIT {
    private static final Duration LONG = Duration.ofMinutes(3);

    @TempDir
    Path directory;

    private final CompletableFuture<Integer> down = new CompletableFuture<>();
    private final CompletableFuture<Void> hostIsBack = new CompletableFuture<>();

    @Test
    void aBrokerThatIsRestartingCanBeNeitherEmptiedNorUnregistered() throws Exception {
        try (TestCluster cluster = cluster();
                Quorate restarter = Quorate.connect(cluster.clientConfig());
                Quorate other = Quorate.connect(cluster.clientConfig())) {
            Map<Integer, List<Integer>> before = replicas(cluster.admin());
            Upgrades restarts = restarts(restarter.withClaims(claims -> claims.heldBy("the restarter")), cluster);
            UpgradeExecution restart = restarts.start(
                    restarts.plan(UpgradeRequest.restart().onlyNodes(Set.of(2)).build()));
            assertThat(down.get(2, TimeUnit.MINUTES)).isEqualTo(2);
            Await.until(() -> assertThat(other.observe().onlineBrokers()).doesNotContain(2));
            Reassignments moves = Reassignments.of(other);

            assertThatThrownBy(() -> moves.start(moves.plan(ReassignmentGoal.decommission(2))))
                    .isInstanceOf(ClaimException.class)
                    .hasMessageContainingAll("the restarter holds node 2", "rolling restart", " until ");
            assertThatThrownBy(() -> moves.unregister(2)).isInstanceOf(ClaimException.class);
            assertThatThrownBy(() ->
                            Reassignments.of(Quorate.using(cluster.admin())).unregister(2))
                    .hasMessageContaining("Quorate.connect");
            assertThat(other.health().describe()).contains("the restarter holds node 2");
            assertThat(restarts(other, cluster)
                            .plan(UpgradeRequest.restart().build())
                            .describe())
                    .contains("The run stops no node while the restarter holds node 2");

            hostIsBack.complete(null);
            restart.await(LONG).requireSuccess();
            assertThat(replicas(cluster.admin())).isEqualTo(before);
            assertThat(other.claims().observe().value()).contains(List.of());
        }
    }

    @Test
    void aDeadBrokerIsReplacedOnceWhileOneHealerIsKilledAndAnotherIsFrozen() throws Exception {
        try (TestCluster cluster = cluster();
                Quorate quorate = Quorate.connect(cluster.clientConfig());
                Workload load = Workload.builder(cluster.clientConfig())
                        .topics("orders")
                        .producer(ProducerSpec.idempotent("shop"))
                        .group("billing", 1)
                        .recordsPerSecond(20)
                        .start();
                Child killed = healer(cluster)) {
            Admin admin = cluster.admin();
            fill(cluster);
            Map<Integer, List<Integer>> before = replicas(admin);
            killed.awaitOutput("Leading");
            try (Child frozen = healer(cluster)) {
                frozen.awaitOutput("holds role healer");
                Upgrades restarts = restarts(quorate, cluster).gateTimeout(Duration.ofSeconds(30));
                UpgradeExecution restart = restarts.start(restarts.plan(
                        UpgradeRequest.restart().onlyNodes(Set.of(1, 2, 3)).build()));
                down.get(2, TimeUnit.MINUTES);
                restart.pause();
                Thread.sleep(15_000); // the slow host: five times the healers' grace
                assertThat(replicas(admin)).as("while a broker restarts").isEqualTo(before);
                hostIsBack.complete(null);
                Await.until(() -> assertThat(restart.progress().done()).isEqualTo(1));
                cluster.kill(4);
                restart.resume();

                Await.until(() -> assertThat(admin.listPartitionReassignments()
                                .reassignments()
                                .get())
                        .isNotEmpty());
                String run = killed.output()
                        .lines()
                        .filter(line -> line.startsWith("Running"))
                        .findFirst()
                        .orElseThrow();
                killed.kill();
                frozen.awaitOutput(run);
                frozen.freeze();
                try (Child restarted = healer(cluster)) {
                    restarted.awaitOutput(run);
                    frozen.thaw();
                    Await.until(() ->
                            assertThat(frozen.output()).containsAnyOf("is lost", "another process has taken it over"));
                    restarted.awaitOutput("broker 4 hosts 0 replicas");

                    assertThat(restart.await(LONG).isSuccess())
                            .as("the restart waited for broker 4")
                            .isFalse();
                    assertThat(quorate.observe().broker(4))
                            .as("unregistering is left to a person")
                            .isPresent();
                    Reassignments.of(quorate).unregister(4);
                    Await.until(() -> assertThat(quorate.observe().broker(4)).isEmpty());
                    UpgradeResult rest = restarts.resume().orElseThrow().await(LONG);
                    rest.requireSuccess();
                    assertThat(rest.runId()).isEqualTo(restart.runId());
                    assertThat((killed.output() + frozen.output() + restarted.output())
                                    .lines()
                                    .filter(line -> line.startsWith("broker 4 hosts")))
                            .containsExactly("broker 4 hosts 0 replicas");
                }
            }
            assertThat(admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                            .nodes()
                            .get())
                    .extracting(Node::id)
                    .containsExactlyInAnyOrder(1, 2, 3);
            assertThat(replicas(admin).values())
                    .allSatisfy(now -> assertThat(now).containsExactlyInAnyOrder(1, 2, 3));
            assertThat(throttles(admin)).isEmpty();
            WorkloadReport report = load.stop(Duration.ofMinutes(1));
            report.throwIfNotClean();
            assertThat(report.acknowledged()).isPositive();
        }
    }

    @Test
    void aRackOutageIsLeftAlone() throws Exception {
        try (TestCluster cluster = cluster(id -> id == 4 ? "b" : "a");
                Child healer = healer(cluster)) {
            Map<Integer, List<Integer>> before = replicas(cluster.admin());
            healer.awaitOutput("Leading");

            cluster.stop(4);

            // Five rounds outlast the grace period.
            Await.until(() -> assertThat(healer.output().lines())
                    .filteredOn(line -> line.endsWith("rack b is down"))
                    .hasSizeGreaterThan(4));
            assertThat(replicas(cluster.admin())).isEqualTo(before);
            assertThat(healer.output()).doesNotContain("Running");
        }
    }

    private Child healer(TestCluster cluster) throws IOException {
        return Child.start(directory, Healer.class, cluster.bootstrapServers(), "3", "1");
    }

    private static TestCluster cluster() throws Exception {
        return cluster(id -> "a");
    }

    private static TestCluster cluster(IntFunction<String> racks) throws Exception {
        TestClusterBuilder builder = TestCluster.builder()
                .node(NodeSpec.controller(9))
                .property("broker.session.timeout.ms", "9000")
                .property("offsets.topic.num.partitions", "1")
                .property("transaction.state.log.num.partitions", "1");
        IntStream.rangeClosed(1, 4)
                .forEach(id -> builder.node(NodeSpec.broker(id).withRack(racks.apply(id))));
        TestCluster cluster = builder.start();
        try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Map<String, String> minIsr = Map.of("min.insync.replicas", "2");
            cluster.admin()
                    .createTopics(List.of(
                            new NewTopic(
                                            "orders",
                                            Map.of(0, List.of(1, 2, 4), 1, List.of(2, 3, 4), 2, List.of(4, 3, 1)))
                                    .configs(minIsr),
                            new NewTopic("archive", Map.of(0, List.of(1, 2, 4))).configs(minIsr)))
                    .all()
                    .get();
            quorate.claims().enable();
            Await.until(() -> assertThat(
                            RestartSafety.check(quorate.observe(), Set.of(2)).reasons())
                    .isEmpty());
            return cluster;
        } catch (Exception | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** At 1 MB/s, this copy outlasts both takeovers. */
    private static void fill(TestCluster cluster) {
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 900; i++) {
                var _ = producer.send(new ProducerRecord<>("archive", 0, null, new byte[100_000]));
            }
        }
    }

    /** Its first node stays down until the test lets it start. */
    private Upgrades restarts(Quorate quorate, TestCluster cluster) {
        BrokerLifecycle real = new TestClusterLifecycle(cluster);
        BrokerLifecycle slow = (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (self, method, arguments) -> {
                    if (method.getName().equals("start")) {
                        down.complete((Integer) arguments[1]);
                        hostIsBack.get(2, TimeUnit.MINUTES);
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        return Upgrades.of(quorate, slow, new MemoryUpgradeJournal());
    }

    private static Map<Integer, List<Integer>> replicas(Admin admin) throws Exception {
        return requireNonNull(admin.describeTopics(List.of("orders"))
                        .topicNameValues()
                        .get("orders"))
                .get()
                .partitions()
                .stream()
                .collect(Collectors.toMap(
                        TopicPartitionInfo::partition,
                        one -> one.replicas().stream().map(Node::id).toList()));
    }

    private static List<ConfigEntry> throttles(Admin admin) throws Exception {
        List<ConfigResource> all = new ArrayList<>();
        Stream.of("1", "2", "3").forEach(id -> all.add(new ConfigResource(ConfigResource.Type.BROKER, id)));
        admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get()
                .forEach(topic -> all.add(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
        return admin.describeConfigs(all).all().get().values().stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> entry.name().contains("throttled")
                        && entry.source().name().startsWith("DYNAMIC"))
                .toList();
    }
}
