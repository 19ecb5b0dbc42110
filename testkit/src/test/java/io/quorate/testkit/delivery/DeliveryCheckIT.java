// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.assertion.KafkaAssertions;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.delivery.Warehouse.Order;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.kafka.support.serializer.JsonSerializer;

/** Five applications with a bug each, and their corrected twins. To save time, all ten go through the same faults at once. */
@Tag("full")
@Timeout(600)
class DeliveryCheckIT {
    private static final long SEED = Long.getLong("delivery.seed", 1);

    @SuppressWarnings("NullAway.Init")
    private static TestCluster cluster;

    private final Deque<AutoCloseable> applications = new ArrayDeque<>();

    @BeforeAll
    static void start() {
        // One coordinator of each kind, so one broker to kill.
        cluster = TestCluster.builder()
                .nodes(3)
                .property("offsets.topic.num.partitions", "1")
                .property("transaction.state.log.num.partitions", "1")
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
    void findsFiveBugsAndPassesTheirTwins(@TempDir Path state) throws Exception {
        Worker careless = worker("commit-first", Worker.Commit.BEFORE_PROCESSING);
        Warehouse inserting = warehouse("insert", Warehouse.INSERT);
        Map<String, DeliveryCheck> checks = new LinkedHashMap<>();
        checks.put("commit-first", check("commit-first", careless).faults(DeliveryFault.values()));
        checks.put("commit-last", check("commit-last", worker("commit-last", Worker.Commit.AFTER_PROCESSING)));
        checks.put("acks-1", waiting("acks-1", Map.of("acks", "1")).itemsPerSecond(16));
        checks.put("acks-all", waiting("acks-all", Map.of("acks", "all")));
        Map<String, Object> impatient = Map.of("delivery.timeout.ms", 3_000, "request.timeout.ms", 2_000);
        checks.put("ignored", ignoring("ignored", impatient));
        checks.put("awaited", waiting("awaited", impatient));
        checks.put("insert", check("insert", inserting));
        checks.put("upsert", check("upsert", warehouse("upsert", Warehouse.UPSERT)));
        checks.put("uncommitted", streams("uncommitted", "at_least_once", state));
        checks.put("committed", streams("committed", "exactly_once_v2", state));

        List<DeliveryReport> all = CheckRun.run(cluster, List.copyOf(checks.values()));

        Map<String, DeliveryReport> reports = new HashMap<>();
        checks.keySet().forEach(name -> reports.put(name, all.get(reports.size())));
        if (Boolean.getBoolean("delivery.print")) {
            reports.forEach((name, report) -> System.out.println(name + ": " + report.describe()));
        }
        assertFails(reports, "acks-1", "KILL_LEADER", "acks=1");
        assertFails(reports, "ignored", "BELOW_MIN_ISR", "the result of send is ignored");
        assertFails(reports, "commit-first", "RESTART_APPLICATION", "committed while they were not in the output");
        assertFails(reports, "insert", "LOST_COMMIT", "not idempotent");
        assertFails(reports, "uncommitted", "during ABORTED_TRANSACTIONS", "isolation.level=read_committed");
        for (String twin : List.of("acks-all", "awaited", "upsert", "committed")) {
            DeliveryReport report = report(reports, twin).assertExactlyOnce().assertOrderedByKey();
            assertThat(report.accepted()).as(twin).isGreaterThan(50);
            assertThat(report.faults())
                    .hasSize(DeliveryFault.values().length - 4)
                    .doesNotContain("FAILED_SENDS", "CRASH_DURING_OUTAGE");
        }
        report(reports, "commit-last").assertAtLeastOnce().assertOrderedByKey();
        report(reports, "insert").assertAtLeastOnce();
        assertThat(report(reports, "awaited").unknown()).isPositive();
        assertThat(report(reports, "awaited").describe())
                .containsPattern(
                        "BELOW_MIN_ISR: killed broker \\d, which left acks-1-0, .* below min ISR for at least 4 s");

        // The applications' own data agrees.
        assertThat(report(reports, "commit-first").lost())
                .noneMatch(lost -> careless.processed.contains("" + lost.item().id()));
        List<Integer> shipped = inserting.shipped();
        assertThat(report(reports, "insert").duplicated())
                .hasSize(shipped.size() - (int) shipped.stream().distinct().count());
        KafkaAssertions.assertThat(cluster).topic("acks-all").hasConfig("min.insync.replicas", "2");
    }

    @Test
    void findsAReorderingProducerAndASingleReplicaButDoesNotBlameAThreadPool() throws Exception {
        Producer<String, String> producer = producer("pooled", Map.of());
        ExecutorService pool = Executors.newFixedThreadPool(4);
        applications.push(pool::shutdownNow);
        cluster.admin()
                .createTopics(List.of(new NewTopic("single", 1, (short) 1)))
                .all()
                .get();

        List<DeliveryReport> reports = CheckRun.run(
                cluster,
                List.of(
                        waiting("retrying", Map.of("enable.idempotence", false, "linger.ms", 0))
                                .itemsPerSecond(20)
                                .faults(DeliveryFault.KILL_LEADER, DeliveryFault.BELOW_MIN_ISR),
                        waiting("idempotent", Map.of()).itemsPerSecond(20),
                        check().itemsPerSecond(20)
                                .inputAsync(item -> pool.submit(
                                        () -> producer.send(new ProducerRecord<>("pooled", item.key(), "" + item.id()))
                                                .get()))
                                .outputTopic("pooled", ConsumerRecord::value),
                        check().inputAsync(item ->
                                        producer.send(new ProducerRecord<>("single", item.key(), "" + item.id())))
                                .outputTopic("single", ConsumerRecord::value)));

        assertThatThrownBy(reports.get(0).assertAtLeastOnce()::assertOrderedByKey)
                .hasMessageContaining("enable.idempotence=true");
        reports.get(1).assertExactlyOnce().assertOrderedByKey();
        reports.get(2).assertExactlyOnce().assertOrderedByKey();
        assertThat(reports.get(3)
                        .assertAtLeastOnce()
                        .describe()
                        .lines()
                        .skip(1)
                        .findFirst()
                        .orElseThrow())
                .contains("Not tested:", "single has one replica");
        assertThatThrownBy(reports.get(3)::assertConclusive).hasMessageContaining("single has one replica");
        assertThat(reports.get(1).describe()).doesNotContain("one replica");
    }

    @Test
    void logAppendTimeHidesNoReorderingProducerAndBlamesNoSoundOne() throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(4);
        applications.push(pool::shutdownNow);
        Send likeSpring = DeliveryCheckIT::sendLikeSpring;
        // Retries reorder only by chance. A second producer that lingers always does.
        Producer<String, String> lingering = producer("lingering", Map.of("linger.ms", 2_000));
        UnaryOperator<Send> reordering =
                send -> (producer, record) -> send.send(record.value().endsWith("7") ? lingering : producer, record);

        // With LogAppendTime this pool would look like a reordering producer. The report's remedy is CreateTime.
        ExecutorService hiddenPool = Executors.newFixedThreadPool(4);
        applications.push(hiddenPool::shutdownNow);
        Producer<String, String> created = producer("created-pooled", Map.of());
        DeliveryCheck remedy = check().itemsPerSecond(20)
                .inputAsync(item -> CompletableFuture.supplyAsync(
                        () -> sendLikeSpring(
                                        created, new ProducerRecord<>("created-pooled", item.key(), "" + item.id()))
                                .join(),
                        hiddenPool))
                .outputTopic("created-pooled", ConsumerRecord::value);

        List<DeliveryReport> reports = CheckRun.run(
                cluster,
                List.of(
                        withAppendTime("stamped-plain", reordering.apply(Producer::send))
                                .faults(DeliveryFault.BELOW_MIN_ISR),
                        withAppendTime("stamped-wrapped", reordering.apply(likeSpring)),
                        withAppendTime("stamped-idempotent", likeSpring),
                        withAppendTime(
                                "stamped-pooled",
                                (producer, record) ->
                                        pool.submit(() -> producer.send(record).get())),
                        remedy));

        assertThat(reports.subList(0, 2))
                .allSatisfy(report -> assertThatThrownBy(report::assertOrderedByKey)
                        .hasMessageContainingAll("enable.idempotence=true", "message.timestamp.type=CreateTime"));
        assertThat(reports.get(2).assertOrderedByKey().describe()).doesNotContain("sends from a pool");
        assertThat(reports.get(3).assertOrderedByKey().describe()).contains("sends from a pool");
        assertThat(reports.get(4).assertOrderedByKey().describe()).contains("sends from a pool");
    }

