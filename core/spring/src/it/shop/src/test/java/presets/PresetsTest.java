package presets;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTest;
import io.quorate.testkit.junit.KafkaTopic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;

/** What each preset does in a running application, wherever its factories come from. */
@KafkaTest(nodes = 1, properties = "auto.create.topics.enable=false")
@Timeout(180)
class PresetsTest {
    private static final int UNCOMPRESSED = 0;
    private static final int LZ4 = 3;
    private static final int ZSTD = 4;

    @ParameterizedTest
    @EnumSource
    void exactlyOnceDeliversNoAbortedRecord(Factories factories, TestCluster cluster, @KafkaTopic String topic) {
        listening(factories.application(cluster, "exactly-once"), topic).run(context -> {
            KafkaTemplate<String, String> kafka = template(context);
            assertThatThrownBy(() -> kafka.executeInTransaction(transaction -> {
                        transaction.send(topic, "aborted").join();
                        throw new IllegalStateException("out of stock");
                    }))
                    .hasMessage("out of stock");
            kafka.executeInTransaction(transaction -> transaction.send(topic, "committed"));

            assertThat(firstPoll(context)).containsExactly("committed");
            String id = factories + "0";
            assertThat(cluster.admin().describeTransactions(List.of(id)).description(id).get().transactionTimeoutMs())
                    .as("how long the coordinator lets a transaction wait")
                    .isEqualTo(120_000);
        });
    }

    @ParameterizedTest
    @EnumSource
    void zeroLossDeliversAgainWhatWasPolledAndNotCommitted(
            Factories factories, TestCluster cluster, @KafkaTopic String topic) {
        listening(factories.application(cluster, "zero-loss"), topic).run(context -> {
            send(context, topic, 1);
            var consumers = context.getBean(ConcurrentKafkaListenerContainerFactory.class).getConsumerFactory();
            // By default, a consumer commits when it is closed.
            try (Consumer<?, ?> consumer = consumers.createConsumer(topic, null)) {
                consumer.subscribe(List.of(topic));
                assertThat(consumer.poll(Duration.ofSeconds(60))).hasSize(1);
            }

            assertThat(firstPoll(context)).hasSize(1);
            assertThat(storedCompression(cluster, topic)).isEqualTo(LZ4);
        });
    }

    @ParameterizedTest
    @EnumSource
    void highThroughputCompressesAndPollsMuchAtOnce(Factories factories, TestCluster cluster, @KafkaTopic String topic) {
        listening(factories.application(cluster, "high-throughput"), topic).run(context -> {
            send(context, topic, 600);

            assertThat(firstPoll(context)).as("500 by default").hasSize(600);
            assertThat(storedCompression(cluster, topic)).isEqualTo(ZSTD);
        });
    }

    @ParameterizedTest
    @EnumSource
    void lowLatencyPollsLittleAtOnce(Factories factories, TestCluster cluster, @KafkaTopic String topic) {
        listening(factories.application(cluster, "low-latency"), topic).run(context -> {
            send(context, topic, 150);

            assertThat(firstPoll(context)).as("up to 500 by default").hasSize(100);
            assertThat(storedCompression(cluster, topic)).isEqualTo(UNCOMPRESSED);
        });
    }

    /** The three applications wait side by side. */
    @Test
    void lowLatencyGivesUpSoon(TestCluster cluster) {
        List<CompletableFuture<Void>> runs = Stream.of(Factories.values())
                .map(factories -> CompletableFuture.runAsync(
                        () -> factories.application(cluster, "low-latency").run(context -> assertThatThrownBy(
                                        () -> send(context, "missing", 1))
                                .hasStackTraceContaining("not present in metadata after 5000 ms")),
                        task -> new Thread(task).start()))
                .toList();

        runs.forEach(CompletableFuture::join);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void theLogCoversInnerFactoriesAndThoseThatTakeNoPreset(TestCluster cluster, CapturedOutput log) {
        ProducerFactory<String, String> custom = () -> {
            throw new IllegalStateException("not used");
        };

        Factories.INNER
                .application(cluster, "zero-loss")
                .withBean("custom", ProducerFactory.class, () -> custom)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log.getAll())
                .contains(
                        "Kafka producer settings (ownTemplate)",
                        "Kafka consumer settings (kafkaListenerContainerFactory)",
                        "quorate.clients.producer has no effect on custom");
    }

    private static ApplicationContextRunner listening(ApplicationContextRunner application, String topic) {
        return application.withPropertyValues("topic=" + topic).withBean(Listener.class);
    }

    @SuppressWarnings("unchecked")
    private static KafkaTemplate<String, String> template(ApplicationContext context) {
        return context.getBean(KafkaTemplate.class);
    }

    private static void send(ApplicationContext context, String topic, int count) {
        KafkaTemplate<String, String> kafka = template(context);
        Stream.generate(() -> kafka.send(topic, "a book")).limit(count).toList().forEach(CompletableFuture::join);
    }

    /** Starts the listener only now, so that everything is there when it polls. */
    private static List<String> firstPoll(ApplicationContext context) throws InterruptedException {
        context.getBean(KafkaListenerEndpointRegistry.class).getListenerContainer("listener").start();
        return context.getBean(Listener.class).polls.poll(60, SECONDS);
    }

    /** The codec of the first batch on the broker's disk: the low three bits of its attributes. */
    private static int storedCompression(TestCluster cluster, String topic) throws Exception {
        String logDir = cluster.admin().describeLogDirs(List.of(1)).allDescriptions().get().get(1).keySet().iterator().next();
        return Files.readAllBytes(Path.of(logDir, topic + "-0", "00000000000000000000.log"))[22] & 7;
    }

    static class Listener {
        final BlockingQueue<List<String>> polls = new LinkedBlockingQueue<>();

        @KafkaListener(id = "listener", topics = "${topic}", groupId = "${topic}", batch = "true", autoStartup = "false")
        void receive(List<String> values) {
            polls.add(values);
        }
    }
}
