// SPDX-License-Identifier: Apache-2.0
package io.quorate.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.cluster.Gap;
import io.quorate.group.ResetTarget;
import io.quorate.health.HealthStatus;
import io.quorate.observe.Live;
import io.quorate.records.RecordQuery;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.security.Security;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Times a copy, a backup, resets, the start-up check and health beside {@link RawClients}, at a round trip of 100 ms with TLS and SCRAM. Each
 * of 200 groups has read one of ten topics with transactions up to a marker, at one of five positions.
 *
 * <p>Relays delay the clients' traffic, but not the TCP handshake. The raw copy has five requests in flight, and Quorate one, so that
 * retries keep the order. Unlike the raw backup, Quorate's first verifies that no topic is hidden, finds the time of each next record, and
 * reads records to rule out transaction markers.
 */
public final class DistantBenchmark {
    private static final int PARTITIONS = 6;
    private static final int RECORDS = 30_000;
    private static final int GROUPS = 200;
    private static final int TRANSACTIONS = 5;
    private static final List<String> LEDGERS =
            IntStream.range(0, 10).mapToObj(number -> "ledger-" + number).toList();
    private static final List<String> TOPICS = List.of("source", "target");

    private DistantBenchmark() {}

    private record Job(String name, Consumer<Admin> raw, Consumer<Quorate> ours) {}

    /**
     * Prints a table of medians.
     *
     * @param arguments the number of rounds (3), a regular expression for the names of the jobs (all), and a release to run with ZooKeeper
     */
    public static void main(String[] arguments) {
        int rounds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 3;
        Layout layout = arguments.length > 2 ? Layout.ZOOKEEPER : Layout.COMBINED;
        try (TestCluster cluster = (arguments.length > 2
                                ? TestCluster.builder().version(arguments[2])
                                : TestCluster.builder())
                        .layout(layout)
                        .nodes(3)
                        .links()
                        .timeouts(Timeouts.KAFKA_DEFAULTS)
                        .security(Security.saslScram().overTls().withAuthorizer())
                        .start();
                Faults faults = Faults.on(cluster);
                Admin admin = Admin.create(cluster.clientConfig());
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Map<String, Object> client = cluster.clientConfig();
            fill(quorate);
            transact(admin, client);
            commit(admin);
            List<Job> jobs = jobs(client, layout).stream()
                    .filter(job -> arguments.length < 2 || job.name().matches(arguments[1]))
                    .toList();
            for (Job job : jobs) {
                job.raw().accept(admin);
                job.ours().accept(quorate);
            }
            for (int node = 1; node <= 3; node++) {
                faults.links(Target.node(node)).with(Peers.CLIENTS).slow(Duration.ofMillis(50));
            }
            System.out.println("| job | new: raw, s | ours, s | ratio | warm: raw, s | ours, s | ratio |");
            jobs.forEach(job -> measure(job, rounds, client, admin, quorate));
        }
    }

    private static List<Job> jobs(Map<String, Object> client, Layout layout) {
        List<String> some =
                IntStream.range(0, 20).mapToObj(group -> "group-" + group).toList();

        AtomicInteger resets = new AtomicInteger();
        TopicPolicies.Builder declared = TopicPolicies.builder();
        TOPICS.forEach(topic -> declared.topic(TopicPolicy.named(topic)
                .partitions(PARTITIONS)
                .config("cleanup.policy", "delete")
                .build()));
        TopicPolicies policies = declared.build();
        return List.of(
                new Job(
                        "copy",
                        admin -> assertThat(RawClients.copy(client, "source", "target"))
                                .isEqualTo(RECORDS),
                        quorate -> assertThat(quorate.records()
                                        .copy(RecordQuery.bytes("source"), "target")
                                        .copied())
                                .isEqualTo(RECORDS)),
                new Job("backup", admin -> RawClients.backup(admin, layout), DistantBenchmark::backup),
                new Job("reset", admin -> RawClients.reset(admin, some), quorate -> {
                    ResetTarget target =
                            resets.incrementAndGet() % 2 == 0 ? new ResetTarget.Earliest() : new ResetTarget.Offset(1);
                    var changes = quorate.groupChanges();
                    changes.applyAll(changes.planAll(
                                    some.stream().collect(Collectors.toMap(group -> group, group -> target))))
                            .requireSuccess();
                }),
                new Job(
                        "start-up check",
                        admin -> RawClients.startUp(admin, TOPICS),
                        quorate -> assertThat(quorate.topics()
                                        .require(policies, Duration.ofSeconds(30))
                                        .isSuccess())
                                .isTrue()),
                new Job(
                        "health",
                        admin -> RawClients.health(admin, layout),
                        quorate -> assertThat(quorate.health().status()).isNotEqualTo(HealthStatus.UNKNOWN)));
    }

