// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import io.quorate.Quorate;
import io.quorate.fixture.Requests;
import io.quorate.observe.ClusterConditions;
import io.quorate.reassignment.Everywhere;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.DurabilityExecutor;
import io.quorate.reassignment.execute.ReassignmentExecutor;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Moves the same partitions by one raw request for everything and by {@link ReassignmentExecutor} with its defaults, in turn, while
 * producers write; then makes three brokers of one by raw requests and by {@link DurabilityExecutor}: {@code MoveBenchmark [ROUNDS [CASE [MB]]]}.
 * Prints the table for {@code docs/benchmarks.md}.
 */
public final class MoveBenchmark {
    private static final Duration LONG_ENOUGH = Duration.ofMinutes(10);
    private static final String LOAD = "load";
    private static final String GROWTH = "one broker to three, 100 partitions";

    private MoveBenchmark() {}

    private record Case(String title, int partitions, int megabytes, int turnsPerRound) {}

    /** Short cases vary most, and get more turns. The 80 MB ones need more slots than a broker has. */
    private static final List<Case> CASES = List.of(
            new Case("200 empty partitions", 200, 0, 4),
            new Case("40 partitions of 25 MB", 40, 25, 2),
            new Case("25 partitions of 80 MB", 25, 80, 1),
            new Case("2,000 empty partitions", 2_000, 0, 1));

    /** One way to do it. */
    @FunctionalInterface
    private interface Way {
        void carryOut(CountedWaits time) throws Exception;
    }

    /**
     * Measures and prints.
     *
     * @param arguments how many rounds, 3 if nothing is said; words of the title of the only case that is wanted; to
     *     how many megabytes a second both ways are throttled
     * @throws Exception if a cluster cannot be had, or does not do it
     */
    public static void main(String[] arguments) throws Exception {
        int rounds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 3;
        String some = arguments.length > 1 ? arguments[1] : "";
        Optional<DataRate> throttle = arguments.length > 2
                ? Optional.of(DataRate.ofMegabytesPerSecond(Integer.parseInt(arguments[2])))
                : Optional.empty();
        MoveTable table = new MoveTable();
        List<Case> cases =
                CASES.stream().filter(each -> each.title().contains(some)).toList();
        if (!cases.isEmpty()) {
            try (TestCluster cluster = cluster(3)) {
                cluster.addNode(NodeSpec.broker(4));
                if (throttle.isEmpty()) {
                    move(cluster, new Case("warming up", 200, 0, 1), 2, throttle, new MoveTable());
                }
                for (Case each : cases) {
                    move(cluster, each, throttle.isEmpty() ? rounds * each.turnsPerRound() : rounds, throttle, table);
                }
            }
        }
        for (int round = 0; round < rounds && GROWTH.contains(some); round++) {
            for (String way : ways(round)) {
                grow(way, table);
            }
        }
        table.print();
    }

    /** Neither way always comes first: brokers get faster as they warm up. */
    private static List<String> ways(int round) {
        return round % 2 == 0 ? List.of("raw", "ours") : List.of("ours", "raw");
    }

    private static TestCluster cluster(int nodes) {
        TestClusterBuilder builder = TestCluster.builder()
                .nodes(nodes)
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .property("log.segment.delete.delay.ms", "1000")
                .jvmArguments("-Xmx512m");
        return builder.start();
    }