    private static CompletableFuture<RecordMetadata> sendLikeSpring(
            Producer<String, String> producer, ProducerRecord<String, String> record) {
        CompletableFuture<RecordMetadata> result = new CompletableFuture<>();
        var unused = producer.send(record, (metadata, error) -> {
            if (error == null) {
                result.complete(metadata);
            } else {
                result.completeExceptionally(error);
            }
        });
        return result;
    }

    private interface Send {
        Future<?> send(Producer<String, String> producer, ProducerRecord<String, String> record);
    }

    private DeliveryCheck withAppendTime(String topic, Send send) throws Exception {
        Producer<String, String> producer = producer(topic, Map.of());
        var type =
                new AlterConfigOp(new ConfigEntry("message.timestamp.type", "LogAppendTime"), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(Footprint.resource(topic), List.of(type)))
                .all()
                .get();
        KafkaAssertions.assertThat(cluster).topic(topic).hasConfig("message.timestamp.type", "LogAppendTime");
        return check().itemsPerSecond(20)
                .inputAsync(item -> send.send(producer, new ProducerRecord<>(topic, item.key(), "" + item.id())))
                .outputTopic(topic, ConsumerRecord::value);
    }

    @Test
    void neitherTheClustersDefaultReplicationNorASystemThatCannotFreezeFailsAnApplication() throws Exception {
        createTopic("default-orders");
        TestCluster withoutPause = (TestCluster) Proxy.newProxyInstance(
                TestCluster.class.getClassLoader(), new Class<?>[] {TestCluster.class}, (proxy, method, values) -> {
                    if (method.getName().equals("pause")) {
                        throw new UnsupportedOperationException("no SIGSTOP");
                    }
                    return method.invoke(cluster, values);
                });

        DeliveryReport report = DeliveryCheck.on(withoutPause)
                .application(TestApplication.of(Lifecycles.TopicCreator.class).args("default", "twin"))
                .inputTopic("default-orders", item -> "" + item.id())
                .outputTopic("default-events", ConsumerRecord::value)
                .faults(DeliveryFault.KILL_LEADER, DeliveryFault.FREEZE_BROKER)
                .settleTime(Duration.ofSeconds(2))
                .run()
                .assertAtLeastOnce();

        assertThat(report.faults()).containsExactly("KILL_LEADER");
        assertThat(report.describe()).containsOnlyOnce("cannot freeze them").contains("FREEZE_BROKER (the nodes");
        assertThatThrownBy(report::assertConclusive)
                .hasMessageContaining("default-events has one replica, the default of this cluster");
    }

