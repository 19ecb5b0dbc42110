// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.assertion.KafkaAssertions;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real producers wait at least as long as the audit promises while a partition is below min.insync.replicas. */
@Timeout(300)
@Tag("full")
class SurvivalIT {
    private static final String TOPIC = "orders";
    private static final ProducerRecord<String, String> ORDER = new ProducerRecord<>(TOPIC, "a book");
    private static final Pattern PROMISE = Pattern.compile("an outage of up to ([0-9]+) (m?s)");
    private static final String PATIENT = "delivery.timeout.ms=280000";
    private static final String TRANSACTIONAL = "transactional.id=till;transaction.timeout.ms=2000";
    private static final List<String> IMPATIENT = List.of(
            "retries=0",
            "retries=3",
            "retries=7",
            "retries=3;retry.backoff.ms=2000",
            "delivery.timeout.ms=5000;request.timeout.ms=2000");

    @Test
    void noRecordFailsBeforeThePromisedTimeAndAPatientProducerDeliversAfterwards() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .property("transaction.abort.timed.out.transaction.cleanup.interval.ms", "200")
                .start()) {
            NewTopic topic = new NewTopic(TOPIC, Map.of(0, List.of(1, 2))).configs(Map.of("min.insync.replicas", "2"));
            cluster.admin().createTopics(List.of(topic)).all().get();
            KafkaAssertions.assertThat(cluster).topic(TOPIC).isFullyInSync();
            KafkaProducer<String, String> transactional = producer(cluster, TRANSACTIONAL);
            transactional.initTransactions();
            cluster.stop(2);
            KafkaAssertions.assertThat(cluster).partition(TOPIC, 0).hasInSyncReplicas(1);

            long outage = System.nanoTime();
            Future<?> patient = producer(cluster, PATIENT).send(ORDER);
            transactional.beginTransaction();
            var _ = transactional.send(ORDER);
            Map<String, Future<Duration>> failures = new HashMap<>();
            IMPATIENT.forEach(settings -> failures.put(settings, failure(producer(cluster, settings))));

            for (String settings : IMPATIENT) {
                assertThat(failures.getOrDefault(settings, new CompletableFuture<>())
                                .get())
                        .as(settings)
                        .isGreaterThanOrEqualTo(promised(cluster, settings));
            }
            assertThat(patient).isNotDone();
            cluster.start(2);
            assertThat(patient.get()).isNotNull();
            assertThatThrownBy(transactional::commitTransaction).isInstanceOf(KafkaException.class);
            assertThat(promised(cluster, TRANSACTIONAL))
                    .as("the transaction did not outlast this outage")
                    .isLessThan(Duration.ofNanos(System.nanoTime() - outage));
        }
    }

    /** How long after it was sent the record failed. */
    private static Future<Duration> failure(KafkaProducer<String, String> producer) {
        producer.partitionsFor(TOPIC);
        CompletableFuture<Duration> failed = new CompletableFuture<>();
        long sent = System.nanoTime();
        var _ = producer.send(ORDER, (written, error) -> {
            if (error == null) {
                failed.completeExceptionally(new AssertionError("written below min.insync.replicas"));
            } else {
                failed.complete(Duration.ofNanos(System.nanoTime() - sent));
            }
        });
        return failed;
    }

    private static Duration promised(TestCluster cluster, String settings) {
        Survival survival = ClientAudit.of(ClientRole.PRODUCER)
                .audit(config(cluster, settings))
                .survival();
        Matcher promise = PROMISE.matcher(survival.survives().toString());
        return promise.find()
                ? Duration.ofMillis(
                        Long.parseLong(promise.group(1)) * (promise.group(2).equals("s") ? 1_000 : 1))
                : Duration.ZERO;
    }

    private static KafkaProducer<String, String> producer(TestCluster cluster, String settings) {
        var producer = new KafkaProducer<>(config(cluster, settings), new StringSerializer(), new StringSerializer());
        cluster.closeFirst(() -> producer.close(Duration.ZERO));
        return producer;
    }

    private static Map<String, Object> config(TestCluster cluster, String settings) {
        return ClientAuditTest.map("bootstrap.servers=" + cluster.bootstrapServers() + ";" + settings);
    }
}