    /** Every partition gets its second replica on broker 4, and back again between two turns. */
    private static void move(TestCluster cluster, Case what, int rounds, Optional<DataRate> throttle, MoveTable table)
            throws Exception {
        Admin admin = cluster.admin();
        RawMoves raw = new RawMoves(admin);
        Map<TopicPartition, List<Integer>> home = new HashMap<>();
        Map<TopicPartition, List<Integer>> away = new HashMap<>();
        for (Map.Entry<String, Integer> topic :
                Map.of("moved", what.partitions(), LOAD, 6).entrySet()) {
            Map<Integer, List<Integer>> replicas = new HashMap<>();
            for (int i = 0; i < topic.getValue(); i++) {
                TopicPartition name = new TopicPartition(topic.getKey(), i);
                home.put(name, List.of(1 + i % 3, 1 + (i + 1) % 3));
                away.put(name, List.of(1 + i % 3, 4));
                replicas.put(i, home.get(name));
            }
            Everywhere.create(admin, new NewTopic(topic.getKey(), replicas));
        }
        fill(cluster, what.partitions(), what.megabytes());
        ReassignmentPlan plan = ReassignmentPlanner.plan(
                Quorate.using(admin).observe(),
                ReassignmentRequest.of(new ReassignmentGoal.ExplicitTarget(away.entrySet().stream()
                        .map(move -> TargetReplicas.of(
                                move.getKey().topic(), move.getKey().partition(), move.getValue()))
                        .toList())));
        try (Workload load = load(cluster, LOAD)) {
            for (int round = 0; round < rounds; round++) {
                for (String way : ways(round)) {
                    if (throttle.isPresent()) {
                        // Brokers measure a rate over 11 s, in which the turn before must not count.
                        Time.system().sleep(Duration.ofSeconds(11));
                    }
                    load.mark(way + " " + round);
                    MoveTable.Run run = measure(admin, time -> {
                        if (way.equals("raw") && throttle.isPresent()) {
                            raw.throttle(home, 4, throttle.get(), AlterConfigOp.OpType.SET);
                            raw.reassign(away);
                            raw.throttle(home, 4, throttle.get(), AlterConfigOp.OpType.DELETE);
                        } else if (way.equals("raw")) {
                            raw.reassign(away);
                        } else {
                            ReassignmentExecutor.Builder ours = ReassignmentExecutor.builder(Quorate.using(admin))
                                    .time(time);
                            throttle.ifPresent(ours::throttle);
                            ours.build().start(plan).await(LONG_ENOUGH).throwIfFailed();
                        }
                    });
                    table.add(what.title(), way, run);
                    if (way.equals("raw")) {
                        table.add(what.title(), "verified", run.plus(measure(admin, time -> raw.awaitReplicas(away))));
                    }
                    // Producers wait for brokers that take note of the end: that belongs to the way, however late it is
                    // seen.
                    raw.awaitWrites(LOAD, 6);
                    load.mark("back " + way + " " + round);
                    raw.reassign(home);
                    Everywhere.await(admin, ClusterConditions.everyIsrFull(name -> true));
                }
            }
            table.add(what.title(), load.stop(Duration.ofMinutes(1)));
        }
        admin.deleteTopics(List.of("moved", LOAD)).all().get();
        Everywhere.await(admin, state -> state.topic("moved").isPresent() ? List.of("it is still there") : List.of());
    }

    private static Workload load(TestCluster cluster, String topic) {
        return Workload.builder(cluster.clientConfig())
                .topics(topic)
                .producer(ProducerSpec.idempotent("idempotent"))
                .recordsPerSecond(200)
                .start();
    }

    private static void fill(TestCluster cluster, int partitions, int megabytes) throws Exception {
        byte[] block = new byte[500_000];
        Map<String, Object> client = new HashMap<>(cluster.clientConfig());
        client.put("max.request.size", 1_000_000);
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = 0; i < partitions * megabytes * 2; i++) {
                sent.add(producer.send(new ProducerRecord<>("moved", i % partitions, null, block)));
            }
            for (Future<RecordMetadata> each : sent) {
                each.get();
            }
        }
    }

    /** A hundred partitions in ten topics, as a cluster of one broker has them. */
    private static void grow(String way, MoveTable table) throws Exception {
        try (TestCluster cluster = cluster(1)) {
            Admin admin = cluster.admin();
            List<NewTopic> topics = new ArrayList<>();
            IntStream.range(0, 10).forEach(i -> topics.add(new NewTopic("topic" + i, 10, (short) 1)));
            admin.createTopics(topics).all().get();
            try (Workload load = load(cluster, "topic0")) {
                cluster.addNode(NodeSpec.combined(2));
                cluster.addNode(NodeSpec.combined(3));
                Everywhere.await(admin, ClusterConditions.brokersOnline(Set.of(1, 2, 3)));
                new RawMoves(admin).awaitWrites("topic0", 10);
                DurabilityPlan plan = DurabilityPlanner.targeting(
                                DurabilityPolicy.builder().build())
                        .plan(Quorate.using(admin).observe());
                load.mark(way);
                table.add(GROWTH, way, measure(admin, time -> {
                    if (way.equals("raw")) {
                        new RawMoves(admin).carryOut(plan);
                    } else {
                        Reassignments.of(Quorate.using(admin))
                                .configure(moves -> moves.time(time))
                                .start(plan)
                                .await(LONG_ENOUGH)
                                .requireSuccess();
                    }
                }));
                new RawMoves(admin).awaitWrites("topic0", 10);
                table.add(GROWTH, load.stop(Duration.ofMinutes(1)));
            }
        }
    }

    private static MoveTable.Run measure(Admin admin, Way way) throws Exception {
        long requests = Requests.sentBy(admin);
        CountedWaits time = new CountedWaits();
        double cpu = brokersCpuSeconds();
        long begin = time.nanos();
        way.carryOut(time);
        return new MoveTable.Run(
                (time.nanos() - begin) / 1e9,
                brokersCpuSeconds() - cpu,
                time.waits(),
                time.seconds(),
                Requests.sentBy(admin) - requests);
    }

    private static double brokersCpuSeconds() {
        return ProcessHandle.current()
                        .descendants()
                        .mapToLong(process -> process.info()
                                .totalCpuDuration()
                                .orElse(Duration.ZERO)
                                .toMillis())
                        .sum()
                / 1e3;
    }
}