    private static void backup(Quorate quorate) {
        var groups = quorate.backup().groups();
        // Before Kafka 3.0, a backup has no record times.
        assertThat(groups.orElse(Map.of()).values())
                .hasSize(GROUPS)
                .allMatch(group -> group.offsets().value().isPresent()
                        && group.offsets().gaps().stream()
                                .allMatch(gap -> gap.category() == Gap.Category.UNSUPPORTED
                                        && gap.subject().text().startsWith("highest timestamp")));
    }

    private static void measure(Job job, int rounds, Map<String, Object> client, Admin admin, Quorate quorate) {
        double[][] times = new double[4][rounds];
        for (int round = 0; round < rounds; round++) {
            times[2][round] = seconds(() -> job.raw().accept(admin));
            times[3][round] = seconds(() -> job.ours().accept(quorate));
            // The raw copy needs no Admin, and opens its consumer and producer each time.
            times[0][round] = job.name().equals("copy")
                    ? times[2][round]
                    : seconds(() -> {
                        try (Admin fresh = Admin.create(client)) {
                            job.raw().accept(fresh);
                        }
                    });
            times[1][round] = seconds(() -> {
                try (Quorate fresh = Quorate.connect(client)) {
                    job.ours().accept(fresh);
                }
            });
        }
        double[] medians = Arrays.stream(times)
                .mapToDouble(some -> Arrays.stream(some).sorted().toArray()[rounds / 2])
                .toArray();
        System.out.printf(
                Locale.ROOT,
                "| %s | %.2f | %.2f | %.2f | %.2f | %.2f | %.2f |%n",
                job.name(),
                medians[0],
                medians[1],
                medians[1] / medians[0],
                medians[2],
                medians[3],
                medians[3] / medians[2]);
    }

    private static double seconds(Runnable work) {
        long start = System.nanoTime();
        work.run();
        return (double) (System.nanoTime() - start) / 1e9;
    }

    /** Records of 1000 bytes, a quarter of which are random, a second apart. */
    private static void fill(Quorate quorate) {
        Live.get(quorate.admin()
                .createTopics(TOPICS.stream()
                        .map(topic -> new NewTopic(topic, PARTITIONS, (short) 3))
                        .toList())
                .all());
        Random random = new Random(1);
        long start = quorate.time().now().toEpochMilli() - 1000L * RECORDS;
        List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
        for (int number = 0; number < RECORDS; number++) {
            byte[] noise = new byte[250];
            random.nextBytes(noise);
            records.add(new ProducerRecord<>(
                    "source",
                    number % PARTITIONS,
                    start + 1000L * number,
                    Arrays.copyOf(noise, 8),
                    Arrays.copyOf(noise, 1000)));
        }
        quorate.records().send(records).requireSuccess();
    }

    /** Each transaction has one record in each topic, so markers are at the odd offsets. */
    private static void transact(Admin admin, Map<String, Object> client) {
        Live.get(admin.createTopics(LEDGERS.stream()
                        .map(topic -> new NewTopic(topic, 1, (short) 3))
                        .toList())
                .all());
        Map<String, Object> settings = new HashMap<>(client);
        settings.put("transactional.id", "ledgers");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (int number = 0; number <= TRANSACTIONS; number++) {
                producer.beginTransaction();
                LEDGERS.stream()
                        .map(topic -> producer.send(new ProducerRecord<>(topic, "entry")))
                        .toList()
                        .forEach(Live::get);
                producer.commitTransaction();
            }
        }
    }

    private static void commit(Admin admin) {
        IntStream.range(0, GROUPS)
                .mapToObj(group -> admin.alterConsumerGroupOffsets(
                                "group-" + group,
                                Map.of(
                                        new TopicPartition(LEDGERS.get(group % LEDGERS.size()), 0),
                                        new OffsetAndMetadata(1 + 2L * (group / LEDGERS.size() % TRANSACTIONS))))
                        .all())
                .toList()
                .forEach(Live::get);
    }
}