    @Test
    void anApplicationThatDoesNotRecoverFails() throws Exception {
        createTopic("dying");
        AtomicBoolean alive = new AtomicBoolean(true);

        assertThatThrownBy(DeliveryCheck.on(cluster)
                        .inputTopic("dying", item -> "" + item.id())
                        .outputTopic("dying", record -> alive.get() ? record.value() : null)
                        .faults()
                        .fault("poison", faults -> alive.set(false))
                        .timeout(Duration.ofSeconds(10))::run)
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("did not recover after poison", "not delivered");
    }

    @Test
    void aStopHookThatStopsNothingFails() throws Exception {
        Worker worker = worker("unstoppable", Worker.Commit.AFTER_PROCESSING);

        assertThatThrownBy(check("unstoppable", worker)
                        .restartWith(() -> {}, () -> {})
                        .faultDuration(Duration.ofSeconds(8))
                        .faults(DeliveryFault.RESTART_APPLICATION)::run)
                .hasMessageContaining("The stop hook did not stop the application");
    }

    private static DeliveryReport report(Map<String, DeliveryReport> reports, String name) {
        return Objects.requireNonNull(reports.get(name));
    }

    private static void assertFails(Map<String, DeliveryReport> reports, String name, String fault, String cause) {
        assertThatThrownBy(report(reports, name)::assertExactlyOnce, name)
                .isInstanceOf(AssertionError.class)
                .message()
                .containsPattern("(?m)^- .*" + fault + ".*\n  (Likely cause|Seen): .*" + cause);
    }

