// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.cluster.Observed;
import io.quorate.group.transaction.OpenTransaction.Standing;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTest;
import io.quorate.testkit.junit.KafkaTopic;
import io.quorate.time.Time;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

@KafkaTest(nodes = 1, properties = "transaction.max.timeout.ms=3600000")
class OpenTransactionsIT {
    private static final Duration ANY = Duration.ofNanos(1);
    private static final Instant AN_HOUR_AGO = Time.system().now().minus(Duration.ofHours(1));

    @Test
    void whatHoldsBackReadersIsFoundAndEndedWhetherItsCoordinatorKnowsItOrNot(
            TestCluster cluster, @KafkaTopic(partitions = 2) String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 1);
        cluster.admin()
                .alterConsumerGroupOffsets(topic + "-readers", Map.of(partition, new OffsetAndMetadata(0)))
                .all()
                .get();
        TransactionChanges changes = Quorate.using(cluster.admin()).transactionChanges();

        Map<String, Object> job = new HashMap<>(cluster.clientConfig());
        job.putAll(Map.of("transactional.id", topic, "transaction.timeout.ms", 3_600_000));
        try (var producer = new KafkaProducer<>(job, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, 1, AN_HOUR_AGO.toEpochMilli(), "k", "v"))
                    .get();
            OpenTransaction ongoing = found(cluster, topic, Standing.ONGOING);
            assertThat(ongoing.writer().transactionalId()).contains(topic);
            assertThat(Quorate.using(cluster.admin()).transactions().observe().value())
                    .as("younger than any transaction may be")
                    .contains(List.of());
            assertThat(after(cluster, 17)).as("within its own timeout").isEmpty();
            assertThat(after(cluster, 62)).containsExactly(ongoing);
            TransactionPlan deliberate = changes.plan(List.of(ongoing));
            assertThat(deliberate.findings()).hasSize(1);
            assertThat(deliberate.describe()).contains("transactional id " + topic, "records are lost");

            assertThat(changes.apply(changes.plan(List.of(ongoing))).isComplete())
                    .isTrue();
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
        }
        assertThat(look(cluster, topic).value()).contains(List.of());

        try (var producer = Live.openTransaction(cluster, partition, AN_HOUR_AGO)) {
            // Its coordinator forgets everything, and the partition does not.
            cluster.admin().deleteTopics(List.of("__transaction_state")).all().get();
            OpenTransaction hanging = found(cluster, topic, Standing.HANGING);

            assertThat(hanging.partition()).isEqualTo(partition);
            assertThat(hanging.waitingGroups()).containsExactly(topic + "-readers");
            assertThat(hanging.describe(AN_HOUR_AGO.plus(Duration.ofHours(1)))).contains("HANGING for 60 min");
            assertThat(Quorate.using(cluster.admin()).transactions().observe().value())
                    .contains(List.of(hanging));

            assertThat(Quorate.using(cluster.admin()).health().describe())
                    .contains("CRITICAL transactions-hanging", topic + "-readers");
            assertThat(Live.scrape(cluster)).contains("kafka_transactions_hanging{topic=\"" + topic + "\"} 1.0");

            TransactionPlan plan = changes.plan(List.of(hanging));
            assertThat(plan.findings()).isEmpty();
            assertThat(changes.apply(plan).isComplete()).as(plan.describe()).isTrue();
            assertThat(look(cluster, topic).value()).contains(List.of());
            assertThat(changes.apply(plan).isComplete()).as("it has ended").isTrue();
            producer.close(Duration.ZERO);
        }
    }

    private static List<OpenTransaction> after(TestCluster cluster, int minutes) {
        Time later = ManualTime.startingAt(Time.system().now().plus(Duration.ofMinutes(minutes)));
        return OpenTransactions.builder(cluster.admin())
                .time(later)
                .build()
                .observe()
                .value()
                .orElseThrow();
    }

    private static Observed<List<OpenTransaction>> look(TestCluster cluster, String topic) {
        return OpenTransactions.builder(cluster.admin())
                .topics(topic::equals)
                .openFor(ANY)
                .build()
                .observe();
    }

    private static OpenTransaction found(TestCluster cluster, String topic, Standing standing) {
        return Live.until(
                        () -> look(cluster, topic),
                        seen -> seen.orElse(List.of()).stream()
                                .map(OpenTransaction::standing)
                                .toList()
                                .equals(List.of(standing)))
                .orElse(List.of())
                .getFirst();
    }
}
