// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Target;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers with two log dirs each, judged by a raw {@link Admin}. */
@Tag("full")
class LogDirsIT {
    @Test
    void brokersAreAddedAndRemovedAndDisksAreEmptiedAndRepaired() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .node(NodeSpec.broker(3))
                .node(NodeSpec.broker(4))
                .logDirs(2)
                .startTimeout(Duration.ofMinutes(3))
                .start()) {
            Admin admin = cluster.admin();
            Reassignments moves = Reassignments.of(Quorate.using(admin));
            createOrders(cluster);

            ReassignmentPlan scaleOut = ReassignmentPlanner.plan(
                    withSmallDisks(Quorate.using(admin).observe()),
                    ReassignmentRequest.builder(ReassignmentGoal.addBrokers(4)).build());
            run(moves, scaleOut);
            await(() -> inSync(admin) && hosted(admin, 4) == 6);
            assertThat(dirs(admin, 4).values())
                    .map(dir -> dir.replicaInfos().size())
                    .containsExactlyInAnyOrder(1, 5);
            for (LogDirMove move : scaleOut.logDirMoves()) {
                assertThat(dirs(admin, 4))
                        .hasEntrySatisfying(
                                move.logDir(),
                                dir -> assertThat(dir.replicaInfos())
                                        .containsKey(new TopicPartition(move.topic(), move.partition())));
            }

            String emptied = dirs(admin, 4).keySet().iterator().next();
            run(moves, ReassignmentGoal.emptyLogDir(4, emptied));
            assertThat(dirs(admin, 4))
                    .allSatisfy((path, dir) -> assertThat(dir.replicaInfos()).hasSize(path.equals(emptied) ? 0 : 6));

            Faults.on(cluster).failLogDir(Target.node(3));
            await(() -> !inSync(admin) && dirs(admin, 3).values().stream().anyMatch(dir -> dir.error() != null));
            int intact = dirs(admin, 3).values().stream()
                    .mapToInt(dir -> dir.replicaInfos().size())
                    .sum();
            assertThat(moves.plan(ReassignmentGoal.repairRacks()).warnings())
                    .extracting(PlanWarning::text)
                    .anyMatch(text -> text.contains("in failed log dirs"));
            run(moves, ReassignmentGoal.repairLogDirs());
            await(() -> inSync(admin) && hosted(admin, 3) == intact);

            // Broker 3 is only restarting.
            cluster.stop(3);
            await(() -> admin.describeCluster().nodes().get().size() == 3);
            run(moves, ReassignmentGoal.decommission(4));
            await(() -> hosted(admin, 4) == 0);
            assertThat(hosted(admin, 3)).isPositive().isEqualTo(intact);
        }
    }

    /** KAFKA-15608: after the copy, Kafka alone never lets the follower of the empty partition rejoin. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowerRejoinsAfterTheLeaderMovedAPurgedPartition(boolean withZooKeeper) throws Exception {
        TestClusterBuilder nodes = withZooKeeper
                ? TestCluster.builder()
                        .version("3.9.2")
                        .layout(Layout.ZOOKEEPER)
                        .nodes(3)
                : TestCluster.builder()
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .node(NodeSpec.broker(3));
        try (TestCluster cluster =
                        nodes.logDirs(2).startTimeout(Duration.ofMinutes(3)).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Admin admin = cluster.admin();
            createOrders(cluster);
            TopicPartition purged = new TopicPartition("orders", 0);
            TopicPartition withRecords = new TopicPartition("orders", 3);
            admin.deleteRecords(Map.of(purged, RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            int epoch = leaderEpoch(admin, withRecords);

            quorate.claims().enable();
            Reassignments moves = Reassignments.of(quorate);
            for (String dir : dirs(admin, 1).keySet()) {
                String ticket = moves.plan(ReassignmentRequest.builder(ReassignmentGoal.emptyLogDir(1, dir))
                                .keepDisk()
                                .build())
                        .toJson();
                run(moves, moves.restorePlan(ticket));
            }

            assertThat(leaderEpoch(admin, withRecords)).isEqualTo(epoch);
            await(() -> partitions(admin).stream()
                    .allMatch(info -> info.replicas().getFirst().id() == 1 + info.partition() % 3
                            && info.replicas().getFirst().equals(info.leader())));
            cluster.pause(2);
            await(() -> admin.describeCluster(new DescribeClusterOptions().timeoutMs(1000))
                            .nodes()
                            .get()
                            .size()
                    == 2);
            cluster.resume(2);
            await(() -> inSync(admin));
        }
    }

    private static int leaderEpoch(Admin admin, TopicPartition name) throws Exception {
        return admin.listOffsets(Map.of(name, OffsetSpec.latest()))
                .partitionResult(name)
                .get()
                .leaderEpoch()
                .orElseThrow();
    }

    /** The log dirs share one large disk. Here each has 4 MB, and one of the new broker is nearly as full as those of the others. */
    private static ClusterState withSmallDisks(ClusterState state) {
        Map<Integer, List<LogDir>> dirs = new HashMap<>();
        state.logDirs()
                .orElse(Map.of())
                .forEach((broker, own) -> dirs.put(
                        broker,
                        own.stream()
                                .map(dir -> {
                                    long used = broker < 4 ? 400_000 : dir.equals(own.getFirst()) ? 380_000 : 0;
                                    var space = Optional.of(new LogDir.Space(4_000_000, 4_000_000 - used));
                                    return new LogDir(dir.path(), dir.problem(), space, dir.cordoned(), dir.sizes());
                                })
                                .toList()));
        return state.toBuilder().logDirs(Observed.present(dirs)).build();
    }

    private static void createOrders(TestCluster cluster) throws Exception {
        Map<Integer, List<Integer>> layout = new HashMap<>();
        for (int partition = 0; partition < 12; partition++) {
            layout.put(partition, List.of(1 + partition % 3, 1 + (partition + 1) % 3));
        }
        NewTopic topic = new NewTopic("orders", layout).configs(Map.of("min.insync.replicas", "1"));
        cluster.admin().createTopics(List.of(topic)).all().get();
        await(() -> inSync(cluster.admin()));
        Map<String, Object> config = Map.of("bootstrap.servers", cluster.bootstrapServers());
        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int partition : layout.keySet()) {
                producer.send(new ProducerRecord<>("orders", partition, new byte[1], new byte[100_000]))
                        .get();
            }
        }
    }

    private static void run(Reassignments moves, ReassignmentGoal goal) {
        run(moves, moves.plan(goal));
    }

    private static void run(Reassignments moves, ReassignmentPlan plan) {
        try (ReassignmentExecution run = moves.start(plan)) {
            var result = run.await(Duration.ofMinutes(1));
            assertThat(result.isSuccess()).as(result.describe()).isTrue();
        }
    }

    private static List<TopicPartitionInfo> partitions(Admin admin) throws Exception {
        return admin.describeTopics(List.of("orders")).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    private static boolean inSync(Admin admin) throws Exception {
        return partitions(admin).stream().allMatch(partition -> partition.isr().size() == 2);
    }

    private static long hosted(Admin admin, int broker) throws Exception {
        return partitions(admin).stream()
                .filter(partition -> partition.replicas().stream().map(Node::id).anyMatch(id -> id == broker))
                .count();
    }

    private static Map<String, LogDirDescription> dirs(Admin admin, int broker) throws Exception {
        return admin.describeLogDirs(List.of(broker)).allDescriptions().get().getOrDefault(broker, Map.of());
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        for (int poll = 0; poll < 240; poll++) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (ExecutionException e) {
                assertThat(e).hasCauseInstanceOf(org.apache.kafka.common.errors.RetriableException.class);
            }
            Thread.sleep(250);
        }
        assertThat(condition.call()).isTrue();
    }
}