    private static DeliveryCheck check() {
        return DeliveryCheck.on(cluster).keys(4).itemsPerSecond(6).seed(SEED).missingTimeout(Duration.ZERO);
    }

    private static void createTopic(String... names) throws Exception {
        List<NewTopic> topics = new ArrayList<>();
        for (String name : names) {
            topics.add(new NewTopic(name, Map.of(0, List.of(1, 2, 3))).configs(Map.of("min.insync.replicas", "2")));
        }
        cluster.admin().createTopics(topics).all().get();
    }

    private Producer<String, String> producer(String topic, Map<String, Object> settings) throws Exception {
        createTopic(topic);
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.putAll(settings);
        Producer<String, String> producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        applications.push(() -> producer.close(Duration.ZERO));
        return producer;
    }

    private DeliveryCheck waiting(String topic, Map<String, Object> settings) throws Exception {
        Producer<String, String> producer = producer(topic, settings);
        return check().inputAsync(item -> producer.send(new ProducerRecord<>(topic, item.key(), "" + item.id())))
                .outputTopic(topic, ConsumerRecord::value);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the bug
    private DeliveryCheck ignoring(String topic, Map<String, Object> settings) throws Exception {
        Producer<String, String> producer = producer(topic, settings);
        return check().input(item -> producer.send(new ProducerRecord<>(topic, item.key(), "" + item.id())))
                .outputTopic(topic, ConsumerRecord::value);
    }

    private Worker worker(String topic, Worker.Commit commit) throws Exception {
        createTopic(topic);
        Worker worker = new Worker(cluster.clientConfig(), topic, commit);
        applications.push(worker::stop);
        worker.start();
        return worker;
    }

    private static DeliveryCheck check(String topic, Worker worker) {
        return check().inputTopic(topic, item -> "" + item.id())
                .output(() -> worker.processed)
                .restartWith(worker::stop, worker::start);
    }

    private Warehouse warehouse(String topic, String sql) throws Exception {
        createTopic(topic);
        Warehouse warehouse = new Warehouse(cluster.clientConfig(), topic, sql);
        applications.push(warehouse);
        return warehouse;
    }

    private static DeliveryCheck check(String topic, Warehouse warehouse) {
        return check().inputTopic(topic, new JsonSerializer<Order>(), item -> new Order(item.id(), "a book"))
                .output(warehouse::shipped)
                .restartWith(warehouse.listeners()::stop, warehouse.listeners()::start);
    }

    private DeliveryCheck streams(String name, String guarantee, Path state) throws Exception {
        createTopic(name, name + "-out");
        KafkaAssertions.assertThat(cluster).topic(name).isFullyInSync();
        StreamsBuilder topology = new StreamsBuilder();
        topology.stream(name, Consumed.with(Serdes.String(), Serdes.String()))
                .mapValues(order -> "invoice " + order)
                .to(name + "-out", Produced.with(Serdes.String(), Serdes.String()));
        Properties config = new Properties();
        config.putAll(cluster.clientConfig());
        config.put("application.id", name);
        config.put("processing.guarantee", guarantee);
        config.put("commit.interval.ms", 500);
        config.put("state.dir", state.toString());
        KafkaStreams streams = new KafkaStreams(topology.build(), config);
        applications.push(() -> streams.close(Duration.ofSeconds(30)));
        streams.start();
        return check().inputTopic(name, item -> "" + item.id())
                .outputTopic(name + "-out", record -> record.value().substring("invoice ".length()))
                .faults(DeliveryFault.ABORTED_TRANSACTIONS);
    }
}
