// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.records.NewestValues.Use;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

@CanIgnoreReturnValue
class NewestValuesTest {
    private final NewestValues values = new NewestValues(3, 1);

    private boolean offer(int partition, long time, String key, String value, Use use) {
        return values.offer(
                new ConsumerRecord<>(
                        "from",
                        partition,
                        7,
                        time,
                        TimestampType.CREATE_TIME,
                        0,
                        0,
                        key,
                        value,
                        new RecordHeaders(),
                        Optional.empty()),
                new ProducerRecord<>("to", key.getBytes(UTF_8), value.getBytes(UTF_8)),
                use);
    }

    private boolean offer(int partition, long time, String value) {
        return offer(partition, time, "k", value, Use.IF_NEWEST);
    }

    @Test
    void offsetsDecideWithinAPartition() {
        offer(0, 10, "a");
        assertThat(offer(0, 1, "b")).isTrue();
        assertThat(offer(0, -1, "c")).isTrue();
        assertThat(values.doubt("from")).isEmpty();
    }

    @Test
    void aLateRecordAfterOneThatWasLeftOutIsInDoubt() {
        offer(0, 10, "a");
        assertThat(offer(1, 5, "b")).isFalse();
        assertThat(values.doubt("from")).isEmpty();
        offer(0, 1, "c");
        assertThat(values.doubt("from")).get().asString().contains("offset 7 of from-0");
    }

    @Test
    void anOldValueThatIsWrittenLastIsInDoubtUntilANewerOneFollows() {
        offer(0, 10, "k", "new", Use.ALWAYS);
        offer(1, 4, "k", "new", Use.ALWAYS);
        assertThat(values.doubt("from")).isEmpty();
        offer(1, 5, "k", "old", Use.ALWAYS);
        assertThat(values.doubt("from")).get().asString().contains("offset 7 of from-1");
        offer(2, 11, "k", "newer", Use.ALWAYS);
        assertThat(values.doubt("from")).isEmpty();
    }

    @Test
    void aKeyFromBeforeAddedPartitionsIsNoSignOfAnotherPartitioner() {
        for (int count = 1; count <= 12; count++) {
            byte[] key = ("k" + count).getBytes(UTF_8);
            assertThat(NewestValues.mayBePlacedByJava(key, BuiltInPartitioner.partitionForKey(key, count), 12))
                    .isTrue();
            assertThat(NewestValues.mayBePlacedByJava(key, 11, 12))
                    .isEqualTo(BuiltInPartitioner.partitionForKey(key, 12) == 11);
        }
    }

    @Test
    void aTieMattersOnlyBetweenDifferentLastValues() {
        offer(0, 5, "a");
        offer(1, 5, "a");
        assertThat(values.doubt("from")).isEmpty();
        offer(2, 5, "b");
        assertThat(values.doubt("from")).isPresent();
        offer(0, 6, "c");
        assertThat(values.doubt("from")).isEmpty();
    }

    @Test
    void aMissingTimestampIsNotAnOldOne() {
        offer(0, 5, "a");
        assertThat(offer(1, -1, "b")).isTrue();
        offer(0, 6, "c");
        assertThat(values.doubt("from")).isPresent();
    }

    @Test
    void keysInTheirDefaultPartitionNeedNoMemory() {
        int home = BuiltInPartitioner.partitionForKey("more".getBytes(UTF_8), 3);
        offer(0, 5, "a");
        offer(home, 5, "more", "a", Use.IF_NEWEST);
        assertThat(values.doubt("from")).isEmpty();
        offer((home + 1) % 3, 4, "more", "b", Use.IF_NEWEST);
        assertThat(values.doubt("from")).get().asString().contains("larger heap");
    }
}
