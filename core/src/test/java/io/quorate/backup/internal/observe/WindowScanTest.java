// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.internal.observe.RecordWindows.Window;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class WindowScanTest {
    private static final TopicPartition A = new TopicPartition("a", 0);
    private static final TopicPartition B = new TopicPartition("b", 0);

    private final MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("none");
    private final Map<String, List<Long>> read = new HashMap<>();
    private final WindowScan<String> scan = new WindowScan<>(
            consumer,
            Map.of(
                    "wide",
                    new Window(A, 1, 5),
                    "inner",
                    new Window(A, 2, 4),
                    "far",
                    new Window(A, 90, 91),
                    "other",
                    new Window(B, 7, 8)),
            (key, times) -> read.put(key, List.copyOf(times.keySet())));

    @Test
    void overlappingWindowsShareAFetchAndAHalfReadOneIsNotPassedOn() {
        fetch(A, 1, 2);
        assertThat(read).isEmpty();
        fetch(A, 4, 5);
        assertThat(read).isEqualTo(Map.of("wide", List.of(1L, 2L, 4L), "inner", List.of(2L)));
        assertThat(consumer.position(A)).isEqualTo(90);
    }

    @Test
    void deletedRecordsAreSkippedAndATruncatedLogIsLeftOut() {
        consumer.setPollException(new OffsetOutOfRangeException(Map.of(A, 1L, B, 7L)));
        assertThat(scan.poll(_ -> Map.of(A, 4L, B, 0L))).isTrue();
        fetch(A, 4, 90);
        assertThat(read).isEqualTo(Map.of("wide", List.of(4L), "inner", List.of(), "far", List.of(90L)));
        assertThat(scan.dropFinishedAndHasMore()).isFalse();
    }

    @Test
    void aDamagedPartitionDoesNotStopTheOthers() {
        consumer.setPollException(
                new KafkaException("Received exception when fetching the next record from a-0. If needed, seek"));
        assertThat(scan.poll(_ -> Map.of())).isFalse();
        fetch(B, 7);
        assertThat(read).containsOnlyKeys("other");
        assertThat(scan.dropFinishedAndHasMore()).isFalse();
    }

    private void fetch(TopicPartition log, long... offsets) {
        assertThat(scan.dropFinishedAndHasMore()).isTrue();
        for (long offset : offsets) {
            consumer.addRecord(new ConsumerRecord<>(log.topic(), 0, offset, new byte[0], new byte[0]));
        }
        assertThat(scan.poll(_ -> Map.of())).isTrue();
    }
}
