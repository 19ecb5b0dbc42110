// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Quorate;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthMonitorBuilder;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.WriteMode;
import io.quorate.internal.poll.Poller;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.fault.Fault;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.link.Link;
import io.quorate.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Kafka rides out an outage of ZooKeeper, unless requests hold all its handlers. The brokers' thread dumps count those. Of a broker's eight
 * handlers, at most two may wait: on 2.8.2 under monitors with the starter's defaults, and on 3.9.2 for each kind of request and for
 * concurrent callers. Only a probe that is lost and repeated adds another.
 */
@Tag("full")
class ZooKeeperOutageIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration CALL = Duration.ofSeconds(6);

    @Test
    void aShortOutageEndsWithLateWritesConfirmedAndNoClientLockedOut() throws Exception {
        try (TestCluster cluster =
                brokers("3.9.2", 1).links().property("num.io.threads", "16").start()) {
            var producer = producer(cluster, Map.of(0, List.of(1)));
            writeDuringAPause(cluster);

            // No topic changes from here on, because that would also tell the client that ZooKeeper is back.
            AdminCalls reader = new AdminCalls(patient(cluster).admin(), Duration.ofSeconds(2));
            Fault outage = cutOffZooKeeper(cluster);
            awaitError(reader, "ZooKeeper is probably down");
            // The probe counts as held once it has waited for a second.
            assertThat(catchThrowable(() -> read(reader))).hasMessageContaining("ZooKeeper is probably down");
            Faults.on(cluster).links(Target.node(1)).with(Peers.CLIENTS).reset();
            awaitError(reader, "a later probe");
            assertThat(held(cluster, 1)).isEqualTo(2);
            write(producer, Duration.ZERO);
            outage.undo();
            await(() -> catchThrowable(() -> read(reader)) == null);
            cluster.kill(1);
        }
    }

    private static void writeDuringAPause(TestCluster cluster) throws Exception {
        create(cluster, new NewTopic("old", 1, (short) 1));
        Uuid old = describe(cluster, "old").topicId();
        Quorate creator = patient(cluster);
        // The public calls would wait in their read of the topic's configs, before they write.
        var grower = new AdminCalls(patient(cluster).admin(), PATIENCE).topics();
        var deleter = new AdminCalls(patient(cluster).admin(), PATIENCE).topics();
        Fault pause = cutOffZooKeeper(cluster);
        assertThat(failures(List.of(
                        () -> creator.topicOperations().create(new NewTopic("new", 1, (short) 1)),
                        () -> AdminCalls.writeAndRecheck(
                                () -> AdminErrors.throwFirst(grower.addPartitions(
                                        Map.of("orders", NewPartitions.increaseTo(2)), WriteMode.APPLY)),
                                () -> Recheck.appliedIf(grower.describe(
                                                List.of("orders"),
                                                topic -> topic.partitions().size() == 2)
                                        .only()
                                        .get())),
                        () -> AdminCalls.writeAndRecheck(
                                () -> deleter.delete("old", old),
                                () -> Recheck.appliedIf(
                                        !deleter.listNames().get().contains("old"))),
                        () -> {
                            await(() -> held(cluster, 1) >= 6); // each write has timed out, and has a probe
                            pause.undo();
                        })))
                .containsOnlyNulls();
        await(() -> cluster.admin().listTopics().names().get().equals(Set.of("orders", "new")));
        assertThat(describe(cluster, "orders").partitions()).hasSize(2);
        assertThat(creator.topicOperations().createIfMissing(new NewTopic("new", 1, (short) 1)))
                .isFalse();
    }

    @Test
    void aRestartedBrokerIsProbedLongBeforeTheIntervalEnds() throws Exception {
        try (TestCluster cluster =
                brokers("3.9.2", 1).property("connections.max.idle.ms", "5000").start()) {
            create(cluster, new NewTopic("orders", 1, (short) 1));
            AdminCalls reader = connect(cluster);
            read(reader);
            cluster.kill(Link.ZOOKEEPER);
            await(() -> catchThrowable(() -> read(reader)) != null && held(cluster, 1) == 3);
            // The second probe is lost too, so the third is due in five minutes.
            awaitError(reader, "a later probe");

            cluster.start(Link.ZOOKEEPER);
            await(() -> held(cluster, 1) == 0);
            cluster.stop(1);
            cluster.start(1);
            await(() -> catchThrowable(() -> read(reader)) == null);
        }
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void thirtyMonitorsAMoveAndAProducerOutlastFiveMinutes() throws Exception {
        try (TestCluster cluster = brokers("2.8.2", 2).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            var producer = producer(cluster, Map.of(0, List.of(1, 2), 1, List.of(2, 1)));
            create(cluster, new NewTopic("archive", Map.of(0, List.of(1))));
            for (int i = 0; i < 120; i++) {
                producer.send(new ProducerRecord<>("archive", "x".repeat(500_000)))
                        .get();
            }
            List<HealthMonitor> monitors = start(cluster, 30, monitor(cluster).spareZooKeeper());
            awaitConfigs(monitors);
            Reassignments moves = Reassignments.of(quorate).throttle(DataRate.ofMegabytesPerSecond(1));
            try (ReassignmentExecution move =
                    moves.start(moves.plan(ReassignmentGoal.moveTopics(Set.of("archive"), 2)))) {
                // A broker needs ZooKeeper to create a replica. Until it has, the controller's own
                // retries of LeaderAndIsr would take one more handler every 30 seconds.
                await(() -> hasRecords(cluster, 2, new TopicPartition("archive", 0)));
                assertThat(cluster.admin()
                                .listPartitionReassignments()
                                .reassignments()
                                .get())
                        .isNotEmpty();

                cluster.kill(Link.ZOOKEEPER);
                write(producer, Duration.ofMinutes(5));
                assertThat(held(cluster, 1)).isLessThanOrEqualTo(2);
                assertThat(held(cluster, 2)).isLessThanOrEqualTo(2);

                cluster.start(Link.ZOOKEEPER);
                var result = move.await(PATIENCE);
                assertThat(result.isSuccess()).as(result.describe()).isTrue();
            }
            awaitConfigs(monitors);
            write(producer, Duration.ofSeconds(1));
            assertThat(held(cluster, 1) + held(cluster, 2)).isZero();
        }
    }

    @Test
    void monitorsThatStartInTheOutageHoldNoMoreWhenTheBrokerClosesIdleConnections() throws Exception {
        try (TestCluster cluster =
                brokers("3.9.2", 1).property("connections.max.idle.ms", "12000").start()) {
            var producer = producer(cluster, Map.of(0, List.of(1)));
            cluster.kill(Link.ZOOKEEPER);
            Duration often = Duration.ofSeconds(2);
            var monitors = start(
                    cluster,
                    3,
                    monitor(cluster).callTimeout(CALL).pollInterval(often).configInterval(often));
            write(producer, Duration.ofSeconds(30));
            assertThat(held(cluster, 1)).isBetween(3L, 6L);

            cluster.start(Link.ZOOKEEPER);
            awaitZooKeeperSession(cluster);
            create(cluster, new NewTopic("remedy", 1, (short) 1));
            awaitConfigs(monitors);
        }
    }

    @Test
    void everyKindOfRequestHoldsAtMostTwoHandlersAndNamesZooKeeper() throws Exception {
        try (TestCluster cluster = brokers("3.9.2", 1)
                .property("num.io.threads", "48")
                .property("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer")
                .property("super.users", "User:ANONYMOUS")
                .start()) {
            create(cluster, new NewTopic("old", 1, (short) 1));
            var producer = producer(cluster, Map.of(0, List.of(1)));
            AdminCalls shared = connect(cluster);
            read(shared);
            List<AdminCalls> clients = new ArrayList<>(List.of(shared));
            List<Runnable> callers = new ArrayList<>();
            for (Consumer<AdminCalls> request : requests()) {
                AdminCalls own = connect(cluster);
                clients.add(own);
                callers.add(() -> request.accept(own));
                callers.add(() -> request.accept(shared));
            }

            cluster.kill(Link.ZOOKEEPER);
            assertThat(failures(callers)).allMatch(TimeoutException.class::isInstance);
            for (int i = 0; i < 3; i++) {
                assertThat(failures(callers))
                        .allSatisfy(error -> assertThat(error).hasMessageContaining("ZooKeeper is probably down"));
            }
            assertThat(held(cluster, 1)).isEqualTo(2L * clients.size());
            write(producer, Duration.ofSeconds(1));

            cluster.start(Link.ZOOKEEPER);
            await(() -> clients.stream().allMatch(calls -> catchThrowable(() -> read(calls)) == null));
        }
    }

    @Test
    void readsGetPastABrokerThatHasJustFrozen() throws Exception {
        try (TestCluster cluster = brokers("2.8.2", 2).start()) {
            write(producer(cluster, Map.of(0, List.of(1, 2), 1, List.of(2, 1))), Duration.ofSeconds(1));
            List<Runnable> callers = new ArrayList<>();
            for (int i = 0; i < 9; i++) {
                AdminCalls calls = connect(cluster);
                assertThat(calls.configs()
                                .describeBrokersWithSynonyms(List.of(1, 2))
                                .all())
                        .hasSize(2);
                read(calls);
                callers.add(() -> read(calls));
            }
            cluster.pause(2);
            assertThat(failures(callers)).containsOnlyNulls();
            cluster.resume(2);
        }
    }

    private static List<Consumer<AdminCalls>> requests() {
        var acls = List.of(new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "other", PatternType.LITERAL),
                new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW)));
        var quota = Map.of(
                new ClientQuotaEntity(Map.of("user", "ann")),
                List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)));
        var user = new UserScramCredentialUpsertion(
                "ann", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "secret");
        return List.of(
                ZooKeeperOutageIT::read,
                calls -> calls.access().describeQuotas().get(),
                calls -> calls.access().describeScramUsers().get(),
                calls -> calls.access().alterScramCredential(user),
                calls -> AdminErrors.throwFirst(calls.access().alterQuotas(quota, WriteMode.APPLY)),
                calls -> AdminErrors.throwFirst(calls.access().createAcls(acls)),
                calls -> AdminErrors.throwFirst(calls.access().deleteAcls(acls)),
                calls -> set(calls, ConfigCalls.topicResource("orders"), "retention.ms"),
                calls -> set(calls, ConfigCalls.brokerResource(1), "leader.replication.throttled.rate"),
                calls -> AdminErrors.throwFirst(
                        calls.topics().create(List.of(new NewTopic("new", 1, (short) 1)), WriteMode.APPLY)),
                calls -> AdminErrors.throwFirst(
                        calls.topics().addPartitions(Map.of("orders", NewPartitions.increaseTo(2)), WriteMode.APPLY)),
                calls -> calls.topics().delete("old", Uuid.ZERO_UUID));
    }

    private static void read(AdminCalls calls) {
        calls.configs().describe(ConfigCalls.topicResource("orders")).get();
    }

    private static void set(AdminCalls calls, ConfigResource resource, String key) {
        AdminErrors.throwFirst(calls.configs()
                .alter(
                        Map.of(resource, ConfigCalls.toAlterOperations(Map.of(key, Optional.of("99999999")))),
                        WriteMode.APPLY));
    }

    /** Runs all at once. A success is null. */
    private static List<Throwable> failures(List<Runnable> callers) {
        var running = callers.stream()
                .map(caller -> CompletableFuture.supplyAsync(
                        () -> catchThrowable(caller::run), task -> new Thread(task).start()))
                .toList();
        return running.stream().map(CompletableFuture::join).toList();
    }

    private static TestClusterBuilder brokers(String release, int count) {
        return TestCluster.builder()
                .version(release)
                .layout(Layout.ZOOKEEPER)
                .nodes(count)
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .property("num.io.threads", "8")
                .property("min.insync.replicas", "1")
                .startTimeout(Duration.ofMinutes(4));
    }

    private static Fault cutOffZooKeeper(TestCluster cluster) {
        return Faults.on(cluster).links(Target.node(1)).with(Peers.CONTROLLERS).cut();
    }

    private static TopicDescription describe(TestCluster cluster, String topic) throws Exception {
        return cluster.admin()
                .describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next();
    }

    /** Its calls outlast many of their requests. */
    private static Quorate patient(TestCluster cluster) {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.put("request.timeout.ms", 1500);
        settings.put("default.api.timeout.ms", (int) PATIENCE.toMillis());
        Quorate quorate = Quorate.connect(settings);
        cluster.closeFirst(quorate);
        read(new AdminCalls(quorate.admin(), PATIENCE));
        return quorate;
    }

    private static AdminCalls connect(TestCluster cluster) {
        Map<String, Object> settings = new HashMap<>(cluster.clientConfig());
        settings.put("default.api.timeout.ms", (int) CALL.toMillis());
        Quorate quorate = Quorate.connect(settings);
        cluster.closeFirst(quorate);
        return new AdminCalls(quorate.admin(), quorate.callTimeout());
    }

    /** With the intervals and the scope of the starter's monitor. */
    private static HealthMonitorBuilder monitor(TestCluster cluster) {
        return HealthMonitor.builder(cluster.clientConfig())
                .callTimeout(Duration.ofSeconds(10))
                .pollInterval(Duration.ofSeconds(30))
                .configInterval(Duration.ofSeconds(30))
                .topics(Set.of("orders"))
                .withoutGroups()
                .readyWhile(health -> true);
    }

    private static List<HealthMonitor> start(TestCluster cluster, int count, HealthMonitorBuilder builder) {
        List<HealthMonitor> monitors =
                Stream.generate(builder::start).limit(count).toList();
        monitors.forEach(cluster::closeFirst);
        return monitors;
    }

    /** Waits until each has the topic's configs in a poll that is at most ten seconds older than this call. */
    private static void awaitConfigs(List<HealthMonitor> monitors) throws Exception {
        Instant since = Instant.now().minusSeconds(10);
        await(() -> monitors.stream()
                .allMatch(monitor -> monitor.latest()
                        .filter(poll -> poll.takenAt().isAfter(since))
                        .flatMap(poll -> poll.state())
                        .filter(state -> state.topicConfigs().orElse(Map.of()).containsKey("orders"))
                        .isPresent()));
    }

    private static boolean hasRecords(TestCluster cluster, int broker, TopicPartition partition) throws Exception {
        return cluster.admin().describeLogDirs(List.of(broker)).allDescriptions().get().values().stream()
                .flatMap(dirs -> dirs.values().stream())
                .map(dir -> dir.replicaInfos().get(partition))
                .anyMatch(replica -> replica != null && replica.size() > 0);
    }

    private static void create(TestCluster cluster, NewTopic topic) throws Exception {
        cluster.admin().createTopics(List.of(topic)).all().get();
    }

    private static KafkaProducer<String, String> producer(TestCluster cluster, Map<Integer, List<Integer>> replicas)
            throws Exception {
        create(cluster, new NewTopic("orders", replicas));
        var producer = new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer());
        cluster.closeFirst(() -> producer.close(Duration.ZERO));
        producer.send(new ProducerRecord<>("orders", "first")).get();
        return producer;
    }

    /** Writes to each partition twice a second, and fails at the first record that is not acknowledged. */
    private static void write(KafkaProducer<String, String> producer, Duration duration) {
        var _ = poll(duration, () -> {
            for (var partition : producer.partitionsFor("orders")) {
                producer.send(new ProducerRecord<>("orders", partition.partition(), "", "a book"))
                        .get(15, TimeUnit.SECONDS);
            }
            return false;
        });
    }

    /**
     * Waits until the broker can read from ZooKeeper. A ZooKeeper that is starting may accept the broker's connection and never answer it.
     * The broker's session then expires, and every request that has waited for it fails with an unknown server error.
     */
    private static void awaitZooKeeperSession(TestCluster cluster) {
        var orders = List.of(new ConfigResource(ConfigResource.Type.TOPIC, "orders"));
        await(() -> catchThrowable(
                        () -> cluster.admin().describeConfigs(orders).all().get())
                == null);
    }

    private static void awaitError(AdminCalls reader, String text) {
        await(() -> String.valueOf(catchThrowable(() -> read(reader))).contains(text));
    }

    private static void await(Callable<Boolean> condition) {
        assertThat(poll(PATIENCE, condition)).isTrue();
    }

    private static boolean poll(Duration limit, Callable<Boolean> condition) {
        return Poller.every(Duration.ofMillis(500), Time.system())
                .timeout(limit)
                .until(
                        "the cluster",
                        () -> {
                            try {
                                return condition.call();
                            } catch (Exception e) {
                                throw new AssertionError(e);
                            }
                        },
                        met -> met)
                .isMet();
    }

    /** A write of ACLs may wait for the lock of another that waits for ZooKeeper. */
    private static long held(TestCluster cluster, int broker) throws Exception {
        String jstack =
                Path.of(System.getProperty("java.home"), "bin", "jstack").toString();
        Process dump = new ProcessBuilder(
                        jstack, String.valueOf(cluster.node(broker).pid().getAsLong()))
                .start();
        String threads = new String(dump.getInputStream().readAllBytes(), UTF_8);
        assertThat(threads).contains("request-handler");
        long held = Arrays.stream(threads.split("\n\n"))
                .filter(thread -> thread.contains("request-handler"))
                .filter(thread ->
                        Stream.of("ZooKeeperClient", "createAcls", "deleteAcls").anyMatch(thread::contains))
                .count();
        System.out.println("handlers of broker " + broker + " that wait for ZooKeeper: " + held);
        return held;
    }
}
