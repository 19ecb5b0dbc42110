// SPDX-License-Identifier: Apache-2.0
package io.quorate.bench;

import io.quorate.Quorate;
import io.quorate.config.Configs;
import io.quorate.health.HealthStatus;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.LinkFaults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.Target;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Lets hundreds of virtual threads call one {@code Quorate} at once, beside the same jobs on one plain {@code Admin} with Kafka's default
 * timeouts. The broker is 20 ms away, or 6 ms for the mixed load. It uses only the public API, so it also runs against the classes of
 * another commit.
 *
 * <p>A caller has failed if it throws, gets a gap, or has not ended after 40 s. In the outage, three addresses accept and drop each
 * connection, and every caller is expected to fail.
 */
public final class ManyCallersBenchmark {
    private static final int TOPICS = 20;
    private static final Duration GIVE_UP_AFTER = Duration.ofSeconds(40);
    private static final Duration OUTAGE_TIMEOUT = Duration.ofSeconds(6);

    private ManyCallersBenchmark() {}

    /** Prints one line for each load and client. */
    public static void main(String[] arguments) throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(1)
                        .links()
                        .startTimeout(Duration.ofMinutes(3))
                        .start();
                Faults faults = Faults.on(cluster)) {
            createTopicsAndGroups(cluster.admin());
            LinkFaults clientLinks = faults.links(Target.node(1)).with(Peers.CLIENTS);
            compare(new Load("200 latestOffsets", 200, Duration.ofMillis(20), _ -> 0), cluster, clientLinks);
            compare(new Load("500 mixed", 500, Duration.ofMillis(6), caller -> caller), cluster, clientLinks);
        }
        measureOutage();
    }

    /** Each caller has the job with the number that the function gives it. */
    private record Load(String name, int callers, Duration roundTrip, IntUnaryOperator jobOfCaller) {}

    private static void compare(Load load, TestCluster cluster, LinkFaults clientLinks) throws Exception {
        try (Admin admin = Admin.create(cluster.clientConfig());
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            for (int job = 0; job < 25; job++) {
                plainJob(admin, job).call();
                ourJob(quorate, job).call();
            }
            try (var _ = clientLinks.slow(load.roundTrip().dividedBy(2))) {
                measure(load, "plain", admin, job -> plainJob(admin, job));
                measure(load, "Quorate", quorate.admin(), job -> ourJob(quorate, job));
            }
        }
    }

    private static void createTopicsAndGroups(Admin admin) throws Exception {
        admin.createTopics(IntStream.range(0, TOPICS)
                        .mapToObj(number -> new NewTopic(partition(number).topic(), 1, (short) 1))
                        .toList())
                .all()
                .get();
        for (int number = 0; number < TOPICS; number++) {
            admin.alterConsumerGroupOffsets(group(number), Map.of(partition(number), new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
    }

    private static TopicPartition partition(int number) {
        return new TopicPartition("topic-" + number, 0);
    }

    private static String group(int number) {
        return "group-" + number;
    }

    /** Offsets, a topic, its configs, the lag of a group, or health. It returns whether the answer is complete. */
    private static Callable<Boolean> ourJob(Quorate quorate, int job) {
        int number = job / 5 % TOPICS;
        String topic = partition(number).topic();
        return switch (job % 5) {
            case 0 -> () -> !quorate.topicOperations().latestOffsets(topic).isEmpty();
            case 1 -> () -> quorate.topicOperations().observe(topic).isPresent();
            case 2 -> () -> !quorate.topicOperations().configs(topic).values().isEmpty();
            case 3 -> () -> quorate.groups().observe(group(number)).isComplete();
            default ->
                () -> {
                    var health = quorate.health();
                    return health.status() != HealthStatus.CRITICAL
                            && !health.describe().contains("TimeoutException");
                };
        };
    }

    private static Callable<Boolean> plainJob(Admin admin, int job) {
        int number = job / 5 % TOPICS;
        String topic = partition(number).topic();
        return switch (job % 5) {
            case 0 ->
                () -> !admin.listOffsets(Map.of(partition(number), OffsetSpec.latest()))
                        .all()
                        .get()
                        .isEmpty();
            case 1 ->
                () -> !admin.describeTopics(List.of(topic))
                        .allTopicNames()
                        .get()
                        .isEmpty();
            case 2 ->
                () -> !admin.describeConfigs(List.of(Configs.topic(topic)))
                        .all()
                        .get()
                        .isEmpty();
            case 3 -> () -> readLag(admin, group(number));
            default -> () -> readHealth(admin);
        };
    }

    private static boolean readLag(Admin admin, String group) throws Exception {
        var members = admin.describeConsumerGroups(List.of(group)).all();
        var commits = admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
        var latest = commits.keySet().stream().collect(Collectors.toMap(Function.identity(), _ -> OffsetSpec.latest()));
        return !admin.listOffsets(latest).all().get().isEmpty()
                && !members.get().isEmpty();
    }

    /** Fewer reads than {@code health()} makes: no broker configs, features, reassignments or transactions. */
    private static boolean readHealth(Admin admin) throws Exception {
        var brokers =
                admin.describeCluster().nodes().get().stream().map(Node::id).toList();
        var names = admin.listTopics().names().get();
        List<ConfigResource> resources = names.stream().map(Configs::topic).toList();
        for (var read : List.of(
                admin.describeTopics(names).allTopicNames(),
                admin.describeConfigs(resources).all(),
                admin.describeLogDirs(brokers).allDescriptions(),
                admin.describeMetadataQuorum().quorumInfo())) {
            read.get();
        }
        return true;
    }

    private static void measure(Load load, String name, Admin client, IntFunction<Callable<Boolean>> job)
            throws InterruptedException {
        long requestsBefore = requests(client);
        long start = System.nanoTime();
        long failed = failuresOf(IntStream.range(0, load.callers())
                .map(load.jobOfCaller())
                .mapToObj(job)
                .toList());
        System.out.printf(
                Locale.ROOT,
                "%s, %s: %d failed, %d requests, %.1f s%n",
                load.name(),
                name,
                failed,
                requests(client) - requestsBefore,
                (System.nanoTime() - start) / 1e9);
    }

    private static long failuresOf(List<Callable<Boolean>> jobs) throws InterruptedException {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return threads.invokeAll(jobs, GIVE_UP_AFTER.toSeconds(), TimeUnit.SECONDS).stream()
                    .filter(job -> job.state() != Future.State.SUCCESS || !job.resultNow())
                    .count();
        }
    }

    private static long requests(Admin client) {
        return client.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("request-total")
                        && !metric.metricName().tags().containsKey("node-id"))
                .mapToLong(metric -> ((Number) metric.metricValue()).longValue())
                .sum();
    }

    private static void measureOutage() throws Exception {
        AtomicLong accepted = new AtomicLong();
        List<ServerSocket> ports = new ArrayList<>();
        try {
            for (int number = 0; number < 3; number++) {
                ports.add(openDroppingPort(accepted));
            }
            String servers = ports.stream()
                    .map(port -> "localhost:" + port.getLocalPort())
                    .collect(Collectors.joining(","));
            var options = new DescribeClusterOptions().timeoutMs((int) OUTAGE_TIMEOUT.toMillis());
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
                measureOutage(
                        "plain",
                        accepted,
                        () -> !admin.describeCluster(options).nodes().get().isEmpty());
            }
            try (Quorate quorate =
                    Quorate.connector().callTimeout(OUTAGE_TIMEOUT).connect(servers)) {
                measureOutage("Quorate", accepted, () -> quorate.health().status() != HealthStatus.CRITICAL);
            }
        } finally {
            for (ServerSocket port : ports) {
                port.close();
            }
        }
    }

    private static void measureOutage(String client, AtomicLong accepted, Callable<Boolean> job)
            throws InterruptedException {
        var threads = ManagementFactory.getThreadMXBean();
        threads.resetPeakThreadCount();
        accepted.set(0);
        long start = System.nanoTime();
        long failed = failuresOf(Collections.nCopies(200, job));
        System.out.printf(
                Locale.ROOT,
                "200 in an outage, %s: %d failed, %d connections, %d platform threads at the peak, %.1f s%n",
                client,
                failed,
                accepted.get(),
                threads.getPeakThreadCount(),
                (System.nanoTime() - start) / 1e9);
    }

    private static ServerSocket openDroppingPort(AtomicLong accepted) throws IOException {
        ServerSocket port = new ServerSocket(0, 4096, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().start(() -> {
            while (!port.isClosed()) {
                try (var _ = port.accept()) {
                    accepted.incrementAndGet();
                } catch (IOException _) {
                    return; // the port has been closed
                }
            }
        });
        return port;
    }
}
