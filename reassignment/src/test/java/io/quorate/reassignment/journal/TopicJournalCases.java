// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.Await;
import io.quorate.error.JournalInUseException;
import io.quorate.internal.claim.ClaimLog;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** The journal in a compacted topic of a real broker. Each test has a cluster id of its own in it. */
public abstract class TopicJournalCases {
    private static final String OTHER_TOPIC = "another-journal";

    protected abstract TestCluster cluster();

    @Test
    void whatIsWrittenIsReadByWhoComesNext() {
        List<JournalRecord> records = Records.ofEveryKind();
        TopicJournal journal = journal();
        try (JournalSession session = journal.open("written", "plan")) {
            assertThat(Records.read(session)).isEmpty();
            session.append(records.subList(0, 5));
            records.subList(5, records.size()).forEach(session::append);
        }
        try (JournalSession other = journal.open("written", "other")) {
            assertThat(Records.read(other)).isEmpty();
        }
        try (JournalSession session = journal.open("written", "plan")) {
            assertThat(Records.read(session)).isEqualTo(records);
        }
        assertThat(journal.unfinished("written")).isEmpty();
    }

    @Test
    void aLiveOwnerIsNotFencedButOneWhoseLeaseHasEndedIs() throws Exception {
        TopicJournal journal = journal();
        try (JournalSession first = journal.open("fenced", "plan")) {
            first.append(Records.begun(1));
            assertThatThrownBy(() -> journal.open("fenced", "other"))
                    .isInstanceOf(JournalInUseException.class)
                    .hasMessageContaining("is running plan plan");
            first.requireOwnership();
            endLease(cluster(), "__quorate_reassignment", "fenced");
            try (JournalSession second = journal.open("fenced", "plan")) {
                Await.until(
                        () -> assertThatThrownBy(first::requireOwnership).isInstanceOf(JournalInUseException.class));
                assertThatThrownBy(() -> first.append(Records.begun(2))).isInstanceOf(JournalInUseException.class);
                second.append(Records.begun(3));
                assertThat(Records.read(second)).containsExactly(Records.begun(1), Records.begun(3));
            }
        }
        assertThat(journal.unfinished("fenced")).containsExactly("plan");
    }

    @Test
    void aPlanThatIsForgottenIsGoneAtOnceAndCanBeginAnew() {
        TopicJournal journal = journal();
        try (JournalSession session = journal.open("forgotten", "plan")) {
            session.append(Records.ofEveryKind());
            session.forget();
        }
        try (JournalSession again = journal.open("forgotten", "plan")) {
            assertThat(Records.read(again)).isEmpty();
            again.append(Records.begun(1));
            assertThat(Records.read(again)).containsExactly(Records.begun(1));
        }
        assertThat(journal.unfinished("forgotten")).containsExactly("plan");
    }

    @Test
    void journalsInDifferentTopicsDoNotFenceEachOtherEvenAtATakeover() {
        try (JournalSession inDefault = journal().open("beside", "plan");
                JournalSession first = journalIn(OTHER_TOPIC).open("beside", "plan")) {
            first.append(Records.begun(1));
            endLease(cluster(), OTHER_TOPIC, "beside");
            try (JournalSession second = journalIn(OTHER_TOPIC).open("beside", "plan")) {
                assertThat(Records.read(second)).containsExactly(Records.begun(1));
                assertThatThrownBy(() -> first.append(Records.begun(2))).isInstanceOf(JournalInUseException.class);
            }
            inDefault.append(Records.begun(3));
            assertThat(Records.read(inDefault)).containsExactly(Records.begun(3));
        }
    }

    @Test
    void anEarlierReleaseIsFencedInAnotherTopicAlthoughItUsesTheSharedId() {
        journalIn(OTHER_TOPIC).open("released", "plan").close();
        Map<String, Object> config = new HashMap<>(cluster().clientConfig());
        config.put("transactional.id", "quorate-reassignment-released");
        try (var released = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            released.initTransactions();
            IntConsumer write = number -> {
                released.beginTransaction();
                var _ = released.send(new ProducerRecord<>(
                        OTHER_TOPIC, 0, "released/plan/" + number, JournalJson.write(Records.begun(number))));
                released.commitTransaction();
            };
            write.accept(1);

            try (JournalSession session = journalIn(OTHER_TOPIC).open("released", "plan")) {
                assertThat(Records.read(session)).containsExactly(Records.begun(1));
                assertThatThrownBy(() -> write.accept(2))
                        .isInstanceOf(KafkaException.class)
                        .hasStackTraceContaining("epoch");
                session.append(Records.begun(3));
            }
        }
    }

    @Test
    void anOwnerThatLostItsLeaseInAnEmptyJournalIsFencedByItsOwnIdOnly() throws Exception {
        try (JournalSession inDefault = journal().open("empty", "plan");
                JournalSession first = journalIn(OTHER_TOPIC).open("empty", "plan")) {
            leaveExpiredCopyOfLease("empty", UnaryOperator.identity());

            journalIn(OTHER_TOPIC).open("empty", "plan").close();

            assertThatThrownBy(() -> first.append(Records.begun(1))).isInstanceOf(JournalInUseException.class);
            inDefault.append(Records.begun(2));
        }
    }

    @Test
    void anEarlierReleaseThatLostItsLeaseInAnEmptyJournalIsFenced() throws Exception {
        try (JournalSession withSharedId = journal().open("empty-released", "plan");
                JournalSession _ = journalIn(OTHER_TOPIC).open("empty-released", "plan")) {
            leaveExpiredCopyOfLease("empty-released", json -> json.replaceFirst("\"role\": ?\"[^\"]*\",", ""));

            journalIn(OTHER_TOPIC).open("empty-released", "plan").close();

            assertThatThrownBy(() -> withSharedId.append(Records.begun(1))).isInstanceOf(JournalInUseException.class);
        }
    }

    /** Ends the lease in the other topic, and leaves its last record under another key, expired, as that of a paused owner would be. */
    private void leaveExpiredCopyOfLease(String clusterId, UnaryOperator<String> edit) throws Exception {
        TopicPartition partition = new TopicPartition(OTHER_TOPIC, 0);
        String prefix = "claim:" + clusterId + "/";
        List<String> leases = new ArrayList<>();
        Map<String, Object> config = cluster().clientConfig();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
                var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = Collections.max(consumer.endOffsets(List.of(partition)).values());
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> {
                    if (record.key().startsWith(prefix) && record.value() != null) {
                        leases.add(record.value());
                    }
                });
            }
            endLease(cluster(), OTHER_TOPIC, clusterId);
            String expired = edit.apply(leases.getLast()).replaceFirst("\"expiryMs\": ?\\d+", "\"expiryMs\":0");
            producer.send(new ProducerRecord<>(OTHER_TOPIC, 0, prefix + "paused/0", expired))
                    .get();
        }
    }

    private TopicJournal journalIn(String topic) {
        return TopicJournal.builder(cluster().clientConfig()).topic(topic).build();
    }

    private TopicJournal journal() {
        return TopicJournal.builder(cluster().clientConfig())
                .lease(Duration.ofSeconds(12))
                .build();
    }

    /** What a pause of the owner leads to, without the wait. */
    public static void endLease(TestCluster cluster, String topic, String clusterId) {
        try (ClaimLog log = new ClaimLog(cluster.clientConfig(), topic, clusterId, Duration.ofSeconds(30))) {
            assertThat(log.breakClaim(log.readLiveClaims().getFirst().id())).isTrue();
        }
    }
}
