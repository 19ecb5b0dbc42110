// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.load.WorkloadException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Faults that need only one broker, and what the report says about them. */
@Timeout(600)
@SuppressWarnings("FutureReturnValueIgnored") // the bugs
class DeliveryEvidenceIT {
    @SuppressWarnings("NullAway.Init")
    private static TestCluster cluster;

    private final Deque<AutoCloseable> applications = new ArrayDeque<>();

    @BeforeAll
    static void start() {
        // All groups share a partition, so that transactional commits lie between the others.
        cluster = TestCluster.builder()
                .nodes(1)
                .property("offsets.topic.num.partitions", "1")
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void stopApplications() throws Exception {
        while (!applications.isEmpty()) {
            applications.pop().close();
        }
    }

    @Test
    void theSendsOfADefaultProducerFailAndTheTopicIsRestored() throws Exception {
        Producer<String, String> producer = producer(Map.of());
        cluster.admin()
                .createTopics(List.of(new NewTopic("ignored", 1, (short) 1)
                        .configs(Map.of("message.timestamp.after.max.ms", "60000"))))
                .all()
                .get();
        createTopic("awaited");
        Config before = config("ignored");

        List<DeliveryReport> reports = CheckRun.run(
                cluster,
                List.of(
                        quick().faults(DeliveryFault.FAILED_SENDS)
                                .input(item -> producer.send(record("ignored", item)))
                                .outputTopic("ignored", ConsumerRecord::value),
                        quick().inputAsync(item -> producer.send(record("awaited", item)))
                                .outputTopic("awaited", ConsumerRecord::value)));

        assertThatThrownBy(reports.get(0)::assertAtLeastOnce)
                .hasMessageContainingAll("during FAILED_SENDS", "the result of send is ignored");
        DeliveryReport twin = reports.get(1).assertExactlyOnce().assertOrderedByKey();
        assertThat(twin.unknown()).isPositive();
        assertThat(twin.describe().lines().skip(1).limit(2))
                .satisfiesExactly(
                        line -> assertThat(line).contains("Not tested: a crash").doesNotContain("failed send"),
                        line -> assertThat(line).contains("Exercised: sends to awaited, ignored failed"));
        assertThatThrownBy(twin::assertConclusive).hasMessageContaining("did not test a crash of the process");
        assertThat(config("ignored")).isEqualTo(before);
    }

    @Test
    @Tag("full")
    void aRestartThatReplaysADroppedItemIsNotConclusiveAndACommitShowsTheLoss() throws Exception {
        DeliveryReport uncommitted = dropOneItemAndRestart("drops-uncommitted", false);
        assertThat(uncommitted.lost()).isEmpty();
        assertThatThrownBy(uncommitted::assertConclusive)
                .hasMessageContainingAll("the loss of 1 skipped item", "shorten the commit interval");

        DeliveryReport committed = dropOneItemAndRestart("drops-committed", true);
        assertThat(committed.lost()).hasSize(1);
        assertThat(committed.describe()).doesNotContain("skipped item");
    }

    @Test
    @Tag("full")
    void anItemThatIsRetriedLateWithoutACommitLeavesNoGap() throws Exception {
        ScheduledExecutorService retries = Executors.newSingleThreadScheduledExecutor();
        applications.push(retries::shutdownNow);
        AtomicBoolean failNext = new AtomicBoolean();
        List<String> rows = new CopyOnWriteArrayList<>();
        BatchListener listener = listener("retries", value -> {
            if (failNext.getAndSet(false)) {
                retries.schedule(() -> rows.add(value), 12, TimeUnit.SECONDS);
            } else {
                rows.add(value);
            }
        });
        listener.commits = false;

        DeliveryReport report = running(rows, listener)
                .inputTopic("retries", item -> "" + item.id())
                .missingTimeout(Duration.ofSeconds(90))
                .faults(DeliveryFault.RESTART_APPLICATION)
                .fault("fail", faults -> failNext.set(true))
                .seed(4096)
                .run();

        assertThat(report.faults()).containsExactly("fail", "RESTART_APPLICATION");
        assertThat(report.assertAtLeastOnce().reordered()).hasSize(1);
        assertThat(report.describe()).doesNotContain("skipped item");
    }

    private DeliveryReport dropOneItemAndRestart(String topic, boolean commits) throws Exception {
        AtomicBoolean dropNext = new AtomicBoolean();
        List<String> rows = new CopyOnWriteArrayList<>();
        BatchListener listener = listener(topic, value -> {
            if (!dropNext.getAndSet(false)) {
                rows.add(value);
            }
        });
        listener.commits = commits;
        DeliveryReport report = running(rows, listener)
                .inputTopic(topic, item -> "" + item.id())
                .faults(DeliveryFault.RESTART_APPLICATION)
                .fault("drop", faults -> dropNext.set(true))
                .seed(4096)
                .run();
        listener.stop();
        assertThat(report.faults()).containsExactly("drop", "RESTART_APPLICATION");
        return report;
    }

    @Test
    void anExistingClusterGetsIdsThatNoBuildOfAnEarlierReleaseHasUsed() throws Exception {
        createTopic("second-build");
        List<Integer> ids = new CopyOnWriteArrayList<>();

        try (TestCluster connected = TestCluster.connect(cluster.clientConfig())) {
            DeliveryCheck.on(connected)
                    .inputTopic("second-build", item -> {
                        ids.add(item.id());
                        return "" + item.id();
                    })
                    .outputTopic("second-build", ConsumerRecord::value)
                    .faults()
                    .fault("none", faults -> {})
                    .faultDuration(Duration.ofSeconds(2))
                    .settleTime(Duration.ofSeconds(1))
                    .run()
                    .assertExactlyOnce();
        }

        assertThat(ids).isNotEmpty().allMatch(id -> id > 100_000_000);
    }

    @Test
    void aFailedStartShowsItsCauseAndKeepsTheLog() throws Exception {
        createTopic("unstarted");

        // A cluster of the test's own would keep its files too.
        try (TestCluster connected = TestCluster.connect(cluster.clientConfig())) {
            assertThatThrownBy(DeliveryCheck.on(connected)
                            .application(TestApplication.of(Lifecycles.FailedStart.class))
                            .inputTopic("unstarted", item -> "" + item.id())
                            .output(List::of)::run)
                    .isInstanceOf(WorkloadException.class)
                    .hasMessageContainingAll("exited before the first fault", "shop.url is not set")
                    .satisfies(error -> {
                        Path log = ApplicationLogTest.named(error.getMessage());
                        assertThat(Files.readAllLines(log)).hasSizeGreaterThan(200);
                        Files.delete(log);
                    });
        }
    }

    @Test
    void aDependencyWhoseStopFailsHalfwayIsStarted() throws Exception {
        createTopic("halfway");
        AtomicBoolean started = new AtomicBoolean();
        DeliveryCheck.Hook stop = () -> {
            throw new IllegalStateException("one of two nodes is down");
        };

        assertThatThrownBy(quick().inputTopic("halfway", item -> "" + item.id())
                        .outputTopic("halfway", ConsumerRecord::value)
                        .faults()
                        .dependency("database", stop, () -> started.set(true))::run)
                .hasMessageContaining("The hook to stop database failed");
        assertThat(started).isTrue();
    }

    @Test
    void anApplicationThatDoesNotUseTheClusterFails() {
        List<Integer> memory = new CopyOnWriteArrayList<>();

        assertThatThrownBy(withoutFaults().input(item -> memory.add(item.id())).output(() -> memory)::run)
                .isInstanceOf(WorkloadException.class)
                .hasMessageContaining("no topic of the test cluster is written");
    }

    @Test
    void aMistypedTopicAndAWrongIdFailBeforeAnyFault() throws Exception {
        createTopic("typo");

        assertThatThrownBy(withoutFaults()
                        .timeout(Duration.ofSeconds(5))
                        .inputTopic("typo", item -> "" + item.id())
                        .outputTopic("tpyo", ConsumerRecord::value)::run)
                .hasMessageContainingAll("Before any fault", "The output topic tpyo does not exist");
        assertThatThrownBy(withoutFaults()
                        .inputTopic("typo", item -> "" + item.id())
                        .outputTopic("typo", ConsumerRecord::key)::run)
                .hasMessageContaining("expected the id of an item, as a number or its text, found 'key-");
    }

    @Test
    void aCheckInWhichNoFaultIsPossibleFails() throws Exception {
        createTopic("staging");

        try (TestCluster staging = TestCluster.connect(cluster.clientConfig())) {
            assertThatThrownBy(DeliveryCheck.on(staging)
                            .inputTopic("staging", item -> "" + item.id())
                            .outputTopic("staging", ConsumerRecord::value)::run)
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll("No fault could be injected", "KILL_LEADER: skipped");
        }
    }

    @Test
    void aClientOfAnotherClusterFailsTheCheckBeforeItConnects(@TempDir Path files) throws Exception {
        createTopic("audited-orders");
        try (ServerSocketChannel other =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            other.configureBlocking(false);
            String address = "localhost:" + other.socket().getLocalPort();
            Path settings = Files.writeString(files.resolve("audit"), address);

            assertThatThrownBy(quick().application(TestApplication.of(Lifecycles.Auditor.class)
                                    .args("audited", "twin", settings.toString()))
                            .inputTopic("audited-orders", item -> "" + item.id())
                            .output(List::of)::run)
                    .hasMessageContaining("uses " + address + ", which is not the test cluster")
                    .hasMessageContaining("systemProperty(\"allowed.servers\", \"" + address + "\")");
            assertThat(other.accept()).isNull();
        }
    }

    @Test
    @Tag("full")
    void anOutageIsNotBlamedOnAcksAndALateDuplicateCounts() throws Exception {
        List<String> rows = new CopyOnWriteArrayList<>();
        AtomicBoolean down = new AtomicBoolean();
        AtomicLong lastRow = new AtomicLong();
        listener("skips", value -> {
                    if (!down.get() && rows.add(value)) {
                        lastRow.set(System.nanoTime());
                    }
                })
                .start();
        AtomicBoolean repeated = new AtomicBoolean();

        DeliveryReport report = quick().settleTime(Duration.ofSeconds(8))
                .inputTopic("skips", item -> "" + item.id())
                .output(() -> {
                    if (!rows.isEmpty() && System.nanoTime() - lastRow.get() > 5e9 && !repeated.getAndSet(true)) {
                        rows.add(rows.get(0));
                    }
                    return rows;
                })
                .faults()
                .dependency("database", () -> down.set(true), () -> down.set(false))
                .dependency("cache", () -> {}, () -> {})
                .run();

        assertThat(report.duplicated()).hasSize(1);
        assertThatThrownBy(report::assertAtLeastOnce)
                .hasMessageContainingAll("Seen: database was down", "items were held up while database was down")
                .hasMessageNotContaining("acks=");
        assertThat(report.describe()).contains("an outage of cache (items went through");
    }

    @Test
    @Tag("full")
    void hooksShowEarlyCommitsAndEveryGroupWithoutAtomicCommitsIsRewound(@TempDir Path state) throws Exception {
        ScheduledExecutorService pool = Executors.newSingleThreadScheduledExecutor();
        applications.push(pool::shutdownNow);
        List<String> late = new CopyOnWriteArrayList<>();
        BatchListener handOff =
                listener("hand-off", value -> pool.schedule(() -> late.add(value), 800, TimeUnit.MILLISECONDS));

        List<String> rows = new CopyOnWriteArrayList<>();
        BatchListener lingering = listener("static", rows::add);
        lingering.config.putAll(
                Map.of("group.instance.id", "pod-0", "session.timeout.ms", 6_000, "heartbeat.interval.ms", 1_000));
        BatchListener metrics = new BatchListener(cluster.clientConfig(), "static", value -> {});
        metrics.config.put("group.id", "metrics");
        applications.push(metrics::stop);
        BatchListener ownOffsets = new BatchListener(cluster.clientConfig(), "static", value -> {});
        ownOffsets.config.put("group.id", "own-offsets");
        ownOffsets.commits = false;
        applications.push(ownOffsets::stop);

        List<String> behind = new CopyOnWriteArrayList<>();
        BatchListener plain = listener("transactional", behind::add);
        Producer<String, String> producer = producer(Map.of("transactional.id", "shop-0"));
        producer.initTransactions();

        DeliveryCheck streams = exactlyOnceStreams(state);
        List<DeliveryReport> reports = CheckRun.run(
                cluster,
                List.of(
                        running(late, handOff).inputTopic("hand-off", item -> "" + item.id()),
                        running(rows, lingering, metrics, ownOffsets).inputTopic("static", item -> "" + item.id()),
                        running(behind, plain).input(item -> commit(producer, record("transactional", item))),
                        streams));

        assertThat(reports.get(0).describe()).contains("Commits ran ahead of the output");
        assertThatThrownBy(reports.get(0)::assertConclusive).hasMessageContaining("a crash of the process");
        for (DeliveryReport sink : reports.subList(1, 3)) {
            assertThat(sink.assertAtLeastOnce().duplicated())
                    .anyMatch(copy -> copy.fault().equals("LOST_COMMIT"));
            assertThat(sink.describe()).doesNotContain("Commits ran ahead");
        }
        assertThat(reports.get(3).assertExactlyOnce().assertOrderedByKey().describe())
                .contains("commits of hand-off, metrics, static, transactional were taken back")
                .doesNotContain("FAILED_SENDS:");
        assertThat(reports.get(2).describe()).contains("commits ahead of the output (");
        assertThat(reports.get(1).describe()).contains("own-offsets never committed to Kafka");
        assertThatThrownBy(reports.get(1)::assertConclusive).hasMessageNotContaining("a lost commit");

        assertThat(streams.faults(DeliveryFault.FAILED_SENDS)
                        .run()
                        .assertExactlyOnce()
                        .describe())
                .contains("sends to streams-out failed", "stalled after a failed send and was restarted");
    }

    private DeliveryCheck exactlyOnceStreams(Path state) throws Exception {
        createTopic("streams");
        createTopic("streams-out");
        Properties config = StreamsCopy.config("streams", state);
        config.putAll(cluster.clientConfig());
        AtomicReference<KafkaStreams> streams = new AtomicReference<>(StreamsCopy.start(config));
        DeliveryCheck.Hook stop = () -> Objects.requireNonNull(streams.get()).close(Duration.ofSeconds(30));
        applications.push(stop::run);
        return quick().inputTopic("streams", item -> "" + item.id())
                .outputTopic("streams-out", ConsumerRecord::value)
                .restartWith(stop, () -> streams.set(StreamsCopy.start(config)));
    }

    private static void commit(Producer<String, String> producer, ProducerRecord<String, String> record) {
        synchronized (producer) {
            producer.beginTransaction();
            producer.send(record);
            producer.commitTransaction();
        }
    }

    private static DeliveryCheck running(List<String> output, BatchListener... listeners) {
        List.of(listeners).forEach(BatchListener::start);
        return quick().output(() -> output)
                .restartWith(
                        () -> {
                            for (BatchListener listener : listeners) {
                                listener.stop();
                            }
                        },
                        () -> List.of(listeners).forEach(BatchListener::start));
    }

    private static DeliveryCheck withoutFaults() {
        return quick().faults().fault("none", faults -> {});
    }

    private static DeliveryCheck quick() {
        return DeliveryCheck.on(cluster)
                .keys(2)
                .itemsPerSecond(10)
                .missingTimeout(Duration.ZERO)
                .faultDuration(Duration.ofSeconds(2))
                .settleTime(Duration.ofSeconds(2));
    }

    private BatchListener listener(String topic, Consumer<String> work) throws Exception {
        createTopic(topic);
        BatchListener listener = new BatchListener(cluster.clientConfig(), topic, work);
        applications.push(listener::stop);
        return listener;
    }

    private Producer<String, String> producer(Map<String, Object> settings) {
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.putAll(settings);
        Producer<String, String> producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        applications.push(() -> producer.close(Duration.ZERO));
        return producer;
    }

    private static ProducerRecord<String, String> record(String topic, Item item) {
        return new ProducerRecord<>(topic, item.key(), "" + item.id());
    }

    private static void createTopic(String name) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic(name, 1, (short) 1)))
                .all()
                .get();
    }

    private static Config config(String topic) throws Exception {
        var resource = Footprint.resource(topic);
        return cluster.admin()
                .describeConfigs(List.of(resource))
                .all()
                .get()
                .values()
                .iterator()
                .next();
    }
}
