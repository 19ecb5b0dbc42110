// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.Brokers;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.junit.TestClusterExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A follower of a partition with three replicas moves while a producer writes 1 MB/s. */
@Tag("full")
class FallingBehindIT extends LiveReassignments {
    @RegisterExtension
    static final TestClusterExtension KAFKA =
            TestClusterExtension.of(Brokers.withOneController(KafkaDistribution.CURRENT, 4));

    @Override
    TestCluster cluster() {
        return KAFKA.cluster();
    }

    @Test
    void aCopyFallsBehindAtTwiceTheWriteRateAndFinishesAtTheRateThatIsReported() throws Exception {
        LivePlan move = create("clicks 1,2,3>1,2,4", Map.of());
        List<DataRate> advised = new CopyOnWriteArrayList<>();
        List<Instant> behind = new CopyOnWriteArrayList<>();
        var record = new ProducerRecord<byte[], byte[]>("clicks", new byte[200_000]);
        ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
        ReassignmentResult result;
        try (var producer =
                new KafkaProducer<>(cluster().clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            // More than the first burst that the quota allows.
            for (int i = 0; i < 150; i++) {
                var _ = producer.send(record);
            }
            producer.flush();
            var writing = clock.scheduleAtFixedRate(
                    () -> {
                        var _ = producer.send(record);
                    },
                    0,
                    200,
                    TimeUnit.MILLISECONDS);
            result = run(
                    builder()
                            .throttle(DataRate.ofMegabytesPerSecond(2))
                            .stallWarningAfter(Duration.ofSeconds(15))
                            .stallTimeout(Duration.ofMinutes(2)),
                    move.plan(admin()),
                    (run, event) -> {
                        if (event instanceof ReassignmentEvent.Holding) {
                            FallingBehindTest.rateIn(event.describe()).ifPresent(rate -> {
                                advised.add(rate);
                                behind.add(Instant.now());
                                run.throttle(rate);
                            });
                        }
                    });
            assertThat(writing.cancel(false)).as("the producer still writes").isTrue();
        } finally {
            clock.shutdownNow();
        }

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(advised).isNotEmpty().allMatch(rate -> rate.compareTo(DataRate.ofMegabytesPerSecond(3)) > 0);
        assertThat(result.timeline())
                .filteredOn(progress -> !progress.at().isBefore(behind.getFirst()))
                .first()
                .matches(progress -> progress.eta().isEmpty(), "has no estimated end");
        assertReplicas("clicks", move.to());
    }
}
